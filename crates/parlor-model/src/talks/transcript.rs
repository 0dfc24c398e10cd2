//! One talk apart from any store: what is exported to a file, and what is imported from one.

use chrono::{DateTime, Utc};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ChatTranscript {
    pub title: Option<String>,
    /// The names of its characters. Only a group chat has more than one.
    pub characters: Vec<String>,
    /// True if the file says that it was a room, however few characters it has.
    pub is_room: bool,
    /// The latest name of the person whose talk it is.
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
        self.characters.len() > 1 || (self.is_room && !self.characters.is_empty())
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
    /// Another person, or a character who has left. Their lines are read back as narration.
    Other,
    Narrator,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TranscriptLine {
    pub speaker: TranscriptSpeaker,
    /// The name that its speaker had then. Empty if the file doesn't say.
    pub name: String,
    pub audience: TranscriptAudience,
    pub text: String,
    /// Its versions, if it has several. `text` is the one at the index `chosen_version`.
    pub versions: Vec<String>,
    pub chosen_version: usize,
    /// `None` if the file doesn't say.
    pub at: Option<DateTime<Utc>>,
    /// See [`crate::LineChanges::hidden`].
    pub is_hidden: bool,
}

/// Who heard a line, besides the person whose talk it is. By default, everybody did.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TranscriptAudience {
    /// The characters who said or heard it, by index in [`ChatTranscript::characters`]. `None` if all did.
    pub characters: Option<Vec<usize>>,
    pub is_whisper: bool,
}

impl TranscriptAudience {
    pub fn includes(&self, character: usize) -> bool {
        self.characters
            .as_ref()
            .is_none_or(|listeners| listeners.contains(&character))
    }
}

impl TranscriptLine {
    /// The bytes of all its texts.
    pub fn bytes(&self) -> usize {
        self.text.len() + self.versions.iter().map(String::len).sum::<usize>()
    }
}
