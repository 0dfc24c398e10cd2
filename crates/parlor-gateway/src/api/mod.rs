//! The handlers, one module per subject. [`routes`] lists them all.

pub(crate) mod accounts;
mod address;
pub(crate) mod bonds;
pub(crate) mod bots;
pub(crate) mod bundled_worlds;
pub(crate) mod catalogue;
pub(crate) mod characters;
pub(crate) mod chat;
pub(crate) mod companions;
pub(crate) mod compat;
pub(crate) mod conversations;
pub(crate) mod crisis_help;
pub(crate) mod events;
pub(crate) mod facts;
pub(crate) mod feeds;
pub(crate) mod knows;
pub(crate) mod lists;
pub(crate) mod look;
pub(crate) mod messages;
mod mount;
pub(crate) mod operations;
mod pictures;
pub(crate) mod playthroughs;
pub(crate) mod profile;
pub(crate) mod quarrels;
pub(crate) mod rooms;
pub(crate) mod routes;
pub(crate) mod search;
pub(crate) mod talk;
pub(crate) mod topics;
pub(crate) mod travel;
pub(crate) mod v1;
pub(crate) mod world_files;
pub(crate) mod worlds;

use crate::problem::{Problem, excerpt};
use parlor_ports::page::Cursor;

/// The default and the maximum page size.
const LIMIT_DEFAULT: u32 = 50;
const LIMIT_MAX: u32 = 200;
/// A page of greetings ends early once it has this size.
const PAGE_BYTES_MAX: usize = 4 << 20;

/// Validates the requested page size.
fn page_limit(wanted: Option<u32>) -> Result<u32, Problem> {
    check_one_to(LIMIT_MAX, "limit", wanted.unwrap_or(LIMIT_DEFAULT))
}

/// Checks that a field of the query is between 1 and `max`.
fn check_one_to(max: u32, field: &str, value: u32) -> Result<u32, Problem> {
    if (1..=max).contains(&value) {
        return Ok(value);
    }
    let detail = format!("{field} is {value}: ask for 1 to {max}");
    Err(invalid_query(field, detail))
}

fn parse_cursor(text: &str) -> Result<Cursor, Problem> {
    text.parse::<Cursor>().map_err(|reason| {
        Problem::malformed("invalid_cursor", format!("'{}' is {reason}", excerpt(text)))
    })
}

fn invalid_query(field: &str, detail: impl Into<String>) -> Problem {
    Problem::malformed("invalid_query", detail).with("field", field)
}

/// Trims an optional text of a request. A blank one counts as missing.
fn trimmed(text: Option<&str>) -> Option<&str> {
    text.map(str::trim).filter(|text| !text.is_empty())
}
