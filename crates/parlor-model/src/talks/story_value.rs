//! A number or a flag that a story keeps track of.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// Numbers stay within this distance of zero, so that every JSON parser reads them exactly.
pub const STORY_NUMBER_MAX: i64 = 1_000_000_000_000;

/// A value, or a change of one: a number is added, and a flag is set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum StoryValue {
    Flag(bool),
    Number(i64),
}

/// Values, or changes of them, by name.
pub type ValueMap = BTreeMap<String, StoryValue>;

impl StoryValue {
    /// Returns `None` for anything but a boolean or a whole number within [`STORY_NUMBER_MAX`].
    pub fn from_json(value: &serde_json::Value) -> Option<Self> {
        let range = -STORY_NUMBER_MAX..=STORY_NUMBER_MAX;
        let number = value.as_i64().filter(|number| range.contains(number));
        value.as_bool().map(Self::Flag).or(number.map(Self::Number))
    }

    pub fn is_flag(self) -> bool {
        matches!(self, Self::Flag(_))
    }

    /// This value after a change. A change of the other kind has no effect: the world's file has changed since it was made.
    #[must_use]
    pub fn with_change(self, change: Self) -> Self {
        match (self, change) {
            (Self::Number(number), Self::Number(delta)) => {
                Self::Number(number.saturating_add(delta))
            }
            (Self::Flag(_), Self::Flag(_)) => change,
            _ => self,
        }
    }
}

impl fmt::Display for StoryValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Flag(flag) => flag.fmt(f),
            Self::Number(number) => number.fmt(f),
        }
    }
}
