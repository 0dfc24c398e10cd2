//! The XML of SMS Backup & Restore: `<sms>` and `<mms>` elements of all conversations in one file.

use super::date::digit;
use super::input::{BoundedReader, markup_reader};
use super::objects::{NOBODY, from_milliseconds};
use super::{ExportMessage, FormatReader, ImportError, Skips, TRUNCATED, clean_name, in_one_line};
use html_escape::decode_html_entities;
use parlor_model::files::encoding::Utf8Reader;
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use regex::{Captures, Regex};
use std::collections::HashMap;
use std::io::Read;
use std::sync::LazyLock;

/// Maximum element size in bytes. Pictures are stored in attributes as base64.
const ELEMENT_BYTES_MAX: usize = 48 << 20;
const DEPTH_MAX: u32 = 64;
/// Maximum number of distinct conversations and phone numbers.
const THREADS_MAX: usize = 1 << 20;
/// Two spellings of the same phone number share at least this many trailing digits.
const SAME_DIGITS: usize = 7;
/// This many trailing digits identify a person, whatever the prefix.
const HOME_DIGITS: usize = 9;
/// How many bytes of a body are read; it is truncated further later.
const BODY_BYTES_MAX: usize = 64 << 10;

pub(super) struct Sms<R: Read> {
    reader: Reader<BoundedReader<R>>,
    buffer: Vec<u8>,
    me: String,
    contacts: Contacts,
    /// Conversations, keyed by their participants.
    threads: HashMap<Vec<u32>, u32>,
    /// The MMS that is being read.
    open_mms: Option<Mms>,
    depth: u32,
    /// Whether the root element has been seen.
    has_seen_root: bool,
    has_ended: bool,
}

struct Mms {
    attributes: Attributes,
    text: String,
    sender: Option<String>,
}

/// The user's contacts. A number may be written in several ways: `+49 170 5550101`, `01705550101`.
#[derive(Default)]
struct Contacts {
    known: Vec<SmsContact>,
    /// Indexes into `known`, keyed by the trailing digits.
    by_digits: HashMap<String, Vec<u32>>,
}

struct SmsContact {
    /// The digits without leading zeros, or the text if the address is not a number.
    number: String,
    /// Empty if unknown.
    name: String,
    /// The number as it first appeared.
    shown: String,
}

impl Contacts {
    /// Finds or adds the contact with this number and returns its index.
    fn find_or_add(&mut self, address: &str, name: &str) -> u32 {
        let name = known_name(name);
        let digits: String = address.chars().filter_map(digit).collect();
        let is_number = digits.len() >= SAME_DIGITS && !address.contains(char::is_alphabetic);
        let (number, key_start) = if is_number {
            let number = digits.trim_start_matches('0');
            (number.to_owned(), number.len().saturating_sub(SAME_DIGITS))
        } else {
            (address.trim().to_lowercase(), 0)
        };
        let candidates = self
            .by_digits
            .entry(number[key_start..].to_owned())
            .or_default();

        let found = candidates.iter().find(|index| {
            let known = &self.known[**index as usize];
            let is_spelling = is_same_number(&known.number, &number);
            // The name distinguishes two contacts whose trailing digits match.
            let is_named = !name.is_empty() && name == known.name;
            is_named || (is_spelling && (name.is_empty() || known.name.is_empty()))
        });
        if let Some(index) = found {
            let known = &mut self.known[*index as usize];
            if known.name.is_empty() {
                known.name = name;
            }
            return *index;
        }

        let index = u32::try_from(self.known.len()).unwrap_or(u32::MAX);
        if self.known.len() < THREADS_MAX {
            candidates.push(index);
            self.known.push(SmsContact {
                number,
                name,
                shown: address.to_owned(),
            });
        }
        index
    }

    fn name(&self, index: u32) -> String {
        match self.known.get(index as usize) {
            Some(known) => name_of(&known.name, &known.shown),
            None => NOBODY.to_owned(),
        }
    }
}

/// True if one number is a suffix of the other, or they differ only in the dialling prefix.
fn is_same_number(one: &str, other: &str) -> bool {
    let same = one
        .bytes()
        .rev()
        .zip(other.bytes().rev())
        .take_while(|(one, other)| one == other)
        .count();
    same >= one.len().min(other.len()).min(HOME_DIGITS)
}

