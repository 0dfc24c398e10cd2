//! A world's settings for the language model behind its dialects of kind `llm`.

use super::World;
use schemars::JsonSchema;
use serde::Deserialize;
use std::collections::BTreeSet;

const CONTEXT_TOKENS_DEFAULT: u32 = 4_096;
/// Default maximum number of tokens in a reply. A reasoning model's thinking counts towards it.
const REPLY_TOKENS_DEFAULT: u32 = 1_024;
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
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, JsonSchema)]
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
    /// The maximum number of calls per day. Default: no limit.
    #[schemars(with = "u64")]
    pub calls_per_day_max: Option<u64>,
    /// The maximum number of tokens per day, input and output together. Default: no limit.
    #[schemars(with = "u64")]
    pub tokens_per_day_max: Option<u64>,
    /// The maximum number of tokens in a prompt; the oldest lines are dropped first. Default: 4096, or in chats
    /// with people the context size that the provider reports.
    #[schemars(with = "u32", range(min = 1_024, max = 1_000_000))]
    pub context_tokens_max: Option<u32>,
    /// The maximum number of tokens in a reply, including a model's reasoning.
    #[schemars(range(min = 16, max = 65_536))]
    pub reply_tokens_max: u32,
    /// The maximum number of characters in a line; a longer reply is cut at the end of a sentence.
    #[schemars(range(min = 20, max = 2_000))]
    pub line_chars_max: u32,
}

impl Default for Llm {
    fn default() -> Self {
        Self {
            model: None,
            on_failure: OnFailure::default(),
            calls_per_day_max: None,
            tokens_per_day_max: None,
            context_tokens_max: None,
            reply_tokens_max: REPLY_TOKENS_DEFAULT,
            line_chars_max: LINE_CHARS_DEFAULT,
        }
    }
}

impl Llm {
    /// The token limit of a prompt, not counting the reply, unless the provider reports another.
    pub fn context_tokens(&self) -> u32 {
        self.context_tokens_max.unwrap_or(CONTEXT_TOKENS_DEFAULT)
    }
}

impl World {
    /// The models that the file names for the world, a dialect or a character. They are untrusted input: the code
    /// that calls models decides which of them are allowed.
    pub fn named_models(&self) -> BTreeSet<&str> {
        let dialects = self.dialects.values().filter_map(|d| d.model.as_deref());
        let cast = self.cast.iter().filter_map(|c| c.model.as_deref());
        let world = self.llm.model.as_deref();
        world.into_iter().chain(dialects).chain(cast).collect()
    }
}
