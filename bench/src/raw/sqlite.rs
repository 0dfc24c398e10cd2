//! A bare SQLite client. It writes rows of the same size as Parlor's in batches, with one index
//! besides the primary key. Like Parlor, it refers to a conversation by a number, and doesn't stop for checkpoints.

use rusqlite::{Connection, params};
use std::path::Path;
use std::time::Instant;

/// Rows per transaction: the most that one step may carry.
const BATCH: usize = 256;
/// Lines of one conversation.
const LINES: usize = 10;

/// Writes `rows` rows to a new database with the same journal and sync settings as Parlor's store.
/// Returns rows per second.
pub(crate) fn rows_per_s(path: &Path, rows: usize, body_bytes: usize) -> anyhow::Result<f64> {
    let mut connection = Connection::open(path)?;
    connection.execute_batch(
        "PRAGMA journal_mode = WAL;
         PRAGMA synchronous = NORMAL;
         PRAGMA cache_size = -65536;
         PRAGMA wal_autocheckpoint = 65536;
         CREATE TABLE lines (
             id INTEGER PRIMARY KEY, conversation INTEGER NOT NULL, n INTEGER NOT NULL,
             created_at INTEGER NOT NULL, body TEXT NOT NULL
         ) STRICT;
         CREATE INDEX lines_by_conversation ON lines (conversation);",
    )?;

    let body = "x".repeat(body_bytes);
    let conversations = rows.div_ceil(LINES);
    let started = Instant::now();
    let mut written = 0usize;
    while written < rows {
        let transaction = connection.transaction()?;
        {
            let sql = "INSERT INTO lines (conversation, n, created_at, body) VALUES (?, ?, ?, ?)";
            let mut insert = transaction.prepare_cached(sql)?;
            let end = rows.min(written + BATCH);
            for row in written..end {
                // All conversations take turns, as they do in Parlor.
                let line = i64::try_from(row / conversations)?;
                let conversation = i64::try_from(row % conversations)?;
                let at = i64::try_from(row)?;
                insert.execute(params![conversation, line, at, body])?;
            }
            written = end;
        }
        transaction.commit()?;
    }

    #[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
    let rows = rows as f64;
    Ok(rows / started.elapsed().as_secs_f64())
}
