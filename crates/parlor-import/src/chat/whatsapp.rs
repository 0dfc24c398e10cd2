//! A WhatsApp chat as text: `12/31/23, 11:59 PM - Name: text` (Android), `[31/12/2023, 23:59:58] Name: text` (iOS)
//! and `31/12/13 23:59:58: Name: text` (iOS before 2016). A line that does not start this way continues the previous
//! message. Messages keep their file order, which is the order in which they arrived.

use super::date::{DateOrder, DateOrderGuess, Stamp, StampFormat};
use super::input::LineReader;
use super::phrases::{authored_text, is_about_group, is_notice, is_opening};
use super::{
    ExportMessage, FormatReader, ImportError, NAME_CHARS_MAX, Skips, TEXT_BYTES_MAX, clean_name,
    in_one_line, is_space_or_mark,
};
use parlor_model::files::encoding::Utf8Reader;
use std::collections::{HashMap, VecDeque};
use std::io::Read;

/// The timestamp must end within this many bytes.
const STAMP_END_MAX: usize = 90;

pub(super) struct WhatsApp<R> {
    lines: LineReader<R>,
    line: String,
    /// How messages begin in this file.
    style: Option<MessageStyle>,
    /// Number of lines that start in another chat's style: they were quoted inside a message.
    quoted_lines: u64,
    senders: SenderCache,
    /// The message that the next line may continue.
    open_message: Option<PendingMessage>,
    /// Messages buffered until the dates reveal whether the day or the month comes first.
    waiting: VecDeque<PendingMessage>,
    guess: DateOrderGuess,
    /// `None` until enough messages have been read to choose an order.
    order: Option<DateOrder>,
}

/// Maps the text before a colon to its kind and its cleaned name.
type SenderCache = HashMap<String, (SenderKind, String)>;

struct PendingMessage {
    stamp: Stamp,
    from: String,
    text: String,
}

/// What the text before a colon refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SenderKind {
    Person,
    /// The group itself, as long as it has only sent group notices.
    Group,
    /// Not a name: the colon is part of a system message.
    Nobody,
}

/// How a message begins. All messages in one file use the same style.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct MessageStyle {
    bracket: StampDelimiter,
    form: StampFormat,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum StampDelimiter {
    Square,
    Dash,
    Colon,
}

/// The beginning of a user message or system message.
struct MessageHead<'a> {
    stamp: Stamp,
    bracket: StampDelimiter,
    /// Keeps its leading marks, because they identify text that WhatsApp generated.
    rest: &'a str,
}

impl<'a> MessageHead<'a> {
    /// Splits the time stamp off the start of a line. `None` for a line without one, which continues a message.
    fn read(line: &'a str) -> Option<Self> {
        let line = line.trim_start_matches(is_space_or_mark);
        if let Some(inside) = line.strip_prefix('[') {
            let end = inside.find(']').filter(|end| *end < STAMP_END_MAX)?;
            return Some(Self {
                stamp: Stamp::read(trim_marks(&inside[..end]))?,
                bracket: StampDelimiter::Square,
                rest: inside[end + 1..].trim_start(),
            });
        }
        // Most continuation lines return here.
        if !line.starts_with(char::is_numeric) {
            return None;
        }
        let head = &line[..line.floor_char_boundary(STAMP_END_MAX)];
        let (at, width, bracket) = end_of_stamp(head)?;
        Some(Self {
            stamp: Stamp::read(trim_marks(&line[..at]))?,
            bracket,
            rest: line[at + width..].trim_start(),
        })
    }

    fn style(&self) -> MessageStyle {
        MessageStyle {
            bracket: self.bracket,
            form: self.stamp.form,
        }
    }

    /// The sender and the text; `None` for a system message.
    fn message(&self) -> Option<(&'a str, &'a str)> {
        let (at, _) = self.rest.match_indices(':').find(|(at, _)| {
            self.rest[at + 1..]
                .chars()
                .next()
                .is_none_or(is_space_or_mark)
        })?;
        let name = &self.rest[..at];
        let is_name = name.chars().nth(NAME_CHARS_MAX + 10).is_none();
        is_name.then(|| (name, self.rest[at + 1..].trim_start()))
    }
}

/// The position and width of the dash (in old files, the colon) after the timestamp.
fn end_of_stamp(head: &str) -> Option<(usize, usize, StampDelimiter)> {
    let dash = head.find(" - ");
    if let Some(at) = dash.filter(|at| !head[..*at].contains(": ")) {
        return Some((at + 1, 1, StampDelimiter::Dash));
    }

    let mut colon = None;
    let mut before = ' ';
    let mut chars = head.char_indices().peekable();
    while let Some((at, c)) = chars.next() {
        let after = chars.peek().map_or(' ', |(_, c)| *c);
        let is_followed_by_space = is_space_or_mark(after);
        if matches!(c, '-' | '–' | '—' | '‑' | '−')
            && is_followed_by_space
            && before.is_whitespace()
        {
            // An earlier colon ends the stamp, and the dash is then text: "31/12/13 23:59:58: Ann: back - at last".
            return Some(colon.unwrap_or((at, c.len_utf8(), StampDelimiter::Dash)));
        }
        if c == ':' && is_followed_by_space && colon.is_none() {
            colon = Some((at, 1, StampDelimiter::Colon));
        }
        before = c;
    }
    colon
}

