//! Chats as HTML pages, the default export format of Telegram Desktop and DiscordChatExporter.

use super::input::{BoundedReader, markup_reader};
use super::{ChatPeople, ExportMessage, FormatReader, ImportError, Skips, clean_name, in_one_line};
use chrono::NaiveDateTime;
use html_escape::decode_html_entities;
use parlor_model::files::encoding::Utf8Reader;
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use std::io::{BufRead, Read};

/// Largest element, in bytes: an attribute may embed a picture.
const ELEMENT_BYTES_MAX: usize = 16 << 20;
/// Maximum number of bytes collected for a text; it is truncated further later.
const TEXT_BYTES_MAX: usize = 64 << 10;

/// The CSS classes with which a program marks the parts of a message.
#[derive(Debug, Clone, Copy)]
pub(super) struct Layout {
    message: &'static str,
    /// Marks a system message.
    notice: &'static str,
    name: &'static str,
    text: &'static str,
    /// Its `title` attribute holds the timestamp.
    date: &'static str,
    /// Nested in names and texts, but not part of them.
    aside: &'static str,
    /// Starts somebody else's message nested in this one.
    forwarded: &'static str,
}

pub(super) const TELEGRAM: Layout = Layout {
    message: "message",
    notice: "service",
    name: "from_name",
    text: "text",
    date: "date",
    aside: "date",
    forwarded: "forwarded",
};

