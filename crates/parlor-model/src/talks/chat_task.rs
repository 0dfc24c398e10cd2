//! The kinds of line that a character writes to a person.

use serde::{Deserialize, Serialize};

/// What a character should write to a person.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChatTask {
    /// The next line.
    #[default]
    Answer,
    /// A continuation of its latest line.
    Continue,
    /// An unprompted line, for the reason that the person gave.
    CheckIn(String),
    /// A greeting for somebody who has just joined in.
    Welcome,
}

impl ChatTask {
    pub fn is_answer(&self) -> bool {
        *self == Self::Answer
    }

    /// True if the character speaks first, so that there is no line to answer.
    pub fn is_unprompted(&self) -> bool {
        matches!(self, Self::CheckIn(_) | Self::Welcome)
    }
}
