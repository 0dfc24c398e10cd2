//! The interface of a language model: requests, completions and errors.

mod error;
mod reasoning;

pub use error::{ConnectionFault, FittingSize, MESSAGE_CHARS_MAX, ModelError, ModelFault};
pub use reasoning::{CallKind, ReasoningBudget, ReasoningBudgets};

use super::tokens::{estimate, offer_tokens, use_tokens};
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::time::Duration;

use async_trait::async_trait;
use parlor_model::generation::client::{ReplyForm, ToolCall, ToolUse};
use parlor_model::{ReasoningEffort, Sampling, TokenCount, TokenPrice};
use parlor_ranking::Embedding;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Inserted before a conversation that starts with the model's own turn, because providers require a user turn
/// first.
pub const OPENING: &str = "[The conversation so far:]";

/// Receives a reply as it streams in.
pub trait ReplySink: Send {
    /// Receives the next piece. [`ControlFlow::Break`] ends the call: the rest is not needed, so the provider can
    /// stop generating.
    fn receive(&mut self, piece: &str) -> ControlFlow<()>;

    /// Called before the request is retried, which invalidates the pieces received so far. Returns false if someone
    /// has already seen some of them; the call then fails.
    fn restart(&mut self) -> bool;

    /// Called when a request has left the queue and goes to the provider.
    fn sent(&mut self) {}
}

/// A sink that ignores the pieces, for a caller that streams the reply but only needs the complete text.
pub(super) struct Unwatched;

impl ReplySink for Unwatched {
    fn receive(&mut self, _: &str) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        true
    }
}

/// Whom a call is for. The queue of a provider serves them in this order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum CallRank {
    /// A person is waiting for the reply.
    #[default]
    Person,
    /// Work that conversations with people need later: summaries, embeddings and gossip about them.
    Upkeep,
    /// A world's background activity: what characters say and do among themselves.
    World,
}

/// Reborrows the sink, so that it can be used more than once.
pub(super) fn reborrowed<'a>(
    sink: &'a mut Option<&mut dyn ReplySink>,
) -> Option<&'a mut dyn ReplySink> {
    match sink {
        Some(sink) => Some(&mut **sink),
        None => None,
    }
}

/// One language model behind one endpoint. Implementations enforce their own time limit: once a call leaves the queue,
/// its reply begins within the deadline that they were built with.
#[async_trait]
pub trait Model: Send + Sync {
    /// Provider and model, as in a [`super::ModelSpec`] without its address:
    /// `gemini:gemini-3.5-flash-lite`.
    fn name(&self) -> &str;

    /// Generates one reply to `request`. A `sink` receives it as it streams in: the joined pieces are the
    /// completion's text, which ends early if the sink stops it. Dropping the future also ends the call.
    ///
    /// Not idempotent: every call is paid for.
    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError>;

    /// Maximum number of requests per call, unless the caller sets a lower limit.
    fn attempts_max(&self) -> u32 {
        1
    }

    fn habits(&self) -> ModelHabits {
        ModelHabits::default()
    }

    /// How many tokens the model can read and write in one call, if its provider reports that.
    async fn context_tokens(&self) -> Option<u32> {
        None
    }

    /// True if the model is known to accept a temperature and ignore it. This makes no model call, and what the provider
    /// says is cached.
    async fn ignores_temperature(&self) -> bool {
        false
    }

    /// What its tokens cost, if that is known. This makes no model call, and what the provider says is cached.
    async fn price(&self) -> Option<ModelPrice> {
        None
    }

    /// Records, for usage accounting, that a fallback spoke the line this model was asked for.
    fn fell_back(&self) {}

    /// Records, for usage accounting, that a reply could not be used.
    fn discarded(&self) {}
}

/// A model's price, and where it comes from.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ModelPrice {
    pub tokens: TokenPrice,
    /// True if it is from the provider's list, in US dollars. Otherwise the operator has set it.
    pub is_published: bool,
}

impl ModelPrice {
    /// The price that applies to `model`: the operator's, or else its provider's.
    pub(super) async fn of(
        model: &dyn Model,
        operators_prices: &BTreeMap<String, TokenPrice>,
    ) -> Option<Self> {
        match operators_prices.get(model.name()) {
            Some(&tokens) => Some(Self {
                tokens,
                is_published: false,
            }),
            None => model.price().await,
        }
    }
}

