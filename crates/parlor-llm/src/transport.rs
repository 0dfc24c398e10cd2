//! The connection to one model: sends a request through the `genai` crate, reads the reply, and learns from it.
//!
//! ```text
//! request ──▶ plan ──▶ attempt ──▶ incoming reply ──▶ lessons
//!              ▲                                         │
//!              └─────────────────────────────────────────┘
//! ```
//!
//! The crate builds the providers' request bodies and finds the text in their replies. The address, key, timeouts,
//! limits, choice of settings, token counts and errors are handled here.

mod answer_limit;
mod attempt;
mod embeddings;
mod frames;
mod incoming;
mod lessons;
mod plan;
mod timeout;
mod tokens_reported;

use std::panic::AssertUnwindSafe;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use chrono::{DateTime, Utc};
use futures::FutureExt;
use genai::ServiceTarget;
use parking_lot::Mutex;
use parlor_model::TokenCount;
use parlor_model::generation::client::ToolCall;
use parlor_ranking::Embedding;
use tracing::Dispatch;
use tracing::instrument::WithSubscriber;
use tracing::subscriber::NoSubscriber;

use super::context::{ContextSize, ReportedContext};
use super::fault::{Clue, ErrorContext, RequestFailure, UNREADABLE};
use super::http::{self, ClientBuildError};
use super::keys::{ProviderKey, ProviderKeys};
use super::list_entry::ListEntry;
use super::model::{
    ModelError, ModelFault, ModelHabits, ModelRequest, ReasoningBudget, ReplySink, SentSettings,
};
use super::ollama::ContextWindow;
use super::options::ClientOptions;
use super::prompt_size::{self, AcceptedSize, StatedSize};
use super::queue::CallSlot;
use super::settings::{AcceptedSettings, effort_in};
use super::spec::{NamedModel, Provider};
use super::{tools, wire};
use attempt::ModelAttempt;
use plan::RequestPlan;

/// A subscriber that discards everything, because the library would log replies. It is created only once, because
/// creating one visits every logging call site in the program.
static NO_LOG: LazyLock<Dispatch> = LazyLock::new(|| Dispatch::new(NoSubscriber::default()));

/// The reply to one request. Its fields mean the same as those of a [`Completion`](super::model::Completion).
pub(super) struct Reply {
    pub(super) text: String,
    pub(super) calls: Vec<ToolCall>,
    pub(super) embeddings: Vec<Embedding>,
    pub(super) is_cut: bool,
    pub(super) next_reasoning_budget: Option<ReasoningBudget>,
    pub(super) version: Option<String>,
    pub(super) sent: Option<SentSettings>,
    pub(super) tokens: TokenCount,
}

pub(super) struct AttemptError {
    /// Its `spent` covers only this attempt.
    pub(super) error: ModelError,
    pub(super) next: NextAttempt,
    /// The provider is working, so the failure does not count towards opening the breaker.
    pub(super) is_provider_up: bool,
}

impl From<ModelError> for AttemptError {
    fn from(error: ModelError) -> Self {
        use ModelFault::{ServerError, Timeout, Unreachable};
        Self {
            is_provider_up: !matches!(error.kind, ServerError | Timeout | Unreachable),
            error,
            next: NextAttempt::AfterBackoff,
        }
    }
}

/// What a failed attempt means for the next one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextAttempt {
    /// Retry after a backoff, if the kind of error allows a retry.
    AfterBackoff,
    /// Retry immediately, in a form that the provider accepts. The refused request was not processed or charged.
    WithAmendedRequest,
    /// Retry immediately, with less reasoning.
    Immediately,
    /// Don't retry: it would fail again and cost as much.
    Never,
}

/// Everything that has been learned about a model from its replies and refusals.
#[derive(Default)]
struct Learned {
    settings: AcceptedSettings,
    size: AcceptedSize,
    window: ContextWindow,
}

/// The connection to one model, and what has been learned about that model.
pub(super) struct Transport {
    pub(super) model: NamedModel,
    /// Provider and model.
    pub(super) name: String,
    host: String,
    key: Option<ProviderKey>,
    pub(super) http: reqwest::Client,
    genai: genai::Client,
    plain_target: ServiceTarget,
    streamed_target: ServiceTarget,
    learned: Mutex<Learned>,
    context: ReportedContext,
    pub(super) entry: ListEntry,
    pub(super) options: ClientOptions,
}

impl Transport {
    pub(super) fn new(
        model: NamedModel,
        keys: &ProviderKeys,
        options: &ClientOptions,
    ) -> Result<Self, ClientBuildError> {
        let http = http::client(&model, keys, options)?;
        let genai = genai::Client::builder()
            .with_reqwest(http.clone())
            .build()
            .map_err(|error| ClientBuildError::Http(error.to_string()))?;
        let (plain_url, streamed_url) = wire::addresses(&model);
        Ok(Self {
            name: model.name(),
            host: model.host(),
            key: keys.of(&model).cloned(),
            http,
            genai,
            plain_target: wire::target(&model, plain_url),
            streamed_target: wire::target(&model, streamed_url),
            learned: Mutex::default(),
            context: ReportedContext::default(),
            entry: ListEntry::default(),
            options: options.clone(),
            model,
        })
    }

