//! The care that a person gets after a painful line, for a stretch of their lines.
//!
//! It is decided once, when a line is said or changed, and stored as a mark on the line and on its answers. Answers,
//! titles, gossip and memory rely on the mark, so care depends neither on who is listening nor on whether the words are
//! still there.

use crate::{ConversationId, MessageId};
use chrono::{DateTime, TimeDelta, Utc};
use compact_str::CompactString;
use serde::{Deserialize, Serialize};

/// Answers stay gentle while a crisis line is among this many of the person's latest lines: for it and the next six.
pub const GENTLE_LINES: usize = 7;
/// A stretch ends this long after its latest line, and a medical emergency this long after it was reported.
pub const CARE_LASTS: TimeDelta = TimeDelta::hours(12);
/// How many of the talks that a stretch has reached are recorded.
const REACHED_TALKS_MAX: usize = 16;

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
    /// The emergency that the person has reported in this stretch, up to this line. After the first lines of a medical
    /// one, the level is [`CareLevel::Pain`], so that the later lines are remembered.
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

    /// True in a crisis, and for as long as an emergency lasts.
    pub fn is_of_danger(&self) -> bool {
        self.is_crisis() || self.emergency.is_some()
    }

    /// True in a medical emergency that was stated outright, or that a model has confirmed.
    pub fn is_certain_emergency(&self) -> bool {
        self.emergency == Some(Emergency::Medical) && self.level != CareLevel::DoubtfulCrisis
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
    /// Until when a medical emergency lasts, however many lines are said.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emergency_until: Option<DateTime<Utc>>,
    /// The id of the latest line that has raised an alarm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    alarm: Option<MessageId>,
    /// The first talks in which its lines were said.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub talks: Vec<ConversationId>,
}

impl CareStretch {
    /// The stretch that begins with this line.
    pub fn begin(care: LineCare, line: MessageId, now: DateTime<Utc>) -> Self {
        Self {
            emergency_until: care.is_certain_emergency().then(|| now + CARE_LASTS),
            alarm: care.is_crisis().then_some(line),
            care,
            line,
            lines_left: GENTLE_LINES - 1,
            until: now + CARE_LASTS,
            talks: Vec::new(),
        }
    }

    /// The stretch after a model has found a danger in this line. It begins again, and is at least as serious as before.
    pub fn confirmed(
        previous: Option<&Self>,
        care: &LineCare,
        line: MessageId,
        now: DateTime<Utc>,
    ) -> Self {
        let mark = care.for_following_line();
        let is_painful = true;
        let mut stretch = Self::after_line(previous, line, Some(mark), is_painful, now)
            .expect("a line with a mark is part of a stretch");
        if stretch.care.is_certain_emergency() {
            stretch.emergency_until.get_or_insert(now + CARE_LASTS);
        }
        stretch
    }

    /// False once its lines are used up or it has expired, unless an emergency still lasts.
    pub fn is_running(&self, now: DateTime<Utc>) -> bool {
        self.has_lines(now) || self.has_emergency(now)
    }

    fn has_lines(&self, now: DateTime<Utc>) -> bool {
        self.lines_left > 0 && now < self.until
    }

    fn has_emergency(&self, now: DateTime<Utc>) -> bool {
        Some(now) < self.emergency_until
    }

    /// The mark that a harmless line would get now, or `None` if the stretch is over.
    pub fn care_for_next_line(&self, now: DateTime<Utc>) -> Option<LineCare> {
        let mut care = self.care.for_following_line();
        if !self.has_lines(now) {
            care.level = CareLevel::Pain;
        }
        if !care.is_crisis() && !self.has_emergency(now) {
            care.emergency = None;
        }
        self.is_running(now).then_some(care)
    }

    /// True if the stretch rests on nothing but a doubtful match in this line, so that a model's "no" ends it.
    pub fn hangs_on(&self, line: MessageId) -> bool {
        self.care.level == CareLevel::DoubtfulCrisis
            && (self.line == line || self.alarm == Some(line))
    }

    /// Records that its latest line was said in this talk.
    #[must_use]
    pub fn reaching(mut self, talk: ConversationId) -> Self {
        if !self.talks.contains(&talk) && self.talks.len() < REACHED_TALKS_MAX {
            self.talks.push(talk);
        }
        self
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
        let Some(running) = previous.filter(|stretch| stretch.is_running(now)) else {
            return Some(Self::begin(line_mark?, line, now));
        };
        let carried = running.care_for_next_line(now)?;
        let in_emergency = running.has_emergency(now);
        let raises_alarm = line_mark.as_ref().is_some_and(LineCare::is_crisis);
        let reports_medical = line_mark
            .as_ref()
            .is_some_and(|mark| mark.emergency == Some(Emergency::Medical));

        let begins_again = match carried.level {
            // The emergency keeps the answers gentle by itself, so only a new alarm keeps more lines out of memory.
            CareLevel::Crisis if in_emergency => raises_alarm,
            // For a person in a crisis, even a hint means that they are still on the subject.
            CareLevel::Crisis => is_painful || line_mark.is_some(),
            _ => line_mark.is_some(),
        };
        let lines_left = if begins_again {
            GENTLE_LINES - 1
        } else {
            // A line that is sent again counts only once.
            running
                .lines_left
                .saturating_sub(usize::from(running.line != line))
        };

        let mut care = LineCare::combine(Some(carried), line_mark)?;
        // No alarm is doubted during an emergency, so no verdict on it can end the emergency.
        if in_emergency && raises_alarm {
            care.level = CareLevel::Crisis;
        }
        Some(Self {
            emergency_until: if reports_medical && care.is_certain_emergency() {
                Some(now + CARE_LASTS)
            } else {
                running.emergency_until.filter(|_| in_emergency)
            },
            alarm: raises_alarm.then_some(line).or(running.alarm),
            care,
            line,
            lines_left,
            until: now + CARE_LASTS,
            talks: running.talks.clone(),
        })
    }
}
