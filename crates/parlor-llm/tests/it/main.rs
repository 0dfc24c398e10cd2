//! The model client against a real HTTP server that speaks the providers' APIs and fails.

#![expect(
    clippy::result_large_err,
    reason = "moving an error costs nothing beside the call of a model"
)]
#![expect(clippy::unwrap_used, reason = "a test that can't go on fails")]

mod clean;
mod decide;
mod faults;
mod happy;
mod limits;
mod listed;
mod meaning;
mod metrics;
mod reasoning;
mod refusals;
mod rounds;
mod secrets;
mod settings;
mod spent;
mod stops;
mod stream;
mod support;
mod thoughts;
