//! Language models: connecting them, their prompts, failures and costs.

mod accounting;
mod budgets;
mod caches;
mod companions;
pub(crate) mod connecting;
mod costs;
mod failures;
mod local;
mod own_life;
mod prompt;
mod reasoning;
mod story;
