//! Language models: how Parlor talks to them.
//!
//! - [`call`]: the one way to ask a model, for lines, summaries, decisions and experiments;
//! - [`model`]: the interface of a model: request, completion, error;
//! - [`ModelSpec`]: a model as people name it; [`ProviderKeys`]: the API keys;
//! - [`Clients`]: one client for each model of a process, with deadline, retries, breaker, queue and what it has
//!   learned about the model (`settings`);
//! - [`UsageMeter`]: counts usage and enforces the daily budgets;
//! - [`decide`]: decisions validated against a schema;
//! - [`prompt`]: builds the request for a line; [`clean`]: extracts the line from the reply;
//! - [`dialect`]: the dialect that combines these; [`Models`]: which models a world may use.
//!
//! # What to notice
//! - A key is never printed. Errors and logs contain neither keys nor text.
//! - Only `transport`, `wire`, `ollama`, `tools` and `fault` know the client library.
//! - No behavior depends on a model's name, because names change every month. Only `caches` and `listing` read it.
//! - A model's reply is data. It decides nothing.

#![expect(
    clippy::result_large_err,
    reason = "moving an error costs nothing beside the call of a model"
)]

mod breaker;
mod budget;
mod budget_shares;
mod caches;
pub mod call;
pub mod clean;
mod client;
mod context;
pub mod decide;
pub mod dialect;
mod draft;
mod embedder;
mod fault;
mod gate;
mod http;
mod keys;
mod list_entry;
mod listing;
mod messages;
mod meter;
mod metered;
pub mod model;
mod models;
mod ollama;
mod options;
pub mod parameters;
mod people;
mod pool;
pub mod prompt;
mod prompt_size;
mod question;
mod queue;
mod repeats;
mod schema_bounds;
mod settings;
mod spec;
mod successor;
mod summary_cost;
mod token_metrics;
pub mod tokens;
mod tools;
mod transport;
mod trial;
mod typical_answer;
mod wire;

pub use breaker::BreakerOptions;
pub use http::{ClientBuildError, install_tls};
pub use keys::{KeyError, ProviderKey, ProviderKeys, WorkspaceId};
pub use listing::{ListScope, is_known_to_ignore_temperature};
pub use meter::UsageMeter;
pub use models::{ModelRefusal, Models, ScriptedWorlds, Wrap};
pub use options::ClientOptions;
pub use people::SpendingRules;
pub use pool::{Clients, MODELS_MAX};
pub use spec::{ModelSpec, NamedModel, Provider, SpecError};
pub use successor::DEFAULT_MODEL;
