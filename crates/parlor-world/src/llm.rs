//! A world's settings for the language model behind its dialects of kind `llm`.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use super::{DialectKind, World};
use parlor_model::Sampling;
use schemars::JsonSchema;
use serde::Deserialize;
use std::collections::BTreeSet;

const CONTEXT_TOKENS_DEFAULT: u32 = 4_096;
const LINE_CHARS_DEFAULT: u32 = 400;

/// What to do when the language model fails.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum OnFailure {
    /// The dialect's fallback speaks.
    #[default]
    Fallback,
    /// The line waits until the model answers again.
    Wait,
}

/// [llm]: the language model behind dialects of kind "llm".
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "LlmTable")]
pub struct Llm {
    /// Which model, as provider:model ("gemini:gemini-3.5-flash-lite"). Default: the server's setting. An address
    /// after it ("openai:name@http://localhost:8080/v1") needs the operator's permission.
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub model: Option<String>,
    /// When the model fails: "fallback" (the dialect's fallback speaks) or "wait" (the line waits
    /// until the model answers again).
    pub on_failure: OnFailure,
    /// The maximum number of calls per day. Default: only the server's limit.
    #[schemars(with = "u64")]
    pub calls_per_day_max: Option<u64>,
    /// The maximum number of calls per day for the world's own life, which is scripted from then on. Answers to people
    /// don't count. Default: no limit.
    #[schemars(with = "u64")]
    pub own_life_calls_per_day_max: Option<u64>,
    /// The maximum number of tokens per day, input and output together. Default: no limit.
    #[schemars(with = "u64")]
    pub tokens_per_day_max: Option<u64>,
    /// The maximum number of tokens in a prompt; the oldest lines are dropped first. Default: 4096 among
    /// characters. In talks with people it is the server's setting, or else 8192 unless a card needs more.
    #[schemars(with = "u32", range(min = 1_024, max = 1_000_000))]
    pub context_tokens_max: Option<u32>,
    /// The maximum number of tokens in a reply. A model whose reasoning uses them up gets separate room for it. Default:
    /// the server's setting, or 1024.
    #[schemars(with = "u32", range(min = 16, max = 65_536))]
    pub reply_tokens_max: Option<u32>,
    /// How freely the model chooses its words: 0 takes the likeliest one. Default, as for top_p and the two penalties:
    /// the server's setting, or the provider's own.
    #[schemars(with = "f64", range(min = 0.0, max = 2.0))]
    pub temperature: Option<f64>,
    /// The model chooses among the likeliest words that make up this share of the probability.
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub top_p: Option<f64>,
    /// Above 0, a word gets less likely each time it is used.
    #[schemars(with = "f64", range(min = -2.0, max = 2.0))]
    pub frequency_penalty: Option<f64>,
    /// Above 0, a word gets less likely once it has been used.
    #[schemars(with = "f64", range(min = -2.0, max = 2.0))]
    pub presence_penalty: Option<f64>,
    /// The maximum number of characters in a line between characters; a longer reply is cut at the end of a sentence.
    #[schemars(range(min = 20, max = 2_000))]
    pub line_chars_max: u32,
}

impl Default for Llm {
    fn default() -> Self {
        Self {
            model: None,
            on_failure: OnFailure::default(),
            calls_per_day_max: None,
            own_life_calls_per_day_max: None,
            tokens_per_day_max: None,
            context_tokens_max: None,
            reply_tokens_max: None,
            temperature: None,
            top_p: None,
            frequency_penalty: None,
            presence_penalty: None,
            line_chars_max: LINE_CHARS_DEFAULT,
        }
    }
}

impl Llm {
    /// The default size of a prompt in a talk with people, in tokens.
    pub const TALK_TOKENS: u32 = 8_192;
    /// The sizes that can be set.
    pub const CONTEXT_TOKENS_MIN: u32 = 1_024;
    pub const CONTEXT_TOKENS_MAX: u32 = 1_000_000;

    pub fn sampling(&self) -> Sampling {
        Sampling {
            temperature: self.temperature,
            top_p: self.top_p,
            frequency_penalty: self.frequency_penalty,
            presence_penalty: self.presence_penalty,
            reply_tokens_max: self.reply_tokens_max,
        }
    }

    /// The token limit of a prompt among characters, not counting the reply.
    pub fn context_tokens(&self) -> u32 {
        self.context_tokens_max.unwrap_or(CONTEXT_TOKENS_DEFAULT)
    }
}

/// What a world uses a language model for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ModelTask {
    /// It speaks for a character or a bot.
    Speech,
    /// It decides who travels where, and what happens.
    Travel,
}

/// One use of a language model in a world.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ModelUser<'a> {
    pub task: ModelTask,
    /// The model that the world's file names for it. `None` means the server's.
    pub model: Option<&'a str>,
}

impl World {
    /// Everybody who uses a model where there is one: characters, the bots that are still to come, and the mind of the
    /// places. The banner, the page and the API all go by this.
    pub fn model_users(&self) -> impl Iterator<Item = ModelUser<'_>> {
        // Each candidate is a task, the name of its dialect, and a model that overrides the dialect's.
        let cast = self.cast.iter().map(|character| {
            (
                ModelTask::Speech,
                character.dialect.as_str(),
                character.model.as_deref(),
            )
        });
        let owned_characters = self
            .is_placeholder()
            .then(|| (ModelTask::Speech, self.default_dialect(), None));
        let bots = self
            .has_bots()
            .then(|| (ModelTask::Speech, self.dialect_of_bots(), None));
        let travel_mind = self
            .mechanics
            .get("travel")
            .and_then(|travel| travel["mind"].as_str())
            .map(|dialect| (ModelTask::Travel, dialect, None));

        cast.chain(owned_characters)
            .chain(bots)
            .chain(travel_mind)
            .filter_map(|(task, dialect, own_model)| {
                let dialect = self
                    .dialects
                    .get(dialect)
                    .filter(|spec| spec.takes_model())?;
                let model = own_model
                    .or(dialect.model.as_deref())
                    .or(self.llm.model.as_deref());
                Some(ModelUser { task, model })
            })
    }

    /// True if a model, where there is one, speaks for somebody.
    pub fn takes_model(&self) -> bool {
        self.model_users()
            .any(|user| user.task == ModelTask::Speech)
    }

    /// True if the world has a dialect of kind `llm`, even if nobody speaks it yet.
    pub fn has_model_dialect(&self) -> bool {
        self.dialects
            .values()
            .any(|dialect| dialect.kind == DialectKind::Llm)
    }

    /// True if the world's file declares no dialect. No model then speaks among its characters.
    pub fn has_built_in_dialect(&self) -> bool {
        self.dialects.values().any(|dialect| dialect.is_built_in)
    }

    /// The models that the file names for the world, a dialect or a character. They are untrusted input: the code
    /// that calls models decides which of them are allowed.
    pub fn named_models(&self) -> BTreeSet<&str> {
        let dialects = self.dialects.values().filter_map(|d| d.model.as_deref());
        let cast = self.cast.iter().filter_map(|c| c.model.as_deref());
        let world = self.llm.model.as_deref();
        world.into_iter().chain(dialects).chain(cast).collect()
    }
}
