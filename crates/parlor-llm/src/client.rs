//! A model client, which wraps one transport in a queue, a circuit breaker, retries and a deadline.
//!
//! ```text
//! call ──▶ deadline ──▶ retries ──▶ breaker ──▶ queue ──▶ one attempt (timeout) ──▶ provider
//! ```
//!
//! A call holds a slot in the queue during an attempt, but not while it waits to retry.

mod attempts;

use super::http::ClientBuildError;
use super::model::{
    Completion, Model, ModelError, ModelFault, ModelHabits, ModelPrice, ModelRequest, ReplySink,
};
use attempts::ModelCall;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use chrono::{DateTime, Utc};
use metrics::{Label, counter, histogram};
use parking_lot::Mutex;
use parlor_model::{Clock, Dice};
use parlor_ports::trace::{self, ActiveSpan, Span, SpanContext, SpanKind, Tracer};
use parlor_telemetry::{exemplar, metric};

use super::gate::Gate;
use super::keys::ProviderKeys;
use super::listing::{self, ListScope};
use super::options::ClientOptions;
use super::spec::{NamedModel, Provider};
use super::transport::Transport;

/// An identical error message from a provider is not logged again within this time.
const LOG_AGAIN_AFTER: Duration = Duration::from_secs(10);

/// What all clients of a process are built from.
pub(super) struct ClientSetup {
    pub(super) keys: ProviderKeys,
    pub(super) options: ClientOptions,
    pub(super) clock: Arc<dyn Clock>,
    /// Adds jitter to the waits between attempts.
    pub(super) dice: Dice,
}

impl ClientSetup {
    /// Fails if the model needs a key and there is none, or if the HTTP client can't be created.
    pub(super) fn transport(&self, named: &NamedModel) -> Result<Transport, ClientBuildError> {
        if self.keys.of(named).is_none() && named.is_official() {
            let (model, variable) = (named.name(), named.provider().key_variable());
            if self.keys.is_withheld_from(named) {
                let address = named.base();
                return Err(ClientBuildError::KeyOfAnother {
                    model,
                    variable,
                    address,
                });
            }
            return Err(ClientBuildError::NoKey { model, variable });
        }
        Transport::new(named.clone(), &self.keys, &self.options.for_model(named))
    }
}

/// A [`Model`] behind a provider's API.
pub(super) struct Client {
    pub(super) transport: Transport,
    gate: Arc<Gate>,
    setup: Arc<ClientSetup>,
    /// Counts calls, so that each gets its own dice.
    calls: AtomicU64,
    /// The provider's last error message, and when it was logged.
    last_logged: Mutex<Option<(String, Instant)>>,
}

impl Client {
    pub(super) fn new(
        named: &NamedModel,
        gate: &Arc<Gate>,
        setup: &Arc<ClientSetup>,
    ) -> Result<Self, ClientBuildError> {
        Ok(Self {
            transport: setup.transport(named)?,
            gate: Arc::clone(gate),
            setup: Arc::clone(setup),
            calls: AtomicU64::new(0),
            last_logged: Mutex::default(),
        })
    }

    /// A client for another model at the same endpoint.
    pub(super) fn sibling(&self, named: &NamedModel) -> Result<Self, ClientBuildError> {
        Self::new(named, &self.gate, &self.setup)
    }

    /// The names of the models at the same endpoint.
    pub(super) async fn listed_models(&self) -> Result<Vec<String>, ModelError> {
        listing::chat_model_names(&self.transport, ListScope::All, self.setup.clock.now()).await
    }

    fn error(&self, kind: ModelFault, message: &str) -> ModelError {
        let errors = self.transport.errors(self.setup.clock.now());
        errors.error(kind, message)
    }

    /// The labels of a metric: provider, model, and `more`.
    fn labels(&self, more: &[(&'static str, &'static str)]) -> Vec<Label> {
        let named = &self.transport.model;
        let provider = Label::new("provider", named.provider().as_str());
        let model = Label::new("model", named.model().to_owned());
        let more = more.iter().map(|(key, value)| Label::new(*key, *value));
        [provider, model].into_iter().chain(more).collect()
    }

