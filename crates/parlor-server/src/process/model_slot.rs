//! The language models that a process currently uses. Code that builds a dialect reads them from here.

use crate::config::Config;
use crate::process::models;
use crate::process::own_life_switches::OwnLifeSwitches;
use parking_lot::RwLock;
use parlor_llm::{Models, ProviderKeys, UsageMeter};
use parlor_model::Clock;
use parlor_ports::usage::DailyLimits;
use parlor_services::model_connector::OwnLifeMode;
use std::sync::Arc;

/// Models, and the settings and keys that they were made from.
pub struct ConfiguredModels {
    pub config: Config,
    pub keys: ProviderKeys,
    /// See [`models::daily_limits`].
    pub daily_limits: DailyLimits,
    /// `None` if models are switched off.
    pub models: Option<Arc<Models>>,
}

/// Holds the current models. They all share one usage meter, so budgets still apply after a change of model.
pub struct ModelSlot {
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
        let config_in_force = config.clone();
        Ok(Self {
            models: models::for_server(
                &config,
                Arc::new(move |world| {
                    switches.mode(world, &config_in_force) == OwnLifeMode::Scripted
                }),
                meter,
                clock,
            )?,
            keys: config.keys()?,
            daily_limits: models::daily_limits(&config),
            config,
        })
    }

    fn limit(&self, meter: &UsageMeter) {
        let settings = &self.config.settings;
        if settings.has_daily_limit() {
            meter.limit_server(settings.daily_limits());
        } else {
            meter.limit_hosted_models();
        }
    }
}

impl ModelSlot {
    pub fn new(
        config: &Config,
        meter: Arc<UsageMeter>,
        clock: Arc<dyn Clock>,
    ) -> anyhow::Result<Arc<Self>> {
        let switches = Arc::new(OwnLifeSwitches::load(config));
        let current =
            ConfiguredModels::new(config.clone(), switches.clone(), &meter, clock.clone())?;
        current.limit(&meter);
        Ok(Arc::new(Self {
            current: RwLock::new(Arc::new(current)),
            switches,
            meter,
            clock,
        }))
    }

    pub fn current(&self) -> Arc<ConfiguredModels> {
        self.current.read().clone()
    }

    pub fn models(&self) -> Option<Arc<Models>> {
        self.current().models.clone()
    }

    /// Builds the models for other settings, without putting them to use.
    pub fn prepare(&self, config: Config) -> anyhow::Result<ConfiguredModels> {
        ConfiguredModels::new(
            config,
            self.switches.clone(),
            &self.meter,
            self.clock.clone(),
        )
    }

    /// Replaces the current models. Dialects that are already built keep their old ones.
    pub fn replace(&self, next: ConfiguredModels) {
        next.limit(&self.meter);
        *self.current.write() = Arc::new(next);
    }
}
