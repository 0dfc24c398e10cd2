//! Parses a profiles file, table or JSON, into rows under headings.

use super::fields::ProfileLayout;
use super::rows::{SEPARATORS, rows};
use super::{LineFinding, ProfileRecord, write_table};
use crate::inputs::network::is_space_or_invisible;
use indexmap::IndexSet;
use serde_json::Value;
use serde_json::value::RawValue;

/// Limits how many rows may precede the headings.
const TITLE_ROWS_MAX: usize = 20;
/// Maximum number of distinct keys read from a JSON file.
const KEYS_MAX: usize = 200;

/// All profiles of a file.
#[derive(Default)]
pub(super) struct ProfileTable {
    /// The line of the headings.
    pub(super) line: usize,
    pub(super) headings: Vec<String>,
    pub(super) records: Vec<ProfileRecord>,
    /// The first column had no heading, as `write.table` leaves the names of its rows.
    pub(super) has_row_names: bool,
}

/// Parses a text into rows, and reports those that are malformed.
pub(super) fn read(text: &str) -> (ProfileTable, Vec<LineFinding>) {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let text = if text.lines().any(is_code_fence) {
        // The fences become empty lines, so that line numbers stay right.
        text.lines()
            .map(|line| if is_code_fence(line) { "" } else { line })
            .collect::<Vec<_>>()
            .join("\n")
    } else {
        text
    };

    let mut problems = Vec::new();
    let first_line = text.lines().map(str::trim).find(|line| !is_remark(line));
    let table = if first_line.is_some_and(|line| line.starts_with(['{', '['])) {
        // Python writes a missing number as `NaN`.
        from_json(
            &text
                .replace("\": NaN", "\": null")
                .replace("\":NaN", "\":null"),
            &mut problems,
        )
    } else {
        from_table(&text, &mut problems)
    };
    (table, problems)
}

fn is_code_fence(line: &str) -> bool {
    line.starts_with("```")
}

fn is_remark(line: &str) -> bool {
    line.is_empty() || line.starts_with('#') || line.starts_with("//")
}

/// Removes spaces between a separator and a quote, which would make the quote part of the cell.
fn without_spaces_before_quotes(text: &str, separator: u8) -> String {
    let mut cleaned = String::with_capacity(text.len());
    let mut is_quoted = false;
    for c in text.chars() {
        if c == '"' {
            let before = cleaned.trim_end_matches(' ');
            let opens = !is_quoted
                && (before.is_empty() || before.ends_with([char::from(separator), '\n']));
            if opens {
                cleaned.truncate(before.len());
            }
            // A quote directly after a closing one is a doubled quote, so the quoted text continues.
            is_quoted = opens || (!is_quoted && cleaned.ends_with('"'));
        }
        cleaned.push(c);
    }
    cleaned
}

/// The heading row and the separator that give the most recognised columns. `None` if the text has no row.
fn find_headings(text: &str) -> Option<(ProfileRecord, u8)> {
    // Among equally good rows, the earliest wins, and then the one with the most cells.
    let (recognised_count, _, separator, heading) = SEPARATORS
        .into_iter()
        .flat_map(|separator| {
            rows(text, separator).take(TITLE_ROWS_MAX).map(move |row| {
                let recognised_count = ProfileLayout::find(&row.cells).recognised_count();
                (
                    recognised_count,
                    std::cmp::Reverse(row.line),
                    separator,
                    row,
                )
            })
        })
        .max_by_key(|(recognised_count, line, _, row)| {
            (*recognised_count, *line, row.cells.len())
        })?;

    let spaced = write_table::spaced_headings(text);
    match spaced
        .filter(|row| ProfileLayout::find(&row.cells).recognised_count() >= recognised_count)
    {
        Some(heading) => Some((heading, b' ')),
        None => Some((heading, separator)),
    }
}

/// Splits a table into headings and rows, without its comments and repeated headings. Malformed rows are added to
/// `problems`.
fn from_table(text: &str, problems: &mut Vec<LineFinding>) -> ProfileTable {
    let Some((mut heading, separator)) = find_headings(text) else {
        let help = "write headings, and a profile in each line";
        problems.push(LineFinding::new(1, "the file is empty", help));
        return ProfileTable::default();
    };

    let text = write_table::with_doubled_quotes(text, separator);
    let text = match separator {
        b' ' => write_table::with_single_spaces(&text),
        _ => without_spaces_before_quotes(&text, separator),
    };
    let records: Vec<_> = rows(&text, separator)
        .filter(|row| {
            let is_note = row.cell(0).starts_with('#')
                && (separator == b' ' || row.cells.iter().skip(1).all(String::is_empty));
            row.line > heading.line && !is_note && row.cells != heading.cells
        })
        .collect();
    let has_row_names = write_table::has_row_names(&text, separator, &heading, &records);
    if has_row_names {
        heading.cells.insert(0, String::new());
    }

    report_malformed_rows(&text, separator, heading.cells.len(), &records, problems);

    ProfileTable {
        line: heading.line,
        headings: heading.cells,
        records,
        has_row_names,
    }
}

