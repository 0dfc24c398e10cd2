//! Every request to a model goes through this module. The caller supplies a prompt and a payer, and receives a usable
//! answer.
//!
//! ```text
//! prompt ──▶ fit ──▶ model ──▶ read ──▶ answer
//!             ▲        │         │
//!             ├────────┘         │      too long: retry with a shorter prompt; busy: wait, if patient
//!             │                  │      out of tokens: retry with a larger reasoning budget
//!             └──────────────────┘      unusable: retry once, saying what was wrong
//! ```
//!
//! The underlying [`Model`] handles everything that is independent of the prompt: budgets, retries, cache marks and the
//! interpretation of errors.

mod acting;
mod client;
mod fence;
mod line;
mod patience;
mod talk_size;
mod text;
mod written_calls;

pub(super) use acting::ToolSupport;
pub(super) use fence::unfenced;
pub(super) use line::LineWanted;
pub use patience::Patience;
pub(super) use talk_size::TalkSize;
pub use talk_size::configured_context;

use super::model::{
    CallRank, Completion, FittingSize, Model, ModelError, ModelFault, ModelRequest,
    ReasoningBudget, ReplySink, SentSettings,
};
use super::prompt::PromptLimits;
use super::prompt_size::prompt_budget;
use parlor_model::{Sampling, TokenCount};
use patience::Waits;
use uuid::Uuid;

/// The call fails after this many unusable replies.
const REPLIES_MAX: u32 = 2;
/// How many times a prompt may be shortened. Several steps are needed if the provider does not state its limit.
const SHORTENINGS_MAX: u32 = 8;
/// How many times a model that has run out of tokens is asked again with a larger reasoning budget.
const ENLARGEMENTS_MAX: u32 = 3;

/// A call to a model: which model is asked, with which settings, and who pays.
#[derive(Clone)]
pub struct Call<'a> {
    model: &'a dyn Model,
    payer: Option<Uuid>,
    rank: CallRank,
    limits: PromptLimits,
    talk_size: Option<TalkSize<'a>>,
    configured_context: u32,
    sampling: Sampling,
    fixed_reasoning_budget: Option<ReasoningBudget>,
    patience: Option<Patience<'a>>,
}

/// The result of a call.
#[derive(Debug, Clone, PartialEq)]
pub struct ModelAnswer<T> {
    pub value: T,
    /// How many requests it took. Those that a rate limit rejected don't count.
    pub requests: u32,
    /// The tokens of all its requests.
    pub spent: TokenCount,
    /// See [`Completion::version`].
    pub version: Option<String>,
    /// See [`Completion::sent`].
    pub sent: Option<SentSettings>,
    /// See [`Completion::next_reasoning_budget`].
    pub next_reasoning_budget: Option<ReasoningBudget>,
}

/// Converts a reply to a value.
trait ReplyReader: Send {
    type Value;

    /// Adds to the request what was wrong with the last reply, if there was one.
    fn add_correction(&self, request: &mut ModelRequest);

    /// Returns the sink that receives the next reply as it is written, if the reply is to be streamed.
    fn begin(&mut self, model: &dyn Model) -> Option<&mut dyn ReplySink>;

    /// Converts a complete reply. The error completes a sentence about the model, as in "gave no line".
    fn read(&mut self, reply: &Completion) -> Result<Self::Value, String>;

    /// Discards the reply in progress, so that the model can be asked again. Returns false if somebody has seen a part of
    /// it that can't be replaced.
    fn start_over(&mut self) -> bool {
        true
    }

    /// Returns whatever is still usable after the call has failed.
    fn salvage(&mut self, _fault: ModelFault) -> Option<Self::Value> {
        None
    }
}

/// What a call has cost so far, and its retries by reason.
#[derive(Default)]
struct CallProgress {
    requests: u32,
    spent: TokenCount,
    replies: u32,
    shortenings: u32,
    enlargements: u32,
    waits: Waits,
}

impl CallProgress {
    /// Counts the requests and tokens of one try, which are paid for whether it has succeeded or not.
    fn add_cost(&mut self, result: &Result<Completion, ModelError>) {
        let (requests, spent) = match result {
            Ok(reply) => (reply.attempts, reply.spent),
            Err(error) => (error.requests, error.spent),
        };
        self.requests += requests;
        self.spent += spent;
    }

