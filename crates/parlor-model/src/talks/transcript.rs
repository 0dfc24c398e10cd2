//! One chat apart from any store: what is exported to a file, and what is imported from one.

use crate::conversations::conversation::SpeakerRole;
use crate::talks::talk::TalkLine;
use chrono::{DateTime, Utc};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ChatTranscript {
    pub title: Option<String>,
    /// The names of its characters. Only a group chat has more than one.
    pub characters: Vec<String>,
    pub person: String,
    /// The author's note.
    pub note: String,
    /// See [`crate::talks::talk_options::TalkOptions::is_blank`].
    pub is_blank: bool,
    pub is_separate: bool,
    /// Oldest first, beginning with the greeting if there was one.
    pub lines: Vec<TranscriptLine>,
}

impl ChatTranscript {
    pub fn is_group(&self) -> bool {
        self.characters.len() > 1
    }

    /// The name of the character with this index. It is empty if the file doesn't say.
    pub fn character(&self, index: usize) -> &str {
        self.characters.get(index).map_or("", String::as_str)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TranscriptSpeaker {
    Person,
    /// By index in [`ChatTranscript::characters`].
    Character(usize),
    Narrator,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TranscriptLine {
    pub by: TranscriptSpeaker,
    pub text: String,
    /// Its versions, if it has several. `text` is the one at the index `chosen`.
    pub versions: Vec<String>,
    pub chosen: usize,
    /// `None` if the file doesn't say.
    pub at: Option<DateTime<Utc>>,
    /// See [`LineChanges::hidden`].
    pub is_hidden: bool,
}

impl TranscriptLine {
    /// The bytes of all its texts.
    pub fn bytes(&self) -> usize {
        self.text.len() + self.versions.iter().map(String::len).sum::<usize>()
    }
}

impl From<TalkLine> for TranscriptLine {
    fn from(line: TalkLine) -> Self {
        Self {
            by: match line.role {
                _ if line.changes.plot.is_narration() => TranscriptSpeaker::Narrator,
                SpeakerRole::User => TranscriptSpeaker::Person,
                SpeakerRole::Ai => TranscriptSpeaker::Character(0),
            },
            text: line.text,
            at: Some(line.changes.first_said_at.unwrap_or(line.at)),
            versions: line.changes.versions,
            chosen: line.changes.chosen,
            is_hidden: line.changes.hidden,
        }
    }
}
