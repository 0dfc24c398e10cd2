//! The whole database to PostgreSQL, and back.
//!
//! A table that has the same name and the same columns in both goes across by the types of its columns. For every
//! other one there is a view in `to_postgres.sql` and in `from_postgres.sql`. A column that neither way finds is an
//! error, so that a new one can't be left behind unnoticed. The index of words is not taken along: servers make it anew.

mod copy_text;
mod export;
mod functions;
mod import;

pub use export::PostgresRows;
pub use import::import_dump;