    /// Sends one request, and learns about the model from its reply or its failure. The error says whether to try
    /// again. A panic in the library counts as an unreadable reply.
    pub(super) async fn send(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
        slot: &CallSlot<'_>,
        time_left: Duration,
        now: DateTime<Utc>,
    ) -> Result<Reply, AttemptError> {
        if request.wants_embeddings {
            let reply = self.embed(request, time_left, now).await?;
            slot.note_reply_begun();
            return Ok(reply);
        }

        let started = Instant::now();
        let mut plan = self.plan(request, sink.is_some(), now);
        if let Err(failure) = self.fit_into_context(&mut plan, now).await {
            return Err(self.learn_from_failure(&plan, failure, now));
        }

        let errors = ErrorContext {
            request: Some(request),
            ..self.errors(now)
        };
        let time_left = time_left.saturating_sub(started.elapsed());
        let mut attempt = ModelAttempt::new(self, &plan, errors, slot, time_left);
        let time_max = attempt.time_max();
        let unwind_safe_run = AssertUnwindSafe(attempt.run(sink))
            .catch_unwind()
            .with_subscriber(NO_LOG.clone());
        // If the reply and the timeout are ready together, the reply wins.
        let ended = tokio::select! {
            biased;
            ended = unwind_safe_run => Some(ended),
            () = slot.outlasts(time_max) => None,
        };

        let outcome = match ended {
            Some(Ok(outcome)) => outcome,
            Some(Err(_panic)) => Err(attempt.failure(ModelFault::Garbage, UNREADABLE)),
            None => Err(attempt.timeout_failure()),
        };
        let reported_tokens = attempt.incoming.tokens(plan.prompt_tokens);
        let sent_settings = plan.sent_to(self.model.provider());

        match outcome {
            Ok(is_cut) => {
                slot.note_reply_begun();
                let answer_end = attempt.answer_end();
                let is_unfinished = attempt.incoming.is_unfinished();
                let mut reply = Reply {
                    version: attempt.incoming.version,
                    sent: Some(sent_settings),
                    text: attempt.incoming.text,
                    calls: attempt.incoming.calls.lock().finished(),
                    embeddings: Vec::new(),
                    is_cut,
                    next_reasoning_budget: None,
                    tokens: reported_tokens.unwrap_or_default(),
                };
                let took = slot.due_since().elapsed();
                self.learn_from_reply(&plan, &mut reply, is_unfinished, took, now);

                // The model has written more than the answer may have, which was possible within the reasoning budget.
                if let Some(end) = answer_end {
                    reply.text.truncate(end);
                    reply.calls.clear();
                    reply.is_cut = true;
                }
                Ok(reply)
            }
            Err(mut failure) => {
                // The context filled up while the model was writing. Retrying with a shorter prompt would repeat the
                // beginning of the reply.
                if failure.error.kind == ModelFault::TooLong && !attempt.incoming.text.is_empty() {
                    failure.error.kind = ModelFault::ServerError;
                }

                // A request that the model has processed is billed, even if no count has arrived.
                let estimated = estimated_cost(&plan, request, failure.error.kind);
                let presumed = failure.is_processed.then_some(estimated);
                failure.error.spent = reported_tokens.or(presumed).unwrap_or_default();

                let effort = effort_in(&plan.settings);
                let mut failure = tools::reclassify(failure, request, self.model.model(), effort);
                failure.error.sent = Some(Box::new(sent_settings));
                Err(self.learn_from_failure(&plan, failure, now))
            }
        }
    }

