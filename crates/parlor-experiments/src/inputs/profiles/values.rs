//! Parses the cells of a profile: numbers, lists and interests, as people and programs write them.

use crate::inputs::network::cells::{entries, is_missing};
use crate::inputs::network::normalized_name;
use parlor_model::text::shorten;
use std::ops::RangeInclusive;

/// The interest in a topic that is listed without a value.
const LISTED_INTEREST: f64 = 0.8;

/// The error message and the suggested fix for a cell.
pub(super) type CellProblem = (String, String);

/// Parses a number within `range`, accepting a decimal comma or a percentage; `None` if it is missing.
pub(crate) fn number(
    cell: &str,
    field: &str,
    range: RangeInclusive<f64>,
) -> Result<Option<f64>, CellProblem> {
    if is_missing(cell) {
        return Ok(None);
    }
    // Spreadsheets may put an apostrophe in front of a number, and may write a typographic minus.
    let normalized = cell
        .trim_start_matches('\'')
        .replace(',', ".")
        .replace('−', "-");
    let number = match normalized.strip_suffix('%') {
        Some(percent) => percent.trim().parse().map(|percent: f64| percent / 100.0),
        None => normalized.parse(),
    };
    match number {
        Ok(number) if range.contains(&number) => Ok(Some(number)),
        _ => Err((
            format!(
                "'{}' is not a valid {field}",
                shorten(&normalized_name(cell), 40)
            ),
            format!("write a number from {} to {}", range.start(), range.end()),
        )),
    }
}

/// Parses interests from `health=0.6; sport=-0.2`, `{"health": 0.6}`, or a plain list of topics.
pub(super) fn interests(cell: &str) -> Vec<Result<(String, f64), CellProblem>> {
    let is_dictionary = cell.starts_with('{');
    entries(cell)
        .iter()
        .filter(|entry| !is_missing(entry))
        .map(|entry| interest(entry, is_dictionary))
        .collect()
}

/// Parses one entry of a list of interests. Outside a dictionary, a colon only counts if a number follows it.
fn interest(entry: &str, is_dictionary: bool) -> Result<(String, f64), CellProblem> {
    let pair = entry.rsplit_once('=').or_else(|| {
        entry
            .rsplit_once(':')
            .filter(|(_, value)| is_dictionary || is_number(value))
    });

    let topic = pair.map_or(entry, |(topic, _)| topic.trim());
    if topic.is_empty() || is_number(topic) {
        let shown = shorten(&normalized_name(entry), 40);
        let message = format!("the interest '{shown}' names no topic");
        return Err((message, "write health=0.6; sport=-0.2".to_owned()));
    }

    let value = match pair {
        Some((_, value)) => number(value.trim(), "interest", -1.0..=1.0)?.unwrap_or(0.0),
        None => LISTED_INTEREST,
    };
    Ok((topic.to_owned(), value))
}

/// Whether a text is a number, with a decimal point or comma.
fn is_number(text: &str) -> bool {
    text.trim().replace(',', ".").parse::<f64>().is_ok()
}

/// Whether a cell looks like a count, such as `12`, `1,200` or `1.2K`.
pub(super) fn is_count(cell: &str) -> bool {
    let number = cell.trim_end_matches(['k', 'K', 'M']);
    number.split(',').skip(1).all(|group| group.len() == 3)
        && number.replace(',', "").parse::<f64>().is_ok()
}

/// The texts of a JSON or Python list. Any other cell is one text.
pub(super) fn texts(cell: &str) -> Vec<String> {
    if is_missing(cell) {
        return Vec::new();
    }
    let mut texts: Vec<String> = serde_json::from_str(cell)
        .ok()
        .or_else(|| python_texts(cell))
        .unwrap_or_else(|| vec![cell.to_owned()]);
    texts.retain(|text| !text.trim().is_empty());
    texts
}

fn python_texts(cell: &str) -> Option<Vec<String>> {
    let mut chars = cell.strip_prefix('[')?.strip_suffix(']')?.chars();
    let mut texts = Vec::new();
    while let Some(quote) = chars.find(|c| *c != ',' && !c.is_whitespace()) {
        if !matches!(quote, '\'' | '"') {
            return None;
        }
        let mut text = String::new();
        loop {
            match chars.next()? {
                '\\' => text.push(escaped(&mut chars)?),
                c if c == quote => break,
                c => text.push(c),
            }
        }
        texts.push(text);
    }
    Some(texts)
}

/// The character that follows a backslash in Python.
fn escaped(chars: &mut std::str::Chars<'_>) -> Option<char> {
    let digits = match chars.next()? {
        'n' | 'r' | 't' => return Some(' '),
        'x' => 2,
        'u' => 4,
        'U' => 8,
        other => return Some(other),
    };
    let code = u32::from_str_radix(&String::from_iter(chars.take(digits)), 16).ok()?;
    Some(char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER))
}
