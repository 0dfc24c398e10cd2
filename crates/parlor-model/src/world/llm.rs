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

/// The language model of a world, and its limits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Llm {
    /// Which model, as written in the file; `None` = the server's default.
    pub model: Option<String>,
    pub on_failure: OnFailure,
    /// Calls per UTC day; `None` = no limit.
    pub calls_per_day_max: Option<u64>,
    /// Tokens per day, input and output together; `None` = no limit.
    pub tokens_per_day_max: Option<u64>,
    /// Maximum tokens in a prompt, not counting the reply.
    pub context_tokens_max: u32,
    /// True if the world sets no context limit: chats then use the one the provider reports, if any.
    pub context_by_provider: bool,
    pub reply_tokens_max: u32,
    pub line_chars_max: u32,
}

impl Default for Llm {
    fn default() -> Self {
        Self {
            model: None,
            on_failure: OnFailure::default(),
            calls_per_day_max: None,
            tokens_per_day_max: None,
            context_tokens_max: CONTEXT_TOKENS_DEFAULT,
            context_by_provider: true,
            reply_tokens_max: REPLY_TOKENS_DEFAULT,
            line_chars_max: LINE_CHARS_DEFAULT,
        }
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
