//! A model client: one transport inside a concurrency limit, a circuit breaker, retries and a
//! deadline.
//!
//! ```text
//! call ──▶ deadline ──▶ retries ──▶ breaker ──▶ slot ──▶ one attempt (timeout) ──▶ provider
//! ```
//!
//! A slot is held while an attempt is on its way and not while a retry waits.

use super::http::ClientBuildError;
use super::model::{
    Completion, Model, ModelError, ModelFault, ModelHabits, ModelRequest, ReplySink, reborrowed,
};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use chrono::{DateTime, Utc};
use metrics::{Label, counter, histogram};
use parking_lot::Mutex;
use parlor_model::{Clock, Dice, Roll, TokenCount};
use parlor_ports::trace::{self, ActiveSpan, Span, SpanContext, SpanKind, Tracer};
use parlor_ports::{exemplar, metric};

use super::gate::Gate;
use super::keys::ProviderKeys;
use super::listing;
use super::options::ClientOptions;
use super::spec::NamedModel;
use super::transport::{AttemptError, NextAttempt, Reply, Transport};

/// How long the same words of a provider are not logged again.
const SAID_AGAIN_AFTER: Duration = Duration::from_secs(10);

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
        let key = self.keys.of(named);
        if key.is_none() && named.is_official() {
            return Err(ClientBuildError::NoKey {
                model: named.name(),
                variable: named.provider().key_variable(),
            });
        }
        Transport::new(named.clone(), key, &self.options)
    }
}

