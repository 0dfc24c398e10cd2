//! The language model of a running server: which one speaks, and connecting another without a restart.

use async_trait::async_trait;
use parlor_model::Slug;
use parlor_ports::usage::DailyLimits;
use parlor_world::World;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// A provider's address and credentials. It has no `Debug`, because it holds a key.
pub struct ProviderAccess {
    /// `gemini`, `openai`, `anthropic` or `ollama`.
    pub provider: String,
    /// `None` selects the provider's default address.
    pub address: Option<String>,
    /// `None` selects the key that the server already has for exactly this address, if it has one.
    pub key: Option<String>,
    /// The workspace of a key of Anthropic's. An empty text means none. `None` selects the one that is kept for this
    /// address, unless a new key is given.
    pub workspace: Option<String>,
}

/// The model for worlds that name none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DefaultModel {
    pub provider: String,
    /// Its name, as the provider knows it.
    pub name: String,
    /// `None` if it is at the provider's default address.
    pub address: Option<String>,
}

/// Which model speaks, and whether another can be connected.
#[derive(Debug, Clone, Default)]
pub struct ModelStatus {
    pub model: Option<DefaultModel>,
    /// The model of Gemini's to offer to somebody who has chosen none.
    pub usual_gemini_model: String,
    /// The model was connected through this port, and does not come from the settings.
    pub is_connected: bool,
    /// A key was given with it, and is kept.
    pub keeps_key: bool,
    /// The workspace that was given with it.
    pub workspace: Option<String>,
    pub obstacle: Option<ConnectObstacle>,
    /// By provider, the variable that holds its key, where one is set.
    pub key_variables: BTreeMap<String, String>,
    /// The worlds in which no character has a dialect that asks a model.
    pub scripted_worlds: Vec<Slug>,
    /// Says that strangers can use the model although sign-up is restricted, and how to stop that.
    pub warning: Option<String>,
    pub limits: ModelLimits,
    /// The limits that the settings fix, each by its name in [`ModelLimits`], with the flag, variable or file that sets it.
    pub fixed_limits: BTreeMap<&'static str, String>,
    pub can_change_limits: bool,
}

/// The server's settings for the size and cost of answers. Each is named like its setting, without `llm_`. `None` selects
/// the default.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ModelLimits {
    pub context_tokens_max: Option<u32>,
    pub reply_tokens_max: Option<u32>,
    pub temperature: Option<f64>,
    pub calls_per_day_max: Option<u64>,
    pub tokens_per_day_max: Option<u64>,
    pub check_every_line: Option<bool>,
}

/// The size and cost of a typical answer in a long talk, under the current limits.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct TypicalAnswer {
    /// The limit for its prompt.
    pub tokens_in_max: u32,
    pub tokens_in: u32,
    pub tokens_out: u32,
    /// Its cost without caching; `None` if no price is known.
    pub cost: Option<f64>,
    /// The tokens that one check of a line for danger reads.
    pub check_tokens_in: u32,
    /// The cost of such a check without caching; `None` if no price is known.
    pub check_cost: Option<f64>,
    /// True if the price is the provider's, in US dollars. Otherwise it comes from the setting `prices`.
    pub is_price_published: bool,
    /// True if the model is known to ignore or refuse a temperature.
    pub ignores_temperature: bool,
}

/// Whether characters recall lines by their meaning, and the embedding model for that.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MeaningRecall {
    pub is_on: bool,
    /// The one in use, or else one that the current model's provider has.
    pub model: Option<EmbeddingModel>,
    /// The variable or file that names the embedding model, if one does. It can then be changed only there.
    pub set_by: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EmbeddingModel {
    pub name: String,
    /// The host that receives the lines.
    pub host: String,
    pub is_local: bool,
}

/// Why no model can be connected to this server while it runs.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConnectObstacle {
    /// The setting `llm` is set; holds its source, which is a flag, a variable or a file.
    #[error(
        "the model is chosen by {0}, which wins: change it there, or start the server without it"
    )]
    Setting(String),
    #[error(
        "this server's roles run apart: give each of them the setting llm (--llm or PARLOR_LLM) and \
         the provider's key, and start them again"
    )]
    RolesApart,
    #[error(
        "this run is being recorded, so its model can't change: start the server with --llm, or \
         without --record"
    )]
    Recording,
}

