//! `[words]`: what accounts write, and what becomes of it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Which replies reach timelines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReplyReach {
    /// They are only counted.
    None,
    /// Those that a model or a person wrote.
    Written,
    /// Also those of accounts that follow the rules.
    All,
}

/// [words]: texts for accounts that follow the rules, and who gets to read replies.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct WordsTable {
    /// Whether accounts post the 'texts' or 'previous_tweets' of their profiles.
    pub profiles: bool,
    /// A file beside this one with texts for everybody: one in each line, or a table with 'text' and optionally
    /// 'topic' and 'stance' (-1 to 1).
    #[schemars(with = "String", length(min = 1, max = 1_000))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// Or the file of a scripted dialect, which writes such texts.
    #[schemars(with = "String", length(min = 1, max = 1_000))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dialect: Option<String>,
    /// Which replies reach their writer's followers and the one who is answered: "written" (by a model or a
    /// person), "all" or "none".
    pub replies: ReplyReach,
    /// How many of the latest posts that it read an account has before it in a survey, besides tracked ones.
    #[schemars(range(max = 10))]
    pub remembers: u32,
}

impl Default for WordsTable {
    fn default() -> Self {
        Self {
            profiles: true,
            file: None,
            dialect: None,
            replies: ReplyReach::Written,
            remembers: 6,
        }
    }
}
