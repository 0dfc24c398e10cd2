//! The topics of conversations.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Something to talk about.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub struct Topic {
    /// The topic itself.
    pub text: String,
    /// What sort of topic it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub category: Option<String>,
    /// How most people feel about it, from -1 to 1.
    #[serde(default)]
    #[schemars(range(min = -1.0, max = 1.0))]
    pub sentiment: f64,
    /// The only season in which it comes up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub season: Option<String>,
    /// The last day on which it comes up (`2026-12-31`).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub until: Option<String>,
}
