//! Store adapter: PostgreSQL.
//!
//! One schema holds all worlds; any number of processes share it. Most queries are in `parlor-store-sql`, and `shared`
//! runs them. The ones here read and write messages.
//!
//! # How a commit works
//! [`PostgresStore`] evaluates every guard in memory (`ledger`) and writes a whole batch of steps with one
//! statement, passing the rows as arrays (`batch`). The statement first locks the conversations (in id order, so
//! that batches can't deadlock) and writes nothing if they have changed since the ledger read them. If the batch's
//! scenes were just loaded, the ledger starts from those, and the commit is a single round trip. Otherwise, or if
//! another writer was faster, the commit opens a transaction and first locks and reads the conversations.
//!
//! Everything a commit sends is stored as one row, a *bundle* (`bundle`), which is deleted once all of it has been
//! sent. Its rows are put into the outbox individually only after their process is gone.
//!
//! Travel follows the same rule: a batch of arrivals and the moves they lead to is one statement (`arrivals`). If
//! its guard fails, the batch is split to find the steps that fail.
//!
//! # The log of changes
//! Messages and happenings carry the id of their transaction, `xact`, and a number within it, `seq`. A reader stops
//! below the oldest running transaction, so what it has read is complete: nothing with a smaller `xact` can appear
//! any more. A transaction that waited for a conversation logs its changes under the later `xact` that the
//! conversation had already seen, so the log never reverses a conversation's order. As a consequence, any
//! transaction that has written and then stays open for minutes (on the same server, in any database) delays live
//! views, but nothing else.
//!
//! # What to notice
//! - Every statement is a constant; values are passed as parameters.
//! - `messages` is partitioned by month; `partition` creates upcoming months in advance.
//! - Lists and scenes filter by the conversation's `messages_since` and `messages_until`, so only the partitions
//!   that hold its messages are read.
//! - Messages that this process wrote recently are cached and not read again (`recent`).
//! - Plans are made once per statement and connection, when the tables may still be empty. The connection settings
//!   (`store`) ensure that the plans suit full tables.

mod bots;
mod bundle;
mod chat;
mod companions;
mod connection;
mod core;
mod decode;
mod error;
mod history;
mod ledger;
mod migration_locks;
mod own_objects;
mod parameter;
mod pooler;
mod recent;
mod row;
mod schema;
mod schema_choice;
mod shared;
mod spare;
mod statement;
mod store;
mod transfer;
mod travel;
mod url_options;

pub use migration_locks::apply_migrations;
pub use own_objects::{MIGRATIONS_TABLE, OwnObjects};
pub use schema::schema_version;
pub use schema_choice::without_schema;
pub use store::{PostgresOptions, PostgresStore};
