//! One client per model, one gate per endpoint.

use super::http::ClientBuildError;
use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use parlor_model::{Clock, Dice};

use super::client::{Client, ClientSetup};
use super::gate::Gate;
use super::keys::ProviderKeys;
use super::listing;
use super::model::{Model, ModelError};
use super::options::ClientOptions;
use super::spec::{ModelSpec, NamedModel};
use super::successor::ModelWithSuccessor;

/// Maximum number of distinct models per process.
pub const MODELS_MAX: usize = 256;

/// A process's clients, created on first use. Models behind the same endpoint share its slots and its breaker.
pub struct Clients {
    setup: Arc<ClientSetup>,
    cache: Mutex<ClientCache>,
}

#[derive(Default)]
struct ClientCache {
    clients: HashMap<ModelSpec, Arc<dyn Model>>,
    gates: HashMap<String, Arc<Gate>>,
}

impl Clients {
    /// `dice` adds jitter to the waits between attempts.
    pub fn new(
        keys: ProviderKeys,
        options: ClientOptions,
        clock: Arc<dyn Clock>,
        dice: Dice,
    ) -> Self {
        let setup = Arc::new(ClientSetup {
            keys,
            options,
            clock,
            dice,
        });
        let cache = Mutex::default();
        Self { setup, cache }
    }

    /// The request for the names of all models at the endpoint of `at`. It is sent when it is awaited.
    pub fn list(
        &self,
        at: &NamedModel,
    ) -> Result<impl Future<Output = Result<Vec<String>, ModelError>> + use<>, ClientBuildError>
    {
        let transport = self.setup.transport(at)?;
        let now = self.setup.clock.now();
        Ok(async move { listing::names(&transport, now).await })
    }

    /// A new client with a breaker and slots of its own, so that its failures silence no other model at its endpoint.
    pub(super) fn apart(&self, named: &NamedModel) -> Result<Arc<dyn Model>, ClientBuildError> {
        let gate = Gate::new(named, &self.setup.options, Arc::clone(&self.setup.clock));
        Ok(Arc::new(Client::new(named, &Arc::new(gate), &self.setup)?))
    }

    /// The client for `spec`; the same one each time.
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
        let ClientSetup { options, clock, .. } = &*self.setup;
        let gate = match cache.gates.get(&endpoint) {
            Some(gate) => Arc::clone(gate),
            None => Arc::new(Gate::new(named, options, Arc::clone(clock))),
        };
        let client = Client::new(named, &gate, &self.setup)?;
        let client: Arc<dyn Model> = if ModelWithSuccessor::is_for(named) {
            Arc::new(ModelWithSuccessor::new(client))
        } else {
            Arc::new(client)
        };
        cache.gates.insert(endpoint, gate);
        cache.clients.insert(spec.clone(), Arc::clone(&client));
        Ok(client)
    }
}
