//! What a cell means, in networks and profiles alike: a missing value, a whole number, a weight, or a list.

use std::borrow::Cow;

/// How spreadsheets, R, pandas, Stata and databases write a missing value. Case is ignored.
const MISSING: [&str; 12] = [
    "", "na", "n/a", "#n/a", "<na>", "nan", "null", "\\n", ".", "-", "–", "—",
];
/// Above this, a floating-point number no longer holds every whole number.
const EXACT_MAX: f64 = 9e15;
/// From here on, Excel writes only six digits of a number.
const EXCEL_EXACT_MAX: f64 = 1e11;

/// Whether a trimmed cell is a missing value. Python's `None` is one, but "none" can be an answer.
pub(crate) fn is_missing(cell: &str) -> bool {
    // No word for a missing value is longer than four bytes, so most cells need no comparison.
    cell.len() <= 4
        && (cell == "None" || MISSING.iter().any(|word| cell.eq_ignore_ascii_case(word)))
}

/// Whether a trimmed cell that should name an account names nobody. "Na", "na" and "Nan" count as names, because
/// people have them and no program writes a missing value that way.
pub(crate) fn is_nobody(cell: &str) -> bool {
    !cell.starts_with(|c: char| c.is_ascii_digit())
        && (is_missing(cell) || cell.eq_ignore_ascii_case("none"))
        && !matches!(cell, "Na" | "na" | "Nan")
}

pub(crate) fn is_digits(cell: &str) -> bool {
    !cell.is_empty() && cell.bytes().all(|byte| byte.is_ascii_digit())
}

/// The digits of a whole number that is written as a float: `2.0` by pandas, `1e+05` by R, `2.00e+00` by numpy.
pub(crate) fn whole_number(cell: &str) -> Option<Cow<'_, str>> {
    let end = cell.bytes().position(|byte| !byte.is_ascii_digit());
    let (digits, suffix) = cell.split_at(end.filter(|end| *end > 0)?);
    if suffix.len() > 1 && suffix.trim_end_matches('0') == "." {
        return Some(digits.into());
    }

    if !suffix.contains("e+") {
        return None;
    }
    let number: f64 = cell.parse().ok()?;
    (number.fract() == 0.0 && number < EXACT_MAX).then(|| number.to_string().into())
}

/// Whether a cell is a long id that was rounded when it became a float: `9.876543210987654e+17` by pandas, or
/// `1.23457E+11` by Excel.
pub(super) fn is_rounded_id(cell: &str) -> bool {
    let inexact_from = match cell
        .bytes()
        .find(|byte| !byte.is_ascii_digit() && !b".,".contains(byte))
    {
        Some(b'e') => EXACT_MAX,
        Some(b'E') => EXCEL_EXACT_MAX,
        _ => return false,
    };
    cell.contains('+') && weight(cell).is_some_and(|number| number >= inexact_from)
}

/// A cell as it is, except that a whole number loses the marks of a float.
pub(crate) fn plain(cell: &str) -> Cow<'_, str> {
    whole_number(cell).unwrap_or(cell.into())
}

/// The number or truth value in a cell that says how strong a tie is.
pub(super) fn weight(cell: &str) -> Option<f64> {
    let number = match cell {
        "0" | "False" | "FALSE" | "false" | "no" | "No" | "NO" => 0.0,
        "1" | "True" | "TRUE" | "true" | "yes" | "Yes" | "YES" => 1.0,
        _ if cell.contains(',') => cell.replace(',', ".").parse().ok()?,
        _ => cell.parse().ok()?,
    };
    Some(number).filter(|number: &f64| !number.is_nan())
}

/// The entries of a cell that holds a list as JSON, Python or R write it, still as one text.
pub(super) fn inside_list(cell: &str) -> Option<&str> {
    if matches!(
        cell,
        "set()" | "()" | "list()" | "character(0)" | "integer(0)" | "numeric(0)"
    ) {
        return Some("");
    }

    let brackets = [("[", ']'), ("{", '}'), ("c(", ')'), ("list(", ')')];
    brackets
        .into_iter()
        .find_map(|(open, close)| between(cell, open, close))
        .or_else(|| between(cell, "(", ')').filter(|inside| inside.contains(',')))
}

fn between<'a>(cell: &'a str, open: &str, close: char) -> Option<&'a str> {
    cell.strip_prefix(open)?.strip_suffix(close)
}

/// Splits `a; b`, `a, b`, `a|b`, or a list or dictionary of JSON, Python or R into its entries.
pub(crate) fn entries(cell: &str) -> Vec<String> {
    let inside = inside_list(cell)
        .unwrap_or(cell)
        .trim_start_matches(['[', '{'])
        .trim_end_matches([']', '}']);
    let is_list_literal = inside.len() < cell.len();
    // Beside semicolons or bars, commas are part of the entries.
    let has_other_separator = !is_list_literal && inside.contains([';', '|']);

    // Each character is added to the last entry, begins a new one, or opens or closes a quote.
    let mut entries = vec![String::new()];
    let mut open_quote = None;
    let mut chars = inside.chars().peekable();
    while let Some(c) = chars.next() {
        let Some(entry) = entries.last_mut() else {
            break;
        };
        let is_before_digit = chars.peek().is_some_and(char::is_ascii_digit);
        let is_decimal = !is_list_literal && may_take_decimal_comma(entry) && is_before_digit;
        match (c, open_quote) {
            (_, Some(open)) if c == open => {
                open_quote = None;
                // NumPy separates the entries of an array by spaces alone.
                let mut after_spaces = chars.clone().skip_while(|c| *c == ' ');
                if is_list_literal
                    && chars.peek() == Some(&' ')
                    && matches!(after_spaces.next(), Some('"' | '\''))
                {
                    entries.push(String::new());
                }
            }
            // NumPy also separates numbers by spaces alone.
            (' ', None) if is_list_literal && is_digits(entry.trim()) && is_before_digit => {
                entries.push(String::new());
            }
            (_, Some(_)) => entry.push(c),
            ('"' | '\'', None) if entry.trim().is_empty() || is_list_literal => {
                open_quote = Some(c)
            }
            (';' | '|' | '\n', None) => entries.push(String::new()),
            (',', None) if !has_other_separator && !is_decimal => entries.push(String::new()),
            _ => entry.push(c),
        }
    }
    entries
        .iter()
        .map(|entry| entry.trim())
        .filter(|entry| !entry.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Whether an unfinished entry has a value without a decimal mark, so that a comma may be one, as in `health=0,5`.
fn may_take_decimal_comma(entry: &str) -> bool {
    entry.contains(['=', ':']) && !entry.contains(['.', ','])
}
