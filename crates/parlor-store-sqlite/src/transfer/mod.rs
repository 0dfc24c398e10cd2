//! Transfers the whole database to PostgreSQL and back.
//!
//! A table with the same name and columns in both is converted by its column types. Every other table has a view in
//! `to_postgres.sql` and in `from_postgres.sql`. A column found neither way is an error, so a new one can't be left
//! behind unnoticed. The word index is not transferred: servers rebuild it.

mod copy_text;
mod export;
mod functions;
mod import;

pub use export::PostgresRows;
pub use import::import_dump;
