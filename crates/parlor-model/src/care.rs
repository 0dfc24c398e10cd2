//! The care that a person gets after a painful line, for a stretch of their lines.
//!
//! It is decided once, when a line is said or changed, and stored as a mark on the line and on its answers. Answers,
//! titles, gossip and memory go by the mark, so care depends neither on who listens nor on the words still being there.

use crate::MessageId;
use crate::crisis::{CrisisHelp, GENTLE_LINES, Pain, SentencePain};
use chrono::{DateTime, TimeDelta, Utc};
use compact_str::CompactString;
use serde::{Deserialize, Serialize};

/// A stretch ends this long after its latest line.
const STRETCH_PAUSE: TimeDelta = TimeDelta::hours(12);

/// What a stretch began with, the gravest last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CareLevel {
    /// A death, an illness, abuse or despair.
    Pain,
    /// Suicide or self-harm, in words that an adventure may have, too.
    DoubtfulCrisis,
    Crisis,
}

/// Marks a line of a stretch. It is no title and no gossip; in a crisis it is not recalled or summed up either.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineCare {
    pub level: CareLevel,
    /// The tag of the language that the person spoke.
    pub language: CompactString,
    /// In how many of the person's lines it was told, of which this is the last. 0 for a line that only follows.
    pub parts: usize,
}

impl LineCare {
    /// The mark that a text earns by itself.
    pub fn of_text(phrases: &CrisisHelp, text: &str) -> Option<Self> {
        Self::of(&phrases.pain_of_sentence(text, &[])?)
    }

    fn of(found: &SentencePain) -> Option<Self> {
        let (level, language) = match &found.pain {
            Pain::Hinted => return None,
            Pain::Told(language) => (CareLevel::Pain, language),
            Pain::Crisis(language) if found.is_outright => (CareLevel::Crisis, language),
            Pain::Crisis(language) => (CareLevel::DoubtfulCrisis, language),
        };
        Some(Self {
            level,
            language: language.tag.as_str().into(),
            parts: found.earlier_parts + 1,
        })
    }

    pub fn is_crisis(&self) -> bool {
        self.level > CareLevel::Pain
    }

    /// The mark of what answers or follows this line.
    #[must_use]
    pub fn followed(&self) -> Self {
        Self {
            parts: 0,
            ..self.clone()
        }
    }

    /// One mark that protects as much as both.
    pub fn graver(one: Option<Self>, other: Option<Self>) -> Option<Self> {
        let level = one.iter().chain(&other).map(|care| care.level).max()?;
        let telling = one
            .into_iter()
            .chain(other)
            .max_by_key(|care| (care.is_crisis(), care.parts))?;
        Some(Self { level, ..telling })
    }
}

/// The stretch that a person is in, whichever talk they go to. It holds none of their words.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CareStretch {
    /// The mark of its latest line.
    pub care: LineCare,
    /// That line. If it is sent again, it counts once.
    pub line: MessageId,
    /// How many more of their lines belong to it.
    pub lines_left: usize,
    pub until: DateTime<Utc>,
}

impl CareStretch {
    /// The stretch after one more line, in which `found` was found. `None` if that line belongs to none.
    pub fn after(
        before: Option<&Self>,
        line: MessageId,
        found: Option<&SentencePain>,
        now: DateTime<Utc>,
    ) -> Option<Self> {
        let before = before.filter(|stretch| stretch.lines_left > 0 && now < stretch.until);
        let own = found.and_then(LineCare::of);
        // Whoever is in danger has not left the subject while they so much as hint at it.
        let goes_on = |stretch: &Self| found.is_some() && stretch.care.level == CareLevel::Crisis;
        let lines_left = match before {
            Some(stretch) if own.is_none() && !goes_on(stretch) => {
                stretch.lines_left - usize::from(stretch.line != line)
            }
            _ => GENTLE_LINES - 1,
        };
        Some(Self {
            care: LineCare::graver(before.map(|stretch| stretch.care.followed()), own)?,
            line,
            lines_left,
            until: now + STRETCH_PAUSE,
        })
    }
}