    /// Records a call's outcome in the metrics.
    fn record_metrics(&self, result: &Result<Completion, ModelError>, elapsed: Duration) {
        let outcome = match result {
            Ok(_) => "ok",
            Err(error) => error.kind.as_str(),
        };
        counter!(metric::MODEL_CALLS, self.labels(&[("outcome", outcome)])).increment(1);
        exemplar::here(|| histogram!(metric::MODEL_SECONDS, self.labels(&[])).record(elapsed));
        let spent = result
            .as_ref()
            .map_or_else(|error| error.spent, |reply| reply.spent);
        super::token_metrics::count(self.name(), spent);
    }

    /// Logs the provider's own error message. It is kept out of the error's `message`, which is shown in many places.
    fn log_provider_message(&self, error: &ModelError) {
        let Some(message) = &error.provider_said else {
            return;
        };

        let mut logged = self.last_logged.lock();
        let is_repeated = logged.as_ref().is_some_and(|(last, logged_at)| {
            last == message && logged_at.elapsed() < LOG_AGAIN_AFTER
        });
        if !is_repeated {
            *logged = Some((message.clone(), Instant::now()));
            tracing::warn!(fault = %error.kind, %error, provider_said = message, "a request to a model failed");
        }
    }
}

#[async_trait]
impl Model for Client {
    fn name(&self) -> &str {
        &self.transport.name
    }

    /// One more than configured, because a model may need a second request with less reasoning.
    fn attempts_max(&self) -> u32 {
        self.setup.options.attempts_max.saturating_add(1)
    }

    fn habits(&self) -> ModelHabits {
        let model = &self.transport.model;
        let is_local = model.is_local() && !self.transport.is_forwarded();
        ModelHabits {
            is_local,
            takes_one_call: self.gate.queue.has_one_slot(),
            // Ollama caches one prompt per slot, and uses a second slot only for a call that arrives while the first is
            // busy.
            caches_one_prompt: is_local && model.provider() == Provider::Ollama,
            idle_for: self.gate.queue.idle_for(),
            ..self.transport.habits(self.setup.clock.now())
        }
    }

    async fn context_tokens(&self) -> Option<u32> {
        self.transport.context_tokens(self.setup.clock.now()).await
    }

    async fn ignores_temperature(&self) -> bool {
        let transport = &self.transport;
        listing::ignores_temperature(&transport.model, &transport.entry, &transport.http).await
    }

    async fn price(&self) -> Option<ModelPrice> {
        let transport = &self.transport;
        let listed_price = transport.entry.price(&transport.model, &transport.http);
        Some(ModelPrice {
            tokens: listed_price.await?,
            is_published: true,
        })
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let number = self.calls.fetch_add(1, Ordering::Relaxed);
        let span = CallSpan::begin(number, request);
        let started = Instant::now();
        let jitter = self.setup.dice.roll(&format!("waits of call {number}"));
        let result = ModelCall::new(self, request, jitter).complete(sink).await;

        let took = started.elapsed();
        self.record_metrics(&result, took);
        if let Some(span) = span {
            span.end(&self.transport.model, &result, took);
        }
        result
    }
}

/// The span of a call that is part of a sampled trace.
struct CallSpan {
    tracer: &'static dyn Tracer,
    context: SpanContext,
    began: DateTime<Utc>,
    /// The call's number in its client, which tells the spans under one parent apart.
    number: u64,
    operation: &'static str,
}

impl CallSpan {
    fn begin(number: u64, request: &ModelRequest) -> Option<Self> {
        let tracer = trace::tracer()?;
        let context = ActiveSpan::current()?.context();
        tracer.wants(context.trace).then(|| Self {
            tracer,
            context,
            began: tracer.now(),
            operation: if request.wants_embeddings {
                "embeddings"
            } else {
                "chat"
            },
            number,
        })
    }

    fn end(self, named: &NamedModel, result: &Result<Completion, ModelError>, took: Duration) {
        let model = named.model();
        let id = trace::child_span_id(self.context.span, self.number);
        let span = Span::new(
            self.context,
            id,
            SpanKind::Client,
            format!("{} {model}", self.operation),
        )
        .with_timing(self.began, took)
        .with_attribute("gen_ai.operation.name", self.operation)
        .with_attribute("gen_ai.provider.name", named.provider().telemetry_name())
        .with_attribute("gen_ai.request.model", model);
        let span = match result {
            Ok(reply) => span
                .with_attribute("gen_ai.usage.input_tokens", reply.spent.input)
                .with_attribute("gen_ai.usage.output_tokens", reply.spent.output),
            Err(error) => span.failed(error.kind.as_str(), error.kind.as_str()),
        };
        self.tracer.record(span);
    }
}
