//! A line from a file, on its way into a new talk.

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