/// Replaces the entities in a value. The app writes an emoji as references to the two halves of its UTF-16, which XML
/// doesn't allow.
fn unescaped(value: &str) -> String {
    static HALVES: LazyLock<Regex> =
        LazyLock::new(|| Regex::new("(&#5[5-7][0-9]{3};)+").expect("the pattern is tested"));

    let value = HALVES.replace_all(value, |found: &Captures<'_>| {
        let halves = found[0]
            .split(['&', '#', ';'])
            .filter_map(|number| number.parse().ok());
        char::decode_utf16(halves).flatten().collect::<String>()
    });
    decode_html_entities(&value).into_owned()
}

/// A contact's name; empty if the app wrote a placeholder.
fn known_name(name: &str) -> String {
    let name = clean_name(name);
    let is_name = name != "(Unknown)" && name != "null";
    if is_name { name } else { String::new() }
}

impl<R: Read> Sms<R> {
    pub(super) fn new(input: Utf8Reader<R>, me: &str) -> Self {
        Self {
            reader: markup_reader(input, ELEMENT_BYTES_MAX),
            buffer: Vec::new(),
            me: name_of(me, "Me"),
            contacts: Contacts::default(),
            threads: HashMap::new(),
            open_mms: None,
            depth: 0,
            has_seen_root: false,
            has_ended: false,
        }
    }

    fn fault(&self, what: impl Into<String>) -> ImportError {
        self.reader.get_ref().fault(what)
    }

    /// Returns the message that this element completes, if any.
    fn element(&mut self, element: &BytesStart<'_>, skips: &mut Skips) -> Option<ExportMessage> {
        match (element.name().as_ref(), &mut self.open_mms) {
            ("sms", _) => return self.sms(&Attributes::read(element), skips),
            ("mms", open) => {
                *open = Some(Mms {
                    attributes: Attributes::read(element),
                    text: String::new(),
                    sender: None,
                });
            }
            ("part", Some(open)) => {
                let attributes = Attributes::read(element);
                if attributes.get("ct") == "text/plain" && open.text.len() < BODY_BYTES_MAX {
                    open.text.push(' ');
                    open.text.push_str(attributes.get("text"));
                }
            }
            ("addr", Some(open)) => {
                let attributes = Attributes::read(element);
                // 137 is "from" in the header fields of MMS.
                if attributes.get("type") == "137" {
                    open.sender = Some(attributes.get("address").to_owned());
                }
            }
            _ => {}
        }
        None
    }

    fn sms(&mut self, attributes: &Attributes, skips: &mut Skips) -> Option<ExportMessage> {
        let sent = is_sent(attributes.get("type"), skips)?;
        let address = attributes.get("address");
        let contact = self
            .contacts
            .find_or_add(address, attributes.get("contact_name"));
        let from = if sent {
            self.me.clone()
        } else {
            self.contacts.name(contact)
        };
        let text = attributes.get("body");
        self.message(vec![contact], from, text, attributes, skips)
    }

    /// Ends the open `<mms>` element and returns its message; `None` if there is none, or if it is skipped.
    fn close_mms(&mut self, skips: &mut Skips) -> Option<ExportMessage> {
        let mms = self.open_mms.take()?;
        let is_from_me = is_sent(mms.attributes.get("msg_box"), skips)?;
        // A group's address lists several numbers; the sender is one of them.
        let address = mms.attributes.get("address");
        let is_group = address.contains('~');
        let name = if is_group {
            ""
        } else {
            mms.attributes.get("contact_name")
        };
        let mut people: Vec<u32> = address
            .split('~')
            .map(|number| self.contacts.find_or_add(number, name))
            .collect();

        let from = match &mms.sender {
            _ if is_from_me => self.me.clone(),
            Some(sender) if is_group => {
                let sender = self.contacts.find_or_add(sender, "");
                self.contacts.name(sender)
            }
            _ => self.contacts.name(*people.first()?),
        };

        people.sort_unstable();
        people.dedup();
        self.message(people, from, &mms.text, &mms.attributes, skips)
    }

