//! Adapts PostgreSQL's rows to the decoder of `parlor-store-sql`.

use chrono::{DateTime, NaiveDate, Utc};
use parlor_store_sql::{ColumnReader, DecodeRow, SqlColumn, SqlError, SqlResult};
use sqlx::postgres::{PgRow, PgValueRef};
use sqlx::{Decode, Error, Postgres, Result, Row, TypeInfo, ValueRef};

pub(crate) fn decode<T: DecodeRow>(row: &PgRow) -> Result<T> {
    decode_at(row, 0)
}

/// Decodes a value whose columns begin at `first_column`.
pub(crate) fn decode_at<T: DecodeRow>(row: &PgRow, first_column: usize) -> Result<T> {
    T::decode(&mut ColumnCursor {
        row,
        next: first_column,
    })
    .map_err(|error| Error::Decode(error.into()))
}

pub(crate) fn column(row: &PgRow, index: usize) -> Result<SqlColumn<'_>> {
    let value = row.try_get_raw(index)?;
    if value.is_null() {
        return Ok(SqlColumn::Null);
    }
    Ok(match value.type_info().name() {
        "TEXT" | "JSON" | "NAME" => SqlColumn::Text(get::<&str>(&value)?.into()),
        // Binary JSONB begins with a version byte.
        "JSONB" => SqlColumn::Text(get::<&str>(&value)?.trim_start_matches('\u{1}').into()),
        "UUID" | "BYTEA" => SqlColumn::Bytes(get::<&[u8]>(&value)?.into()),
        "INT8" => SqlColumn::Integer(get(&value)?),
        "INT4" => SqlColumn::Integer(get::<i32>(&value)?.into()),
        "INT2" => SqlColumn::Integer(get::<i16>(&value)?.into()),
        "BOOL" => SqlColumn::Integer(get::<bool>(&value)?.into()),
        "TIMESTAMPTZ" => SqlColumn::Integer(get::<DateTime<Utc>>(&value)?.timestamp_micros()),
        "DATE" => SqlColumn::Integer(get::<NaiveDate>(&value)?.to_epoch_days().into()),
        "FLOAT8" => SqlColumn::Real(get(&value)?),
        "FLOAT4" => SqlColumn::Real(get::<f32>(&value)?.into()),
        "TEXT[]" => list(get(&value)?, |text: String| SqlColumn::Text(text.into())),
        "INT8[]" => list(get(&value)?, SqlColumn::Integer),
        other => {
            let why = format!("column {index} has the type {other}: cast it in the statement");
            return Err(Error::Decode(why.into()));
        }
    })
}

fn get<'r, T: Decode<'r, Postgres>>(value: &PgValueRef<'r>) -> Result<T> {
    T::decode(value.clone()).map_err(Error::Decode)
}

fn list<T>(items: Vec<T>, item: impl Fn(T) -> SqlColumn<'static>) -> SqlColumn<'static> {
    SqlColumn::List(items.into_iter().map(item).collect())
}

struct ColumnCursor<'r> {
    row: &'r PgRow,
    next: usize,
}

impl ColumnReader for ColumnCursor<'_> {
    fn next_column(&mut self) -> SqlResult<SqlColumn<'_>> {
        self.next += 1;
        column(self.row, self.next - 1).map_err(SqlError::unreadable)
    }
}
