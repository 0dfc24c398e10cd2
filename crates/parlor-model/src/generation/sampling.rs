//! Settings for how a language model chooses its words. A request, a character, a world and the server may each set
//! them.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a language model writes. What is left out is taken from [llm], then from the server's settings; what is set
/// nowhere is left to the provider.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Sampling {
    /// How freely the model chooses its words: 0 takes the likeliest one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "f64", range(min = 0.0, max = 2.0))]
    pub temperature: Option<f64>,
    /// The model chooses among the likeliest words that make up this share of the probability.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub top_p: Option<f64>,
    /// Above 0, a word gets less likely each time it is used.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "f64", range(min = -2.0, max = 2.0))]
    pub frequency_penalty: Option<f64>,
    /// Above 0, a word gets less likely once it has been used.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "f64", range(min = -2.0, max = 2.0))]
    pub presence_penalty: Option<f64>,
    /// The maximum number of tokens in a reply. A model whose reasoning uses them up gets separate room for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "u32", range(min = 16, max = 65_536))]
    pub reply_tokens_max: Option<u32>,
}

impl Sampling {
    /// The maximum length of a reply, in tokens, if none is set.
    pub const REPLY_TOKENS_DEFAULT: u32 = 1_024;

    /// These settings, with any unset values taken from `fallback`.
    #[must_use]
    pub fn or(self, fallback: Self) -> Self {
        Self {
            temperature: self.temperature.or(fallback.temperature),
            top_p: self.top_p.or(fallback.top_p),
            frequency_penalty: self.frequency_penalty.or(fallback.frequency_penalty),
            presence_penalty: self.presence_penalty.or(fallback.presence_penalty),
            reply_tokens_max: self.reply_tokens_max.or(fallback.reply_tokens_max),
        }
    }

    /// The JSON Schema that holds the ranges.
    pub fn schema() -> serde_json::Value {
        schemars::schema_for!(Self).into()
    }

    pub fn reply_tokens(&self) -> u32 {
        self.reply_tokens_max.unwrap_or(Self::REPLY_TOKENS_DEFAULT)
    }
}

/// How much a language model reasons before it replies. No model takes all of these levels.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
pub enum ReasoningEffort {
    #[serde(rename = "none")]
    Off,
    Minimal,
    Low,
    Medium,
    High,
    XHigh,
    Max,
}

impl ReasoningEffort {
    /// The level's name in files, and in OpenAI's API.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Off => "none",
            Self::Minimal => "minimal",
            Self::Low => "low",
            Self::Medium => "medium",
            Self::High => "high",
            Self::XHigh => "xhigh",
            Self::Max => "max",
        }
    }
}