/// A [`Model`] behind a provider's API.
pub(super) struct Client {
    pub(super) transport: Transport,
    gate: Arc<Gate>,
    setup: Arc<ClientSetup>,
    /// Counts calls, so that each gets its own dice.
    calls: AtomicU64,
    /// What the provider said last about a failure, and when that was logged.
    logged: Mutex<Option<(String, Instant)>>,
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
            logged: Mutex::default(),
        })
    }

    /// A client for another model at the same endpoint.
    pub(super) fn sibling(&self, named: &NamedModel) -> Result<Self, ClientBuildError> {
        Self::new(named, &self.gate, &self.setup)
    }

    /// The names of the models at the same endpoint.
    pub(super) async fn listed(&self) -> Result<Vec<String>, ModelError> {
        listing::names(&self.transport, self.setup.clock.now()).await
    }

    fn error(&self, kind: ModelFault, what: &str) -> ModelError {
        let errors = self.transport.errors(self.setup.clock.now());
        errors.error(kind, what)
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
    fn count(&self, result: &Result<Completion, ModelError>, elapsed: Duration) {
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

    /// Logs the provider's own words. They are not part of the error's message, which goes to many places.
    fn log_words(&self, error: &ModelError) {
        let Some(said) = &error.provider_said else {
            return;
        };
        let mut logged = self.logged.lock();
        let is_recent =
            |(last, at): &(String, Instant)| last == said && at.elapsed() < SAID_AGAIN_AFTER;
        if !logged.as_ref().is_some_and(is_recent) {
            *logged = Some((said.clone(), Instant::now()));
            tracing::warn!(fault = %error.kind, %error, provider_said = said, "a request to a model failed");
        }
    }
}

#[async_trait]
impl Model for Client {
    fn name(&self) -> &str {
        &self.transport.name
    }

    /// One more than configured, because a model may need a second request with more tokens or less reasoning.
    fn attempts_max(&self) -> u32 {
        self.setup.options.attempts_max.saturating_add(1)
    }

    fn habits(&self) -> ModelHabits {
        self.transport.habits(self.setup.clock.now())
    }

    async fn context_tokens(&self) -> Option<u32> {
        self.transport.context_tokens(self.setup.clock.now()).await
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let number = self.calls.fetch_add(1, Ordering::Relaxed);
        let span = CallSpan::begin(number, request);
        let mut call = ModelCall {
            client: self,
            request,
            started: Instant::now(),
            requests: 0,
            spent: TokenCount::default(),
            waits: self.setup.dice.roll(&format!("waits of call {number}")),
        };
        let result = call.run(sink).await;
        let result = result.map_err(|error| ModelError {
            requests: call.requests,
            spent: call.spent,
            ..error
        });
        let took = call.started.elapsed();
        self.count(&result, took);
        if let Some(span) = span {
            span.end(&self.transport.model, &result, took);
        }
        result
    }
}

/// The span of a call that is part of a sampled trace.
struct CallSpan {
    tracer: &'static dyn Tracer,
    place: SpanContext,
    began: DateTime<Utc>,
    number: u64,
    operation: &'static str,
}

impl CallSpan {
    fn begin(number: u64, request: &ModelRequest) -> Option<Self> {
        let tracer = trace::tracer()?;
        let place = ActiveSpan::now()?.place();
        tracer.wants(place.trace).then(|| Self {
            tracer,
            place,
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
        let id = trace::within_id(self.place.span, self.number);
        let span = Span::new(
            self.place,
            id,
            SpanKind::Client,
            format!("{} {model}", self.operation),
        )
        .at(self.began, took)
        .with("gen_ai.operation.name", self.operation)
        .with("gen_ai.provider.name", named.provider().convention())
        .with("gen_ai.request.model", model);
        let span = match result {
            Ok(reply) => span
                .with("gen_ai.usage.input_tokens", reply.spent.read)
                .with("gen_ai.usage.output_tokens", reply.spent.written),
            Err(error) => span.failed(error.kind.as_str(), error.kind.as_str()),
        };
        self.tracer.record(span);
    }
}

/// Takes a streamed reply for a caller who wants it whole.
struct Unwatched;

impl ReplySink for Unwatched {
    fn take(&mut self, _: &str) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        true
    }
}

/// One call and its attempts.
struct ModelCall<'a> {
    client: &'a Client,
    request: &'a ModelRequest,
    started: Instant,
    /// Requests made so far.
    requests: u32,
    /// The tokens of those that failed.
    spent: TokenCount,
    waits: Roll,
}

impl ModelCall<'_> {
    async fn run(
        &mut self,
        mut sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        if self.request.turns.is_empty() {
            let what = "was sent no messages";
            return Err(self.client.error(ModelFault::BadRequest, what));
        }
        let requests_max = self.request.attempts_max.unwrap_or(u32::MAX);
        let attempts_max = self.client.setup.options.attempts_max.min(requests_max);
        let mut attempts = 0;
        let mut nobody = Unwatched;
        let mut has_timed_out = false;
        loop {
            // Only a stream shows whether a model that takes too long is reasoning.
            let unwatched = has_timed_out.then_some(&mut nobody as &mut dyn ReplySink);
            let failure = match self.attempt(reborrowed(&mut sink).or(unwatched)).await {
                Ok(reply) => return Ok(self.completion(reply)),
                Err(failure) => failure,
            };
            let error = failure.error;
            self.spent += error.spent;
            has_timed_out |= error.kind == ModelFault::Timeout;
            // What is mended has been logged with its remedy.
            if failure.next != NextAttempt::Amended && error.kind != ModelFault::TooLong {
                self.client.log_words(&error);
            }
            let may_go_on = self.requests < requests_max && !self.left().is_zero();
            let wait = match failure.next {
                NextAttempt::Amended => {
                    self.requests -= 1;
                    Some(Duration::ZERO)
                }
                NextAttempt::AtOnce if may_go_on => Some(Duration::ZERO),
                NextAttempt::AtOnce | NextAttempt::Never => None,
                NextAttempt::AsUsual => {
                    attempts += 1;
                    let is_last = attempts >= attempts_max || self.requests >= requests_max;
                    self.wait_after(&error, attempts).filter(|_| !is_last)
                }
            };
            let Some(wait) = wait else { return Err(error) };
            if !sink.as_mut().is_none_or(|sink| sink.restart()) {
                return Err(error);
            }
            if failure.next != NextAttempt::Amended {
                let labels = self.client.labels(&[("fault", error.kind.as_str())]);
                counter!(metric::MODEL_RETRIES, labels).increment(1);
            }
            tokio::time::sleep(wait).await;
        }
    }

    /// One attempt: through the breaker and a slot to the provider.
    async fn attempt(&mut self, sink: Option<&mut dyn ReplySink>) -> Result<Reply, AttemptError> {
        let (client, gate) = (self.client, &self.client.gate);
        let breaker_open = |wait| {
            let what = "has failed too often, so it is not called for a while";
            let error = client.error(ModelFault::BreakerOpen, what);
            error.with_retry_after(Some(wait))
        };
        if let Some(wait) = gate.breaker.refuses_for() {
            return Err(breaker_open(wait).into());
        }
        let Ok(Ok(_slot)) = tokio::time::timeout(self.left(), gate.slots.acquire()).await else {
            let what = "has too many calls in flight; allow more, or ask less often";
            return Err(client.error(ModelFault::Timeout, what).into());
        };
        let admission = gate.breaker.admit().map_err(breaker_open)?;
        let _in_flight = gate.count_in_flight();
        self.requests += 1;
        let result = client
            .transport
            .send(self.request, sink, self.left(), client.setup.clock.now())
            .await;
        admission.settle(
            result
                .as_ref()
                .err()
                .is_none_or(|failure| failure.is_provider_up),
        );
        gate.report_state();
        result
    }

    /// How long to wait before the next attempt, or `None` to stop retrying. Unless the provider names a delay, this
    /// is "full jitter": a random time up to a bound that doubles with each attempt.
    fn wait_after(&mut self, error: &ModelError, attempts: u32) -> Option<Duration> {
        let not_worth_retrying = [ModelFault::BreakerOpen, ModelFault::BudgetSpent];
        if !error.is_retryable() || not_worth_retrying.contains(&error.kind) {
            return None;
        }
        let options = &self.client.setup.options;
        let doubled = 2_u32.saturating_pow(attempts.saturating_sub(1));
        let bound = options.backoff_first.saturating_mul(doubled);
        let spread = |bound: Duration, roll: &mut Roll| bound.mul_f64(roll.unit());
        let wait = match error.retry_after {
            Some(asked) if asked > options.retry_after_max => return None,
            Some(asked) => asked + spread(options.backoff_first, &mut self.waits),
            None => spread(bound.min(options.backoff_max), &mut self.waits),
        };
        (wait < self.left()).then_some(wait)
    }

    fn left(&self) -> Duration {
        let options = &self.client.setup.options;
        options.deadline.saturating_sub(self.started.elapsed())
    }

    fn completion(&self, reply: Reply) -> Completion {
        let mut spent = self.spent;
        spent += reply.tokens;
        Completion {
            tokens: reply.tokens,
            spent,
            text: reply.text,
            calls: reply.calls,
            embeddings: reply.embeddings,
            is_cut: reply.is_cut,
            attempts: self.requests,
            elapsed: self.started.elapsed(),
        }
    }
}
