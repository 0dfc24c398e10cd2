//! The text format of PostgreSQL's `COPY`: a row is a line, with tabs between its fields.

use chrono::{DateTime, NaiveDate, SecondsFormat};
use rusqlite::types::ValueRef;
use std::fmt::Write as _;
use uuid::Uuid;

const NULL: &str = "\\N";
/// The line after the last row.
pub(super) const END: &str = "\\.";

/// Appends a value as a field for a column of type `kind`; `None` if the value doesn't fit that type.
pub(super) fn write_field(row: &mut String, value: ValueRef<'_>, kind: &str) -> Option<()> {
    match (value, kind) {
        (ValueRef::Null, _) => row.push_str(NULL),
        (ValueRef::Integer(micros), "timestamp with time zone") => row.push_str(&rfc3339(micros)?),
        (ValueRef::Integer(days), "date") => {
            let day = NaiveDate::from_epoch_days(days.try_into().ok()?)?;
            write!(row, "{day}").ok()?;
        }
        (ValueRef::Integer(number), _) => write!(row, "{number}").ok()?,
        (ValueRef::Real(number), _) => write!(row, "{number}").ok()?,
        (ValueRef::Blob(id), "uuid") => write!(row, "{}", Uuid::from_slice(id).ok()?).ok()?,
        (ValueRef::Blob(bytes), _) => {
            row.push_str("\\\\x");
            for byte in bytes {
                write!(row, "{byte:02x}").ok()?;
            }
        }
        (ValueRef::Text(names), "text[]" | "uuid[]") => {
            escape(row, &array_of(str::from_utf8(names).ok()?))
        }
        (ValueRef::Text(text), _) => escape(row, str::from_utf8(text).ok()?),
    }
    Some(())
}

/// The fields of a row.
pub(super) fn read_row(line: &str) -> impl Iterator<Item = Option<String>> {
    line.split('\t')
        .map(|field| (field != NULL).then(|| unescape(field)))
}

/// Formats a time given in microseconds since 1970.
pub(super) fn rfc3339(micros: i64) -> Option<String> {
    Some(DateTime::from_timestamp_micros(micros)?.to_rfc3339_opts(SecondsFormat::Micros, true))
}

/// Converts a number, boolean, time or day to its value in an integer column.
pub(super) fn integer(field: &str) -> Option<i64> {
    match field {
        "t" => Some(1),
        "f" => Some(0),
        _ => field
            .parse()
            .ok()
            .or_else(|| parse_micros(field))
            .or_else(|| Some(field.parse::<NaiveDate>().ok()?.to_epoch_days().into())),
    }
}

/// Parses a time, as PostgreSQL or RFC 3339 writes it, into microseconds since the epoch.
fn parse_micros(field: &str) -> Option<i64> {
    let time = DateTime::parse_from_str(field, "%Y-%m-%d %H:%M:%S%.f%#z")
        .or_else(|_| DateTime::parse_from_rfc3339(field))
        .ok()?;
    Some(time.timestamp_micros())
}

/// The bytes of a `bytea` or a `uuid`.
pub(super) fn bytes(field: &str) -> Option<Vec<u8>> {
    let Some(digits) = field.strip_prefix("\\x") else {
        return Some(Uuid::try_parse(field).ok()?.as_bytes().to_vec());
    };
    (0..digits.len())
        .step_by(2)
        .map(|offset| u8::from_str_radix(digits.get(offset..offset + 2)?, 16).ok())
        .collect()
}

/// The items of a `text[]`, one per line.
pub(super) fn lines_of(array: &str) -> Option<String> {
    let mut chars = array.strip_prefix('{')?.strip_suffix('}')?.chars();
    let mut lines = String::new();
    let mut is_quoted = false;
    while let Some(c) = chars.next() {
        match c {
            '\\' => lines.push(chars.next()?),
            '"' => is_quoted = !is_quoted,
            ',' if !is_quoted => lines.push('\n'),
            c => lines.push(c),
        }
    }
    Some(lines)
}

/// Makes a PostgreSQL array literal from items that are one per line.
fn array_of(lines: &str) -> String {
    let items: Vec<_> = lines
        .split_terminator('\n')
        .map(|item| format!("\"{}\"", item.replace('\\', "\\\\").replace('"', "\\\"")))
        .collect();
    format!("{{{}}}", items.join(","))
}

fn escape(row: &mut String, text: &str) {
    for c in text.chars() {
        match c {
            '\\' => row.push_str("\\\\"),
            '\n' => row.push_str("\\n"),
            '\r' => row.push_str("\\r"),
            '\t' => row.push_str("\\t"),
            c => row.push(c),
        }
    }
}

fn unescape(field: &str) -> String {
    let mut text = String::with_capacity(field.len());
    let mut chars = field.chars();
    while let Some(c) = chars.next() {
        let escaped = if c == '\\' { chars.next() } else { None };
        text.push(match escaped {
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some('v') => '\u{b}',
            other => other.unwrap_or(c),
        });
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn across(value: ValueRef<'_>, kind: &str) -> Option<String> {
        let mut row = String::new();
        write_field(&mut row, value, kind).unwrap();
        assert!(!row.contains(['\n', '\r']) && row != END, "{row}");
        let fields: Vec<_> = read_row(&row).collect();
        let [field] = fields.try_into().unwrap();
        field
    }

    #[test]
    fn text_round_trips_through_the_copy_format() {
        for text in ["", "\\N", "\\.", "a\tb\r\nc\\", "张伟 🙂"] {
            assert_eq!(across(text.into(), "text").as_deref(), Some(text));
        }
        assert_eq!(across(ValueRef::Null, "text"), None);
    }

    #[test]
    fn lists_of_names_round_trip_through_the_copy_format() {
        for names in ["", "Ross", "Joe, \"Ann\"\nNULL\n{a\\b}"] {
            assert_eq!(
                lines_of(&across(names.into(), "text[]").unwrap()).unwrap(),
                names
            );
        }
        assert_eq!(
            lines_of("{Ross,\"Zoë Quince\"}").unwrap(),
            "Ross\nZoë Quince"
        );
    }

    #[test]
    fn times_are_read_in_the_zone_in_which_the_server_wrote_them() {
        for time in [
            "1970-01-01 00:00:01.5+00",
            "1970-01-01 05:30:01.5+05:30",
            "1969-12-31 16:00:01.5-08",
        ] {
            assert_eq!(integer(time), Some(1_500_000), "{time}");
        }
        assert_eq!(integer("1970-01-03"), Some(2));
    }
}