pub(super) const DISCORD: Layout = Layout {
    message: "chatlog__message-container",
    notice: "chatlog__system-notification-content",
    name: "chatlog__author",
    text: "chatlog__content",
    date: "chatlog__timestamp",
    aside: "chatlog__edited-timestamp",
    forwarded: "chatlog__forwarded",
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MessagePart {
    Name,
    Text,
    /// Skipped content, after which the enclosing part continues.
    Aside,
}

/// An element whose text is read.
#[derive(Debug)]
struct OpenElement {
    part: MessagePart,
    tag: String,
    /// The number of unclosed elements with this tag, including this one.
    depth: usize,
}

#[derive(Default)]
struct PartialMessage {
    /// The author's id and user name, which only Discord's pages have.
    author: String,
    name: String,
    text: String,
    at: Option<NaiveDateTime>,
    is_notice: bool,
    is_forwarded: bool,
}

pub(super) struct HtmlReader<R: Read> {
    reader: Reader<BoundedReader<R>>,
    buffer: Vec<u8>,
    layout: Layout,
    people: ChatPeople,
    open_elements: Vec<OpenElement>,
    draft: Option<PartialMessage>,
    /// The previous message's author: consecutive messages by one person show the name only once.
    last_name: String,
    finished_message: Option<ExportMessage>,
}

impl<R: Read> HtmlReader<R> {
    pub(super) fn new(input: Utf8Reader<R>, layout: Layout, people: ChatPeople) -> Self {
        let mut reader = markup_reader(input, ELEMENT_BYTES_MAX);
        reader.config_mut().allow_dangling_amp = true;
        Self {
            reader,
            buffer: Vec::new(),
            layout,
            people,
            open_elements: Vec::new(),
            draft: None,
            last_name: String::new(),
            finished_message: None,
        }
    }

    /// Processes one parser event; returns false at the end of the page.
    fn step(&mut self, skips: &mut Skips) -> Result<bool, ImportError> {
        let mut buffer = std::mem::take(&mut self.buffer);
        buffer.clear();
        self.reader.get_mut().reset_limit();
        let event = self.reader.read_event_into(&mut buffer);
        let input = self.reader.get_ref();
        let event = event.map_err(|error| input.fault(format!("malformed page: {error}")))?;

        match event {
            Event::Start(element) => {
                let tag = element.name().as_ref().to_lowercase();
                self.start_element(&element, &tag, skips);
                if matches!(tag.as_str(), "script" | "style") {
                    self.skip_raw_text(&format!("</{tag}>"))?;
                }
            }
            Event::Empty(element) => {
                let tag = element.name().as_ref().to_lowercase();
                self.start_element(&element, &tag, skips);
                self.end_element(&tag);
            }
            Event::End(element) => self.end_element(&element.name().as_ref().to_lowercase()),
            Event::Text(text) => self.append_text(&text),
            Event::CData(text) => self.append_text(&text),
            Event::GeneralRef(name) => {
                self.append_text(&decode_html_entities(&format!("&{};", &*name)))
            }
            Event::Eof => {
                self.finish(skips);
                return Ok(false);
            }
            _ => {}
        }
        self.buffer = buffer;
        Ok(true)
    }

    /// Skips the content of a script or style element, which is not markup.
    fn skip_raw_text(&mut self, end: &str) -> Result<(), ImportError> {
        let mut buffer = Vec::new();
        loop {
            buffer.clear();
            let read = self.reader.stream().read_until(b'>', &mut buffer)?;
            let tail = &buffer[buffer.len().saturating_sub(end.len())..];
            if read == 0 || tail.eq_ignore_ascii_case(end.as_bytes()) {
                return Ok(());
            }
        }
    }

    /// Handles an opening tag. By its classes, it may begin a new message, mark or date the current one, or open the
    /// part that holds the sender's name, the text or an aside.
    fn start_element(&mut self, element: &BytesStart<'_>, tag: &str, skips: &mut Skips) {
        let classes = html_attribute(element, "class");
        let has_class = |wanted: &str| classes.split_whitespace().any(|class| class == wanted);
        if has_class(self.layout.message) {
            self.finish(skips);
            self.open_elements.clear();
            self.draft = Some(PartialMessage::default());
        }

        let Some(draft) = &mut self.draft else {
            return;
        };
        draft.is_notice |= has_class(self.layout.notice);
        draft.is_forwarded |= has_class(self.layout.forwarded);
        if has_class(self.layout.date) && draft.at.is_none() {
            draft.at = moment(&html_attribute(element, "title"));
        }

        let part = match self.open_elements.last_mut() {
            Some(open) => {
                // Nested elements with the same tag are counted, so that their end does not close the open part.
                open.depth += usize::from(open.tag == tag);
                match tag {
                    "br" | "p" | "li" => self.append_text(" "),
                    "img" => self.append_text(&html_attribute(element, "alt")),
                    _ => {}
                }
                has_class(self.layout.aside).then_some(MessagePart::Aside)
            }
            None if has_class(self.layout.name) && !draft.is_forwarded => {
                let user_name = html_attribute(element, "title");
                self.people.note_names([user_name.as_str()]);
                draft.author = html_attribute(element, "data-user-id") + &user_name;
                Some(MessagePart::Name)
            }
            None if has_class(self.layout.text) => Some(MessagePart::Text),
            None => None,
        };

        if let Some(part) = part {
            self.open_elements.push(OpenElement {
                part,
                tag: tag.to_owned(),
                depth: 1,
            });
        }
    }

    fn end_element(&mut self, tag: &str) {
        let Some(open) = self.open_elements.last_mut().filter(|open| open.tag == tag) else {
            return;
        };
        open.depth -= 1;
        if open.depth == 0 {
            let is_aside = open.part == MessagePart::Aside;
            self.open_elements.pop();
            // An aside was also counted in the depth of the enclosing element.
            if is_aside {
                self.end_element(tag);
            }
        }
    }

    fn append_text(&mut self, words: &str) {
        let (Some(open), Some(draft)) = (self.open_elements.last(), &mut self.draft) else {
            return;
        };
        let into = match open.part {
            MessagePart::Name => &mut draft.name,
            MessagePart::Text => &mut draft.text,
            MessagePart::Aside => return,
        };
        if into.len() < TEXT_BYTES_MAX {
            into.push_str(words);
        }
    }

    /// Completes the message in progress.
    fn finish(&mut self, skips: &mut Skips) {
        let Some(draft) = self.draft.take() else {
            return;
        };
        if draft.is_notice {
            skips.system += 1;
            return;
        }

        // Telegram adds the bot through which a message was sent: "Ann via @gif".
        let name = draft.name.split(" via @").next().unwrap_or_default();
        let name = clean_name(name);
        if !name.is_empty() {
            self.last_name = self.people.name_of(&draft.author, name);
        }

        let text = in_one_line(&draft.text, skips);
        if text.is_empty() {
            skips.media += 1;
            return;
        }
        self.finished_message = Some(ExportMessage {
            thread: 0,
            from: self.last_name.clone(),
            text,
            at: draft.at,
        });
    }
}

/// An attribute's value, which is empty if the element lacks it.
fn html_attribute(element: &BytesStart<'_>, name: &str) -> String {
    element
        .html_attributes()
        .with_checks(false)
        .filter_map(Result::ok)
        .find(|attribute| attribute.key.as_ref() == name)
        .map_or_else(String::new, |attribute| {
            decode_html_entities(&attribute.value).into_owned()
        })
}

/// Parses a time such as `31.12.2023 23:59:58 UTC+01:00`, ignoring its zone.
fn moment(title: &str) -> Option<NaiveDateTime> {
    let end = title
        .match_indices(' ')
        .nth(1)
        .map_or(title.len(), |(at, _)| at);
    NaiveDateTime::parse_from_str(&title[..end], "%d.%m.%Y %H:%M:%S").ok()
}

impl<R: Read> FormatReader for HtmlReader<R> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        while self.finished_message.is_none() && self.step(skips)? {}
        Ok(self.finished_message.take())
    }
}
