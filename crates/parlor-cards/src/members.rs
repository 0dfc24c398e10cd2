//! A JSON object whose values are kept as written: numbers keep their digits, strings their escapes, objects their
//! order. Reading is lenient, because real cards are sloppy: a field of an unexpected type counts as missing.

use super::CardError;
use super::limits::{self, TEXT_BYTES_MAX};
use indexmap::IndexMap;
use parlor_model::files::json_extent::JsonExtent;
use serde::Serialize;
use serde::de::{DeserializeOwned, Deserializer, Error, MapAccess, Visitor};
use serde_json::value::RawValue;
use std::fmt;

/// The members of an object, in their order.
#[derive(Debug, Clone, Default, Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct Members(IndexMap<String, Box<RawValue>>);

impl PartialEq for Members {
    fn eq(&self, other: &Self) -> bool {
        self.raw_entries().eq(other.raw_entries())
    }
}

impl Members {
    /// Each key, with its value as it is written.
    fn raw_entries(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(key, raw)| (key.as_str(), raw.get()))
    }

    /// True if both have the same values under all keys but `ignored`, however those are spaced or escaped.
    pub(super) fn is_like(&self, other: &Self, ignored: &str) -> bool {
        let [own, theirs] = [self, other].map(|members| {
            members
                .raw_entries()
                .filter(|(key, _)| *key != ignored)
                .collect::<Vec<_>>()
        });
        own.len() == theirs.len()
            && own
                .iter()
                .zip(&theirs)
                .all(|((key, json), (other_key, other_json))| {
                    key == other_key && is_same_json(json, other_json)
                })
    }

    /// The outer object of a card, without its `data` yet.
    pub(super) fn envelope(spec: &str, version: &str) -> Self {
        let mut outer = Self::default();
        outer.put("spec", &spec);
        outer.put("spec_version", &version);
        outer
    }

    /// Reads an object, the objects of a list, or one object per line (JSON Lines). They are built one at a time.
    ///
    /// # Errors
    /// [`CardError`] if the text is not JSON, or has more structure than a card may have.
    pub fn parse_all(text: &str) -> Result<impl Iterator<Item = Self>, CardError> {
        Self::parse_within(text, limits::json_extent(text.len()))
    }

    /// Like [`Self::parse_all`], with other limits than a card's.
    pub fn parse_within(
        text: &str,
        extent: JsonExtent,
    ) -> Result<impl Iterator<Item = Self>, CardError> {
        extent.check(text.as_bytes())?;

        let mut items: Vec<&RawValue> = Vec::new();
        if text.trim_start().starts_with('[') {
            items = serde_json::from_str(text).map_err(|error| json_error(&error))?;
        } else {
            for (number, row) in (1..).zip(serde_json::Deserializer::from_str(text).into_iter()) {
                let row: &RawValue = row.map_err(|error| json_error(&error))?;
                if !row.get().starts_with('{') {
                    return Err(CardError::Json(format!("row {number} is not an object")));
                }
                items.push(row);
            }
        }

        // An object with an unreadable key becomes an empty one, which every caller refuses.
        Ok(items
            .into_iter()
            .filter(|raw| raw.get().starts_with('{'))
            .map(|raw| Self::of(raw).unwrap_or_default()))
    }

    /// A card's outer object without `data`, and the object under that key. The text is read only once.
    pub(super) fn with_data_apart(json: &str) -> Option<(Self, Self)> {
        serde_json::Deserializer::from_str(json)
            .deserialize_map(EnvelopeVisitor)
            .ok()
    }

    /// The members of this value, if it is an object.
    pub fn of(raw: &RawValue) -> Option<Self> {
        parse_if(raw, '{')
    }

    /// The value under this key, if it is of this type and short. A longer one could take many times its size once it is
    /// parsed, so long strings, lists and objects have methods of their own.
    pub fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        let json = self.0.get(key)?.get();
        if json.len() > TEXT_BYTES_MAX {
            return None;
        }
        serde_json::from_str(json).ok()
    }

    /// The value under this key, if it is a string.
    pub fn string(&self, key: &str) -> Option<String> {
        parse_if(self.0.get(key)?, '"')
    }

    /// The string under this key with its escapes, which takes no time to read.
    pub(super) fn string_as_written(&self, key: &str) -> Option<&str> {
        self.0.get(key)?.get().strip_prefix('"')?.strip_suffix('"')
    }

    /// The unparsed items under this key, if it is a list.
    pub fn list(&self, key: &str) -> Option<Vec<&RawValue>> {
        parse_if(self.0.get(key)?, '[')
    }

    /// A string, or a number or boolean as written; otherwise empty.
    pub fn text(&self, key: &str) -> String {
        match self.0.get(key).map(|raw| raw.get()) {
            Some(raw) if raw.starts_with('"') => serde_json::from_str(raw).unwrap_or_default(),
            Some(raw) if raw != "null" && !raw.starts_with(['{', '[']) => raw.to_owned(),
            _ => String::new(),
        }
    }

    /// At most `max` strings of a list.
    pub(super) fn texts(&self, key: &str, max: usize) -> Vec<String> {
        self.list(key)
            .into_iter()
            .flatten()
            .filter_map(|raw| parse_if(raw, '"'))
            .take(max)
            .collect()
    }

    /// The strings of a list, or a single string given instead of the list.
    pub fn text_or_texts(&self, key: &str, max: usize) -> Vec<String> {
        let one = self.text(key);
        if one.is_empty() {
            self.texts(key, max)
        } else {
            vec![one]
        }
    }

    /// The objects of a list, or of an object that holds them by number or name. They are built one at a time.
    pub fn objects(&self, key: &str) -> impl Iterator<Item = Self> + use<'_> {
        let items = self.list(key).or_else(|| {
            let named: IndexMap<String, &RawValue> = parse_if(self.0.get(key)?, '{')?;
            Some(named.into_values().collect())
        });
        items.into_iter().flatten().filter_map(Self::of)
    }

    /// A number, which may be written as a string.
    pub(super) fn number(&self, key: &str) -> Option<f64> {
        number(&self.text(key))
    }

    pub(super) fn count(&self, key: &str) -> Option<u32> {
        count(&self.text(key))
    }

    #[must_use]
    pub fn object(&self, key: &str) -> Option<Self> {
        Self::of(self.0.get(key)?)
    }

    /// A boolean, which may be written as a number.
    pub(super) fn flag(&self, key: &str) -> Option<bool> {
        parse_flag(&self.text(key))
    }

    /// True if the value under this key is a list or an object.
    pub fn has_items(&self, key: &str) -> bool {
        self.0
            .get(key)
            .is_some_and(|raw| raw.get().starts_with(['[', '{']))
    }

    pub(super) fn has_object(&self, key: &str) -> bool {
        self.0
            .get(key)
            .is_some_and(|raw| raw.get().starts_with('{'))
    }

    /// The length of the value under this key, as it is written.
    pub(super) fn written_bytes(&self, key: &str) -> usize {
        self.0.get(key).map_or(0, |raw| raw.get().len())
    }

    /// Moves the members with these keys into a new object.
    pub(super) fn take_only(&mut self, keys: &[&str]) -> Self {
        let taken = keys.iter().filter_map(|key| self.0.swap_remove_entry(*key));
        Self(taken.collect())
    }

    /// The names of all members whose value is not null, empty, false or zero.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.raw_entries()
            .filter(|(_, raw)| !matches!(*raw, "null" | "\"\"" | "[]" | "{}" | "false" | "0"))
            .map(|(name, _)| name)
    }

    /// Removes and returns the object under `key`; a value of any other type is left in place.
    pub(super) fn take_object(&mut self, key: &str) -> Option<Self> {
        let object = self.object(key)?;
        self.0.shift_remove(key);
        Some(object)
    }

    /// Copies the members of `other` that this object lacks.
    pub(super) fn adopt(&mut self, other: &Self) {
        for (key, raw) in &other.0 {
            self.0.entry(key.clone()).or_insert_with(|| raw.clone());
        }
    }

    pub(super) fn to_json(&self) -> String {
        Box::<str>::from(self.to_raw()).into()
    }

    /// The object as text, which takes far less memory than its members.
    pub fn to_raw(&self) -> Box<RawValue> {
        raw_json(self)
    }

    /// An estimate of the memory that a character takes for these members, in bytes. It keeps their texts as they are
    /// written, parsed, and in its persona.
    pub(super) fn memory_bytes(&self) -> usize {
        const MEMBER_BYTES: usize = 100;
        self.raw_entries()
            .map(|(key, json)| MEMBER_BYTES + key.len() + 3 * json.len())
            .sum()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn has(&self, key: &str) -> bool {
        self.0.contains_key(key)
    }

    /// Replaces the value under `key`, or appends it.
    pub fn put(&mut self, key: &str, value: &impl Serialize) {
        self.0.insert(key.to_owned(), raw_json(value));
    }

    pub fn remove(&mut self, key: &str) {
        self.0.shift_remove(key);
    }

    pub(super) fn rename(&mut self, from: &str, to: &str) {
        if let Some(raw) = self.0.shift_remove(from) {
            self.0.insert(to.to_owned(), raw);
        }
    }

    /// Copies the value of `from` in `other` to `to`, exactly as written.
    pub fn put_from(&mut self, to: &str, other: &Self, from: &str) {
        if let Some(raw) = other.0.get(from) {
            self.0.insert(to.to_owned(), raw.clone());
        }
    }

    /// Inserts the value only if `key` is absent.
    pub(super) fn put_missing(&mut self, key: &str, value: &impl Serialize) {
        if !self.has(key) {
            self.put(key, value);
        }
    }
}

