//! Readers of chat exports: an iterator of messages over whatever can be read, in bounded memory.
//!
//! | format | file |
//! | --- | --- |
//! | [`ChatFormat::WhatsApp`] | a WhatsApp chat, `.txt`, as Android and iOS write it |
//! | [`ChatFormat::Telegram`] | Telegram Desktop, `result.json` of one chat or of all, or `messages.html` |
//! | [`ChatFormat::Messenger`] | Facebook's Messenger and Instagram, `message_1.json` |
//! | [`ChatFormat::Discord`] | DiscordChatExporter, JSON or HTML |
//! | [`ChatFormat::Signal`] | Signal's `main.jsonl`, or `data.json` of signal-export |
//! | [`ChatFormat::Slack`] | a day of a channel, `.json` |
//! | [`ChatFormat::Sms`] | SMS Backup & Restore, `.xml` |
//! | [`ChatFormat::SillyTavern`] | a chat of `SillyTavern`, `.jsonl` |
//! | [`ChatFormat::Parlor`] | what `parlor export` writes |
//! | [`ChatFormat::Plain`] | `name: text`, a message a line; an empty line begins another conversation |
//!
//! # Adding a format
//! 1. A module with a reader that implements `Source`: the next message, or what is wrong. For JSON a `Shape` is
//!    enough: what one object says.
//! 2. A variant of [`ChatFormat`], an arm in `source`, and in `detect.rs` what gives it away.
//!
//! # What to notice
//! - Text has any encoding that [`parlor_model::encoding`] can tell.
//! - An export is written by a program, but it may come from anybody. Lines, elements, texts and
//!   names have a longest length; what is longer is cut or passed over, and counted ([`Skips`]).
//! - What can't be understood is passed over and counted as long as the rest still can be; a file
//!   that is broken off or no such format at all is an error with its line.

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
mod phrases;
mod plain;
mod pseudonyms;
mod redact;
mod signal;
mod silly_tavern;
mod slack;
mod sms;
mod telegram;
mod whatsapp;

pub use collection::{Collection, ExportAuthor, Full};
pub use detect::detect;
pub use plain::written_name;
pub use pseudonyms::Pseudonyms;
pub use redact::redact;
pub use slack::slack_users;

use chrono::NaiveDateTime;
use objects::Objects;
use parlor_model::encoding::{UnreadableText, Utf8Reader};
use std::collections::HashMap;
use std::fmt;
use std::io::{self, Read};
use unicode_normalization::UnicodeNormalization;

/// Bytes from the beginning of a file that tell its format.
const DETECT_BYTES: usize = 64 << 10;
/// Longest text of a message, in bytes; the rest is cut.
const TEXT_BYTES_MAX: usize = 8 << 10;
/// Longest name of a person, in characters.
const NAME_CHARS_MAX: usize = 60;

/// One message of an export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportMessage {
    /// Counts the conversations of the file, from 0.
    pub thread: u32,
    /// Who said it.
    pub from: String,
    /// The words, in one line.
    pub text: String,
    /// When, by the clock of the device that wrote the file.
    pub at: Option<NaiveDateTime>,
}

/// Why a file can't be read on.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// The content is wrong.
    #[error("line {line}: {what}")]
    Malformed {
        /// From 1.
        line: u64,
        /// What is wrong, and what to do.
        what: String,
    },
    /// The file is of no format that is known.
    #[error("{0}")]
    Unknown(&'static str),
    /// The text has no encoding that can be told.
    #[error(transparent)]
    Encoding(UnreadableText),
    /// The bytes can't be had.
    #[error("the file can't be read: {0}")]
    Io(io::Error),
}

impl From<io::Error> for ImportError {
    fn from(error: io::Error) -> Self {
        let inner = error.get_ref().and_then(|inner| inner.downcast_ref());
        match inner {
            Some(unreadable) => Self::Encoding(*unreadable),
            None => Self::Io(error),
        }
    }
}

/// A format of exports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChatFormat {
    /// SMS Backup & Restore.
    Sms,
    /// `WhatsApp`.
    WhatsApp,
    /// Telegram Desktop.
    Telegram,
    /// Messenger and Instagram.
    Messenger,
    /// `DiscordChatExporter`.
    Discord,
    /// Signal.
    Signal,
    /// Slack.
    Slack,
    /// `SillyTavern`.
    SillyTavern,
    /// Parlor itself.
    Parlor,
    /// `name: text`.
    Plain,
}

