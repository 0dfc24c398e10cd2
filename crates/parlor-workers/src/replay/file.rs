//! The format of a recording: JSON Lines, with a header and then one entry per change.

use super::prompt_notes::Note;
use parlor_model::{Conversation, ConversationId, Message};
use parlor_ports::store::{Change, Happening};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io::{BufRead, Read};

/// The recording version that this program writes; it also reads earlier ones. A new version marks rules under which
/// the same world and dice give a different result. A recording made under older rules is replayed and continued
/// under those rules ([`ANGER_IS_AIMED`], [`MODELS_HAVE_A_LIMIT`]).
pub const VERSION: u32 = 3;
/// From this version on, gossip is triggered by what is said against someone; before it, by how negative the words
/// were.
pub const ANGER_IS_AIMED: u32 = 2;
/// From this version on, a world with a dialect of kind `llm` has an exchange limit even if its file sets none.
pub const MODELS_HAVE_A_LIMIT: u32 = 3;
/// Longest line that is read, in bytes: a header holds a world's files.
const LINE_BYTES_MAX: u64 = 64 << 20;
/// Maximum number of entries that are read.
const ENTRIES_MAX: usize = 5_000_000;

/// The first line: the world and the dice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RecordingHeader {
    /// [`VERSION`], as it was when the run began.
    pub recording: u32,
    /// The program's version, for people.
    pub program: String,
    /// What was recorded: `play` or `up`.
    pub command: String,
    pub world: String,
    pub seed: u64,
    /// The pause between lines, in microseconds.
    pub pace_micros: u64,
    /// The name of the world file, for messages.
    pub file: String,
    /// The text of the world file.
    pub source: String,
    /// The files that the world file refers to, in Base64.
    pub files: BTreeMap<String, String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RecordedChange {
    /// The change's position in the store's log.
    pub cursor: String,
    #[serde(flatten)]
    pub what: ChangeKind,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ChangeKind {
    Opened(Conversation),
    Said(Box<RecordedLine>),
    Closed(Conversation),
}

/// A message, and the digest of the prompt behind it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RecordedLine {
    /// SHA-256 of the prompt ([`crate::replay::digest`]). Absent if no dialect was asked, or if the process ended
    /// before it could record the digest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prompt: Option<String>,
    /// The intended sentiment, if the dialect gave one ([`parlor_services::dialect::Utterance::sentiment`]).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub meant: Option<f64>,
    pub message: Message,
}

impl RecordedChange {
    /// The entry for a change, or `None` if the change is not part of a transcript.
    pub fn of(change: &Change, note: Option<Note>) -> Option<Self> {
        let what = match &change.happening {
            Happening::Message(message) => ChangeKind::Said(Box::new(RecordedLine {
                meant: note.as_ref().and_then(|note| note.meant),
                prompt: note.map(|note| note.prompt),
                message: message.clone(),
            })),
            Happening::Opened(conversation) => ChangeKind::Opened(conversation.clone()),
            Happening::Closed(conversation) => ChangeKind::Closed(conversation.clone()),
            _ => return None,
        };
        Some(Self {
            cursor: change.cursor.to_string(),
            what,
        })
    }
}

impl ChangeKind {
    pub(super) fn said(&self) -> Option<&RecordedLine> {
        match self {
            Self::Said(said) => Some(said),
            Self::Opened(_) | Self::Closed(_) => None,
        }
    }

    /// The id of the conversation that this change opens, if it opens one.
    pub(super) fn opened(&self) -> Option<ConversationId> {
        match self {
            Self::Opened(conversation) => Some(conversation.id),
            Self::Said(_) | Self::Closed(_) => None,
        }
    }

    pub(super) fn conversation(&self) -> ConversationId {
        match self {
            Self::Opened(conversation) | Self::Closed(conversation) => conversation.id,
            Self::Said(said) => said.message.conversation_id,
        }
    }
}

/// What is wrong with a recording.
#[derive(Debug, thiserror::Error)]
pub enum RecordingError {
    #[error("the recording can't be read or written: {0}")]
    Io(std::io::Error),
    #[error("this is not a recording: its first line is not a header ({0})")]
    NoHeader(String),
    #[error(
        "the recording was saved in another encoding: save it as UTF-8 without a byte order mark"
    )]
    Encoding,
    #[error("the recording has version {found}, and this program reads versions up to {VERSION}")]
    Version { found: u32 },
    #[error("line {line} of the recording can't be read: {reason}")]
    Line {
        /// The line number, from 1.
        line: usize,
        reason: String,
    },
    #[error("the recording has more than {ENTRIES_MAX} entries")]
    TooLong,
}

/// `#[from]` would also make the error a source, and so its text would be printed twice.
impl From<std::io::Error> for RecordingError {
    fn from(error: std::io::Error) -> Self {
        Self::Io(error)
    }
}

#[derive(Debug, Clone)]
pub struct Recording {
    pub header: RecordingHeader,
    /// What happened, in the order of the commits.
    pub entries: Vec<RecordedChange>,
    /// Bytes up to the end of the last complete line. A killed process may have left a partial line after it.
    pub whole_bytes: u64,
}

impl Recording {
    /// Reads a recording, ignoring a partial last line.
    pub fn read(mut reader: impl BufRead) -> Result<Self, RecordingError> {
        let mut line = Vec::new();
        if !read_line(&mut reader, &mut line, 1)? {
            return Err(RecordingError::NoHeader("it is empty".to_owned()));
        }
        if parlor_model::files::encoding::has_bom(&line) {
            return Err(RecordingError::Encoding);
        }
        let header = parse_header(&line)?;

        let mut whole_bytes = line.len() as u64;
        let mut entries = Vec::new();
        // Lines are numbered from 1, and the header is the first.
        while read_line(&mut reader, &mut line, entries.len() + 2)? {
            if entries.len() >= ENTRIES_MAX {
                return Err(RecordingError::TooLong);
            }
            let entry = serde_json::from_slice(&line).map_err(|error| RecordingError::Line {
                line: entries.len() + 2,
                reason: error.to_string(),
            })?;
            entries.push(entry);
            whole_bytes += line.len() as u64;
        }
        Ok(Self {
            header,
            entries,
            whole_bytes,
        })
    }
}

/// Reads the next line into `line`; `line_number` is for errors. Returns false at the end of the input, even if a
/// partial line remains.
fn read_line(
    reader: &mut impl BufRead,
    line: &mut Vec<u8>,
    line_number: usize,
) -> Result<bool, RecordingError> {
    line.clear();
    reader
        .by_ref()
        .take(LINE_BYTES_MAX)
        .read_until(b'\n', line)?;
    if line.last() == Some(&b'\n') {
        return Ok(true);
    }
    if line.len() as u64 >= LINE_BYTES_MAX {
        let reason = format!("it is longer than {} MiB", LINE_BYTES_MAX >> 20);
        return Err(RecordingError::Line {
            line: line_number,
            reason,
        });
    }
    Ok(false)
}

fn parse_header(line: &[u8]) -> Result<RecordingHeader, RecordingError> {
    #[derive(Deserialize)]
    struct VersionProbe {
        recording: u32,
    }
    let no_header = |error: serde_json::Error| RecordingError::NoHeader(error.to_string());
    // The version is checked first, because the header of a later version may have other fields.
    let VersionProbe { recording: found } = serde_json::from_slice(line).map_err(no_header)?;
    if !(1..=VERSION).contains(&found) {
        return Err(RecordingError::Version { found });
    }
    serde_json::from_slice(line).map_err(no_header)
}
