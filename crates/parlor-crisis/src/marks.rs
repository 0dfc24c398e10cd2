//! The marks of care that lines get for what is found in them.

use super::{CrisisHelp, Pain, SentencePain};
use chrono::{DateTime, Utc};
use parlor_model::MessageId;
use parlor_model::talks::care::{CareLevel, CareStretch, LineCare};
use parlor_model::talks::talk::TalkLine;

impl CrisisHelp {
    /// These phrases as they apply to a line: for a story or for real life. A line that has raised an alarm is no longer
    /// fiction.
    pub fn for_line(&self, line: &TalkLine) -> &Self {
        // A mark with zero parts means that the line merely follows an alarm.
        let has_alarmed = line.crisis_care().is_some_and(|care| care.parts > 0);
        self.reading(!has_alarmed && line.changes.in_story.unwrap_or(self.is_story()))
    }

    /// The mark for a line on its own, without regard to earlier lines.
    pub fn care_for(&self, line: &TalkLine) -> Option<LineCare> {
        self.for_line(line)
            .pain_of_sentence(&line.text, &[])?
            .care()
    }
}

impl SentencePain {
    /// The mark for a line in which this was found. A hint gets none.
    pub fn care(&self) -> Option<LineCare> {
        let (level, language) = match &self.pain {
            Pain::Hinted => return None,
            Pain::Told(language) => (CareLevel::Pain, language),
            Pain::Crisis(language) if self.is_outright => (CareLevel::Crisis, language),
            Pain::Crisis(language) => (CareLevel::DoubtfulCrisis, language),
        };
        Some(LineCare {
            level,
            language: language.tag.as_str().into(),
            parts: self.earlier_parts + 1,
            emergency: self.danger.emergency(),
        })
    }
}

/// A person's stretch after one more line, in which the pain `found` was detected. `None` if that line is not part of a
/// stretch.
pub fn stretch_after(
    before: Option<&CareStretch>,
    line: MessageId,
    found: Option<&SentencePain>,
    now: DateTime<Utc>,
) -> Option<CareStretch> {
    CareStretch::after_line(
        before,
        line,
        found.and_then(SentencePain::care),
        found.is_some(),
        now,
    )
}