impl ChatFormat {
    /// True where messages stand in the order in which they were said, whatever their clocks show.
    #[must_use]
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

/// What was passed over, counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Skips {
    /// What the program wrote by itself ("Ann joined"), drafts, and what was never sent.
    pub system: u64,
    /// Pictures, sounds and the like, without words.
    pub media: u64,
    /// What can't be understood.
    pub malformed: u64,
    /// The line of the first of them.
    pub malformed_line: Option<u64>,
    /// Texts or lines that were cut, as they are too long.
    pub cut: u64,
}

impl Skips {
    fn malformed_at(&mut self, line: u64) {
        self.malformed += 1;
        self.malformed_line.get_or_insert(line);
    }

    /// Adds the counts of another file.
    pub fn add(&mut self, other: &Self) {
        self.system += other.system;
        self.media += other.media;
        self.malformed += other.malformed;
        self.malformed_line = self.malformed_line.or(other.malformed_line);
        self.cut += other.cut;
    }
}

/// A reader of one format.
trait FormatReader {
    /// The next message; `None` at the end.
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError>;

    /// What a reader of the messages should know, as far as it is known by now.
    fn notes(&self) -> Vec<String>;
}

/// What is to be said of how a text was read.
fn notes_of<R: Read>(input: &Utf8Reader<R>) -> Vec<String> {
    let encoding = input.encoding();
    let encoding = encoding.map(|name| format!("it is no UTF-8 text and was read as {name}"));
    let damage = input.has_replaced();
    let damage = damage.then(|| "some of its letters are damaged: they became \u{fffd}".to_owned());
    encoding.into_iter().chain(damage).collect()
}

/// What an export doesn't tell by itself.
#[derive(Debug, Clone)]
pub struct ReadOptions {
    /// The format; found out when it is not given.
    pub format: Option<ChatFormat>,
    /// The name of the one who made the export, where a format does not tell it (SMS, Signal).
    pub me: String,
    /// People by their ids, where a format has no names ([`slack_users`]).
    pub names: HashMap<String, String>,
}

impl Default for ReadOptions {
    fn default() -> Self {
        Self {
            format: None,
            me: "Me".to_owned(),
            names: HashMap::new(),
        }
    }
}

/// The messages of an export. After an error there are no more.
pub struct Messages<'a> {
    source: Option<Box<dyn FormatReader + 'a>>,
    format: ChatFormat,
    skips: Skips,
    notes: Vec<String>,
}

impl<'a> Messages<'a> {
    /// Opens an export.
    ///
    /// # Errors
    /// [`ImportError`]: no format fits, or the bytes can't be read.
    pub fn open(mut input: impl Read + 'a, options: &ReadOptions) -> Result<Self, ImportError> {
        let mut start = Vec::with_capacity(4);
        input.by_ref().take(4).read_to_end(&mut start)?;
        if let Some(what) = detect::no_text(&start) {
            return Err(ImportError::Unknown(what));
        }
        let mut input = Utf8Reader::new(io::Cursor::new(start).chain(input));
        let head = input.peek(DETECT_BYTES)?.to_owned();
        let format = match options.format {
            Some(format) => format,
            None => detect::format_of(&head)?,
        };
        Ok(Self {
            source: Some(source(input, &head, format, options)),
            format,
            skips: Skips::default(),
            notes: Vec::new(),
        })
    }

    /// The format that is read.
    #[must_use]
    pub fn format(&self) -> ChatFormat {
        self.format
    }

    /// What was passed over until now.
    #[must_use]
    pub fn skips(&self) -> Skips {
        self.skips
    }

    /// What whoever uses the messages should know of how they were read; complete after the last one.
    #[must_use]
    pub fn notes(&self) -> Vec<String> {
        let source = self.source.as_ref();
        source.map_or_else(|| self.notes.clone(), |source| source.notes())
    }
}