    fn answer<T>(&self, value: T, reply: Option<Completion>) -> ModelAnswer<T> {
        ModelAnswer {
            value,
            requests: self.requests,
            spent: self.spent,
            sent: reply.as_ref().and_then(|reply| reply.sent),
            next_reasoning_budget: reply.as_ref().and_then(|reply| reply.next_reasoning_budget),
            version: reply.and_then(|reply| reply.version),
        }
    }
}

impl<'a> Call<'a> {
    /// Creates a call that is charged to the account `payer` as well as to the world.
    pub fn new(model: &'a dyn Model, payer: Option<Uuid>) -> Self {
        Self {
            model,
            payer,
            rank: CallRank::default(),
            limits: PromptLimits::default(),
            talk_size: None,
            configured_context: 0,
            sampling: Sampling::default(),
            fixed_reasoning_budget: None,
            patience: None,
        }
    }

    #[must_use]
    pub fn ranked(mut self, rank: CallRank) -> Self {
        self.rank = rank;
        self
    }

    #[must_use]
    pub fn within(mut self, limits: PromptLimits) -> Self {
        self.limits = limits;
        self
    }

    /// Sizes the prompt for a talk with people, instead of taking the size from the limits.
    #[must_use]
    pub(super) fn for_talk(mut self, size: TalkSize<'a>) -> Self {
        self.talk_size = Some(size);
        self
    }

    /// See [`ModelRequest::configured_context`].
    #[must_use]
    pub(super) fn in_context(mut self, tokens: u32) -> Self {
        self.configured_context = tokens;
        self
    }

    #[must_use]
    pub fn with_sampling(mut self, sampling: Sampling) -> Self {
        self.sampling = sampling;
        self
    }

    /// Asks for the likeliest reply. The length of replies stays, because the size of a talk's prompt depends on it.
    #[must_use]
    pub(super) fn with_zero_temperature(mut self) -> Self {
        self.sampling = Sampling {
            temperature: Some(0.0),
            reply_tokens_max: self.sampling.reply_tokens_max,
            ..Sampling::default()
        };
        self
    }

    /// Sets the reasoning budget, for a caller that has caps of its own. A model that runs out of it is not asked again.
    #[must_use]
    pub fn with_reasoning_budget(mut self, reasoning_budget: ReasoningBudget) -> Self {
        self.fixed_reasoning_budget = Some(reasoning_budget);
        self
    }

    /// Makes the call wait while the provider is busy, instead of failing. This is for callers that nobody is waiting
    /// for.
    #[must_use]
    pub fn with_patience(mut self, patience: Patience<'a>) -> Self {
        self.patience = Some(patience);
        self
    }

    /// Returns the limits that a prompt must fit. They combine the caller's limits, the provider's, and those learned
    /// from the provider's refusals.
    pub async fn limits(&self) -> PromptLimits {
        let mut limits = self.limits;
        let habits = self.model.habits();
        limits.caches_one_prompt = habits.caches_one_prompt;
        limits.is_local = habits.is_local;
        if let Some(tokens) = self.sampling.reply_tokens_max {
            limits.reply_tokens_max = tokens;
        }
        if let Some(size) = self.talk_size {
            limits = size.apply(limits, self.model).await;
        } else if !habits.has_growing_context
            && let Some(context) = self.model.context_tokens().await
        {
            let prompt_tokens_max = prompt_budget(context, limits.reply_tokens_max);
            limits.context_tokens_max = limits.context_tokens_max.min(prompt_tokens_max);
        }
        if let Some(learned) = habits.prompt_tokens_max {
            limits.context_tokens_max = limits.context_tokens_max.min(learned);
        }
        limits
    }