    /// Adapts a request to what has been learned about the model.
    fn plan<'r>(
        &self,
        request: &'r ModelRequest,
        wants_stream: bool,
        now: DateTime<Utc>,
    ) -> RequestPlan<'r> {
        let settings = self
            .learned
            .lock()
            .settings
            .choose(request, &self.model, wants_stream);
        let mut plan = RequestPlan::new(request, settings);

        let mut learned = self.learned.lock();
        plan.expected_provider_tokens = learned
            .size
            .expected_provider_count(plan.prompt_tokens, now);
        plan.waits_for_reasoning = learned
            .settings
            .reasoning(request.kind)
            .cannot_reason_less();
        if learned.settings.has_no_system_role {
            plan.put_system_into_first_turn();
        }

        // Keep the reply's length within the range that the model accepts.
        let allowed = learned.settings.reply_tokens_allowed(request);
        plan.limit_reply(*allowed.end());
        if plan.reply_tokens() < *allowed.start() {
            plan.request.to_mut().tokens_out_max = *allowed.start();
        }

        if let Some(context) = learned.size.stated_context(now) {
            plan.fit_into(context);
        }
        plan
    }

    async fn fit_into_context(
        &self,
        plan: &mut RequestPlan<'_>,
        now: DateTime<Utc>,
    ) -> Result<(), RequestFailure> {
        match self.model.provider() {
            Provider::Ollama => return self.choose_window(plan, now).await,
            Provider::OpenAi => {
                if let Some(size) = self.reported_context().await {
                    plan.fit_into_reported(size.tokens);
                }
            }
            // The sizes that these report are for the prompt alone.
            Provider::Gemini | Provider::Anthropic => {}
        }
        Ok(())
    }

    /// Chooses the context size ("window") that Ollama is to use for this request, and fits the plan into it. Fails if
    /// the prompt doesn't fit the largest window, because Ollama would silently drop its beginning.
    async fn choose_window(
        &self,
        plan: &mut RequestPlan<'_>,
        now: DateTime<Utc>,
    ) -> Result<(), RequestFailure> {
        let reported = self.reported_context().await;
        let has_fixed_size = reported.is_some_and(|size| size.is_fixed);
        // A larger window takes memory and reloads the model, so it doesn't grow for reasoning tokens that may not be
        // needed.
        let reasoning_tokens = plan
            .reasoning_tokens()
            .min(plan.request.reasoning_budget.needed);
        let needed = plan.expected_provider_tokens
            + plan.request.tokens_out_max as usize
            + reasoning_tokens as usize;
        let window = self.learned.lock().window.choose(
            needed,
            plan.request.configured_context,
            reported,
            now,
        );

        let prompt_budget = prompt_size::prompt_budget(window, plan.request.tokens_out_max);
        if plan.prompt_tokens > prompt_budget as usize {
            let problem =
                format!("has room for {window} tokens (num_ctx), too few for this prompt");
            let error = self.errors(now).error(ModelFault::TooLong, &problem);
            let clue = Clue::TooLong(Some(StatedSize::of_context(window)));
            return Err(RequestFailure::from(error).with_clue(clue));
        }

        let was_cramped = plan.is_cramped;
        plan.fit_into(window);
        plan.fit_into_reported(window);
        // Fitting has marked the plan as cramped if it had to shorten the reply. That counts only if the window can't
        // grow to what is needed, because otherwise a later request simply gets a larger one.
        plan.is_cramped =
            was_cramped || needed > window as usize || (has_fixed_size && plan.is_cramped);
        plan.window = Some(window);
        Ok(())
    }

    pub(super) fn habits(&self, now: DateTime<Utc>) -> ModelHabits {
        let learned = self.learned.lock();
        ModelHabits {
            has_answered: learned.size.has_accepted_any(),
            prompt_tokens_max: learned.size.prompt_tokens_max(now),
            ignores_tools: self.context.ignores_tools(),
            is_small: self.context.is_small(),
            has_growing_context: self.model.provider() == Provider::Ollama,
            assumed_context: super::context::assumed_context(&self.model),
            ..learned.settings.habits(&self.model)
        }
    }

    /// True if Ollama has said that it forwards this model's prompts to another host.
    pub(super) fn is_forwarded(&self) -> bool {
        self.context.is_forwarded()
    }

    /// Returns the context size that the provider reports, or a smaller one learned from its refusals.
    pub(super) async fn context_tokens(&self, now: DateTime<Utc>) -> Option<u32> {
        let reported = self.reported_context().await;
        let learned = self.learned.lock();
        let sizes = [
            reported.map(|size| size.tokens),
            learned.window.ceiling(now),
        ];
        let smallest = sizes.into_iter().flatten().min();
        learned.size.context_tokens(smallest, now)
    }

    async fn reported_context(&self) -> Option<ContextSize> {
        self.context
            .size(&self.model, &self.entry, &self.http, &self.options)
            .await
    }

    fn begins_with_thoughts(&self) -> bool {
        self.learned.lock().settings.begins_with_thoughts()
    }

    pub(super) fn errors(&self, now: DateTime<Utc>) -> ErrorContext<'_> {
        ErrorContext {
            name: &self.name,
            host: &self.host,
            key: self.key.as_ref(),
            request: None,
            now,
        }
    }
}

/// Estimates the tokens of an attempt that has failed with `fault`. It assumes that the model has read the prompt and
/// reasoned as usual, or to the end of its budget if it timed out.
fn estimated_cost(plan: &RequestPlan<'_>, request: &ModelRequest, fault: ModelFault) -> TokenCount {
    let reasoning = match fault {
        ModelFault::Timeout => plan.reasoning_tokens(),
        _ => plan.reasoning_tokens().min(request.reasoning_budget.needed),
    };
    TokenCount::new(plan.prompt_tokens as u64, reasoning.into())
}
