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
    /// A danger, in words that an adventure may have, too.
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
    /// On a character's answer, a number above 0 means that a model has noticed a danger in the line before it.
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

    /// The mark of an answer to a line in which a model has noticed a danger. It covers both lines.
    pub fn of_noticed_danger(language: &str) -> Self {
        Self {
            level: CareLevel::Crisis,
            language: language.into(),
            parts: 2,
        }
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

/// How a model's opinion of a line changes the mark of its answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CareVerdict {
    /// The doubtful words were harmless, so the answer has no mark.
    Harmless,
    Danger(LineCare),
}

impl CareVerdict {
    /// The mark of an answer that would otherwise get `usual`.
    pub fn mark_of_answer(verdict: Option<&Self>, usual: Option<LineCare>) -> Option<LineCare> {
        match verdict {
            None => usual,
            Some(Self::Harmless) => None,
            Some(Self::Danger(care)) => Some(care.clone()),
        }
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
    /// The stretch that begins with this line.
    pub fn begin(care: LineCare, line: MessageId, now: DateTime<Utc>) -> Self {
        Self {
            care,
            line,
            lines_left: GENTLE_LINES - 1,
            until: now + STRETCH_PAUSE,
        }
    }

    /// False once its lines are used up, or its time is over.
    pub fn is_running(&self, now: DateTime<Utc>) -> bool {
        self.lines_left > 0 && now < self.until
    }

    /// The stretch after one more line, in which `found` was found. `None` if that line belongs to none.
    pub fn after(
        before: Option<&Self>,
        line: MessageId,
        found: Option<&SentencePain>,
        now: DateTime<Utc>,
    ) -> Option<Self> {
        let before = before.filter(|stretch| stretch.is_running(now));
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
