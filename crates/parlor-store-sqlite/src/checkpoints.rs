//! Checkpoints the write-ahead log in the background.
//!
//! By default, SQLite has the committing connection run the checkpoint once the log is long, and all writers wait for
//! the disk meanwhile. Here a thread does it while the writer continues. The log keeps growing only if the writer never
//! pauses, because the log can't restart until it is fully checkpointed. SQLite's automatic checkpoint then does the
//! rest, which is little by that point.

use crate::connect;
use crate::fault::{Fault, Result};
use rusqlite::Connection;
use std::path::Path;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::JoinHandle;

/// Log size in pages (4 KiB) that triggers a checkpoint: 32 MiB. A page written ten times since the last checkpoint
/// is copied once.
const CHECKPOINT_AT: i64 = 8_192;
/// A shorter log is left alone, however full the disk is: 1 MiB.
const TRUNCATED_PAGES_MIN: i64 = 256;
const PAGE_BYTES: u64 = 4 << 10;

/// A handle on the thread.
pub(crate) struct Checkpoints {
    committed: SyncSender<()>,
    thread: JoinHandle<()>,
}

impl Checkpoints {
    /// Starts the thread for the database at `path`.
    pub(crate) fn start(path: &Path) -> Result<Self> {
        let conn = connect::open_another(path)?;
        let (committed, commits) = sync_channel(1);
        let thread = std::thread::Builder::new()
            .name("parlor-sqlite-log".to_owned())
            .spawn(move || run(&conn, &commits))
            .map_err(|error| {
                Fault::Unavailable(format!("can't start the checkpoint thread: {error}"))
            })?;
        Ok(Self { committed, thread })
    }

    /// Call after each commit.
    pub(crate) fn committed(&self) {
        // If a notification is already pending, it covers this commit too.
        let _ = self.committed.try_send(());
    }

    /// Stops the thread once its current work is done, and closes its connection.
    pub(crate) fn end(self) {
        drop(self.committed);
        if self.thread.join().is_err() {
            tracing::error!("sqlite: the checkpoint thread panicked");
        }
    }
}

fn run(conn: &Connection, commits: &Receiver<()>) {
    while commits.recv().is_ok() {
        if let Err(error) = checkpoint_if_long(conn) {
            tracing::warn!(%error, "sqlite: the background checkpoint failed; the writer will do it");
        }
    }
}

fn checkpoint_if_long(conn: &Connection) -> Result<()> {
    // `NOOP` only reports the log's size.
    let log = checkpoint(conn, "NOOP")?;
    if endangers_disk(conn, &log) {
        checkpoint(conn, "TRUNCATE")?;
        return Ok(());
    }

    // Past the maximum the writer checkpoints. Both at once would block each other, and the log would never restart.
    if log.pages - log.checkpointed_pages >= CHECKPOINT_AT
        && log.pages < i64::from(connect::LOG_PAGES_MAX)
    {
        checkpoint(conn, "PASSIVE")?;
    }
    Ok(())
}

/// True if the log is more than half as large as the disk's free space. A checkpoint needs up to the log's size again, so
/// the log must give its space back before that no longer fits.
fn endangers_disk(conn: &Connection, log: &WalSize) -> bool {
    log.pages >= TRUNCATED_PAGES_MIN
        && connect::free_bytes(conn)
            .is_some_and(|free| log.pages.unsigned_abs() * PAGE_BYTES > free / 2)
}

/// The size of the write-ahead log, in pages.
pub(crate) struct WalSize {
    /// Another connection blocked the checkpoint.
    pub(crate) is_busy: bool,
    pages: i64,
    checkpointed_pages: i64,
}

/// Runs a checkpoint in one of SQLite's modes, such as `PASSIVE` or `TRUNCATE`, and returns the log's size after it.
pub(crate) fn checkpoint(conn: &Connection, mode: &str) -> Result<WalSize> {
    let sql = format!("PRAGMA wal_checkpoint({mode})");
    Ok(conn.prepare_cached(&sql)?.query_row([], |row| {
        Ok(WalSize {
            is_busy: row.get(0)?,
            pages: row.get(1)?,
            checkpointed_pages: row.get(2)?,
        })
    })?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{SqliteOptions, SqliteStore};
    use parlor_model::SystemClock;
    use parlor_ports::store::StoreAdmin;
    use rusqlite::params;
    use std::sync::Arc;
    use std::time::Duration;

    #[tokio::test]
    async fn a_long_log_is_checkpointed_in_the_background() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("parlor.db");
        let store = SqliteStore::open(SqliteOptions::file(path.clone()), Arc::new(SystemClock))
            .await
            .unwrap();
        store.migrate().await.unwrap();
        let long = "x".repeat(40 << 20);
        let insert = "INSERT INTO idempotency_keys (key, digest, at) VALUES ('long', ?1, 0)";
        let write = move |tx: &mut crate::writer::Tx<'_>| {
            Ok(tx.conn.prepare_cached(insert)?.execute(params![long])?)
        };
        store.write("write much", write).await.unwrap();

        let conn = connect::reader(&path).unwrap();
        let moved = async {
            loop {
                let log = checkpoint(&conn, "NOOP").unwrap();
                if log.pages > CHECKPOINT_AT && log.checkpointed_pages == log.pages {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let moved = tokio::time::timeout(Duration::from_secs(30), moved).await;
        assert!(moved.is_ok(), "the log stays");
        drop(conn);
        store.close().await;
        assert!(!directory.path().join("parlor.db-wal").exists());
    }
}
