//! Chats as JSON: one reader for all of them, and what an object says in each program's export.

use super::json::{MessageLocation, Scanner};
use super::{ExportMessage, FormatReader, ImportError, Skips, clean_name, in_one_line};
use chrono::{DateTime, NaiveDateTime};
use parlor_model::encoding::Utf8Reader;
use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::collections::HashMap;
use std::fmt;
use std::io::Read;

/// Somebody without a name.
pub(super) const NOBODY: &str = "somebody";

/// What an object says.
pub(super) enum ObjectContent {
    /// Somebody's words.
    Words {
        /// Counts the conversations, from 0.
        thread: u32,
        /// Names by which somebody may be known, the best first.
        from: [String; 2],
        text: String,
        at: Option<NaiveDateTime>,
    },
    /// Something that the program wrote by itself.
    Notice,
    /// Something about the chat.
    Nothing,
}

/// The JSON of one program.
pub(super) trait Shape {
    /// Where its messages are.
    const PLACE: MessageLocation;

    /// What an object says; `array` counts the arrays that have messages, from 0.
    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent>;
}

/// A chat in the JSON of one program.
pub(super) struct Objects<R, S> {
    scanner: Scanner<R>,
    shape: S,
}

impl<R: Read, S: Shape> Objects<R, S> {
    pub(super) fn new(input: Utf8Reader<R>, shape: S) -> Self {
        Self {
            scanner: Scanner::new(input, S::PLACE),
            shape,
        }
    }
}

impl<R: Read, S: Shape> FormatReader for Objects<R, S> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        while let Some(object) = self.scanner.next()? {
            let Some(json) = object.json else {
                skips.cut += 1;
                continue;
            };
            let Ok(said) = self.shape.read(json, object.array) else {
                skips.malformed_at(object.line);
                continue;
            };
            let ObjectContent::Words {
                thread,
                from,
                text,
                at,
            } = said
            else {
                skips.system += u64::from(matches!(said, ObjectContent::Notice));
                continue;
            };
            let text = in_one_line(&text, skips);
            if text.is_empty() {
                skips.media += 1;
                continue;
            }
            let mut names = from.iter().map(|name| clean_name(name));
            let from = names.find(|name| !name.is_empty());
            return Ok(Some(ExportMessage {
                thread,
                from: from.unwrap_or_else(|| NOBODY.to_owned()),
                text,
                at,
            }));
        }
        Ok(None)
    }

    fn notes(&self) -> Vec<String> {
        super::notes_of(self.scanner.input())
    }
}

/// Conversations by their ids, in the order in which they come.
#[derive(Debug, Default)]
pub(super) struct Threads(HashMap<String, u32>);

impl Threads {
    pub(super) fn number(&mut self, id: String) -> u32 {
        let next = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        *self.0.entry(id).or_insert(next)
    }
}

/// A moment as programs write it: RFC 3339, with or without a zone. It is the clock's there.
pub(super) fn moment(text: &str) -> Option<NaiveDateTime> {
    let zoned = DateTime::parse_from_rfc3339(text).map(|at| at.naive_local());
    zoned
        .or_else(|_| NaiveDateTime::parse_from_str(text, "%Y-%m-%dT%H:%M:%S%.f"))
        .or_else(|_| NaiveDateTime::parse_from_str(text, "%Y-%m-%d %H:%M:%S%.f"))
        .ok()
}

/// Milliseconds since 1970.
pub(super) fn from_milliseconds(text: &str) -> Option<NaiveDateTime> {
    let at = DateTime::from_timestamp_millis(text.parse().ok()?)?;
    Some(at.naive_utc())
}

/// A text: as it stands, as a list of pieces, or as a piece with formatting; of anything else
/// nothing. A number is its digits.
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
