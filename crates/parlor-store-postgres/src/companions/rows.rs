//! Rows to model types and back.

use crate::row::{count, invalid_stored_value, slug};
use parlor_model::Companion;
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use std::str::FromStr;

/// The columns that [`companion`] reads; the table is `c`.
macro_rules! companion_columns {
    () => {
        "c.id, c.character, c.name, c.number, c.mood, c.unhappy_count, c.activity, c.busy_until, \
         c.team_slot, c.version, c.added_at"
    };
}
pub(super) use companion_columns;

/// Reads a companion whose columns begin at the index `at`.
pub(super) fn companion(row: &PgRow, at: usize) -> Result<Companion, Error> {
    Ok(Companion {
        id: row.try_get(at)?,
        character: slug(row.try_get(at + 1)?)?,
        name: row.try_get(at + 2)?,
        number: small_number(row.try_get(at + 3)?)?,
        mood: parse_name(row.try_get(at + 4)?)?,
        unhappy_count: count(row.try_get(at + 5)?)?,
        activity: parse_name(row.try_get(at + 6)?)?,
        busy_until: row.try_get(at + 7)?,
        team_slot: row
            .try_get::<Option<i16>, _>(at + 8)?
            .map(small_number)
            .transpose()?,
        version: row.try_get(at + 9)?,
        added_at: row.try_get(at + 10)?,
    })
}

/// Parses a value that is stored by its name.
pub(super) fn parse_name<T: FromStr>(name: &str) -> Result<T, Error> {
    name.parse().map_err(|_| invalid_stored_value("name", name))
}

pub(super) fn small_number(number: i16) -> Result<u8, Error> {
    u8::try_from(number).map_err(|_| invalid_stored_value("number", &number.to_string()))
}
