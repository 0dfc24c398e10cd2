//! The language models that a process uses at the moment. Whatever builds a dialect reads them here.

use crate::config::Config;
use crate::server::models;
use crate::server::own_life_switches::OwnLifeSwitches;
use parking_lot::RwLock;
use parlor_dialect::llm::{Models, ProviderKeys, UsageMeter};
use parlor_model::{Clock, Slug};
use parlor_ports::model_connector::OwnLifeMode;
use std::sync::Arc;

/// Models, and the settings and keys that they were made from.
pub(crate) struct ConfiguredModels {
    pub(crate) config: Config,
    pub(crate) keys: ProviderKeys,
    /// `None` if models are switched off.
    pub(crate) models: Option<Arc<Models>>,
}

/// Holds the current models. Their usage goes to one meter, so budgets outlast a change.
pub(crate) struct ModelSlot {
    current: RwLock<Arc<ConfiguredModels>>,
    pub(super) switches: Arc<OwnLifeSwitches>,
    meter: Arc<UsageMeter>,
    clock: Arc<dyn Clock>,
}

impl ConfiguredModels {
    fn new(
        config: Config,
        switches: Arc<OwnLifeSwitches>,
        meter: &Arc<UsageMeter>,
        clock: Arc<dyn Clock>,
    ) -> anyhow::Result<Self> {
        let in_force = config.clone();
        let scripted = move |world: &Slug| switches.mode(world, &in_force) == OwnLifeMode::Scripted;
        Ok(Self {
            models: models::for_server(&config, Arc::new(scripted), meter, clock)?,
            keys: config.keys()?,
            config,
        })
    }
}

impl ModelSlot {
    pub(crate) fn new(
        config: &Config,
        meter: Arc<UsageMeter>,
        clock: Arc<dyn Clock>,
    ) -> anyhow::Result<Arc<Self>> {
        let switches = Arc::new(OwnLifeSwitches::load(config));
        let current =
            ConfiguredModels::new(config.clone(), switches.clone(), &meter, clock.clone())?;
        Ok(Arc::new(Self {
            current: RwLock::new(Arc::new(current)),
            switches,
            meter,
            clock,
        }))
    }

    pub(crate) fn current(&self) -> Arc<ConfiguredModels> {
        self.current.read().clone()
    }

    pub(crate) fn models(&self) -> Option<Arc<Models>> {
        self.current().models.clone()
    }

    /// Makes the models of other settings, without putting them to use.
    pub(crate) fn prepare(&self, config: Config) -> anyhow::Result<ConfiguredModels> {
        ConfiguredModels::new(
            config,
            self.switches.clone(),
            &self.meter,
            self.clock.clone(),
        )
    }

    /// Dialects that are already built keep the models that they have.
    pub(crate) fn replace(&self, next: ConfiguredModels) {
        *self.current.write() = Arc::new(next);
    }
}
