//! Transfers the whole database to PostgreSQL and back.
//!
//! A table with the same name and columns in both is converted by its column types. Every other table has a view in
//! `to_postgres.sql` and in `from_postgres.sql`. A column found neither way is an error, so a new one can't be left
//! behind unnoticed. The word index is not transferred: servers rebuild it.

mod archived_item;
mod copy_text;
mod export;
mod functions;
mod import;

pub use archived_item::{item_for_postgres, item_for_sqlite};
pub use export::PostgresRows;
pub use import::import_dump;

/// The n-th move of a store renumbers its messages, conversations and moves from n times this number. The positions
/// below stay free for what was archived before. Both SQL files have the same number.
pub(crate) const POSITIONS_PER_MOVE: i64 = 1 << 52;
