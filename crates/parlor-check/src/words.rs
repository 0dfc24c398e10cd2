//! Plain-language wording for types, tables and values.

use super::document::unescape;
use super::findings::Diagnosis;
use parlor_model::files::json_schema::types;
use parlor_model::text::spelling::{list, nearest, shorten};
use serde_json::Value;

/// Formats a number without a needless fraction, so that `1.0` becomes `1`.
pub(super) fn plain_number(number: &Value) -> String {
    number
        .as_f64()
        .map_or_else(|| number.to_string(), |float| float.to_string())
}

/// Describes a value that is not among the allowed `choices`.
pub(super) fn no_choice(label: &str, value: &Value, choices: Vec<&str>) -> Diagnosis {
    let Some(written) = value.as_str() else {
        let message = must_be(label, type_in_words("string"), value);
        return Diagnosis::new(message, format!("one of {}", list(choices)));
    };
    let message = format!("{label} can't be '{}'", shorten(written));
    let choices_help = format!("it is one of {}", list(choices.iter().copied()));
    match nearest(written, choices) {
        Some(near) => (message, format!("did you mean '{near}'? {choices_help}")).into(),
        None => (message, choices_help).into(),
    }
}

/// Describes a value of the wrong type. `kinds` is the value of the schema's keyword `type`.
pub(super) fn wrong_type(label: &str, pointer: &str, kinds: &Value, value: &Value) -> Diagnosis {
    let wanted: Vec<&str> = types(kinds).filter(|kind| *kind != "null").collect();
    let words: Vec<_> = wanted.iter().map(|kind| type_in_words(kind)).collect();
    let message = must_be(label, &words.join(" or "), value);
    let first = wanted.first().copied().unwrap_or_default();
    Diagnosis::new(message, suggest_rewrite(pointer, first, value))
}

/// Suggests the correct way to write the value, if that is obvious.
fn suggest_rewrite(pointer: &str, wanted: &str, value: &Value) -> Option<String> {
    let is_top_level = pointer.matches('/').count() == 1;
    let key = unescape(pointer.rsplit('/').next().unwrap_or_default());
    match (wanted, value) {
        ("number" | "integer", Value::String(text)) if text.parse::<f64>().is_ok() => {
            Some(format!("write {} without quotes", shorten(text)))
        }
        ("boolean", Value::String(text)) if text == "true" || text == "false" => {
            Some(format!("write {text} without quotes"))
        }
        ("string", Value::Number(_) | Value::Bool(_)) => {
            Some(format!("put it in quotes: \"{value}\""))
        }
        ("array", Value::Object(_)) if is_top_level => {
            Some(format!("write [[{key}]] with two brackets"))
        }
        ("object", Value::Array(_)) if is_top_level => {
            Some(format!("write [{key}] with one bracket, and only once"))
        }
        ("array", Value::String(text)) => {
            Some(format!("put it in brackets: [\"{}\"]", shorten(text)))
        }
        _ => None,
    }
}

/// A type of JSON Schema in plain words.
fn type_in_words(kind: &str) -> &'static str {
    match kind {
        "string" => "a text in quotes",
        "integer" => "a whole number",
        "number" => "a number",
        "boolean" => "true or false",
        "array" => "a list",
        "object" => "a table",
        _ => "nothing",
    }
}

/// Says that a value is not of the `wanted` type.
fn must_be(label: &str, wanted: &str, value: &Value) -> String {
    let found = match value {
        Value::Null => "nothing",
        Value::Bool(_) => "true or false",
        Value::Number(number) if number.is_f64() => "a number with a fraction",
        Value::Number(_) => "a number",
        Value::String(_) => "a text",
        Value::Array(_) => "a list",
        Value::Object(_) => "a table",
    };
    format!("{label} must be {wanted}, but is {found}")
}

/// What a list holds, in the plural.
pub(super) fn entries_of(pointer: &str) -> String {
    match pointer {
        "/characters" | "/places" | "/topics" | "/facts" | "/actions" => {
            table_header(&format!("{pointer}/0"))
        }
        _ => format!("entries in {}", label(pointer)),
    }
}

/// The header of the table that a pointer names: `[mechanics.gossip]`, `[[characters]]`.
pub(super) fn table_header(pointer: &str) -> String {
    let segments: Vec<String> = pointer.split('/').skip(1).map(unescape).collect();
    let names: Vec<String> = segments
        .iter()
        .filter(|segment| !is_index(segment))
        .map(|name| shorten(name))
        .collect();
    match segments.last() {
        None => "the file".to_owned(),
        Some(last) if is_index(last) => format!("[[{}]]", names.join(".")),
        Some(_) => format!("[{}]", names.join(".")),
    }
}

fn is_index(segment: &str) -> bool {
    segment.bytes().all(|byte| byte.is_ascii_digit())
}

/// A label for the value that a pointer names: its key, or "an entry of" its list.
pub(super) fn label(pointer: &str) -> String {
    let Some((parent, last)) = pointer.rsplit_once('/') else {
        return "the file".to_owned();
    };
    if !last.is_empty() && last.bytes().all(|byte| byte.is_ascii_digit()) {
        let list = unescape(parent.rsplit('/').next().unwrap_or_default());
        return format!("an entry of '{}'", shorten(&list));
    }
    if parent.is_empty() {
        return format!("[{}]", shorten(&unescape(last)));
    }
    format!("'{}'", shorten(&unescape(last)))
}
