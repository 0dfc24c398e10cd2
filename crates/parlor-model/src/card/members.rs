//! A JSON object whose values are kept as written: numbers keep their digits, strings their escapes, objects their
//! order. Reading is lenient, because real cards are sloppy: a field of an unexpected type counts as missing.

use super::CardError;
use super::limits::JSON_DEPTH_MAX;
use indexmap::IndexMap;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

/// The members of an object, in their order.
#[derive(Debug, Clone, Default, Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct Members(IndexMap<String, Box<RawValue>>);

impl PartialEq for Members {
    fn eq(&self, other: &Self) -> bool {
        self.written().eq(other.written())
    }
}

impl Members {
    /// Each key, with its value as it is written.
    fn written(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(key, raw)| (key.as_str(), raw.get()))
    }

    /// The outer object of a card, without its `data` yet.
    pub(super) fn envelope(spec: &str, version: &str) -> Self {
        let mut outer = Self::default();
        outer.put("spec", &spec);
        outer.put("spec_version", &version);
        outer
    }

    /// Reads an object, the objects of a list, or one object per line (JSON Lines).
    ///
    /// # Errors
    /// [`CardError::Json`] if the text is not JSON, or is nested too deeply.
    pub fn parse_all(text: &str) -> Result<Vec<Self>, CardError> {
        check_depth(text)?;
        let wrong = |error: serde_json::Error| CardError::Json(error.to_string());
        if text.trim_start().starts_with('[') {
            let items: Vec<Box<RawValue>> = serde_json::from_str(text).map_err(wrong)?;
            return Ok(of_type(&items, usize::MAX));
        }
        let objects = serde_json::Deserializer::from_str(text).into_iter();
        objects.collect::<Result<_, _>>().map_err(wrong)
    }

    /// The value under this key, if it is of this type.
    pub fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        serde_json::from_str(self.0.get(key)?.get()).ok()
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
        let items: Vec<Box<RawValue>> = self.get(key).unwrap_or_default();
        of_type(&items, max)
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

    /// At most `max` objects from a list, or from an object that holds them by number or name.
    pub fn objects(&self, key: &str, max: usize) -> Vec<Self> {
        let items: Vec<Box<RawValue>> = match self.0.get(key).map(|raw| raw.get()) {
            Some(raw) if raw.starts_with('[') => self.get(key).unwrap_or_default(),
            Some(raw) if raw.starts_with('{') => {
                let named = self.object(key).unwrap_or_default();
                named.0.into_values().collect()
            }
            _ => return Vec::new(),
        };
        of_type(&items, max)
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
        self.get(key)
    }

    /// A boolean, which may be written as a number.
    pub(super) fn flag(&self, key: &str) -> Option<bool> {
        truth(&self.text(key))
    }

    /// True if the value under this key is a list or an object.
    pub fn has_items(&self, key: &str) -> bool {
        self.0
            .get(key)
            .is_some_and(|raw| raw.get().starts_with(['[', '{']))
    }

    /// The names of all members whose value is not null, empty, false or zero.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let says = |raw: &str| !matches!(raw, "null" | "\"\"" | "[]" | "{}" | "false" | "0");
        let members = self.written().filter(move |(_, raw)| says(raw));
        members.map(|(name, _)| name)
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
        serde_json::to_string(self).expect("members are JSON")
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn has(&self, key: &str) -> bool {
        self.0.contains_key(key)
    }

    /// Replaces the value under `key`, or appends it.
    pub fn put(&mut self, key: &str, value: &impl Serialize) {
        let raw =
            serde_json::value::to_raw_value(value).expect("texts, lists and members are JSON");
        self.0.insert(key.to_owned(), raw);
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

/// The first `max` items that are of type `T`.
fn of_type<T: DeserializeOwned>(items: &[Box<RawValue>], max: usize) -> Vec<T> {
    let parsed = items.iter().map(|raw| serde_json::from_str(raw.get()));
    parsed.filter_map(Result::ok).take(max).collect()
}

/// A boolean, which may be written as a number.
pub(super) fn truth(text: &str) -> Option<bool> {
    match text {
        "true" => Some(true),
        "false" => Some(false),
        _ => number(text).map(|number| number != 0.0),
    }
}

/// Parses a finite number.
pub(super) fn number(text: &str) -> Option<f64> {
    let number = text.trim().parse().ok();
    number.filter(|n: &f64| n.is_finite())
}

/// Parses a count; `None` if the number is negative or too large.
pub(super) fn count(text: &str) -> Option<u32> {
    let fits = |number: &f64| (0.0..=f64::from(u32::MAX)).contains(number);
    number(text).filter(fits).map(|number| number as u32)
}

/// Rejects JSON that is nested too deeply, before anything recurses into it.
fn check_depth(text: &str) -> Result<(), CardError> {
    let mut depth = 0_usize;
    let mut in_text = false;
    let mut escaped = false;
    for byte in text.bytes() {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if in_text => escaped = true,
            b'"' => in_text = !in_text,
            _ if in_text => {}
            b'{' | b'[' => depth += 1,
            b'}' | b']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth > JSON_DEPTH_MAX {
            return Err(CardError::Json(format!(
                "it is nested more than {JSON_DEPTH_MAX} deep"
            )));
        }
    }
    Ok(())
}
