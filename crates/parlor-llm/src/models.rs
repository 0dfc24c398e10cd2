//! Which models a world may ask.
//!
//! The operator names a model for worlds that name none. A world file may name others, but it is not trusted: it may
//! use the providers' official addresses, and any other address only if the operator lists it. Otherwise a file could
//! make the server send a request, with a key, to any machine that the server can reach.

use super::embedder::ModelEmbedder;
use super::http::ClientBuildError;
use super::model::{Model, ModelError, ModelPrice, ModelRequest, PromptTurn, TurnRole};
use super::pool::Clients;
use super::spec::{ModelSpec, NamedModel, SpecError};
use super::typical_answer;
use parlor_model::{Sampling, Slug, TokenPrice};
use parlor_services::dialect::Embedder;
use parlor_services::model_connector::TypicalAnswer;
use parlor_world::World;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Wraps a model for one world, for example with a budget or a recorder.
pub type Wrap = Arc<dyn Fn(&World, Arc<dyn Model>) -> Arc<dyn Model> + Send + Sync>;

/// Returns whether a world's background activity should currently run without a model.
pub type ScriptedWorlds = Arc<dyn Fn(&Slug) -> bool + Send + Sync>;

/// The models that worlds may use, and the operator's defaults for them.
pub struct Models {
    clients: Clients,
    default: ModelSpec,
    /// The addresses that the operator has listed.
    endpoints: Vec<String>,
    sampling: Sampling,
    context_tokens_max: Option<u32>,
    checks_every_line: bool,
    wrap: Option<Wrap>,
    scripted: Option<ScriptedWorlds>,
    embeddings: Option<Arc<dyn Model>>,
}

/// Why a world may not use a model that it names.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ModelRefusal {
    /// The text is not a valid model name.
    #[error("{0}")]
    Spec(#[from] SpecError),
    /// The world file names an endpoint that the operator has not listed.
    #[error(
        "a world file may not name the address {0}: take the address out of the file, or list it \
         in the setting llm_endpoints if you trust the file"
    )]
    Endpoint(String),
}

impl Models {
    /// Creates the set of models served by `clients`, with no default model.
    pub fn new(clients: Clients) -> Self {
        Self {
            clients,
            default: ModelSpec::None,
            endpoints: Vec::new(),
            sampling: Sampling::default(),
            context_tokens_max: None,
            checks_every_line: false,
            wrap: None,
            scripted: None,
            embeddings: None,
        }
    }

    /// Sets the default model, for worlds that name none.
    #[must_use]
    pub fn with_default(mut self, default: ModelSpec) -> Self {
        self.default = default;
        self
    }

    /// Sets the endpoints that a world file may name, each written as it would be after the `@`. One without a path
    /// allows every provider's API at that address.
    pub fn with_endpoints(mut self, endpoints: &[String]) -> Result<Self, SpecError> {
        for endpoint in endpoints {
            // The address is parsed as part of a made-up model name, so that it is checked and normalised like any
            // other.
            let spec: ModelSpec = format!("openai:any@{endpoint}").parse()?;
            if let Some(named) = spec.named() {
                self.endpoints.extend(named.url().map(str::to_owned));
                self.endpoints.push(named.base());
            }
        }
        Ok(self)
    }

    /// Sets the model that embeds lines for recall. Only the operator names one.
    pub fn with_embeddings(mut self, model: &NamedModel) -> Result<Self, ClientBuildError> {
        self.embeddings = Some(self.clients.with_own_breaker(model)?);
        Ok(self)
    }

    /// Checks the embedding model, if there is one, by having it embed a word.
    pub async fn try_embeddings(&self) -> Result<(), ModelError> {
        let Some(model) = &self.embeddings else {
            return Ok(());
        };
        let request = ModelRequest {
            turns: vec![PromptTurn::new(TurnRole::User, "Hello.")],
            attempts_max: Some(1),
            wants_embeddings: true,
            ..ModelRequest::default()
        };
        model.complete(&request, None).await.map(drop)
    }

    /// The embedding model, wrapped for this world.
    pub fn embedder(&self, world: &World) -> Option<Arc<dyn Embedder>> {
        let model = self.wrapped(world, self.embeddings.clone()?);
        Some(Arc::new(ModelEmbedder(model)))
    }

    /// Sets the default sampling, for settings that a world leaves unset.
    #[must_use]
    pub fn with_sampling(mut self, sampling: Sampling) -> Self {
        self.sampling = sampling;
        self
    }

    /// Sets whether every line of a person is checked for a danger.
    #[must_use]
    pub fn with_every_line_checked(mut self, is_checked: bool) -> Self {
        self.checks_every_line = is_checked;
        self
    }

    pub(super) fn checks_every_line(&self) -> bool {
        self.checks_every_line
    }

    /// Sets the maximum size of a prompt, for worlds that set none.
    #[must_use]
    pub fn with_context_tokens_max(mut self, tokens: Option<u32>) -> Self {
        self.context_tokens_max = tokens;
        self
    }

    pub(super) fn context_tokens_max(&self) -> Option<u32> {
        self.context_tokens_max
    }

    /// Returns the sampling in `world`, for settings that a character leaves unset.
    pub fn sampling(&self, world: &World) -> Sampling {
        world.llm.sampling().or(self.sampling)
    }

    /// Sets the wrapper that is applied to each model of a world.
    #[must_use]
    pub fn with_wrap(mut self, wrap: Wrap) -> Self {
        self.wrap = Some(wrap);
        self
    }

    #[must_use]
    pub fn with_scripted_worlds(mut self, scripted: ScriptedWorlds) -> Self {
        self.scripted = Some(scripted);
        self
    }

    pub(super) fn scripted_worlds(&self) -> Option<ScriptedWorlds> {
        self.scripted.clone()
    }

    /// The default model, for worlds that name none.
    pub fn default_spec(&self) -> &ModelSpec {
        &self.default
    }

    /// Parses a model name from a world file and checks that the world may use it.
    pub fn parse_allowed(&self, text: &str) -> Result<ModelSpec, ModelRefusal> {
        let spec: ModelSpec = text.parse()?;
        if let Some(named) = spec.named()
            && let Some(url) = named.url()
        {
            let is_listed = self
                .endpoints
                .iter()
                .any(|listed| listed == url || *listed == named.base());
            // The operator has named the default model, so its address is trusted too.
            if !is_listed && spec != self.default {
                return Err(ModelRefusal::Endpoint(named.base()));
            }
        }
        Ok(spec)
    }

    /// Returns a model for use outside any world, without the wrapper.
    pub fn bare(&self, spec: &ModelSpec) -> Result<Arc<dyn Model>, ClientBuildError> {
        self.clients.get(spec)
    }

    /// Estimates an answer of the default model. The operator's `prices` take precedence over the provider's.
    pub async fn typical_answer(
        &self,
        prices: &BTreeMap<String, TokenPrice>,
    ) -> Result<TypicalAnswer, ClientBuildError> {
        let model = self.bare(&self.default)?;
        let price = ModelPrice::of(&*model, prices).await;
        Ok(typical_answer::estimate(&*model, self.context_tokens_max, self.sampling, price).await)
    }

    /// Returns a model wrapped for this world.
    pub fn get(&self, world: &World, spec: &ModelSpec) -> Result<Arc<dyn Model>, ClientBuildError> {
        Ok(self.wrapped(world, self.clients.get(spec)?))
    }

    fn wrapped(&self, world: &World, model: Arc<dyn Model>) -> Arc<dyn Model> {
        match &self.wrap {
            Some(wrap) => wrap(world, model),
            None => model,
        }
    }
}
