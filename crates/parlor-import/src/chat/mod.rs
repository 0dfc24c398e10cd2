//! Readers for chat exports: an iterator of messages over any input, in bounded memory.
//!
//! | format | file |
//! | --- | --- |
//! | [`ChatFormat::WhatsApp`] | a WhatsApp chat, `.txt`, as Android and iOS write it |
//! | [`ChatFormat::Telegram`] | Telegram Desktop, `result.json` of one chat or of all, or `messages.html` |
//! | [`ChatFormat::Messenger`] | Facebook's Messenger and Instagram, `message_1.json` |
//! | [`ChatFormat::Discord`] | DiscordChatExporter, JSON or HTML |
//! | [`ChatFormat::Signal`] | Signal's `main.jsonl`, or `data.json` of signal-export |
//! | [`ChatFormat::Slack`] | one day of a channel, `.json` |
//! | [`ChatFormat::Sms`] | SMS Backup & Restore, `.xml` |
//! | [`ChatFormat::SillyTavern`] | a `SillyTavern` chat, `.jsonl` |
//! | [`ChatFormat::Parlor`] | the output of `parlor export` |
//! | [`ChatFormat::Plain`] | `name: text`, one message per line; an empty line starts a new conversation |
//!
//! # Adding a format
//! 1. Add a module with a reader that implements `FormatReader`, which returns the next message or an error.
//!    For JSON, a `JsonFormat` that interprets one object is enough.
//! 2. Add a variant to [`ChatFormat`], an arm to `reader_for`, and a way to recognise the format to `detect.rs`.
//!
//! # Guarantees
//!
//! - Text may be in any encoding that [`parlor_model::files::encoding`] can detect.
//! - An export is written by a program, but it may come from anybody. Lines, elements, texts and names have a
//!   maximum length; anything longer is truncated or skipped, and counted ([`Skips`]).
//! - Malformed parts are skipped and counted as long as the rest can still be parsed. A file that is truncated or
//!   not in the format at all is an error with its line number.

mod collection;
mod date;
mod detect;
mod discord;
mod html;
mod input;
mod json;
mod messenger;
mod objects;
mod own;
mod people;
mod phrases;
mod plain;
mod pseudonyms;
mod redact;
mod signal;
pub(crate) mod silly_tavern;
mod slack;
mod sms;
mod telegram;
mod whatsapp;

pub use collection::{Collection, Full};
pub use detect::detect;
pub use input::paragraphs;
pub use people::ChatPeople;
pub use plain::written_name;
pub use pseudonyms::Pseudonyms;
pub use redact::redact;
pub use slack::slack_users;

use crate::markup::{DECLARATION_BYTES, declared_encoding};
use chrono::NaiveDateTime;
use objects::json_reader;
use parlor_model::files::encoding::{UnreadableText, Utf8Reader};
use std::collections::HashMap;
use std::fmt;
use std::io::{self, Read};
use unicode_normalization::UnicodeNormalization;

/// How many leading bytes are used to detect a file's format.
const DETECT_BYTES: usize = 64 << 10;
/// Longest text of a message, in bytes; the rest is cut.
const TEXT_BYTES_MAX: usize = 8 << 10;
/// Longest name of a person, in characters.
const NAME_CHARS_MAX: usize = 60;
const TRUNCATED: &str = "the file is incomplete: export it again";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportMessage {
    /// The index of its conversation in the file, from 0.
    pub thread: u32,
    pub from: String,
    /// The text, on one line.
    pub text: String,
    /// The time, by the clock of the device that wrote the file.
    pub at: Option<NaiveDateTime>,
}

#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    #[error("line {line}: {what}")]
    Malformed {
        /// The line number, from 1.
        line: u64,
        /// What is wrong, and what to do.
        what: String,
    },
    /// The file is not in any known format.
    #[error("{0}")]
    Unknown(&'static str),
    #[error(transparent)]
    Encoding(UnreadableText),
    #[error("the file can't be read: {0}")]
    Io(io::Error),
}