/// What a model's replies have shown so far.
#[derive(Debug, Default)]
pub struct ModelHabits {
    /// It has answered at least once since the process started.
    pub has_answered: bool,
    /// Request settings that the provider has refused, by their API names. Later requests omit them.
    pub refused_settings: Vec<&'static str>,
    /// The next request for an answer will include a setting that the provider has not seen yet, because a reply showed
    /// that the model needs it.
    pub has_untried_settings: bool,
    pub reasoning_budgets: ReasoningBudgets,
    pub thinks_aloud: ThinksAloud,
    /// After the model has refused a prompt as too long, the longest prompt that it is known to accept, as counted by
    /// [`estimate`].
    pub prompt_tokens_max: Option<u32>,
    /// The context size to assume if the provider reports none.
    pub assumed_context: Option<u32>,
    /// The server allocates as much context as a request needs, even beyond [`Model::context_tokens`].
    pub has_growing_context: bool,
    /// Its requests have marks for the provider's cache.
    pub has_cache_marks: bool,
    /// The server accepts tools, but has said that it doesn't show them to the model.
    pub ignores_tools: bool,
    /// Its server reports so few parameters that it needs help which would only hinder a capable model.
    pub is_small: bool,
    /// Whether the model runs on a local server. See [`crate::NamedModel::is_local`].
    pub is_local: bool,
    /// As far as is known, the server works on one call at a time.
    pub takes_one_call: bool,
    /// The server's cache holds only the latest prompt, so any other call makes it read a talk again.
    pub caches_one_prompt: bool,
    /// How long ago the server finished its latest call for a person.
    pub idle_for: Option<Duration>,
}

/// Whether a model writes its reasoning into its replies. If the chat template opens the reasoning, only the end
/// marker distinguishes it from speech.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ThinksAloud {
    /// Its replies have shown that it does not.
    No,
    /// One or a few replies had no reasoning. That is no proof, but it is enough to show the next reply sooner.
    Hardly,
    /// Nothing is known, or it has stopped doing so. A reply is shown once its beginning doesn't read like reasoning.
    Unknown,
    /// Its chat template opens the reasoning. Nothing is shown until the reasoning or the reply ends.
    #[default]
    Perhaps,
}

/// What a model is asked, independent of any provider's format.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ModelRequest {
    /// Who the model is and what the rules are.
    pub system: String,
    /// The conversation, oldest first. The last turn is the one to answer.
    pub turns: Vec<PromptTurn>,
    #[serde(skip)]
    pub kind: CallKind,
    /// Maximum number of tokens in the reply, apart from `reasoning_budget`.
    pub tokens_out_max: u32,
    #[serde(skip)]
    pub reasoning_budget: ReasoningBudget,
    /// The context that the settings allow a prompt and its reply, for a server that allocates it in advance. With 0, it is
    /// sized for this request alone.
    #[serde(skip)]
    pub configured_context: u32,
    /// The effort that the caller has chosen. If the model refuses it, a study's call fails, and any other goes on as if
    /// there were none. Without one, the effort follows from the kind of call.
    #[serde(skip)]
    pub fixed_effort: Option<ReasoningEffort>,
    /// Settings that are unset are not sent. The reply length is taken from `tokens_out_max`.
    #[serde(default)]
    pub sampling: Sampling,
    /// The end of the prefix that later requests will repeat, if there is one.
    #[serde(skip)]
    pub cache_mark: Option<CacheMark>,
    /// Stop sequences: the reply ends before any of them. Providers accept at most four.
    pub stop: Vec<String>,
    /// The shape the reply must have; a server may ignore it.
    pub schema: Option<Schema>,
    /// A client's tools and format. Unlike `schema`, they are never left out.
    #[serde(default, skip_serializing_if = "ReplyForm::is_plain")]
    pub form: ReplyForm,
    /// A client's limit for the reply and its reasoning together.
    #[serde(skip)]
    pub client_tokens_max: Option<u32>,
    /// Limits this call to fewer requests than the client would make.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempts_max: Option<u32>,
    /// The account whose budget pays for it.
    #[serde(skip)]
    pub payer: Option<Uuid>,
    #[serde(skip)]
    pub rank: CallRank,
    /// Talks go on well without this call, so it fails at once if a rate limit leaves no capacity for it.
    #[serde(skip)]
    pub is_optional: bool,
    /// A client's seed for the model's sampling.
    #[serde(skip)]
    pub seed: Option<i64>,
    /// The reply may be long, so the attempt's timeout does not apply to reasoning within its text.
    #[serde(skip)]
    pub is_long: bool,
    /// The request asks for an embedding of each turn instead of a reply.
    #[serde(skip)]
    pub wants_embeddings: bool,
}

/// The end of the part of a request that is worth caching: the system text, the turns before `turn`, and the first
/// `bytes` of that one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheMark {
    pub turn: usize,
    pub bytes: usize,
    /// The length of the system text's beginning, which stays when the summaries at its end change.
    pub lasting_system_bytes: usize,
}

impl CacheMark {
    /// A mark at the end of the last of these turns.
    pub(super) fn after(turns: &[PromptTurn]) -> Self {
        Self {
            turn: turns.len().saturating_sub(1),
            bytes: turns.last().map_or(0, |turn| turn.text.len()),
            lasting_system_bytes: 0,
        }
    }
}