    /// Builds the request from `prompt`, within the current limits. `fitting` is a smaller size that a refusal has
    /// named.
    async fn build_request(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        fitting: Option<&FittingSize>,
    ) -> ModelRequest {
        let mut limits = self.limits().await;
        if let Some(fitting) = fitting {
            limits.context_tokens_max = limits.context_tokens_max.min(fitting.prompt);
            limits.reply_tokens_max = limits.reply_tokens_max.min(fitting.reply);
        }

        let request = prompt(&limits);
        let learned_budget = self.model.habits().reasoning_budgets.of(request.kind);
        // A talk can need more context than the settings say, because of a large card or a character's own reply
        // length.
        let talk_context = match self.talk_size {
            Some(_) => limits.context_tokens_max + limits.reply_tokens_max,
            None => 0,
        };
        ModelRequest {
            configured_context: self.configured_context.max(talk_context),
            payer: self.payer,
            rank: self.rank,
            sampling: self.sampling,
            reasoning_budget: self.fixed_reasoning_budget.unwrap_or(learned_budget),
            ..request
        }
    }

    /// Asks the model until `reader` accepts a reply, or no further retry is allowed. In that case it returns what can
    /// be salvaged from the earlier replies, or else the last error. See the diagram of this module.
    async fn ask<R: ReplyReader>(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        mut reader: R,
    ) -> Result<ModelAnswer<R::Value>, ModelError> {
        let mut request = self.build_request(&prompt, None).await;
        let mut progress = CallProgress::default();
        // A reply that ran out of tokens is better than none, if the next try fails.
        let mut cut_off_reply = None;

        let mut error = loop {
            let mut corrected = request.clone();
            reader.add_correction(&mut corrected);
            let result = self
                .model
                .complete(&corrected, reader.begin(self.model))
                .await;

            progress.add_cost(&result);
            let next_reasoning_budget = match &result {
                Ok(reply) => reply.next_reasoning_budget,
                Err(error) => error.next_reasoning_budget.as_deref().copied(),
            };

            // Reasoning has used up the reply's tokens, so the same request is sent again with a larger budget for it.
            let may_enlarge =
                self.fixed_reasoning_budget.is_none() && progress.enlargements < ENLARGEMENTS_MAX;
            if may_enlarge
                && let Some(reasoning_budget) = next_reasoning_budget
                && reader.start_over()
            {
                progress.enlargements += 1;
                request.reasoning_budget = reasoning_budget;
                if let Ok(reply) = result {
                    self.model.discarded();
                    cut_off_reply = Some(reply);
                }
                continue;
            }

            match result {
                Ok(reply) => {
                    progress.replies += 1;
                    let reading = reader.read(&reply);
                    if reading.is_err() {
                        self.model.discarded();
                    }
                    match reading {
                        Ok(value) => return Ok(progress.answer(value, Some(reply))),
                        // The reader has noted what was wrong, and tells the model in the next request.
                        Err(_) if progress.replies < REPLIES_MAX => {}
                        Err(problem) => break self.unusable_reply_error(&problem),
                    }
                }
                Err(error) => match self
                    .retry_request(&error, &request, &prompt, &mut progress)
                    .await
                {
                    Some(next) => request = next,
                    None => break error,
                },
            }
        };

        error.spent = progress.spent;
        let salvaged = reader.salvage(error.kind).or_else(|| {
            let reply = cut_off_reply?;
            // `read` expects a reply to have been begun, although this one is not streamed again.
            reader.begin(self.model);
            reader.read(&reply).ok()
        });
        salvaged
            .map(|value| progress.answer(value, None))
            .ok_or(error)
    }

    /// Returns the request to send after a failed one, if a retry could succeed.
    async fn retry_request(
        &self,
        error: &ModelError,
        failed: &ModelRequest,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        progress: &mut CallProgress,
    ) -> Option<ModelRequest> {
        match error.kind {
            ModelFault::TooLong if progress.shortenings < SHORTENINGS_MAX => {
                progress.shortenings += 1;
                let size =
                    |request: &ModelRequest| request.tokens() + request.tokens_out_max as usize;
                let next = self.build_request(prompt, error.fitting.as_deref()).await;
                (size(&next) < size(failed)).then_some(next)
            }
            ModelFault::BadRequest => super::tools::without_rejected_reasoning(failed, error),
            _ => {
                let patience = self.patience?;
                let should_retry = patience
                    .wait_out(error, self.model, &mut progress.waits)
                    .await;
                should_retry.then(|| failed.clone())
            }
        }
    }

    fn unusable_reply_error(&self, problem: &str) -> ModelError {
        ModelError::new(
            ModelFault::Garbage,
            format!("{} {problem}", self.model.name()),
        )
    }
}