impl From<io::Error> for ImportError {
    fn from(error: io::Error) -> Self {
        UnreadableText::behind(&error).map_or(Self::Io(error), Self::Encoding)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChatFormat {
    /// SMS Backup & Restore.
    Sms,
    WhatsApp,
    /// Telegram Desktop.
    Telegram,
    /// Messenger and Instagram.
    Messenger,
    /// `DiscordChatExporter`.
    Discord,
    Signal,
    Slack,
    SillyTavern,
    Parlor,
    /// `name: text`.
    Plain,
}

impl ChatFormat {
    /// True if this format lists messages in the order they were sent, whatever their timestamps say.
    pub fn is_in_order(self) -> bool {
        matches!(
            self,
            Self::WhatsApp | Self::SillyTavern | Self::Parlor | Self::Plain
        )
    }
}

impl fmt::Display for ChatFormat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Sms => "SMS Backup & Restore",
            Self::WhatsApp => "WhatsApp chat",
            Self::Telegram => "Telegram Desktop",
            Self::Messenger => "Messenger or Instagram",
            Self::Discord => "DiscordChatExporter",
            Self::Signal => "Signal",
            Self::Slack => "Slack",
            Self::SillyTavern => "SillyTavern chat",
            Self::Parlor => "Parlor",
            Self::Plain => "name: text",
        })
    }
}

/// Counts of what was skipped.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Skips {
    /// System messages ("Ann joined"), drafts, and messages that were never sent.
    pub system: u64,
    /// Pictures, audio and the like, without any text.
    pub media: u64,
    /// Entries that can't be parsed.
    pub malformed: u64,
    /// The line of the first malformed entry.
    pub malformed_line: Option<u64>,
    /// Texts or lines that were truncated for being too long.
    pub cut: u64,
}

impl Skips {
    fn malformed_at(&mut self, line: u64) {
        self.malformed += 1;
        self.malformed_line.get_or_insert(line);
    }

    pub fn add(&mut self, other: &Self) {
        self.system += other.system;
        self.media += other.media;
        self.malformed += other.malformed;
        self.malformed_line = self.malformed_line.or(other.malformed_line);
        self.cut += other.cut;
    }
}

trait FormatReader {
    /// The next message; `None` at the end.
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError>;

    /// Notes for the user about how the file has been read so far.
    fn notes(&self) -> Vec<String> {
        Vec::new()
    }
}

/// Information that an export doesn't contain itself.
#[derive(Debug, Clone)]
pub struct ReadOptions {
    /// The format; detected if not given.
    pub format: Option<ChatFormat>,
    /// The name of the person who made the export, for formats that don't include it (SMS, Signal).
    pub me: String,
    /// Maps ids to names, for formats that have no names ([`slack_users`]).
    pub names: HashMap<String, String>,
    pub people: ChatPeople,
}

impl Default for ReadOptions {
    fn default() -> Self {
        Self {
            format: None,
            me: "Me".to_owned(),
            names: HashMap::new(),
            people: ChatPeople::default(),
        }
    }
}

/// The messages of an export. Iteration ends after an error.
pub struct Messages<'a> {
    source: Box<dyn FormatReader + 'a>,
    format: ChatFormat,
    skips: Skips,
    has_ended: bool,
}

impl<'a> Messages<'a> {
    /// Fails if no format fits, or the bytes can't be read.
    pub fn open(mut input: impl Read + 'a, options: &ReadOptions) -> Result<Self, ImportError> {
        let mut start = Vec::new();
        input
            .by_ref()
            .take(DECLARATION_BYTES as u64)
            .read_to_end(&mut start)?;
        detect::refuse_archive(&start)?;
        let encoding = declared_encoding(&start);
        let mut input = Utf8Reader::declared(io::Cursor::new(start).chain(input), encoding);

        let head = input.peek(DETECT_BYTES)?.to_owned();
        let format = match options.format {
            Some(format) => format,
            None => detect::format_of(&head)?,
        };
        Ok(Self {
            source: reader_for(input, &head, format, options),
            format,
            skips: Skips::default(),
            has_ended: false,
        })
    }

    pub fn format(&self) -> ChatFormat {
        self.format
    }

    /// Counts of what has been skipped so far.
    pub fn skips(&self) -> Skips {
        self.skips
    }

    /// Notes for the user about how the messages were read; complete after the last message.
    pub fn notes(&self) -> Vec<String> {
        self.source.notes()
    }
}

