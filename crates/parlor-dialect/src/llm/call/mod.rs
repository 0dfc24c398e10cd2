//! Every request to a model goes through this module. The caller supplies a prompt and a payer, and receives a usable
//! answer.
//!
//! ```text
//! prompt ──▶ fit ──▶ model ──▶ read ──▶ answer
//!             ▲        │         │
//!             ├────────┘         │      too long: retry with a shorter prompt; rate limit: wait, if patient
//!             └──────────────────┘      unusable: retry once, saying what was wrong
//! ```
//!
//! The underlying [`Model`] handles everything that is independent of the prompt: budgets, retries, cache marks and the
//! interpretation of errors.

mod acting;
mod client;
mod fence;
mod line;
mod talk_size;
mod text;
mod written_calls;

pub(super) use acting::ToolSupport;
pub(super) use fence::unfenced;
pub(super) use line::LineWanted;
pub(super) use talk_size::TalkSize;

use super::model::{
    CallRank, Completion, FittingSize, Model, ModelError, ModelFault, ModelRequest, ReplySink,
    SentSettings,
};
use super::prompt::PromptLimits;
use parlor_model::{Sampling, TokenCount};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The call fails after this many unusable replies.
const REPLIES_MAX: u32 = 2;
/// How many times a prompt may be shortened. Several steps are needed if the provider does not state its limit.
const SHORTENINGS_MAX: u32 = 8;
/// How many times a patient caller waits for a rate limit to pass.
const WAITS_MAX: u32 = 10;
/// The length of one wait if the provider does not specify it.
const WAIT: Duration = Duration::from_secs(15);
const WAIT_MAX: Duration = Duration::from_secs(120);

/// A call to a model: which model is asked, with which settings, and who pays.
#[derive(Clone)]
pub struct Call<'a> {
    model: &'a dyn Model,
    payer: Option<Uuid>,
    rank: CallRank,
    limits: PromptLimits,
    talk_size: Option<TalkSize<'a>>,
    sampling: Sampling,
    patient_until: Option<&'a CancellationToken>,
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
}

/// Converts a reply to a value.
trait ReplyReader: Send {
    type Value;

    /// Adds to the request what was wrong with the last reply, if there was one.
    fn correct(&self, request: &mut ModelRequest);

    /// Returns the sink that receives the next reply as it is written, if the reply is to be streamed.
    fn begin(&mut self, model: &dyn Model) -> Option<&mut dyn ReplySink>;

    /// The error says what the model did, as in "gave no line".
    fn read(&mut self, reply: &Completion) -> Result<Self::Value, String>;

    /// Returns whatever is still usable after the call has failed.
    fn salvage(&mut self) -> Option<Self::Value> {
        None
    }
}

/// Counts the retries of a call, by reason.
#[derive(Default)]
struct Repetitions {
    replies: u32,
    shortenings: u32,
    waits: u32,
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
            sampling: Sampling::default(),
            patient_until: None,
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

    #[must_use]
    pub fn with_sampling(mut self, sampling: Sampling) -> Self {
        self.sampling = sampling;
        self
    }

    /// Waits for long rate limits to pass, unless `stop` is cancelled first. This is for callers that nobody is waiting
    /// for.
    #[must_use]
    pub fn patient_until(mut self, stop: &'a CancellationToken) -> Self {
        self.patient_until = Some(stop);
        self
    }

    /// Returns the limits that a prompt must fit. They combine the caller's limits, the provider's, and those learned
    /// from the provider's refusals.
    pub async fn limits(&self) -> PromptLimits {
        let mut limits = self.limits;
        if let Some(tokens) = self.sampling.reply_tokens_max {
            limits.reply_tokens_max = tokens;
        }
        if let Some(size) = self.talk_size {
            limits = size.apply(limits, self.model).await;
        }
        if let Some(learned) = self.model.habits().prompt_tokens_max {
            limits.context_tokens_max = limits.context_tokens_max.min(learned);
        }
        limits
    }

    async fn request(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        fitting: Option<&FittingSize>,
    ) -> ModelRequest {
        let mut limits = self.limits().await;
        if let Some(fitting) = fitting {
            limits.context_tokens_max = limits.context_tokens_max.min(fitting.prompt);
            limits.reply_tokens_max = limits.reply_tokens_max.min(fitting.reply);
        }
        ModelRequest {
            payer: self.payer,
            rank: self.rank,
            sampling: self.sampling,
            ..prompt(&limits)
        }
    }

    async fn ask<R: ReplyReader>(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        mut reader: R,
    ) -> Result<ModelAnswer<R::Value>, ModelError> {
        let mut request = self.request(&prompt, None).await;
        let mut requests = 0;
        let mut spent = TokenCount::default();
        let mut repetitions = Repetitions::default();

        let mut error = loop {
            let mut corrected = request.clone();
            reader.correct(&mut corrected);
            let sink = reader.begin(self.model);
            let error = match self.model.complete(&corrected, sink).await {
                Ok(reply) => {
                    requests += reply.attempts;
                    spent += reply.spent;
                    repetitions.replies += 1;
                    let read = reader.read(&reply).inspect_err(|_| self.model.discarded());
                    let version = reply.version;
                    match read {
                        Ok(value) => {
                            return Ok(ModelAnswer {
                                value,
                                requests,
                                spent,
                                version,
                                sent: reply.sent,
                            });
                        }
                        Err(_) if repetitions.replies < REPLIES_MAX => continue,
                        Err(what) => break self.nonsense(&what),
                    }
                }
                Err(error) => error,
            };

            requests += error.requests;
            spent += error.spent;
            match self
                .retry_request(&error, &request, &prompt, &mut repetitions)
                .await
            {
                Some(next) => request = next,
                None => break error,
            }
        };

        error.spent = spent;
        let salvaged = reader.salvage();
        salvaged
            .map(|value| ModelAnswer {
                value,
                requests,
                spent,
                version: None,
                sent: None,
            })
            .ok_or(error)
    }

    /// Returns the request to send after a failed one, if a retry could succeed.
    async fn retry_request(
        &self,
        error: &ModelError,
        failed: &ModelRequest,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        repetitions: &mut Repetitions,
    ) -> Option<ModelRequest> {
        match error.kind {
            ModelFault::TooLong if repetitions.shortenings < SHORTENINGS_MAX => {
                repetitions.shortenings += 1;
                let size =
                    |request: &ModelRequest| request.tokens() + request.tokens_out_max as usize;
                let next = self.request(prompt, error.fitting.as_deref()).await;
                (size(&next) < size(failed)).then_some(next)
            }
            ModelFault::RateLimited if repetitions.waits < WAITS_MAX => {
                repetitions.waits += 1;
                let wait = error.retry_after.unwrap_or(WAIT).min(WAIT_MAX);
                let stopped = tokio::time::timeout(wait, self.patient_until?.cancelled()).await;
                stopped.is_err().then(|| failed.clone())
            }
            ModelFault::BadRequest => super::tools::without_rejected_reasoning(failed, error),
            _ => None,
        }
    }

    fn nonsense(&self, what: &str) -> ModelError {
        ModelError::new(ModelFault::Garbage, format!("{} {what}", self.model.name()))
    }
}