/// Reports the rows that don't fit under `columns` headings, or that have an unclosed quote.
fn report_malformed_rows(
    text: &str,
    separator: u8,
    columns: usize,
    records: &[ProfileRecord],
    problems: &mut Vec<LineFinding>,
) {
    let has_odd_quotes = !text.matches('"').count().is_multiple_of(2);
    for row in records {
        let cell_count = row.cells.len();
        if row.cells.iter().skip(columns).any(|cell| !cell.is_empty()) {
            let separator = char::from(separator);
            let message = format!("this line has {cell_count} cells under {columns} headings");
            let help = format!("put quotes around a text that has {separator:?} in it");
            problems.push(LineFinding::new(row.line, message, help));
        } else if (has_odd_quotes || cell_count < columns) && swallows_rows(row, separator, columns)
        {
            let message = "quotes begin here that are not closed in this profile";
            let help = "close them, and write a quote inside a text twice";
            problems.push(LineFinding::new(row.line, message, help));
        } else if separator == b' ' && cell_count < columns {
            let message = format!("this line has {cell_count} cells under {columns} headings");
            let help =
                "write NA for a missing value, because spaces can't show which cell is empty";
            problems.push(LineFinding::new(row.line, message, help));
        }
    }
}

/// Whether an unclosed quote swallowed the lines below: the last cell has lines that look like rows.
fn swallows_rows(row: &ProfileRecord, separator: u8, columns: usize) -> bool {
    let last = row.cells.last().map_or("", String::as_str);
    last.lines()
        .skip(1)
        .any(|line| line.bytes().filter(|byte| *byte == separator).count() + 1 >= columns)
}

/// Turns JSON objects into a table with a column for each key, in lower case and in order of first appearance.
fn from_json(text: &str, problems: &mut Vec<LineFinding>) -> ProfileTable {
    let mut keys = IndexSet::new();
    let mut records = Vec::new();
    for (line, json) in objects(text, problems) {
        let object = match serde_json::from_str::<Value>(json) {
            Ok(Value::Object(object)) => object,
            other => {
                let position = other
                    .err()
                    .map(|error| format!(" (at character {})", error.column()));
                let message = format!("this is not a JSON object{}", position.unwrap_or_default());
                let help = r#"write one in each line: {"name": "ann", "persona": ".."}"#;
                problems.push(LineFinding::new(line, message, help));
                continue;
            }
        };

        let mut cells = Vec::new();
        for (key, value) in object {
            if keys.len() >= KEYS_MAX && !keys.contains(&key.to_lowercase()) {
                continue;
            }
            let (column, _) = keys.insert_full(key.to_lowercase());
            cells.resize(cells.len().max(column + 1), String::new());
            cells[column] = match value {
                Value::Null => String::new(),
                Value::String(text) => text.trim_matches(is_space_or_invisible).to_owned(),
                other => other.to_string(),
            };
        }
        records.push(ProfileRecord { line, cells });
    }

    let line = records.first().map_or(1, |first| first.line);
    ProfileTable {
        line,
        headings: keys.into_iter().collect(),
        records,
        has_row_names: false,
    }
}

/// The entries of a JSON list, of the one list in an object, or of JSON Lines, each with its line.
fn objects<'t>(text: &'t str, problems: &mut Vec<LineFinding>) -> Vec<(usize, &'t str)> {
    let entries = if text.trim_start().starts_with('[') {
        serde_json::from_str::<Vec<&RawValue>>(text).unwrap_or_else(|error| {
            let line = error.line();
            let column = error.column();
            let message = format!("the JSON list can't be read at character {column}");
            let help = "look for an extra or missing comma, or a missing quote";
            problems.push(LineFinding::new(line, message, help));
            Vec::new()
        })
    } else if let Some(entries) = wrapped_list(text) {
        entries
    } else if let Ok(entries) = serde_json::Deserializer::from_str(text)
        .into_iter()
        .collect()
    {
        entries
    } else {
        // The text is not valid as a whole, so each line is returned alone, and the caller reports the bad ones.
        return (1..)
            .zip(text.lines().map(|line| {
                line.trim_matches(is_space_or_invisible)
                    .trim_end_matches(',')
            }))
            .filter(|(_, line)| !is_remark(line))
            .collect();
    };

    let mut line = 1;
    let mut counted_bytes = 0;
    entries
        .into_iter()
        .map(|entry| {
            // The entry borrows from `text`, so the difference of the addresses is its offset.
            let start = entry.get().as_ptr().addr() - text.as_ptr().addr();
            line += memchr::memchr_iter(b'\n', &text.as_bytes()[counted_bytes..start]).count();
            counted_bytes = start;
            (line, entry.get())
        })
        .collect()
}

/// The profiles of `{"profiles": [{..}, {..}]}`.
fn wrapped_list(text: &str) -> Option<Vec<&RawValue>> {
    let object: indexmap::IndexMap<String, &RawValue> = serde_json::from_str(text).ok()?;
    object
        .values()
        .filter_map(|value| serde_json::from_str::<Vec<&RawValue>>(value.get()).ok())
        .find(|list| {
            list.first()
                .is_some_and(|first| first.get().starts_with('{'))
        })
}
