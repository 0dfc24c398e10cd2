//! Reads and writes one talk as a file, in Parlor's format or in SillyTavern's.
//!
//! Unlike the readers of [`crate::chat`], these cut nothing: a file is read whole or refused, and a note names
//! whatever has no place in a chat.

mod audience;
mod members;
mod own;
mod silly_tavern;
mod speakers;

use crate::chat_marks::{is_of_parlor, is_of_silly_tavern};
use parlor_cards::{CardError, Members};
use parlor_model::files::encoding::{UnreadableText, decode, skim};
use parlor_model::files::json_extent::{JsonExcess, JsonExtent};
use parlor_model::talks::session::VERSIONS_MAX;
use parlor_model::talks::talk_options::NOTE_CHARS_MAX;
use parlor_model::talks::transcript::{
    ChatTranscript, TranscriptAudience, TranscriptLine, TranscriptSpeaker,
};
use parlor_model::text::{shorten, with_thousands_separators};
use serde_json::value::RawValue;

pub const FILE_BYTES_MAX: usize = 32 << 20;
const LINES_MAX: usize = 20_000;
/// The limit for all texts together, with their versions.
const TEXTS_BYTES_MAX: usize = 16 << 20;
/// The limit for one text, which is also that of a model's answer.
const TEXT_CHARS_MAX: usize = 256 << 10;
/// The limit for the versions of one message together. They are read and sent with it.
const VERSIONS_BYTES_MAX: usize = 512 << 10;
/// The limit for the names under which others than the person speak.
const SPEAKERS_MAX: usize = 200;
/// How much of a name is read.
const NAME_CHARS_MAX: usize = 100;
/// Messages are parsed one at a time, so their values need no common limit. The items include notices and empty messages.
const EXTENT: JsonExtent = JsonExtent {
    depth_max: 64,
    items_max: 3 * LINES_MAX,
    values_max: usize::MAX,
};
/// Chub writes each text as an object, which has the words under this key.
const WRAPPED_TEXT: &str = "message";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TranscriptFile {
    Parlor,
    SillyTavern,
}

/// Where a piece of a chat stands in its file.
#[derive(Debug, Clone, Copy)]
pub struct PiecePosition {
    pub is_first: bool,
    pub is_last: bool,
}

impl TranscriptFile {
    /// Writes the part of a file that has this piece of a chat. Only the last piece may have no lines.
    pub fn write(self, piece: &ChatTranscript, position: PiecePosition) -> String {
        match self {
            Self::Parlor => own::write(piece, position),
            Self::SillyTavern => silly_tavern::write(piece, position),
        }
    }

    /// The ending of a file's name.
    pub fn ending(self) -> &'static str {
        match self {
            Self::Parlor => "json",
            Self::SillyTavern => "jsonl",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TranscriptError {
    #[error(
        "this is not a chat: choose one that was exported from Parlor (.json) or SillyTavern (.jsonl)"
    )]
    Unknown,
    #[error("this is a character card, not a chat: make a character from it first")]
    Card,
    #[error("this is the export of a whole account: export the one chat instead")]
    Account,
    #[error("this chat was exported by a newer version of Parlor: update this server")]
    Newer,
    #[error(transparent)]
    Encoding(#[from] UnreadableText),
    #[error("the file is damaged or incomplete ({0}): export the chat again")]
    Json(String),
    #[error("message {number} {problem}: correct or remove it in the file")]
    Line {
        number: usize,
        problem: &'static str,
    },
    #[error("the chat has more than {SPEAKERS_MAX} speakers: split it into several files")]
    TooManySpeakers,
    #[error("the chat has no messages")]
    Empty,
    #[error(
        "a chat can be imported with at most {} messages and {} MiB of text: split it into several files", with_thousands_separators(LINES_MAX),
        TEXTS_BYTES_MAX >> 20
    )]
    TooLarge,
}

/// A chat that was read from a file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReadTranscript {
    pub chat: ChatTranscript,
    /// What was left out or assumed, one sentence each.
    pub notes: Vec<String>,
}

/// How much of a file is looked at to tell whether it is JSON.
const SKIMMED_BYTES: usize = 64 << 10;

