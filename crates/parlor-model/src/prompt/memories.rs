//! What a character remembers in a talk with people. There is more here than fits: the prompt takes from the front of
//! each list while it has room.

use super::HearingMark;
use crate::line_key::LineKey;
use crate::name::Name;
use crate::room::Privacy;
use chrono::{DateTime, NaiveDate, Utc};
use chrono_tz::Tz;
use std::collections::HashMap;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MemorySource {
    /// The speaker of the prompt said it.
    Own,
    Heard(Name),
    /// The person addressed wrote it into the notebook.
    Notebook,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecalledLine {
    pub key: LineKey,
    pub source: MemorySource,
    pub at: DateTime<Utc>,
    /// Of a long line, a part.
    pub text: String,
}

#[derive(Debug, Clone, Default)]
pub struct PromptMemories {
    /// The operator's limit for all of them together.
    pub tokens_max: Option<u32>,
    /// The time zone of the person who asks, if it is known.
    pub zone: Option<Tz>,
    /// A model's summary of the person.
    pub summary: String,
    /// Everything that may be recalled, the latest first; empty if that is far too much.
    pub whole: Vec<RecalledLine>,
    /// What is in mind whatever is being said, most important first. It stays the same from line to line.
    pub standing: Vec<RecalledLine>,
    /// What the latest line brings to mind, best first.
    pub relevant: Vec<RecalledLine>,
    /// For those of the lines that a listener missed.
    pub marks: HashMap<LineKey, HearingMark>,
    /// That of the most private of the lines; `None` if there are none.
    pub privacy: Option<Privacy>,
}

impl PromptMemories {
    pub fn lines(&self) -> impl Iterator<Item = &RecalledLine> {
        self.whole
            .iter()
            .chain(&self.standing)
            .chain(&self.relevant)
    }

    /// The day that it was for the person.
    pub fn day_of(&self, at: DateTime<Utc>) -> NaiveDate {
        at.with_timezone(&self.zone.unwrap_or(Tz::UTC)).date_naive()
    }
}