fn trim_marks(text: &str) -> &str {
    text.trim_matches(is_space_or_mark)
}

/// True for the first line of a message.
pub(super) fn is_message(line: &str) -> bool {
    MessageHead::read(line).is_some_and(|head| head.message().is_some())
}

impl<R: Read> WhatsApp<R> {
    pub(super) fn new(input: Utf8Reader<R>) -> Self {
        Self {
            lines: LineReader::new(input),
            line: String::new(),
            style: None,
            quoted_lines: 0,
            senders: SenderCache::new(),
            open_message: None,
            waiting: VecDeque::new(),
            guess: DateOrderGuess::default(),
            order: None,
        }
    }

    /// The next message with all its lines.
    fn read_message(&mut self, skips: &mut Skips) -> Result<Option<PendingMessage>, ImportError> {
        while self.lines.read(&mut self.line, skips)? {
            let head = MessageHead::read(&self.line);
            let style = head.as_ref().map(MessageHead::style);
            // An export has one style of stamp throughout, so a stamp in another style is part of a message's text.
            let is_quoted = self.style.is_some() && style != self.style;
            let Some(head) = head.filter(|_| !is_quoted) else {
                self.quoted_lines += u64::from(style.is_some());
                append_line(&mut self.open_message, &self.line, self.lines.line, skips);
                continue;
            };

            self.style = style;
            self.guess.observe_stamp(&head.stamp);
            let next = head.message().and_then(|(name, text)| {
                Some(PendingMessage {
                    stamp: head.stamp,
                    from: sender_of(&mut self.senders, name, text)?,
                    text: text.to_owned(),
                })
            });
            if next.is_none() {
                skips.system += 1;
            }

            if let Some(done) = std::mem::replace(&mut self.open_message, next) {
                return Ok(Some(done));
            }
        }
        Ok(self.open_message.take())
    }

    /// Reads ahead until the date order is clear, through the whole file if necessary.
    fn look_ahead(&mut self, skips: &mut Skips) -> Result<DateOrder, ImportError> {
        while !self.guess.is_certain()
            && let Some(pending) = self.read_message(skips)?
        {
            self.waiting.push_back(pending);
        }
        Ok(*self.order.insert(self.guess.likeliest()))
    }
}

/// Appends a continuation line to the open message.
fn append_line(open: &mut Option<PendingMessage>, line: &str, number: u64, skips: &mut Skips) {
    match open {
        Some(open) if open.text.len() < TEXT_BYTES_MAX => {
            open.text.push('\n');
            open.text.push_str(line);
        }
        Some(_) => skips.cut += 1,
        // After a system message, or at the start of the file.
        None if line.trim().is_empty() => {}
        None => skips.malformed_at(number),
    }
}

/// The sender's name, or `None` if the text comes from WhatsApp or from the group itself.
fn sender_of(senders: &mut SenderCache, name: &str, text: &str) -> Option<String> {
    let Some((kind, name)) = senders.get_mut(name) else {
        let kind = if is_notice(name) {
            SenderKind::Nobody
        } else if is_opening(text) {
            SenderKind::Group
        } else {
            SenderKind::Person
        };
        let clean = clean_name(name);
        senders.insert(name.to_owned(), (kind, clean.clone()));
        return (kind == SenderKind::Person).then_some(clean);
    };
    if *kind == SenderKind::Group && !is_about_group(text) {
        // In a one-to-one chat, the opening notice is attributed to the other person.
        *kind = SenderKind::Person;
    }
    (*kind == SenderKind::Person).then(|| name.clone())
}

impl<R: Read> FormatReader for WhatsApp<R> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        let order = match self.order {
            Some(order) => order,
            None => self.look_ahead(skips)?,
        };

        loop {
            let pending = match self.waiting.pop_front() {
                Some(pending) => pending,
                None => match self.read_message(skips)? {
                    Some(pending) => pending,
                    None => return Ok(None),
                },
            };
            // Only on iOS does a leading mark say that the app wrote the text.
            let is_android = self
                .style
                .is_some_and(|style| style.bracket == StampDelimiter::Dash);
            let text = if is_android {
                trim_marks(&pending.text)
            } else {
                &pending.text
            };

            let text = in_one_line(authored_text(text), skips);
            if text.is_empty() || pending.from.is_empty() {
                skips.media += 1;
                continue;
            }
            return Ok(Some(ExportMessage {
                thread: 0,
                at: pending.stamp.at(order),
                from: pending.from,
                text,
            }));
        }
    }

    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        notes.extend(self.guess.notes());
        if self.quoted_lines > 0 {
            notes.push(format!(
                "{} lines look quoted from another chat: they were kept as part of the messages around them",
                self.quoted_lines
            ));
        }
        notes
    }
}