/// The reader of a format. `head` is how the text begins.
fn source<'a, R: Read + 'a>(
    mut input: Utf8Reader<R>,
    head: &str,
    format: ChatFormat,
    options: &ReadOptions,
) -> Box<dyn FormatReader + 'a> {
    let is_page = head.trim_start().starts_with('<');
    if is_page {
        pass_declaration(&mut input, head);
    }
    match format {
        ChatFormat::Sms => Box::new(sms::Sms::new(input, &options.me)),
        ChatFormat::WhatsApp => Box::new(whatsapp::WhatsApp::new(input)),
        ChatFormat::Telegram if is_page => Box::new(html::HtmlReader::new(input, html::TELEGRAM)),
        ChatFormat::Telegram => Box::new(Objects::new(input, telegram::Telegram)),
        ChatFormat::Messenger => Box::new(Objects::new(input, messenger::Messenger)),
        ChatFormat::Discord if is_page => Box::new(html::HtmlReader::new(input, html::DISCORD)),
        ChatFormat::Discord => Box::new(Objects::new(input, discord::Discord)),
        ChatFormat::Signal => Box::new(Objects::new(input, signal::Signal::new(&options.me))),
        ChatFormat::Slack => Box::new(Objects::new(
            input,
            slack::Slack::new(options.names.clone()),
        )),
        ChatFormat::SillyTavern => {
            Box::new(Objects::new(input, silly_tavern::SillyTavern::default()))
        }
        ChatFormat::Parlor if head.trim_start().starts_with('{') => {
            Box::new(Objects::new(input, own::ParlorJson::default()))
        }
        ChatFormat::Parlor => Box::new(own::ParlorMarkdown::new(input)),
        ChatFormat::Plain => Box::new(plain::PlainReader::new(input, head)),
    }
}

/// Passes over `<?xml .. ?>`: the text is UTF-8 by now, whatever it says there.
fn pass_declaration<R: Read>(input: &mut Utf8Reader<R>, head: &str) {
    let start = head.len() - head.trim_start().len();
    if let Some(end) = head[start..]
        .find("?>")
        .filter(|_| head[start..].starts_with("<?xml"))
    {
        io::BufRead::consume(input, start + end + 2);
    }
}

impl fmt::Debug for Messages<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Messages")
            .field("format", &self.format)
            .field("skips", &self.skips)
            .finish_non_exhaustive()
    }
}

impl Iterator for Messages<'_> {
    type Item = Result<ExportMessage, ImportError>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut next = self.source.as_mut()?.next(&mut self.skips).transpose();
        match &mut next {
            Some(Ok(message)) if message.from.is_empty() => {
                message.from = objects::NOBODY.to_owned()
            }
            Some(Ok(_)) => {}
            Some(Err(_)) | None => {
                self.notes = self.notes();
                self.source = None;
            }
        }
        next
    }
}

/// The paragraphs of a text that is no export, each in one line: a line that breaks in the middle of
/// a sentence is joined with the next.
pub fn paragraphs(input: impl Read) -> impl Iterator<Item = io::Result<String>> {
    input::Paragraphs::new(input)
}

/// One line of `text`, cut where it is too long.
fn in_one_line(text: &str, skips: &mut Skips) -> String {
    if is_line(text.as_bytes()) {
        return text.to_owned();
    }
    let mut line = String::with_capacity(text.len().min(TEXT_BYTES_MAX));
    for word in text.split(|c: char| c.is_whitespace() || c.is_control() || is_mark(c)) {
        if word.is_empty() {
            continue;
        }
        if line.len() + word.len() >= TEXT_BYTES_MAX {
            skips.cut += 1;
            let room = TEXT_BYTES_MAX.saturating_sub(line.len() + 1);
            if !line.is_empty() {
                line.push(' ');
            }
            line.push_str(&word[..word.floor_char_boundary(room)]);
            break;
        }
        if !line.is_empty() {
            line.push(' ');
        }
        line.push_str(word);
    }
    line
}

/// True for a short text that is in one line as it stands; most messages are.
fn is_line(text: &[u8]) -> bool {
    let mut is_behind_space = true;
    let mut is_plain = text.len() < TEXT_BYTES_MAX;
    for byte in text {
        let is_space = *byte == b' ';
        is_plain &= (b' '..0x7f).contains(byte) && !(is_space && is_behind_space);
        is_behind_space = is_space;
    }
    is_plain && !is_behind_space
}

/// A name in one line, cut where it is too long. Letters with their marks apart, as macOS writes them, are the same.
fn clean_name(name: &str) -> String {
    let composed: String;
    let name = if name.is_ascii() {
        name
    } else {
        composed = name.nfc().collect();
        &composed
    };
    let words = name
        .split(|c: char| c.is_whitespace() || c.is_control() || is_mark(c))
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

/// Invisible marks that exports put around names and texts.
fn is_mark(c: char) -> bool {
    matches!(c, '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}'
        | '\u{2066}'..='\u{2069}' | '\u{feff}')
}