impl ModelRequest {
    /// The estimated tokens of the system text and the turns.
    pub(super) fn tokens(&self) -> usize {
        let turns = self
            .turns
            .iter()
            .map(|turn| estimate(&turn.text) + use_tokens(&turn.uses));
        estimate(&self.system) + offer_tokens(&self.form) + turns.sum::<usize>()
    }

    /// The most tokens that the model may write, including its reasoning.
    pub(super) fn written_tokens_max(&self) -> u32 {
        let with_reasoning = self
            .tokens_out_max
            .saturating_add(self.reasoning_budget.tokens);
        let allowed = self.client_tokens_max.unwrap_or(u32::MAX);
        // The client's limit reduces the reasoning, but never the reply itself.
        with_reasoning.min(allowed).max(self.tokens_out_max)
    }

    /// The turns in the form that every provider accepts: a user turn first, then alternating roles. Consecutive
    /// turns of one role are joined with line breaks, and a conversation that starts with the model's own turn gets
    /// [`OPENING`] in front.
    pub fn alternating(&self) -> Vec<PromptTurn> {
        let mut turns: Vec<PromptTurn> = Vec::with_capacity(self.turns.len() + 1);
        let first_role = self.turns.first().map(|turn| turn.role);
        if first_role == Some(TurnRole::Assistant) {
            turns.push(PromptTurn::new(TurnRole::User, OPENING));
        }
        for turn in &self.turns {
            match turns.last_mut() {
                // A turn with tool calls is followed by their results, so nothing can be joined to it.
                Some(last) if last.role == turn.role && last.uses.is_empty() => {
                    last.text.push('\n');
                    last.text.push_str(&turn.text);
                    last.name = None;
                    last.uses.clone_from(&turn.uses);
                }
                _ => turns.push(turn.clone()),
            }
        }
        turns
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromptTurn {
    pub role: TurnRole,
    /// Who spoke, for the caller's use only. It is not sent to providers, so the text must contain everything that
    /// the model needs.
    pub name: Option<String>,
    pub text: String,
    /// The tools that the model called after its text. Their results follow the turn.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub uses: Vec<ToolUse>,
}

impl PromptTurn {
    pub fn new(role: TurnRole, text: impl Into<String>) -> Self {
        Self {
            role,
            name: None,
            text: text.into(),
            uses: Vec::new(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TurnRole {
    /// Anybody but the model's own character.
    User,
    /// The character that the model speaks for.
    Assistant,
}

/// The required shape of a reply.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Schema {
    /// A name made of letters, digits, `_` and `-`, which providers require.
    pub name: String,
    /// A JSON Schema of an object.
    pub schema: serde_json::Value,
}

/// The settings that a request carried. They differ from those wanted where the provider has a narrower range, has
/// refused one, or needs more tokens for its reasoning.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct SentSettings {
    /// `None` if it was left to the provider.
    pub temperature: Option<f64>,
    /// `None` if it was left to the provider.
    pub effort: Option<ReasoningEffort>,
    /// It includes the reasoning budget.
    pub tokens_out_max: u32,
    /// Whether the provider was given the reply's schema to enforce.
    pub has_schema: bool,
}

/// A temperature is never NaN.
impl Eq for SentSettings {}

/// A model's reply, with what it has cost.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Completion {
    /// The raw reply. Never empty, unless it has calls or a firm limit has ended it.
    pub text: String,
    pub calls: Vec<ToolCall>,
    /// One for each turn, in place of a reply, if the request wants them.
    pub embeddings: Vec<Embedding>,
    /// The reply was truncated: by the token limit, or for a reason that is not a normal end.
    pub is_cut: bool,
    /// Set if the model ran out of tokens before it could finish, and a second try with this reasoning budget may succeed.
    pub next_reasoning_budget: Option<ReasoningBudget>,
    /// The tokens of the request that gave this reply, as the provider counts them; estimated where it doesn't say.
    pub tokens: TokenCount,
    /// The tokens of all attempts, failed ones too.
    pub spent: TokenCount,
    /// The model's exact name, if the provider gave it with a reply that was not streamed.
    pub version: Option<String>,
    /// The settings of the request that gave this reply, if it went to a provider.
    pub sent: Option<SentSettings>,
    /// The number of requests made, at least 1. Requests rejected by a rate limit don't count.
    pub attempts: u32,
    /// From the call to the reply, waits included.
    pub elapsed: Duration,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turns_alternate_and_begin_with_a_user() {
        let turn = |role, text: &str| PromptTurn::new(role, text);
        let request = ModelRequest {
            turns: vec![
                turn(TurnRole::Assistant, "So."),
                turn(TurnRole::User, "Rachel: Yes?"),
                turn(TurnRole::User, "Joey: What?"),
            ],
            ..ModelRequest::default()
        };

        assert_eq!(
            request.alternating(),
            [
                turn(TurnRole::User, OPENING),
                turn(TurnRole::Assistant, "So."),
                turn(TurnRole::User, "Rachel: Yes?\nJoey: What?"),
            ]
        );
    }
}
