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

/// A process's clients, created on first use. Models behind the same endpoint share its queue and its breaker.
pub struct Clients {
    setup: Arc<ClientSetup>,
    cache: Mutex<ClientCache>,
}

#[derive(Default)]
struct ClientCache {
    clients: HashMap<ModelSpec, Arc<dyn Model>>,
    gates: HashMap<String, Arc<Gate>>,
}

impl ClientCache {
    fn gate(&mut self, named: &NamedModel, setup: &ClientSetup) -> Arc<Gate> {
        let endpoint = format!("{} {}", named.provider(), named.base());
        self.gates
            .entry(endpoint)
            .or_insert_with(|| Arc::new(Gate::new(named, &setup.options, setup.clock.clone())))
            .clone()
    }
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

    /// Returns a future that lists the chat models at the same endpoint as `model`.
    pub fn list(
        &self,
        model: &NamedModel,
        scope: listing::ListScope,
    ) -> Result<impl Future<Output = Result<Vec<String>, ModelError>> + use<>, ClientBuildError>
    {
        let transport = self.setup.transport(model)?;
        let now = self.setup.clock.now();
        Ok(async move { listing::chat_model_names(&transport, scope, now).await })
    }

    /// The host to which Ollama forwards the prompts for `model`. Such a model is hosted, although its address is local.
    pub async fn forwarding_host(&self, model: &NamedModel) -> Option<String> {
        listing::forwarding_host(&self.setup.transport(model).ok()?).await
    }

    /// The embedding model to offer along with `model`, if its endpoint lists one.
    pub async fn embedding_model(&self, model: &NamedModel) -> Option<NamedModel> {
        let transport = self.setup.transport(model).ok()?;
        let name = listing::embedding_model(&transport, self.setup.clock.now()).await?;
        model.with_model_name(&name)
    }

    /// True if the server of `chat` says that it has both models in memory.
    pub async fn are_loaded(&self, chat: &NamedModel, embedding: &NamedModel) -> bool {
        let Ok(transport) = self.setup.transport(chat) else {
            return false;
        };
        listing::are_loaded(&transport, &[chat.model(), embedding.model()]).await
    }

    /// Creates a client with its own breaker, so that its failures don't block other models at the same endpoint. It
    /// still shares their queue.
    pub(super) fn with_own_breaker(
        &self,
        named: &NamedModel,
    ) -> Result<Arc<dyn Model>, ClientBuildError> {
        let mut gate = Gate::new(named, &self.setup.options, Arc::clone(&self.setup.clock));
        gate.queue = self.cache.lock().gate(named, &self.setup).queue.clone();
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

        let gate = cache.gate(named, &self.setup);
        let client = Client::new(named, &gate, &self.setup)?;
        let client: Arc<dyn Model> = if ModelWithSuccessor::is_for(named) {
            Arc::new(ModelWithSuccessor::new(client))
        } else {
            Arc::new(client)
        };
        cache.clients.insert(spec.clone(), Arc::clone(&client));
        Ok(client)
    }
}
