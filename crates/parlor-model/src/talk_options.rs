//! What the owner of a talk has chosen for it.

use serde::{Deserialize, Serialize};

/// The longest author's note, in characters.
pub const NOTE_CHARS_MAX: usize = 2_000;

/// The same for a chat and a room. A branch begins with those of its source.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TalkOptions {
    /// Which of the card's greetings opens it ([`crate::Character::greeting`]).
    pub greeting: usize,
    /// An author's note: what the characters are to keep in mind in this talk alone.
    pub note: String,
    /// True if the characters recall nothing from other talks in it.
    pub is_blank: bool,
    /// True if those who join a former chat get to know what was said in it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shares_story: bool,
}

impl TalkOptions {
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// What a talk begins with.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkSetup {
    /// `None`: a chat is called after its first line, a room after its characters.
    pub title: Option<String>,
    pub options: TalkOptions,
}

/// What the owner changes later; `None` leaves a value as it is. As JSON it is a merge patch of [`TalkOptions`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct TalkChange {
    #[serde(skip)]
    pub title: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub greeting: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shares_story: Option<bool>,
}
