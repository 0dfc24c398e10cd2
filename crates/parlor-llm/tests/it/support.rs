//! A fake provider, a client for it, and the requests that the tests send.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::model::{
    Completion, Model, ModelError, ModelRequest, PromptTurn, ReplySink, TurnRole,
};
use parlor_llm::{BreakerOptions, ClientOptions, Clients, ModelSpec, Provider, ProviderKeys};
use parlor_model::Sampling;
use parlor_model::{Clock, Dice, SystemClock};
use serde_json::{Value, json};
use uuid::Uuid;

/// Limits that end a failing test, and that a passing one doesn't reach on a busy machine.
pub(crate) fn options() -> ClientOptions {
    ClientOptions {
        timeout: Duration::from_secs(30),
        deadline: Duration::from_secs(60),
        idle: Duration::from_secs(30),
        connect_timeout: Duration::from_secs(10),
        attempts_max: 1,
        backoff_first: Duration::from_millis(2),
        breaker: BreakerOptions {
            failing_for: Duration::ZERO,
            failures: 1_000,
            ..BreakerOptions::default()
        },
        ..ClientOptions::default()
    }
}

pub(crate) fn client(
    provider: &FakeProvider,
    of: Provider,
    options: &ClientOptions,
) -> Arc<dyn Model> {
    let spec = provider.spec(of, "test-model");
    client_of(&spec, &provider.keys(), options, Arc::new(SystemClock))
}

pub(crate) fn client_of(
    spec: &ModelSpec,
    keys: &ProviderKeys,
    options: &ClientOptions,
    clock: Arc<dyn Clock>,
) -> Arc<dyn Model> {
    let dice = Dice::new(7, Uuid::nil());
    let clients = Clients::new(keys.clone(), options.clone(), clock, dice);
    clients.get(spec).unwrap()
}

pub(crate) fn turn(role: TurnRole, text: &str) -> PromptTurn {
    PromptTurn::new(role, text)
}

pub(crate) fn request(text: &str) -> ModelRequest {
    ModelRequest {
        system: "You are Chandler.".to_owned(),
        turns: vec![turn(TurnRole::User, text)],
        tokens_out_max: 60,
        sampling: Sampling {
            temperature: Some(0.5),
            ..Sampling::default()
        },
        ..ModelRequest::default()
    }
}

pub(crate) async fn ask(model: &dyn Model) -> Result<Completion, ModelError> {
    model.complete(&request("Ross: Hello there."), None).await
}

/// A watcher of a streamed reply. Once it has seen a piece, the reply can't be restarted.
#[derive(Default)]
pub(crate) struct Watcher(pub(crate) Vec<String>);

impl ReplySink for Watcher {
    fn receive(&mut self, piece: &str) -> ControlFlow<()> {
        self.0.push(piece.to_owned());
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        self.0.is_empty()
    }
}

/// Asks with a watcher, and also returns the pieces.
pub(crate) async fn watch(model: &dyn Model) -> (Result<Completion, ModelError>, Vec<String>) {
    let mut watcher = Watcher::default();
    let request = request("Ross: Hello there.");
    let result = model.complete(&request, Some(&mut watcher)).await;
    (result, watcher.0)
}

/// An event of OpenAI's stream.
pub(crate) fn delta(field: &str, text: &str) -> Value {
    json!({"choices": [{"index": 0, "delta": {field: text}}]})
}

/// The last event of OpenAI's stream.
pub(crate) fn finish(reason: &str) -> Value {
    json!({"choices": [{"index": 0, "delta": {}, "finish_reason": reason}]})
}

pub(crate) fn streams(events: impl Into<Vec<Value>>) -> Option<Fault> {
    Some(Fault::Streams(events.into(), Duration::ZERO))
}

/// Waits until `holds`, for ten seconds at most.
pub(crate) async fn until(what: &str, holds: impl Fn() -> bool) {
    let waited = tokio::time::timeout(Duration::from_secs(10), async {
        while !holds() {
            tokio::task::yield_now().await;
        }
    });
    waited.await.unwrap_or_else(|_| panic!("never: {what}"));
}
