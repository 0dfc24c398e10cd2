//! A provider to test against: a real HTTP server that speaks the APIs of OpenAI, Gemini, Anthropic
//! and Ollama as they are documented, and fails as it is told to.
//!
//! [`FakeProvider::reply_with`] sets its answers, and [`FakeProvider::fail`] its faults. It records every request, which
//! [`FakeProvider::requests`] returns.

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
