//! `[thinking]`, `[participants]` and `[[survey]]`: who is asked, and what.

use super::{ACCOUNTS_MAX, NAME_PATTERN};
use parlor_model::{ReasoningEffort, TokenPrice};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// [thinking]: for whom a language model decides and writes, which one, and how much it may cost.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ThinkingTable {
    /// The share of the crowd, or of the group, that thinks: 0.05 is one in twenty. Default with a group: all of it.
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub(crate) share: Option<f64>,
    /// The group that they belong to.
    #[schemars(with = "String")]
    pub(crate) group: Option<String>,
    /// Or their names.
    #[schemars(length(max = 10_000))]
    pub(crate) accounts: Vec<String>,
    /// The model, as --llm names one: "ollama:llama3.2". --llm overrides it. Default: the setting 'llm'.
    #[schemars(with = "String", length(min = 1, max = 500))]
    pub(crate) model: Option<String>,
    /// How freely it chooses its words. Default: that of its provider.
    #[schemars(with = "f64", range(min = 0.0, max = 2.0))]
    pub(crate) temperature: Option<f64>,
    /// How much it reasons before each reply. The run stops if the model refuses this level. Default: that of its
    /// provider, or "none" with Ollama.
    #[schemars(with = "ReasoningEffort")]
    pub(crate) reasoning_effort: Option<ReasoningEffort>,
    /// What every prompt says of the place and time in which the crowd lives.
    #[schemars(length(max = 400))]
    pub(crate) setting: String,
    /// The beginning of every prompt. Default: "You are {name}, a user of a social network."
    #[schemars(with = "String", length(min = 1, max = 400))]
    pub(crate) frame: Option<String>,
    /// The language in which the model is told to write: "German".
    #[schemars(with = "String", length(min = 1, max = 40))]
    pub(crate) language: Option<String>,
    /// With [behaviour.opinion]: a question from 1 (against) to 5 (in favour), put to those who think each time that
    /// they have read opinions. The answer becomes their opinion. Default: the rules move it.
    #[schemars(with = "String", length(min = 1, max = 600))]
    pub(crate) opinion_question: Option<String>,
    /// The size of a prompt, in tokens. Tracked posts and questions are always shown whole; other posts and personas
    /// are shortened to fit. Default: 800.
    #[schemars(with = "u32", range(min = 100, max = 10_000_000))]
    pub(crate) prompt_tokens_max: Option<u32>,
    /// Simulated time from reading to acting. What is read within it is asked at once. Default: "10m".
    #[schemars(with = "String")]
    pub(crate) takes: Option<String>,
    /// What a million tokens cost: { in = 0.1, out = 0.4 }. Default: as the setting 'prices' says.
    #[schemars(with = "TokenPrice")]
    pub(crate) price: Option<TokenPrice>,
    /// Stop before asking for more replies than this, counting all runs and the replies that are kept.
    #[schemars(with = "u64")]
    pub(crate) calls_max: Option<u64>,
    /// Stop before they use more tokens than this, input and output together.
    #[schemars(with = "u64")]
    pub(crate) tokens_max: Option<u64>,
    /// Stop before they cost more than this.
    #[schemars(with = "f64", range(min = 0.0, max = 1_000_000_000.0))]
    pub(crate) cost_max: Option<f64>,
}

/// [participants]: accounts that are reserved for people. Each gets a link to a page.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ParticipantsTable {
    /// How many accounts, drawn at random.
    #[schemars(with = "u32", range(min = 1, max = 1_000))]
    pub(crate) count: Option<u32>,
    /// The group that they belong to.
    #[schemars(with = "String")]
    pub(crate) group: Option<String>,
    /// Or their names.
    #[schemars(length(max = 1_000))]
    pub(crate) accounts: Vec<String>,
    /// How long the crowd waits for a person's answer, by the real clock. Default: "5m".
    #[schemars(with = "String")]
    pub(crate) wait: Option<String>,
}

/// [[survey]]: a questionnaire. The same accounts are asked each time, and it changes nothing for them.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name", "at", "questions"]))]
pub(crate) struct SurveyTable {
    /// What it is called in the results: lower-case letters, digits and single hyphens inside.
    #[schemars(length(max = 60), extend("pattern" = NAME_PATTERN))]
    pub(crate) name: String,
    /// When: ["0", "12h", "2d"].
    #[schemars(length(min = 1, max = 1_000))]
    pub(crate) at: Vec<String>,
    /// How many are asked. Default: all who fit.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(crate) sample: Option<u32>,
    /// The group that they belong to.
    #[schemars(with = "String")]
    pub(crate) group: Option<String>,
    /// Only those who think, and people.
    pub(crate) only_thinking: bool,
    /// Or their names.
    #[schemars(length(max = 10_000))]
    pub(crate) accounts: Vec<String>,
    /// What they are asked.
    #[schemars(length(min = 1, max = 100))]
    pub(crate) questions: Vec<QuestionTable>,
}

/// What is known of an account without asking it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AccountState {
    /// Its opinion, -1 to 1.
    Opinion,
    /// Whether it has seen a post.
    Saw,
    /// Whether it has passed a post on.
    PassedOn,
}

/// A question. Without options or a scale it is answered in free text.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub(crate) struct QuestionTable {
    /// What it is called in the results: lower-case letters, digits and single hyphens inside.
    #[schemars(length(max = 60), extend("pattern" = NAME_PATTERN))]
    pub(crate) name: String,
    /// The question in words.
    #[schemars(length(max = 600))]
    pub(crate) text: String,
    /// The answers to choose from: ["yes", "no"].
    #[schemars(length(max = 20))]
    pub(crate) options: Vec<String>,
    /// Each account gets the options in an order of its own, which the seed decides.
    pub(crate) shuffle: bool,
    /// The least and the greatest whole number that may be answered: [1, 5].
    #[schemars(length(max = 2))]
    pub(crate) scale: Vec<i32>,
    /// Nobody is asked; this is read off the account: "opinion", or "saw" and "passed-on" with `post`.
    #[schemars(with = "AccountState")]
    pub(crate) state: Option<AccountState>,
    /// The post that `state` is about.
    #[schemars(with = "String")]
    pub(crate) post: Option<String>,
}