/// Why a request failed. A failed request changes nothing. No message contains a key.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConnectError {
    #[error(transparent)]
    Obstacle(#[from] ConnectObstacle),
    /// The provider, address, key or model can't be used as given.
    #[error("{0}")]
    Invalid(String),
    /// The provider was asked, and refused or did not answer.
    #[error("{reason}")]
    Provider {
        /// The kind of failure in one word, as in the metrics: `bad_key`, `unreachable`.
        fault: &'static str,
        /// What happened, and the remedy.
        reason: String,
    },
    /// The choice can't be written to the data directory, or removed from it.
    #[error("{0}")]
    NotSaved(String),
}

/// A program on this machine that serves models.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LocalProvider {
    /// Its display name, such as `LM Studio`.
    pub title: String,
    /// The API that it speaks.
    pub provider: String,
    pub address: String,
    pub models: Vec<String>,
}

/// How a model answered a greeting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ModelTrial {
    /// `None` if it answered, but with nothing that a character could say.
    pub reply: Option<String>,
    pub elapsed: Duration,
}

/// Whether a world's own life uses its model: all that characters say and do among themselves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OwnLifeMode {
    Scripted,
    /// It uses the model, but watching the world starts no model calls.
    AsStarted,
    Model,
}

/// How a world's own life runs, and how many calls it needs with a model.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OwnLife {
    pub mode: OwnLifeMode,
    pub can_switch: bool,
    /// An estimate that assumes a fast model. `None` if a schedule determines the number.
    pub calls_per_hour: Option<u64>,
    pub calls_per_day_max: Option<u64>,
}

/// Shows and changes the language model of a process. A key is only ever sent to the address that it was given for.
#[async_trait]
pub trait ModelConnector: Send + Sync {
    /// The names of the models that the world's characters speak through now; `None` if all of them are scripted.
    fn model_of(&self, world: &World) -> Option<String>;

    /// What all worlds together may spend in a day.
    fn daily_limits(&self) -> DailyLimits;

    /// The world's own life at this `pace`; `None` if it has none, or no model for it.
    fn own_life(&self, world: &World, pace: Duration) -> Option<OwnLife>;

    /// Sets whether a world's own life uses the model. The choice persists across restarts, until the model is changed.
    async fn switch_own_life(&self, world: &World, uses_model: bool) -> Result<(), ConnectError>;

    /// The current status. Makes no request to a provider.
    fn status(&self) -> ModelStatus;

    /// The host to which Ollama forwards the prompts for the current model, if it does. This asks Ollama.
    async fn forwarded_to(&self) -> Option<String>;

    /// Looks for programs on this machine that serve models. Sends no key.
    async fn discover(&self) -> Result<Vec<LocalProvider>, ConnectError>;

    /// The provider's own list of its models, in its order.
    async fn list(&self, access: &ProviderAccess) -> Result<Vec<String>, ConnectError>;

    /// Asks a model for one word, which costs a few tokens. Changes nothing.
    async fn test(&self, access: &ProviderAccess, model: &str) -> Result<ModelTrial, ConnectError>;

    /// Tests a model and, if it answers, uses it to answer people from their next line on. The choice persists across
    /// restarts. The worlds' own life becomes scripted.
    async fn connect(&self, access: &ProviderAccess, model: &str) -> Result<(), ConnectError>;

    /// Changes the limits that the settings don't fix, from the next call on. They persist across restarts and changes of
    /// the model. `change` gets the limits in force, and no other change comes in between.
    async fn change_limits(
        &self,
        change: &(dyn Fn(ModelLimits) -> ModelLimits + Sync),
    ) -> Result<(), ConnectError>;

    /// Asks the provider for its list of models, unless an embedding model is in use.
    async fn meaning_recall(&self) -> MeaningRecall;

    /// Switches recall by meaning on or off. Switching it on tests the embedding model, which then receives the lines of all
    /// talks. The choice persists across restarts, and "on" ends when the provider changes.
    async fn switch_meaning_recall(&self, is_on: bool) -> Result<(), ConnectError>;

    /// Switches the check of every line and recall by meaning on or off as suits the current model, unless the operator has
    /// decided on them.
    async fn preselect(&self) -> Result<(), ConnectError>;

    /// Estimates an answer of this model, or else of the current one. It asks the provider for the context size and the
    /// prices, which costs nothing.
    async fn typical_answer(
        &self,
        model: Option<(&ProviderAccess, &str)>,
    ) -> Result<TypicalAnswer, ConnectError>;

    /// Forgets the connected model and its key, if there is one. The settings alone decide again.
    async fn disconnect(&self) -> Result<(), ConnectError>;
}
