//! Erases permanently deleted data from the files too: from the write-ahead log and the unused parts of pages.
//!
//! A transaction that deletes also adds a row to the `erasures` table, and a background thread does the rest
//! immediately. The row is deleted when that is done. A row that remains was left by a process that exited too
//! early, or by an earlier version that didn't erase; a server handles it soon after starting.

mod page;
mod sweep;

use crate::checkpoints::checkpoint;
use crate::codec::first;
use crate::connect;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use parking_lot::Mutex;
use rusqlite::Connection;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use sweep::PageSweep;

pub(crate) const ASK: &str = "INSERT INTO erasures DEFAULT VALUES";
const ASKED: &str = "SELECT max(id) FROM erasures WHERE id <= ?1";
const DONE: &str = "DELETE FROM erasures WHERE id <= ?1";

/// When a process first checks for erasures left by others, and how often it checks after that.
const FIRST_CHECK: Duration = Duration::from_secs(5);
const CHECK_EVERY: Duration = Duration::from_secs(30);
/// How long writers are blocked while waiting for the log's last readers.
const READERS_TIME: Duration = Duration::from_millis(100);
/// The delay before a retry.
const AGAIN_AFTER: Duration = Duration::from_millis(250);
/// How long a reader may block erasure before a warning is logged.
const PATIENCE: Duration = Duration::from_secs(60);
/// After erasing, the thread rests for this multiple of the time taken, which is long for a large database.
const RESTS: u32 = 10;
const REST_MAX: Duration = Duration::from_secs(300);
/// How long a closing store waits for erasure to finish.
const END_WITHIN: Duration = Duration::from_secs(10);
/// The largest database that is rewritten whole if SQLite can't write single pages.
const VACUUM_BYTES_MAX: u64 = 256 << 20;
/// Sweeping a database of at least this size for leftover erasures is logged.
const LARGE_BYTES: u64 = 64 << 20;

/// A lock held while writing, because SQLite's own lock is not granted to waiters in order.
pub(crate) type Turn = Arc<Mutex<()>>;

/// A handle on the thread.
pub(crate) struct Eraser {
    asked: SyncSender<()>,
    ends: Arc<OnceLock<Instant>>,
    thread: JoinHandle<()>,
}

impl Eraser {
    /// Starts the thread for the database at `path`.
    pub(crate) fn start(path: &Path, turn: Turn) -> Result<Self> {
        let (asked, asks) = sync_channel(1);
        let ends = Arc::new(OnceLock::new());
        let work = EraseTask {
            conn: connect::eraser(path)?,
            path: path.to_owned(),
            turn,
            ends: ends.clone(),
            is_requested: false,
            others: i64::MAX,
            swept: 0,
            waits: None,
        };
        let thread = std::thread::Builder::new()
            .name("parlor-sqlite-eraser".to_owned())
            .spawn(move || work.run(&asks))
            .map_err(|error| {
                Fault::Unavailable(format!("can't start the eraser thread: {error}"))
            })?;
        Ok(Self {
            asked,
            ends,
            thread,
        })
    }

    /// Call after a commit that added to `erasures`.
    pub(crate) fn ask(&self) {
        // If a notification is already pending, it covers this request too.
        let _ = self.asked.try_send(());
    }

    /// Stops the thread after it finishes this process's erasures, unless that takes too long.
    pub(crate) fn end(self) {
        self.ends.get_or_init(|| Instant::now() + END_WITHIN);
        drop(self.asked);
        if self.thread.join().is_err() {
            tracing::error!("sqlite: the eraser thread panicked");
        }
    }
}

struct EraseTask {
    conn: Connection,
    path: PathBuf,
    turn: Turn,
    /// The thread's deadline; unset while the store is open.
    ends: Arc<OnceLock<Instant>>,
    /// This process requested an erasure that is not finished yet.
    is_requested: bool,
    /// The highest id among the requests that other processes made a while ago.
    others: i64,
    /// The highest request id for which all pages have been swept, leaving only the log.
    swept: i64,
    /// When readers began blocking the log, or when that was last warned about.
    waits: Option<Instant>,
}