fn json_error(error: &serde_json::Error) -> CardError {
    CardError::Json(if error.is_eof() {
        format!(
            "it breaks off in line {}, so the file may be incomplete",
            error.line()
        )
    } else {
        error.to_string()
    })
}

struct EnvelopeVisitor;

impl<'de> Visitor<'de> for EnvelopeVisitor {
    type Value = (Members, Members);

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a card")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut outer = Members::default();
        let mut data = None;
        while let Some(key) = map.next_key::<String>()? {
            if key == "data" {
                data = Some(map.next_value()?);
            } else {
                outer.0.insert(key, map.next_value()?);
            }
        }
        Ok((outer, data.ok_or_else(|| A::Error::missing_field("data"))?))
    }
}

fn is_same_json(one: &str, other: &str) -> bool {
    if one == other {
        return true;
    }

    let [one, other] = [one, other].map(serde_json::from_str::<serde_json::Value>);
    matches!((one, other), (Ok(one), Ok(other)) if one == other)
}

fn raw_json(value: &impl Serialize) -> Box<RawValue> {
    serde_json::value::to_raw_value(value).expect("texts, lists and members are JSON")
}

/// Parses a value if it begins with `first`. The parser's error about a string of the wrong type would quote all of it.
fn parse_if<'a, T: serde::Deserialize<'a>>(raw: &'a RawValue, first: char) -> Option<T> {
    let json = raw.get();
    if !json.starts_with(first) {
        return None;
    }
    serde_json::from_str(json).ok()
}

/// A boolean, which may be written as a number.
pub(super) fn parse_flag(text: &str) -> Option<bool> {
    match text {
        "true" => Some(true),
        "false" => Some(false),
        _ => number(text).map(|number| number != 0.0),
    }
}

/// Parses a finite number.
pub(super) fn number(text: &str) -> Option<f64> {
    text.trim().parse().ok().filter(|n: &f64| n.is_finite())
}

/// Parses a count; `None` if the number is negative or too large.
pub(super) fn count(text: &str) -> Option<u32> {
    number(text)
        .filter(|number| (0.0..=f64::from(u32::MAX)).contains(number))
        .map(|number| number as u32)
}