/// Creates the reader for a format. `head` is the beginning of the text.
fn reader_for<'a, R: Read + 'a>(
    mut input: Utf8Reader<R>,
    head: &str,
    format: ChatFormat,
    options: &ReadOptions,
) -> Box<dyn FormatReader + 'a> {
    let start = head.trim_start();
    let is_page = start.starts_with('<');
    // The text is UTF-8 by now, whatever an XML declaration says.
    if start.starts_with("<?xml")
        && let Some(end) = head.find("?>")
    {
        io::BufRead::consume(&mut input, end + 2);
    }

    let people = options.people.clone();
    match format {
        ChatFormat::Sms => Box::new(sms::Sms::new(input, &options.me)),
        ChatFormat::WhatsApp => Box::new(whatsapp::WhatsApp::new(input)),
        ChatFormat::Telegram if is_page => {
            Box::new(html::HtmlReader::new(input, html::TELEGRAM, people))
        }
        ChatFormat::Telegram => json_reader(input, telegram::Telegram(people)),
        ChatFormat::Messenger => json_reader(input, messenger::Messenger),
        ChatFormat::Discord if is_page => {
            Box::new(html::HtmlReader::new(input, html::DISCORD, people))
        }
        ChatFormat::Discord => json_reader(input, discord::Discord(people)),
        ChatFormat::Signal => json_reader(input, signal::Signal::new(&options.me, people)),
        ChatFormat::Slack => json_reader(input, slack::Slack::new(options.names.clone(), people)),
        ChatFormat::SillyTavern => json_reader(input, silly_tavern::SillyTavern::new(head)),
        ChatFormat::Parlor if start.starts_with('{') => {
            json_reader(input, own::ParlorJson::default())
        }
        ChatFormat::Parlor => Box::new(own::ParlorMarkdown::new(input)),
        ChatFormat::Plain => Box::new(plain::PlainReader::new(input, head)),
    }
}

impl Iterator for Messages<'_> {
    type Item = Result<ExportMessage, ImportError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.has_ended {
            return None;
        }
        let mut next = self.source.next(&mut self.skips).transpose();
        match &mut next {
            Some(Ok(message)) if message.from.is_empty() => {
                message.from = objects::NOBODY.to_owned();
            }
            Some(Ok(_)) => {}
            Some(Err(_)) | None => self.has_ended = true,
        }
        next
    }
}

/// Collapses `text` to one line, truncating it if it is too long.
fn in_one_line(text: &str, skips: &mut Skips) -> String {
    if is_clean_line(text.as_bytes()) {
        return text.to_owned();
    }
    let mut line = String::with_capacity(text.len().min(TEXT_BYTES_MAX));
    for word in text.split(|c: char| is_space_or_mark(c) || c.is_control()) {
        if word.is_empty() {
            continue;
        }
        let is_cut = line.len() + word.len() >= TEXT_BYTES_MAX;
        let bytes_left = TEXT_BYTES_MAX.saturating_sub(line.len() + 1);
        if !line.is_empty() {
            line.push(' ');
        }
        if is_cut {
            skips.cut += 1;
            line.push_str(&word[..word.floor_char_boundary(bytes_left)]);
            break;
        }
        line.push_str(word);
    }
    line
}

/// True for a short text that is already a clean single line, as most messages are.
fn is_clean_line(text: &[u8]) -> bool {
    // Starting as if after a space rejects a leading space, and an empty text.
    let mut is_after_space = true;
    let mut is_plain = text.len() < TEXT_BYTES_MAX;
    for byte in text {
        let is_space = *byte == b' ';
        is_plain &= (b' '..0x7f).contains(byte) && !(is_space && is_after_space);
        is_after_space = is_space;
    }
    is_plain && !is_after_space
}

/// Collapses a name to one line, truncating it if it is too long. Decomposed letters, as macOS writes them, are
/// composed.
fn clean_name(name: &str) -> String {
    let name = if name.is_ascii() {
        name
    } else {
        &name.nfc().collect::<String>()
    };
    // WhatsApp puts a `~` before the name of somebody who is not a contact.
    let words = name
        .split(|c: char| is_space_or_mark(c) || c.is_control())
        .filter(|word| !word.is_empty() && *word != "~");
    let mut clean = String::new();
    for word in words.take(NAME_CHARS_MAX) {
        if !clean.is_empty() {
            clean.push(' ');
        }
        clean.push_str(word);
    }
    match clean.char_indices().nth(NAME_CHARS_MAX) {
        Some((end, _)) => clean[..end].trim_end().to_owned(),
        None => clean,
    }
}

fn is_space_or_mark(c: char) -> bool {
    c.is_whitespace() || is_mark(c)
}

/// Invisible marks that exports put around names and texts.
fn is_mark(c: char) -> bool {
    matches!(c, '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}'
        | '\u{2066}'..='\u{2069}' | '\u{feff}')
}
