//! One client per model, one gate per endpoint.

use super::http::ClientBuildError;
use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use parlor_model::{Clock, Dice};

use super::client::Client;
use super::gate::Gate;
use super::keys::ProviderKeys;
use super::model::Model;
use super::options::ClientOptions;
use super::spec::{ModelSpec, NamedModel};
use super::successor::ModelWithSuccessor;

/// Maximum number of distinct models per process.
pub const MODELS_MAX: usize = 256;

/// A process's clients, created on first use. Models behind the same endpoint share its slots and its breaker.
pub struct Clients {
    keys: ProviderKeys,
    options: ClientOptions,
    clock: Arc<dyn Clock>,
    dice: Dice,
    cache: Mutex<ClientCache>,
}

#[derive(Default)]
struct ClientCache {
    clients: HashMap<ModelSpec, Arc<dyn Model>>,
    gates: HashMap<String, Arc<Gate>>,
}

impl Clients {
    #[must_use]
    pub fn new(
        keys: ProviderKeys,
        options: ClientOptions,
        clock: Arc<dyn Clock>,
        dice: Dice,
    ) -> Self {
        Self {
            keys,
            options,
            clock,
            dice,
            cache: Mutex::default(),
        }
    }

    /// The client for `spec`; the same one each time.
    ///
    /// # Errors
    /// As [`Client::build`], or there are [`MODELS_MAX`] already.
    pub fn get(&self, spec: &ModelSpec) -> Result<Arc<dyn Model>, ClientBuildError> {
        let named = spec.named().ok_or(ClientBuildError::NoModel)?;
        let mut cache = self.cache.lock();
        if let Some(client) = cache.clients.get(spec) {
            return Ok(Arc::clone(client));
        }
        if cache.clients.len() >= MODELS_MAX {
            return Err(ClientBuildError::TooMany(MODELS_MAX));
        }
        let endpoint = format!("{} {}", named.provider(), named.base());
        let gate = match cache.gates.get(&endpoint) {
            Some(gate) => Arc::clone(gate),
            None => Arc::new(Gate::new(named, &self.options, Arc::clone(&self.clock))),
        };
        let client = self.client(named, &gate)?;
        cache.gates.insert(endpoint, gate);
        cache.clients.insert(spec.clone(), Arc::clone(&client));
        Ok(client)
    }

    fn client(
        &self,
        model: &NamedModel,
        gate: &Arc<Gate>,
    ) -> Result<Arc<dyn Model>, ClientBuildError> {
        let (gate, clock, dice) = (Arc::clone(gate), Arc::clone(&self.clock), self.dice);
        let (keys, options) = (self.keys.clone(), self.options.clone());
        let build = move |model: &NamedModel| {
            Client::behind(gate.clone(), model, &keys, &options, clock.clone(), dice)
        };
        if !ModelWithSuccessor::is_for(model) {
            return build(model);
        }
        let (keys, options) = (self.keys.clone(), self.options.clone());
        let lasting = ModelWithSuccessor::new(model.clone(), keys, options, Box::new(build))?;
        Ok(Arc::new(lasting))
    }
}
