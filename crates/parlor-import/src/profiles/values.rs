//! What stands in the cells of a profile: numbers, lists and interests, as people and programs write them.

use crate::network::composed;
use parlor_model::text::shorten;
use std::ops::RangeInclusive;

/// How much a topic interests somebody who only lists it.
const LISTED_INTEREST: f64 = 0.8;

/// What is wrong with a cell, and what would be right.
pub(super) type CellProblem = (String, String);

/// Whether a cell says that there is nothing, as spreadsheets, R and pandas do.
pub(super) fn is_missing(cell: &str) -> bool {
    let nothing = ["", "na", "n/a", "#n/a", "nan", "null", "-", "–", "—"];
    nothing.iter().any(|word| cell.eq_ignore_ascii_case(word))
}

/// A number within a range, also with a decimal comma or in per cent; `None` for a missing one.
pub(super) fn number(
    cell: &str,
    what: &str,
    range: RangeInclusive<f64>,
) -> Result<Option<f64>, CellProblem> {
    if is_missing(cell) {
        return Ok(None);
    }
    let plain = cell
        .trim_start_matches('\'')
        .replace(',', ".")
        .replace('−', "-");
    let number = match plain.strip_suffix('%') {
        Some(percent) => percent.trim().parse().map(|percent: f64| percent / 100.0),
        None => plain.parse(),
    };
    match number {
        Ok(number) if range.contains(&number) => Ok(Some(number)),
        _ => Err((
            format!("'{}' is no {what}", shorten(&composed(cell), 40)),
            format!("write a number from {} to {}", range.start(), range.end()),
        )),
    }
}

/// The entries of `a; b`, `a, b`, `a|b`, and of a list or a dictionary of JSON or Python.
pub(super) fn list(cell: &str) -> Vec<String> {
    let inside = cell
        .trim_start_matches(['[', '{'])
        .trim_end_matches([']', '}']);
    let is_code = inside.len() < cell.len();
    let has_other = !is_code && inside.contains([';', '|']);
    let mut entries = vec![String::new()];
    let mut quote = None;
    let mut rest = inside.chars().peekable();
    while let Some(c) = rest.next() {
        let Some(entry) = entries.last_mut() else {
            break;
        };
        // The comma of `health=0,5`.
        let is_decimal = !is_code
            && entry.contains(['=', ':'])
            && !entry.contains(['.', ','])
            && rest.peek().is_some_and(char::is_ascii_digit);
        match (c, quote) {
            (_, Some(open)) if c == open => quote = None,
            (_, Some(_)) => entry.push(c),
            ('"' | '\'', None) if entry.trim().is_empty() || is_code => quote = Some(c),
            (';' | '|' | '\n', None) => entries.push(String::new()),
            (',', None) if !has_other && !is_decimal => entries.push(String::new()),
            _ => entry.push(c),
        }
    }
    let entries = entries.iter().map(|entry| entry.trim());
    entries
        .filter(|entry| !is_missing(entry))
        .map(str::to_owned)
        .collect()
}

/// The interests of `health=0.6; sport=-0.2`, of `{"health": 0.6}`, or of a plain list of topics.
pub(super) fn interests(cell: &str) -> Vec<Result<(String, f64), CellProblem>> {
    let interest = |entry: String| {
        let is_number = |value: &str| value.trim().replace(',', ".").parse::<f64>().is_ok();
        let pair = entry.rsplit_once('=').or_else(|| {
            entry
                .rsplit_once(':')
                .filter(|(_, value)| cell.starts_with('{') || is_number(value))
        });
        let (topic, value) = pair.map_or((entry.as_str(), None), |(topic, value)| {
            (topic.trim(), Some(value.trim()))
        });
        if topic.is_empty() || is_number(topic) {
            let message = format!(
                "the interest '{}' names no topic",
                shorten(&composed(&entry), 40)
            );
            return Err((message, "write health=0.6; sport=-0.2".to_owned()));
        }
        let value = value
            .map(|value| number(value, "interest", -1.0..=1.0))
            .transpose()?;
        Ok((
            topic.to_owned(),
            value.map_or(LISTED_INTEREST, |value| value.unwrap_or(0.0)),
        ))
    };
    list(cell).into_iter().map(interest).collect()
}
