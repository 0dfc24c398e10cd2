//! Store adapter: SQLite, in a file that several processes may open, or in memory.
//!
//! **Writing.** One thread owns the only connection that writes. Callers encode their data, send it over a bounded
//! channel and wait. The thread takes all waiting requests and writes them in one `BEGIN IMMEDIATE` transaction, so
//! under load one commit carries many callers' work, and a lone caller is not delayed. Each caller gets its own
//! result: if one request fails, the transaction is rolled back and every request is rerun in its own transaction.
//!
//! **Reading.** A few connections are lent to blocking threads; WAL mode lets them read while the writer writes. An
//! in-memory store does everything through the writer's connection.
//!
//! **Durability.** With `synchronous=normal` (the default) a commit survives the death of the process (`kill -9`),
//! as the write-ahead log has been handed to the operating system. A power cut or a machine crash may lose the last
//! few commits, but never leaves the file inconsistent. With `?synchronous=full` every commit waits for the disk.
//!
//! **The log of changes** is one sequence over `messages` and `happenings`, assigned inside the write transaction.
//! SQLite allows one writer at a time across all processes, so sequence order is commit order.
//!
//! **Permanently deleted data** is erased from the files as well. See the module `erase`.
//!
//! **Ephemeral lines** (`?lines=passing`) never reach the database. They are kept by `parlor-store-memory`.
//!
//! Most queries are in `parlor-store-sql`, and `shared` runs them. The ones here read and write messages.
//!
//! To change a column, add a file to `migrations/` (an applied one never changes), and update `codec`, the queries
//! beside it, and `transfer` if PostgreSQL stores it differently. A query lives in the module of its trait. Hot
//! queries are covered by the test that reads their plan (`plan.rs`).

mod backup;
mod bots;
mod chat;
mod checkpoints;
mod codec;
mod companions;
mod connect;
mod core;
mod decode;
mod erase;
mod fault;
mod history;
mod migrate;
mod options;
mod parameter;
#[cfg(test)]
mod plan;
mod ration;
mod readers;
mod shared;
mod statements;
mod store;
mod transfer;
mod travel;
mod writer;

pub use backup::{backup, check_file, checkpoint, damage_in, is_in_use, migrate_file};
pub use options::{LineRetention, Location, SqliteOptions};
pub use store::SqliteStore;
pub use transfer::{PostgresRows, import_dump, item_for_postgres, item_for_sqlite};
