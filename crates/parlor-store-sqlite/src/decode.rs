//! Adapts SQLite's rows to the decoder of `parlor-store-sql`.

use crate::codec;
use parlor_model::Conversation;
use parlor_store_sql::{ColumnReader, DecodeRow, SqlColumn, SqlError, SqlResult};
use rusqlite::types::ValueRef;
use rusqlite::{Result, Row};

pub(crate) fn decode<T: DecodeRow>(row: &Row<'_>) -> Result<T> {
    decode_at(row, 0)
}

/// Decodes a value from the columns that begin at `first_column`.
pub(crate) fn decode_at<T: DecodeRow>(row: &Row<'_>, first_column: usize) -> Result<T> {
    let mut reader = ColumnCursor {
        row,
        next: first_column,
    };
    // The reader has already advanced past the column that failed.
    T::decode(&mut reader).map_err(|error| codec::unreadable(reader.next - 1, error))
}

/// A conversation from a row that begins with the columns [`codec::CONVERSATION`].
pub(crate) fn conversation(row: &Row<'_>) -> Result<Conversation> {
    // Column 0 is the conversation's `seq`.
    decode_at(row, 1)
}

pub(crate) fn column<'r>(row: &'r Row<'_>, index: usize) -> Result<SqlColumn<'r>> {
    Ok(match row.get_ref(index)? {
        ValueRef::Null => SqlColumn::Null,
        ValueRef::Integer(number) => SqlColumn::Integer(number),
        ValueRef::Real(number) => SqlColumn::Real(number),
        ValueRef::Blob(bytes) => SqlColumn::Bytes(bytes.into()),
        ValueRef::Text(bytes) => {
            let text = str::from_utf8(bytes).map_err(|error| codec::unreadable(index, error))?;
            SqlColumn::Text(text.into())
        }
    })
}

struct ColumnCursor<'r, 's> {
    row: &'r Row<'s>,
    next: usize,
}

impl ColumnReader for ColumnCursor<'_, '_> {
    fn next_column(&mut self) -> SqlResult<SqlColumn<'_>> {
        self.next += 1;
        column(self.row, self.next - 1).map_err(SqlError::unreadable)
    }
}