    /// Makes a message in the conversation with `people`, which are sorted indexes of contacts. `None` if it has no
    /// text.
    fn message(
        &mut self,
        people: Vec<u32>,
        from: String,
        text: &str,
        attributes: &Attributes,
        skips: &mut Skips,
    ) -> Option<ExportMessage> {
        let text = in_one_line(text, skips);
        if text.is_empty() || text == "null" {
            skips.media += 1;
            return None;
        }

        let next = self.threads.len() as u32;
        let thread = match self.threads.get(&people) {
            Some(thread) => *thread,
            None if self.threads.len() < THREADS_MAX => {
                self.threads.insert(people, next);
                next
            }
            // Beyond the limit, all further conversations share one number.
            None => next,
        };
        Some(ExportMessage {
            thread,
            from,
            text,
            at: from_milliseconds(attributes.get("date")),
        })
    }

    /// Processes one parser event; returns the message that it completes, if any.
    fn next_event(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        let mut buffer = std::mem::take(&mut self.buffer);
        buffer.clear();
        self.reader.get_mut().reset_limit();
        let event = match self.reader.read_event_into(&mut buffer) {
            Ok(event) => event,
            Err(_) if self.reader.get_ref().is_over() => {
                let megabytes = ELEMENT_BYTES_MAX >> 20;
                return Err(self.fault(format!("an element is larger than {megabytes} MiB")));
            }
            Err(error) => {
                let error = error.to_string();
                let error = parlor_model::text::tidy(parlor_model::text::shorten(&error, 200));
                return Err(self.fault(format!("malformed XML: {error}")));
            }
        };

        let message = match event {
            Event::Start(element) => {
                self.has_seen_root = true;
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return Err(self.fault(format!("nested more than {DEPTH_MAX} deep")));
                }
                self.element(&element, skips)
            }
            Event::Empty(element) if element.name().as_ref() == "mms" => {
                self.element(&element, skips);
                self.close_mms(skips)
            }
            Event::Empty(element) => self.element(&element, skips),
            Event::End(element) => {
                self.depth = self.depth.saturating_sub(1);
                if element.name().as_ref() == "mms" {
                    self.close_mms(skips)
                } else {
                    None
                }
            }
            Event::Eof if self.has_seen_root && self.depth == 0 => {
                self.has_ended = true;
                None
            }
            Event::Eof => return Err(self.fault(TRUNCATED)),
            // A document type may define entities; none is ever looked up.
            _ => None,
        };

        self.buffer = buffer;
        Ok(message)
    }
}

impl<R: Read> FormatReader for Sms<R> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        while !self.has_ended {
            if let Some(message) = self.next_event(skips)? {
                return Ok(Some(message));
            }
        }
        Ok(None)
    }
}

/// Whether a message in this box was sent or received. Drafts and the like are counted as skipped.
fn is_sent(message_box: &str, skips: &mut Skips) -> Option<bool> {
    // Box 1 is the inbox, and box 2 holds the sent messages.
    let is_message = matches!(message_box, "1" | "2");
    skips.system += u64::from(!is_message);
    is_message.then_some(message_box == "2")
}

fn name_of(name: &str, address: &str) -> String {
    let names = [known_name(name), known_name(address)];
    names
        .into_iter()
        .find(|name| !name.is_empty())
        .unwrap_or_else(|| NOBODY.to_owned())
}

/// The relevant attributes of an element.
struct Attributes(Vec<(&'static str, String)>);

impl Attributes {
    fn read(element: &BytesStart<'_>) -> Self {
        const KNOWN: [&str; 8] = [
            "address",
            "body",
            "contact_name",
            "ct",
            "date",
            "msg_box",
            "text",
            "type",
        ];
        let mut found = Vec::new();
        for attribute in element.attributes().with_checks(false).flatten() {
            if let Some(name) = KNOWN.iter().find(|name| **name == attribute.key.as_ref()) {
                let end = attribute.value.floor_char_boundary(BODY_BYTES_MAX);
                found.push((*name, unescaped(&attribute.value[..end])));
            }
        }
        Self(found)
    }

    /// The value, or an empty string if it is missing.
    fn get(&self, name: &str) -> &str {
        self.0
            .iter()
            .find(|(known, _)| *known == name)
            .map_or("", |(_, value)| value)
    }
}
