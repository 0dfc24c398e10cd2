//! Rows to model types and back.

use parlor_model::conversations::pace::Pace;
use parlor_model::{Envelope, Name, Slug};
use parlor_ports::stored_enum::StoredEnum;
use serde::Serialize;
use sqlx::postgres::PgRow;
use sqlx::{Decode, Error, Postgres, Row, Type};
use std::time::Duration;

/// The columns of a conversation in the order that `decode` reads them; the table is `c`.
macro_rules! conversation_columns {
    () => {
        "c.id, c.world, c.kind, c.parent_id, c.status, c.participants, c.topic, c.exchanges, \
         c.carried, c.created_at, c.ended_at"
    };
}
/// The number of those columns.
pub(crate) const CONVERSATION_COLUMNS: usize = 11;

/// The columns of a message in the order that `decode` reads them; the table is `m`.
macro_rules! message_columns {
    () => {
        "m.id, m.conversation_id, m.parent_id, m.conversation_kind, m.line_order, m.sender, \
         m.recipients, m.body, m.kind, m.role, m.sentiment, m.heard_from, m.fallback, m.created_at, \
         m.quarrel"
    };
}
pub(crate) use {conversation_columns, message_columns};

/// Reads the first column.
pub(crate) fn first<T>(row: &PgRow) -> Result<T, Error>
where
    T: for<'r> Decode<'r, Postgres> + Type<Postgres>,
{
    row.try_get(0)
}

/// Reads the first column, a position in the statement's input arrays that SQL counts from 1, as an index.
pub(crate) fn request_index(row: &PgRow) -> Result<usize, Error> {
    Ok(usize::try_from(row.try_get::<i64, _>(0)? - 1).unwrap_or(usize::MAX))
}

/// Converts a stored pace from microseconds.
pub(crate) fn pace_from_micros(micros: i64) -> Option<Pace> {
    let micros = u64::try_from(micros).ok()?;
    Some(Pace::new(Duration::from_micros(micros)))
}

/// An envelope's data as it is stored.
pub(crate) fn envelope_data(envelope: &Envelope) -> String {
    String::from_utf8(envelope.full_data()).expect("serde_json writes UTF-8")
}

pub(crate) fn json_text(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("strings, numbers and lists of strings always serialise")
}

/// Converts a count to a `bigint`, saturating at its maximum.
pub(crate) fn bigint(count: impl TryInto<i64>) -> i64 {
    count.try_into().unwrap_or(i64::MAX)
}

/// Reads a column of display names.
pub(crate) fn names(row: &PgRow, at: usize) -> Result<Vec<Name>, Error> {
    let names: Vec<String> = row.try_get(at)?;
    Ok(names.into_iter().map(Name::from).collect())
}

/// A count that the schema keeps as `bigint`.
pub(crate) fn count(number: i64) -> Result<u32, Error> {
    u32::try_from(number).map_err(|_| invalid_stored_value("count", &number.to_string()))
}

pub(crate) fn slug(text: &str) -> Result<Slug, Error> {
    Slug::new(text).map_err(|_| invalid_stored_value("world", text))
}

/// Parses a stored enum.
pub(crate) fn stored_enum<T: StoredEnum>(text: &str) -> Result<T, Error> {
    T::of_word(text).ok_or_else(|| invalid_stored_value(std::any::type_name::<T>(), text))
}

/// The error for a stored value that this program never writes.
pub(crate) fn invalid_stored_value(what: &str, value: &str) -> Error {
    Error::Decode(format!("the database holds '{value}', which is not a valid {what}").into())
}

/// Formats `items` as a `text[]` literal. Arrays of arrays can't be passed as parameters, so a column of arrays is
/// passed as such literals.
pub(crate) fn array_text(items: &[impl AsRef<str>]) -> String {
    let items = items.iter().map(AsRef::as_ref);
    // Two braces, and for each item two quotes and a comma.
    let mut text =
        String::with_capacity(2 + items.clone().map(|item| item.len() + 3).sum::<usize>());
    text.push('{');
    for (index, item) in items.enumerate() {
        text.push_str(if index == 0 { "\"" } else { ",\"" });
        for c in item.chars() {
            if c == '"' || c == '\\' {
                text.push('\\');
            }
            text.push(c);
        }
        text.push('"');
    }
    text.push('}');
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_array_literal_quotes_its_delimiters() {
        let items = ["Ross".to_owned(), "a\"b\\c,{}".to_owned(), String::new()];
        assert_eq!(array_text(&items), "{\"Ross\",\"a\\\"b\\\\c,{}\",\"\"}");
        assert_eq!(array_text(&[""; 0]), "{}");
    }
}
