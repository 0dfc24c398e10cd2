//! Language models: how Parlor talks to them.
//!
//! - [`model`]: what a model is to the rest: request, completion, error;
//! - [`ModelSpec`]: which model, as people name it; [`ProviderKeys`]: what it is asked with;
//! - [`Client`]: a model behind a provider's API, with deadline, retries, breaker and slots, and what it
//!   has learnt of the model (`settings`); [`Clients`]: one for each model of a process;
//! - [`UsageMeter`]: the books: what was asked for, within the budgets of the worlds;
//! - [`decide`]: decisions with a schema, checked;
//! - [`prompt`]: what a model is asked for a line; [`clean`]: the line that its reply holds;
//! - [`dialect`]: the dialect that puts these together; [`Models`]: which model a world may ask.
//!
//! # What to notice
//! - A key never prints; errors and logs carry neither keys nor text.
//! - Only `transport`, `wire`, `ollama` and `fault` know the client library.
//! - Nothing is decided by a model's name. Names change by the month.
//! - What a model replies is data. It decides nothing.

mod breaker;
mod budget;
pub mod clean;
mod client;
mod context;
pub mod decide;
pub mod dialect;
mod draft;
mod fault;
mod frames;
mod gate;
mod http;
mod keys;
mod meter;
pub mod model;
mod models;
mod ollama;
mod options;
mod people;
mod pool;
pub mod prompt;
mod provider_error;
mod repeats;
mod settings;
mod spec;
mod successor;
pub mod tokens;
mod transport;
mod wire;

pub use breaker::BreakerOptions;
pub use client::Client;
pub use http::ClientBuildError;
pub use http::install_tls;
pub use keys::{KeyError, ProviderKey, ProviderKeys};
pub use meter::UsageMeter;
pub use models::{ModelRefusal, Models, Wrap};
pub use options::ClientOptions;
pub use people::{SpendingRules, TokenPrice};
pub use pool::{Clients, MODELS_MAX};
pub use spec::{ModelSpec, NamedModel, Provider, SpecError};
pub use successor::DEFAULT_MODEL;
