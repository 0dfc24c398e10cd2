//! What a character remembers in a talk with people. These lists hold more than fits into a prompt, which takes lines
//! from the front of each list while it has space.

use super::HearingMark;
use chrono::{DateTime, NaiveDate, Utc};
use chrono_tz::Tz;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::talks::talk::Privacy;
use parlor_model::text::name::Name;
use parlor_model::{HistoryMark, LineKey};
use std::collections::{BTreeSet, HashMap};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecalledLine {
    pub key: LineKey,
    pub source: MemorySource,
    /// The name that the person who said it, or to whom it was said, had then, if they play somebody else now.
    pub other_persona: Option<Name>,
    pub at: DateTime<Utc>,
    /// The line's text, or an excerpt if the line is long.
    pub text: String,
    pub is_narration: bool,
    /// True if it was said in the talk that the prompt is for.
    pub is_from_here: bool,
    /// The actions that its speaker took with it, in words.
    pub deeds: Option<String>,
}

/// A summary of the lines of the current talk that no longer fit into the prompt.
#[derive(Debug, Clone, Default)]
pub struct PromptRecap {
    /// Empty if there is none.
    pub text: String,
    /// True if it doesn't cover all of those lines.
    pub has_gap: bool,
    /// The listeners who missed some of its lines.
    pub missed_by: BTreeSet<Name>,
    /// Those of them from whom such a line must be kept.
    pub secret_from: BTreeSet<Name>,
    /// The privacy of its most private line.
    pub privacy: Option<Privacy>,
}

#[derive(Debug, Clone, Default)]
pub struct PromptMemories {
    /// The operator's token limit for all memories together.
    pub tokens_max: Option<u32>,
    /// The time zone of the person who asks, if it is known.
    pub zone: Option<Tz>,
    /// The index of the line before which the history doesn't begin.
    pub history_start: usize,
    /// See [`parlor_model::LineChanges::history_from`].
    pub history_from: Option<HistoryMark>,
    /// The person who asks, and whom the summary and the notebook are about. The answer may be addressed to somebody else.
    pub person: Option<Name>,
    /// A model's summary of the person.
    pub summary: String,
    /// The other characters who listen, and who may not know what the summary says.
    pub other_characters: Vec<Name>,
    /// True if the person has played personas, so that the summary and the notebook may be about several people.
    pub has_personas: bool,
    pub recap: PromptRecap,
    /// Everything that may be recalled, the latest first; empty if that is far too much.
    pub all_lines: Vec<RecalledLine>,
    /// The lines that are recalled regardless of what is being said, most important first. They stay the same from line
    /// to line.
    pub constant_lines: Vec<RecalledLine>,
    /// The lines that are relevant to the latest line, best first.
    pub relevant: Vec<RecalledLine>,
    /// The marks of those lines that a listener missed.
    pub marks: HashMap<LineKey, HearingMark>,
    /// The privacy of the most private line; `None` if there are no lines.
    pub privacy: Option<Privacy>,
}

impl PromptMemories {
    pub fn lines(&self) -> impl Iterator<Item = &RecalledLine> {
        self.all_lines
            .iter()
            .chain(&self.constant_lines)
            .chain(&self.relevant)
    }

    /// The date of `at` in the person's time zone.
    pub fn day_of(&self, at: DateTime<Utc>) -> NaiveDate {
        at.with_timezone(&self.zone.unwrap_or(Tz::UTC)).date_naive()
    }
}
