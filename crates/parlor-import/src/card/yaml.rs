//! Characters in YAML, as text-generation-webui saves them: one mapping of strings.

use parlor_cards::{CardError, limits};
use parlor_model::files::encoding;
use parlor_model::text::with_thousands_separators;
use serde_json::{Map, Value};
use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::TScalarStyle;

/// The parser may hold a token of about a hundred bytes for each of these characters before it reports the first value.
const MARKS: &[u8] = b",[]{}:-?&*!\"'";
const MARKS_MAX: usize = 30_000;

/// The character as JSON. Lists, nested mappings and aliases become `null`: nothing is expanded.
pub(super) fn to_json(bytes: &[u8]) -> Result<String, CardError> {
    // Decoding may triple the size, so no more is decoded than is needed to recognise a character.
    let start = &bytes[..bytes.len().min(limits::JSON_BYTES_MAX)];
    // Without its zeros, UTF-16 that lacks its mark is recognised, and gets the right message below.
    if !is_character(&encoding::skim(start).replace('\0', "")) {
        return Err(CardError::Unknown);
    }
    limits::check("the character's YAML", bytes.len(), limits::JSON_BYTES_MAX)?;
    let text = encoding::decode(bytes).map_err(|error| CardError::Yaml(error.to_string()))?;
    if text
        .bytes()
        .filter(|byte| is_costly(*byte))
        .nth(MARKS_MAX)
        .is_some()
    {
        let max = with_thousands_separators(MARKS_MAX);
        return Err(CardError::Yaml(format!(
            "it has more than {max} punctuation marks: export the character as JSON"
        )));
    }
    top_level_to_json(&text)
}

/// Converts the top-level mapping of the first YAML document to a JSON object, in which only strings are kept.
fn top_level_to_json(yaml: &str) -> Result<String, CardError> {
    let mut parser = Parser::new_from_str(yaml);
    let mut fields = Map::new();
    let mut key = None::<Value>;
    let mut depth = 0_usize;
    loop {
        let (event, _) = parser
            .next_token()
            .map_err(|error| CardError::Yaml(error.to_string()))?;
        let value = match event {
            Event::DocumentEnd | Event::StreamEnd => return Ok(Value::Object(fields).to_string()),
            Event::MappingStart(..) | Event::SequenceStart(..) => {
                depth += 1;
                continue;
            }
            Event::MappingEnd | Event::SequenceEnd => {
                depth = depth.saturating_sub(1);
                Value::Null
            }
            Event::Scalar(text, TScalarStyle::Plain, ..) if matches!(&*text, "" | "~" | "null") => {
                Value::Null
            }
            Event::Scalar(text, ..) => Value::String(text),
            _ => Value::Null,
        };
        // At the top level, keys and values alternate.
        if depth == 1 {
            match key.take() {
                None => key = Some(value),
                Some(Value::String(key)) => {
                    fields.insert(key, value);
                }
                Some(_) => {}
            }
        }
    }
}

/// True for a mark, and for a control character, which takes six bytes in JSON.
fn is_costly(byte: u8) -> bool {
    MARKS.contains(&byte) || (byte.is_ascii_control() && !byte.is_ascii_whitespace())
}

fn is_character(text: &str) -> bool {
    has_any_key(text, &["name", "char_name"])
        && has_any_key(
            text,
            &["context", "greeting", "char_persona", "char_greeting"],
        )
}

fn has_any_key(text: &str, keys: &[&str]) -> bool {
    text.split(['\n', '\r'])
        .filter_map(|line| line.split_once(':'))
        .any(|(key, _)| keys.contains(&key))
}
