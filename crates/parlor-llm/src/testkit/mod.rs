//! A provider to test against: a real HTTP server that speaks the APIs of OpenAI, Gemini, Anthropic
//! and Ollama as they are documented, and fails as it is told to.
//!
//! ```no_run
//! # async fn example() {
//! use parlor_llm::Provider;
//! use parlor_llm::testkit::{FakeProvider, Fault, Script};
//!
//! let provider = FakeProvider::start().await;
//! provider.reply_with(|asked| format!("Could {} be any louder?", asked.model));
//! provider.fail(Script::new(7).share(Fault::Status(500), 0.3));
//! let spec = provider.spec(Provider::OpenAi, "any-model");
//! # }
//! ```
//!
//! What it was asked is kept: [`FakeProvider::requests`].

mod answer;
mod anthropic;
mod fault;
mod gemini;
mod limits;
mod ollama;
mod openai;
mod server;
mod tools;
mod wire;

pub use fault::{Fault, Script};
pub use limits::RunningOut;
pub use server::FakeProvider;
pub use wire::RecordedRequest;

/// The key that every API of a [`FakeProvider`] accepts.
pub const FAKE_KEY: &str = "fake_key_that_must_not_leak";
