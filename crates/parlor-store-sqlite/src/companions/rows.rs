//! Rows to model types and back.

use crate::codec;
use parlor_model::Companion;
use rusqlite::Row;
use std::str::FromStr;

/// The columns that [`companion`] reads; the table is `c`.
pub(super) const COMPANION: &str = "c.id, c.character, c.name, c.number, c.mood, c.unhappy_count, \
     c.activity, c.busy_until, c.team_slot, c.version";

pub(super) fn companion(row: &Row<'_>, at: usize) -> rusqlite::Result<Companion> {
    Ok(Companion {
        id: codec::uuid(row, at)?,
        character: codec::slug(row, at + 1)?,
        name: row.get(at + 2)?,
        number: row.get(at + 3)?,
        mood: named(row, at + 4)?,
        unhappy_count: row.get(at + 5)?,
        activity: named(row, at + 6)?,
        busy_until: codec::optional_time(row, at + 7)?,
        team_slot: row.get(at + 8)?,
        version: row.get(at + 9)?,
    })
}

/// Parses a value that is stored by its name.
pub(super) fn named<T: FromStr>(row: &Row<'_>, column: usize) -> rusqlite::Result<T>
where
    T::Err: Into<Box<dyn std::error::Error + Send + Sync>>,
{
    codec::text(row, column)?
        .parse()
        .map_err(|error: T::Err| codec::unreadable(column, error))
}

pub(crate) fn to_json<T: serde::Serialize>(value: &T) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