/// Reads a chat in either format. `partner` is the name of the character for whom it is imported,
/// which helps to tell the speakers apart where the file doesn't.
pub fn read_transcript(bytes: &[u8], partner: &str) -> Result<ReadTranscript, TranscriptError> {
    if !skim(&bytes[..bytes.len().min(SKIMMED_BYTES)])
        .trim_start()
        .starts_with(['{', '['])
    {
        return Err(refusal(bytes));
    }
    let text = decode(bytes)?;
    // Two bytes of UTF-16 may take three when they are decoded.
    if text.len() > FILE_BYTES_MAX + TEXTS_BYTES_MAX {
        return Err(TranscriptError::TooLarge);
    }

    let mut objects = Members::parse_within(&text, EXTENT).map_err(|error| match error {
        CardError::TooComplex(JsonExcess::Items(_)) => TranscriptError::TooLarge,
        CardError::TooComplex(excess) => TranscriptError::Json(excess.to_string()),
        CardError::Json(why) => TranscriptError::Json(why),
        _ => TranscriptError::Unknown,
    })?;
    let first = objects.next().ok_or(TranscriptError::Empty)?;

    if is_of_silly_tavern(&first) {
        silly_tavern::read(first, objects, partner)
    } else if is_of_parlor(&first) && objects.next().is_none() {
        own::read(&first)
    } else if first.has("account") && first.has("sessions") {
        Err(TranscriptError::Account)
    } else {
        Err(refusal(bytes))
    }
}

/// The error for a file that is not a chat.
fn refusal(bytes: &[u8]) -> TranscriptError {
    match crate::card::read_uploaded_card(bytes) {
        Ok(_) => TranscriptError::Card,
        Err(_) => TranscriptError::Unknown,
    }
}

/// Collects the lines of a chat, and stops at the first that exceeds a limit.
#[derive(Default)]
struct CollectedLines {
    lines: Vec<TranscriptLine>,
    bytes: usize,
    empty_count: usize,
    /// How many lines have lost some of their versions.
    shortened: usize,
}

impl CollectedLines {
    fn push(&mut self, mut line: TranscriptLine) -> Result<(), TranscriptError> {
        if line.text.trim().is_empty() {
            self.empty_count += 1;
            return Ok(());
        }

        let lost_versions = fit_versions(&mut line);
        self.shortened += usize::from(lost_versions);
        line.versions.shrink_to_fit();
        self.bytes += line.bytes();
        if self.lines.len() == LINES_MAX || self.bytes > TEXTS_BYTES_MAX {
            return Err(TranscriptError::TooLarge);
        }
        self.lines.push(line);
        Ok(())
    }
}

impl ReadTranscript {
    /// Adds the lines, and leaves out what a chat has no place for.
    fn with_lines(mut self, mut collected: CollectedLines) -> Result<Self, TranscriptError> {
        self.drop_stray_whispers(&mut collected.lines);
        if !self.chat.is_group() {
            // In a chat, the character hears every line that isn't hidden.
            for line in &mut collected.lines {
                line.is_hidden |= !line.audience.includes(0);
            }
        }

        if collected.lines.is_empty() {
            return Err(TranscriptError::Empty);
        }
        self.chat.lines = collected.lines;

        self.note_count(
            "Hidden messages, which you can read, but no character sees until you restore them",
            self.chat.lines.iter().filter(|line| line.is_hidden).count(),
        );
        self.note_count(
            "Messages without text, which are left out",
            collected.empty_count,
        );
        self.note_count(
            &format!("Messages that keep only their latest versions (at most {VERSIONS_MAX}, with {} KiB)", VERSIONS_BYTES_MAX >> 10),
            collected.shortened,
        );
        self.note_dates();
        if self.chat.note.trim().chars().count() > NOTE_CHARS_MAX {
            self.chat.note.clear();
            self.notes.push(format!(
                "The author's note is left out, because it has more than {NOTE_CHARS_MAX} characters."
            ));
        }
        Ok(self)
    }

    /// Removes the whispers that no character hears, or that have become narration, and notes how many they are.
    fn drop_stray_whispers(&mut self, lines: &mut Vec<TranscriptLine>) {
        let count_before = lines.len();
        lines.retain(|line| {
            let is_unheard = line.audience.characters.as_ref().is_some_and(Vec::is_empty);
            !(line.audience.is_whisper
                && (is_unheard || line.speaker == TranscriptSpeaker::Narrator))
        });
        self.note_count(
            "Whispers by or to somebody who is not at the new table, which are left out",
            count_before - lines.len(),
        );
    }

