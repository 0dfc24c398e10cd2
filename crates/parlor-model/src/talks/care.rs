//! The care that a person gets after a painful line, for a stretch of their lines.
//!
//! It is decided once, when a line is said or changed, and stored as a mark on the line and on its answers. Answers,
//! titles, gossip and memory rely on the mark, so care depends neither on who is listening nor on whether the words are
//! still there.

use crate::MessageId;
use chrono::{DateTime, TimeDelta, Utc};
use compact_str::CompactString;
use serde::{Deserialize, Serialize};

/// Answers stay gentle while a crisis line is among this many of the person's latest lines: for it and the next six.
pub const GENTLE_LINES: usize = 7;
/// A stretch ends this long after its latest line.
const STRETCH_PAUSE: TimeDelta = TimeDelta::hours(12);

/// What started a stretch, ordered from least to most serious.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CareLevel {
    /// A death, an illness, abuse or despair.
    Pain,
    /// A danger, in words that could also be part of an adventure story.
    DoubtfulCrisis,
    Crisis,
}

/// Who has said a line, in a talk that is checked for one person's pain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SaidBy {
    Person,
    /// A character or another person, whose line counts as an answer.
    Other,
}

/// A danger in which every minute counts, so that all answers in its stretch urge the person to call for help. The
/// greater one prevails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Emergency {
    /// Violence or abuse, which may also lie in the past.
    Violence,
    /// An overdose, a poisoning or another medical emergency.
    Medical,
}

/// Marks a line of a stretch. A marked line never becomes a title or gossip; in a crisis it is not recalled or
/// summarized either.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineCare {
    pub level: CareLevel,
    /// The tag of the language that the person spoke.
    pub language: CompactString,
    /// Over how many of the person's lines the statement was spread, ending with this one. 0 for a line that merely
    /// follows it. On a character's answer, a number above 0 means that a model has noticed a danger in the preceding
    /// line.
    pub parts: usize,
    /// The emergency that the person has reported in this stretch, up to this line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emergency: Option<Emergency>,
}

impl LineCare {
    /// The mark of a line in which a model has noticed a danger.
    pub fn of_checked_line(language: &str) -> Self {
        Self {
            parts: 1,
            ..Self::of_noticed_danger(language)
        }
    }

    /// The mark of an answer to a line in which a model has noticed a danger. It covers both lines.
    pub fn of_noticed_danger(language: &str) -> Self {
        Self {
            level: CareLevel::Crisis,
            language: language.into(),
            parts: 2,
            emergency: None,
        }
    }

    pub fn is_crisis(&self) -> bool {
        self.level > CareLevel::Pain
    }

    /// The mark for a line that answers or follows this one.
    #[must_use]
    pub fn for_following_line(&self) -> Self {
        Self {
            parts: 0,
            ..self.clone()
        }
    }

    /// Combines two marks into one that gives the protection of both.
    pub fn combine(one: Option<Self>, other: Option<Self>) -> Option<Self> {
        let level = one.iter().chain(&other).map(|care| care.level).max()?;
        let emergency = one.iter().chain(&other).map(|care| care.emergency).max()?;
        // The language and the parts come from a mark of a crisis if there is one, and then from the one with more
        // parts.
        let leading_mark = one
            .into_iter()
            .chain(other)
            .max_by_key(|care| (care.is_crisis(), care.parts))?;
        Some(Self {
            level,
            emergency,
            ..leading_mark
        })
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
    /// The mark of an answer that would otherwise get `usual_mark`.
    pub fn mark_of_answer(
        verdict: Option<&Self>,
        usual_mark: Option<LineCare>,
    ) -> Option<LineCare> {
        match verdict {
            None => usual_mark,
            Some(Self::Harmless) => None,
            Some(Self::Danger(care)) => Some(LineCare {
                emergency: care
                    .emergency
                    .max(usual_mark.and_then(|usual| usual.emergency)),
                ..care.clone()
            }),
        }
    }
}

/// The stretch that a person is in, which applies in all their talks. It holds none of their words.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CareStretch {
    /// The mark of its latest line.
    pub care: LineCare,
    /// The id of its latest line, so that a line that is sent again counts only once.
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

    /// The stretch after a model has found a danger in this line. It begins again, and is at least as serious as before.
    pub fn confirmed(
        previous: Option<&Self>,
        care: &LineCare,
        line: MessageId,
        now: DateTime<Utc>,
    ) -> Self {
        let mut care = care.for_following_line();
        if let Some(running) = previous.filter(|stretch| stretch.is_running(now)) {
            care.level = care.level.max(running.care.level);
            care.emergency = care.emergency.max(running.care.emergency);
        }
        Self::begin(care, line, now)
    }

    /// False once its lines are used up, or it has expired.
    pub fn is_running(&self, now: DateTime<Utc>) -> bool {
        self.lines_left > 0 && now < self.until
    }

    /// The stretch after one more line, or `None` if that line is not part of a stretch. `line_mark` is the mark that
    /// the line's own words call for. A mere hint of pain sets `is_painful`, but has no mark.
    pub fn after_line(
        previous: Option<&Self>,
        line: MessageId,
        line_mark: Option<LineCare>,
        is_painful: bool,
        now: DateTime<Utc>,
    ) -> Option<Self> {
        let running = previous.filter(|stretch| stretch.is_running(now));
        // For a person in a crisis, even a hint means that they are still on the subject.
        let continues_crisis =
            is_painful && running.is_some_and(|stretch| stretch.care.level == CareLevel::Crisis);
        let lines_left = match running {
            Some(stretch) if line_mark.is_none() && !continues_crisis => {
                // A line that is sent again counts only once.
                stretch.lines_left - usize::from(stretch.line != line)
            }
            _ => GENTLE_LINES - 1,
        };
        Some(Self {
            care: LineCare::combine(
                running.map(|stretch| stretch.care.for_following_line()),
                line_mark,
            )?,
            line,
            lines_left,
            until: now + STRETCH_PAUSE,
        })
    }
}
