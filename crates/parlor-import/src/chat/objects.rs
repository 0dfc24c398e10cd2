//! Chats as JSON: one reader for all of them, and a trait for interpreting each program's objects.

use super::json::{MessageLocation, Scanner};
use super::{ExportMessage, FormatReader, ImportError, Skips, clean_name, in_one_line};
use chrono::{DateTime, NaiveDateTime};
use parlor_model::files::encoding::Utf8Reader;
use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::collections::HashMap;
use std::fmt;
use std::io::Read;

/// The name used for an author who has none.
pub(super) const NOBODY: &str = "somebody";

pub(super) enum ObjectContent {
    /// A message from a person. The name has been cleaned, but the text has not.
    Words(ExportMessage),
    /// A system message.
    Notice,
    /// Metadata about the chat.
    Nothing,
}

/// One program's JSON format.
pub(super) trait JsonFormat {
    /// Where its messages are.
    const LOCATION: MessageLocation;

    /// Interprets one object; `array` is the index of its message array, from 0.
    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent>;
}

struct JsonReader<R, S> {
    scanner: Scanner<R>,
    format: S,
}

/// A reader for a chat in one program's JSON format.
pub(super) fn json_reader<'a, S: JsonFormat + 'a>(
    input: Utf8Reader<impl Read + 'a>,
    format: S,
) -> Box<dyn FormatReader + 'a> {
    let scanner = Scanner::new(input, S::LOCATION);
    Box::new(JsonReader { scanner, format })
}

impl<R: Read, S: JsonFormat> FormatReader for JsonReader<R, S> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        while let Some(object) = self.scanner.next()? {
            let Some(json) = object.json else {
                skips.cut += 1;
                continue;
            };
            match self.format.read(json, object.array) {
                Ok(ObjectContent::Words(message)) => {
                    let text = in_one_line(&message.text, skips);
                    if !text.is_empty() {
                        return Ok(Some(ExportMessage { text, ..message }));
                    }
                    skips.media += 1;
                }
                Ok(ObjectContent::Notice) => skips.system += 1,
                Ok(ObjectContent::Nothing) => {}
                Err(_) => skips.malformed_at(object.line),
            }
        }
        Ok(None)
    }
}

/// The author's name, cleaned; the fallback if that leaves nothing.
pub(super) fn name_or(name: &str, fallback: &str) -> String {
    let name = clean_name(name);
    if name.is_empty() {
        clean_name(fallback)
    } else {
        name
    }
}

/// Numbers conversations by id, in order of first appearance.
#[derive(Debug, Default)]
pub(super) struct Threads(HashMap<String, u32>);

impl Threads {
    pub(super) fn number(&mut self, id: String) -> u32 {
        let next = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        *self.0.entry(id).or_insert(next)
    }
}

/// Parses an RFC 3339 timestamp, with or without a zone, as the local time it shows.
pub(super) fn parse_timestamp(text: &str) -> Option<NaiveDateTime> {
    DateTime::parse_from_rfc3339(text)
        .map(|at| at.naive_local())
        .or_else(|_| NaiveDateTime::parse_from_str(text, "%Y-%m-%dT%H:%M:%S%.f"))
        .or_else(|_| NaiveDateTime::parse_from_str(text, "%Y-%m-%d %H:%M:%S%.f"))
        .ok()
}

/// Milliseconds since 1970.
pub(super) fn from_milliseconds(text: &str) -> Option<NaiveDateTime> {
    let at = DateTime::from_timestamp_millis(text.parse().ok()?)?;
    Some(at.naive_utc())
}

/// Text from a string, a list of pieces, or a formatted piece. A number becomes its digits; anything else is empty.
#[derive(Debug, Default, Clone)]
pub(super) struct RichText(pub(super) String);

impl<'de> Deserialize<'de> for RichText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TextVisitor)
    }
}

struct TextVisitor;

impl<'de> Visitor<'de> for TextVisitor {
    type Value = RichText;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a text, or a list of pieces of text")
    }

    fn visit_str<E>(self, text: &str) -> Result<RichText, E> {
        Ok(RichText(text.to_owned()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<RichText, E> {
        Ok(RichText(number.to_string()))
    }

    fn visit_i64<E>(self, _: i64) -> Result<RichText, E> {
        Ok(RichText::default())
    }

    fn visit_f64<E>(self, _: f64) -> Result<RichText, E> {
        Ok(RichText::default())
    }

    fn visit_bool<E>(self, _: bool) -> Result<RichText, E> {
        Ok(RichText::default())
    }

    fn visit_unit<E>(self) -> Result<RichText, E> {
        Ok(RichText::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut pieces: A) -> Result<RichText, A::Error> {
        let mut text = String::new();
        while let Some(RichText(piece)) = pieces.next_element()? {
            text.push_str(&piece);
        }
        Ok(RichText(text))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<RichText, A::Error> {
        let mut text = RichText::default();
        while let Some(RichText(key)) = map.next_key()? {
            if key == "text" {
                text = map.next_value()?;
            } else {
                map.next_value::<IgnoredAny>()?;
            }
        }
        Ok(text)
    }
}