    /// Drops dates that can't be true, and says which lines will get another date than their own.
    fn note_dates(&mut self) {
        let mut undated = 0;
        let mut early = 0;
        let mut latest = None;
        for line in &mut self.chat.lines {
            line.at.take_if(|at| at.timestamp() <= 0);
            undated += usize::from(line.at.is_none());
            early += usize::from(line.at.is_some() && line.at < latest);
            latest = latest.max(line.at);
        }
        self.note_count(
            "Messages without a readable date, which get that of a neighbour or today's",
            undated,
        );
        self.note_count(
            "Messages that are dated before an earlier one, and get its date",
            early,
        );
    }

    /// Adds a note with a count, unless the count is zero.
    fn note_count(&mut self, what: &str, count: usize) {
        if count > 0 {
            self.notes.push(format!("{what}: {count}."));
        }
    }
}

/// Makes the line's text its chosen version, and keeps that and the latest others. Returns true if any had to go.
fn fit_versions(line: &mut TranscriptLine) -> bool {
    // An edit changes the text, but not always the version that it was made from.
    if let Some(chosen) = line.versions.get_mut(line.chosen_version) {
        chosen.clone_from(&line.text);
    } else if !line.versions.contains(&line.text) {
        line.versions.push(line.text.clone());
    }
    line.versions.retain(|text| !text.trim().is_empty());

    let mut bytes = 0;
    let fitting = line
        .versions
        .iter()
        .rev()
        .take(VERSIONS_MAX)
        .take_while(|text| {
            bytes += text.len();
            bytes <= VERSIONS_BYTES_MAX
        });
    // The latest version stays even if it is too large.
    let kept_count = fitting.count().max(1).min(line.versions.len());
    let too_many = line.versions.len() - kept_count;
    line.versions.drain(..too_many);
    let chosen = line.versions.iter().position(|text| *text == line.text);
    line.chosen_version = chosen.unwrap_or_default();
    if line.versions.len() < 2 {
        line.versions.clear();
    } else if chosen.is_none() {
        // The chosen version was among those dropped, so it replaces the oldest that is left.
        line.versions[0].clone_from(&line.text);
    }
    too_many > 0
}

fn name_in(object: &Members, key: &str) -> String {
    short_name(&object.text(key))
}

fn short_name(name: &str) -> String {
    shorten(name.trim(), NAME_CHARS_MAX)
}

/// Turns a line into narration that begins with its speaker's name, unless that is just a word for the narrator.
fn narrate(line: &mut TranscriptLine, number: usize) -> Result<(), TranscriptError> {
    line.speaker = TranscriptSpeaker::Narrator;
    let name = std::mem::take(&mut line.name);
    if name.is_empty() || speakers::is_narrator(&name) || line.text.trim().is_empty() {
        return Ok(());
    }

    // A prompt would take a name with a colon for a forged turn, and change it into an address.
    line.text = format!("{name} — {}", line.text);
    if let Some(chosen) = line.versions.get_mut(line.chosen_version) {
        chosen.clone_from(&line.text);
    }
    check_text(&line.text, number)
}

/// Reads the words of the message with this number. `keys` name its text, its versions and the chosen one's index.
fn line_of(
    message: &Members,
    number: usize,
    by: TranscriptSpeaker,
    [text_key, versions_key, chosen_key]: [&str; 3],
) -> Result<TranscriptLine, TranscriptError> {
    let problem = "has no readable text";
    let text = message
        .string(text_key)
        .or_else(|| message.object(text_key)?.string(WRAPPED_TEXT))
        .ok_or(TranscriptError::Line { number, problem })?;
    let versions = message.list(versions_key).unwrap_or_default();
    let line = TranscriptLine {
        speaker: by,
        name: name_in(message, "name"),
        audience: TranscriptAudience::default(),
        text,
        versions: versions.into_iter().map(text_of_version).collect(),
        // An index beyond the versions means that none is chosen yet. `fit_versions` corrects it.
        chosen_version: message.get(chosen_key).unwrap_or(usize::MAX),
        at: None,
        is_hidden: false,
    };

    for text in line.versions.iter().chain([&line.text]) {
        check_text(text, number)?;
    }
    Ok(line)
}

fn text_of_version(version: &RawValue) -> String {
    match Members::of(version) {
        Some(wrapper) => wrapper.text(WRAPPED_TEXT),
        None => serde_json::from_str(version.get()).unwrap_or_default(),
    }
}

fn check_text(text: &str, number: usize) -> Result<(), TranscriptError> {
    let problem = if text.contains('\0') {
        "contains a NUL character"
    } else if text.chars().count() > TEXT_CHARS_MAX {
        "has more than 262,144 characters"
    } else {
        return Ok(());
    };
    Err(TranscriptError::Line { number, problem })
}