impl EraseTask {
    fn run(mut self, asks: &Receiver<()>) {
        let (mut wait, mut rested) = (FIRST_CHECK, Instant::now());
        loop {
            let request = asks.recv_timeout(wait);
            self.is_requested |= request.is_ok();
            let is_closed = request == Err(RecvTimeoutError::Disconnected);
            if is_closed {
                let ends = *self.ends.get_or_init(|| Instant::now() + END_WITHIN);
                if !self.is_requested {
                    return;
                }
                if Instant::now() >= ends {
                    tracing::warn!(
                        path = %self.path.display(),
                        "sqlite: what was deleted is still in the files; the next server erases it"
                    );
                    return;
                }
            }
            let rest = rested.saturating_duration_since(Instant::now());
            if !is_closed && !rest.is_zero() {
                wait = rest;
                continue;
            }
            let began = Instant::now();
            wait = match self.erase() {
                Ok(true) => {
                    self.is_requested = false;
                    rested = Instant::now() + (began.elapsed() * RESTS).min(REST_MAX);
                    CHECK_EVERY
                }
                Ok(false) => AGAIN_AFTER,
                Err(error) => {
                    // The tables may not be there yet.
                    tracing::debug!(%error, "sqlite: nothing is erased yet");
                    if self.is_requested {
                        AGAIN_AFTER
                    } else {
                        CHECK_EVERY
                    }
                }
            };
            if is_closed && self.is_requested {
                // The channel is closed, so waiting on it would return immediately.
                std::thread::sleep(AGAIN_AFTER);
            }
        }
    }

    /// Carries out the requested erasures. Returns false if it must be retried.
    fn erase(&mut self) -> Result<bool> {
        let up_to = if self.is_requested {
            i64::MAX
        } else {
            self.others
        };
        let asked: Option<i64> = self.conn.one_row(ASKED, params![up_to], first)?;
        if !self.is_requested {
            // Requests that exist now and are still there at the next check were left behind.
            let latest: Option<i64> = self.conn.one_row(ASKED, params![i64::MAX], first)?;
            self.others = latest.unwrap_or_default();
        }
        let Some(asked) = asked else {
            return Ok(true);
        };
        // Most of the deleted data is in the log, so this removes it right away.
        self.empty_log()?;
        if self.swept < asked {
            if !self.sweep()? {
                return Ok(false);
            }
            self.swept = asked;
        }
        if !self.empty_log()? {
            self.wait_for_readers();
            return Ok(false);
        }
        let turn = self.turn.lock();
        self.conn.run(DONE, params![asked])?;
        drop(turn);
        (self.swept, self.waits) = (0, None);
        Ok(true)
    }

    /// Sweeps all pages. Returns false if it ran out of time.
    fn sweep(&self) -> Result<bool> {
        let bytes = self.path.metadata().map_or(0, |file| file.len());
        let path = self.path.display();
        if !sweep::is_possible(&self.conn) {
            return self.vacuum(bytes);
        }
        let is_logged = !self.is_requested && bytes >= LARGE_BYTES;
        if is_logged {
            tracing::info!(%path, bytes, "sqlite: overwriting what earlier versions deleted, which is needed only once; \
                the server can be used meanwhile");
        }
        let began = Instant::now();
        let has_time = || match self.ends.get() {
            None => true,
            Some(ends) => self.is_requested && Instant::now() < *ends,
        };
        let is_done = PageSweep::new(&self.conn, &self.turn, &has_time).run()?;
        if is_logged && is_done {
            tracing::info!(%path, seconds = began.elapsed().as_secs(), "sqlite: finished overwriting");
        }
        Ok(is_done)
    }

    /// If single pages can't be written, rewrites the whole database while other writers wait, but only if it is
    /// small enough to be quick.
    fn vacuum(&self, bytes: u64) -> Result<bool> {
        if bytes > VACUUM_BYTES_MAX {
            tracing::warn!(
                path = %self.path.display(),
                "sqlite: copies of what was deleted may be left in unused parts of the database: stop the \
                 server and run VACUUM, or use a Parlor that was built in its repository"
            );
            return Ok(true);
        }
        let _turn = self.turn.lock();
        self.conn.execute_batch("VACUUM")?;
        Ok(true)
    }

    /// Checkpoints the log and truncates it. Returns false if a reader is still using it.
    fn empty_log(&self) -> Result<bool> {
        // Do most of the work without blocking writers.
        checkpoint(&self.conn, "PASSIVE")?;
        let _turn = self.turn.lock();
        self.conn.busy_timeout(READERS_TIME)?;
        let log = checkpoint(&self.conn, "TRUNCATE");
        self.conn.busy_timeout(connect::BUSY_TIMEOUT)?;
        Ok(!log?.is_busy)
    }

    /// Logs a warning now and then while a long-running reader holds the log.
    fn wait_for_readers(&mut self) {
        let since = *self.waits.get_or_insert_with(Instant::now);
        if since.elapsed() >= PATIENCE {
            self.waits = None;
            tracing::warn!(
                path = %self.path.display(),
                "sqlite: what was deleted stays in the log of the database as long as another program reads \
                 it: a backup, or a shell that was left open"
            );
        }
    }
}

#[cfg(test)]
mod tests;
