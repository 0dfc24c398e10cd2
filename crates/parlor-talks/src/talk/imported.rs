//! A line from a file, on its way into a new talk.

use chrono::{DateTime, Utc};
use parlor_model::talks::talk::TalkLine;
use parlor_model::talks::transcript::{TranscriptAudience, TranscriptSpeaker};

pub(crate) struct ImportedLine {
    pub(crate) by: TranscriptSpeaker,
    /// The name that its speaker had then.
    pub(crate) name: String,
    pub(crate) audience: TranscriptAudience,
    /// The line without any seats, which only the new talk can assign.
    pub(crate) line: TalkLine,
}

/// When the first and the last line of an imported talk were said.
#[derive(Clone, Copy)]
pub(crate) struct ImportedDates {
    pub(crate) first: DateTime<Utc>,
    pub(crate) last: DateTime<Utc>,
}

impl ImportedDates {
    pub(crate) fn of(lines: &[ImportedLine]) -> Option<Self> {
        Some(Self {
            first: lines.first()?.line.said_at(),
            last: lines.last()?.line.said_at(),
        })
    }
}
