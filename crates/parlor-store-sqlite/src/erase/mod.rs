//! Erases permanently deleted data from the files too, by SQLite's own means.
//!
//! `secure_delete` overwrites a row in place, but leaves two kinds of copies. Earlier versions of the row's page are in
//! the write-ahead log, which is therefore emptied at once. And when SQLite moved the row to make space, it may have
//! left a copy in the unused part of a page. Only `VACUUM` removes those. It blocks writers, so [`schedule`] limits how
//! often it runs.
//!
//! A transaction that deletes also adds a row to the `erasures` table, and a background thread does the rest. The row
//! is deleted only when the erasure is complete, so the next server finishes whatever a process leaves undone.

mod schedule;

use crate::checkpoints::checkpoint;
use crate::codec::{self, first};
use crate::connect;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use parking_lot::Mutex;
use parlor_model::Clock;
use rusqlite::Connection;
use schedule::Rewrite;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// A request's id is its time in microseconds (`?1`), raised where needed so that ids only grow.
pub(crate) const ASK: &str =
    "INSERT INTO erasures (id) SELECT max(?1, ifnull(max(id), 0) + 1) FROM erasures";
const OLDEST: &str = "SELECT min(id) FROM erasures";
const LATEST: &str = "SELECT max(id) FROM erasures";
const DONE: &str = "DELETE FROM erasures WHERE id <= ?1";
/// Free pages take no time to rewrite.
const BYTES: &str = "SELECT (page_count - freelist_count) * page_size
     FROM pragma_page_count, pragma_freelist_count, pragma_page_size";

/// When a process first checks for erasures left by others, and how often it checks after that.
const FIRST_CHECK: Duration = Duration::from_secs(5);
const CHECK_EVERY: Duration = Duration::from_secs(30);
/// How long writers are blocked while waiting for the log's last readers.
const READER_WAIT: Duration = Duration::from_millis(100);
/// The delay before a retry, and the least time between two passes.
const RETRY_DELAY: Duration = Duration::from_millis(250);
/// How long a reader may block erasure before a warning is logged.
const WARN_AFTER: Duration = Duration::from_secs(60);
/// How long a closing store goes on trying.
const END_WITHIN: Duration = Duration::from_secs(10);

/// A lock held while writing, because SQLite's own lock is not granted to waiters in order.
pub(crate) type WriteLock = Arc<Mutex<()>>;

/// A handle on the thread.
pub(crate) struct Eraser {
    wake_up: SyncSender<()>,
    thread: JoinHandle<()>,
}

impl Eraser {
    /// Starts the thread for the database at `path`.
    pub(crate) fn start(path: &Path, write_lock: WriteLock, clock: Arc<dyn Clock>) -> Result<Self> {
        let (wake_up, wake_ups) = sync_channel(1);
        let work = EraseTask {
            conn: connect::eraser(path)?,
            path: path.to_owned(),
            write_lock,
            clock,
            is_requested: false,
            log_emptied_for: 0,
            file_rewritten_for: 0,
            rests_until: Instant::now(),
            blocked_since: None,
        };
        let thread = std::thread::Builder::new()
            .name("parlor-sqlite-eraser".to_owned())
            .spawn(move || work.run(&wake_ups))
            .map_err(|error| {
                Fault::Unavailable(format!("can't start the eraser thread: {error}"))
            })?;
        Ok(Self { wake_up, thread })
    }

    /// Call after a commit that added to `erasures`.
    pub(crate) fn wake(&self) {
        // If a notification is already pending, it covers this request too.
        let _ = self.wake_up.try_send(());
    }

    /// Stops the thread once it has finished this process's due erasures, unless that takes too long.
    pub(crate) fn end(self) {
        drop(self.wake_up);
        if self.thread.join().is_err() {
            tracing::error!("sqlite: the eraser thread panicked");
        }
    }
}

/// The outcome of a pass.
enum Erasure {
    /// Nothing more is due.
    Done,
    /// The file was rewritten a moment ago, and may be rewritten again after this long.
    Resting(Duration),
    /// Another connection is in the way.
    Blocked,
}

struct EraseTask {
    conn: Connection,
    path: PathBuf,
    write_lock: WriteLock,
    clock: Arc<dyn Clock>,
    /// This process requested an erasure that is due and not finished.
    is_requested: bool,
    /// The latest request for which the log has been emptied, or 0.
    log_emptied_for: i64,
    /// The latest request for which the file has been rewritten, or 0.
    file_rewritten_for: i64,
    /// The file is not rewritten before then.
    rests_until: Instant,
    /// When readers began blocking the log, or when that was last warned about.
    blocked_since: Option<Instant>,
}

impl EraseTask {
    fn run(mut self, wake_ups: &Receiver<()>) {
        let mut wait = FIRST_CHECK;
        loop {
            match wake_ups.recv_timeout(wait) {
                Ok(()) => self.is_requested = true,
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return self.finish(),
            }
            wait = match self.run_pass() {
                Erasure::Done => CHECK_EVERY,
                Erasure::Resting(rest) => rest,
                Erasure::Blocked => RETRY_DELAY,
            };
        }
    }

    /// Runs the last passes while the store closes.
    fn finish(mut self) {
        let deadline = Instant::now() + END_WITHIN;
        while self.is_requested {
            // The pause between two rewrites is skipped, since there is no later chance.
            self.rests_until = Instant::now();
            if matches!(self.run_pass(), Erasure::Done) {
                return;
            }
            if Instant::now() >= deadline {
                tracing::warn!(
                    path = %self.path.display(),
                    "sqlite: what was deleted is still in the files; the next server erases it"
                );
                return;
            }
            std::thread::sleep(RETRY_DELAY);
        }
    }

    /// Tries once to erase. A failure is retried soon only if this process has requested an erasure.
    fn run_pass(&mut self) -> Erasure {
        let erasure = self.erase().unwrap_or_else(|error| {
            // The tables may not be there yet.
            tracing::debug!(%error, "sqlite: nothing is erased yet");
            if self.is_requested {
                Erasure::Blocked
            } else {
                Erasure::Done
            }
        });
        if matches!(erasure, Erasure::Done) {
            self.is_requested = false;
        }
        erasure
    }

    /// Carries out the due requests of all processes.
    fn erase(&mut self) -> Result<Erasure> {
        // A request is identified by the time at which it was made.
        let oldest: Option<i64> = self.conn.one_row(OLDEST, [], first)?;
        let latest: Option<i64> = self.conn.one_row(LATEST, [], first)?;
        let (Some(oldest), Some(latest)) = (oldest, latest) else {
            return Ok(Erasure::Done);
        };

        if self.log_emptied_for < latest {
            if !self.empty_log()? {
                return Ok(Erasure::Blocked);
            }
            self.log_emptied_for = latest;
        }

        // Don't rewrite twice for one request. While a reader holds the log, that would only make the log longer.
        if self.file_rewritten_for < oldest {
            if let Some(postponement) = self.rewrite_if_due(oldest)? {
                return Ok(postponement);
            }
            self.file_rewritten_for = latest;
        }

        // The rewrite itself went through the log.
        if !self.empty_log()? {
            return Ok(Erasure::Blocked);
        }
        let guard = self.write_lock.lock();
        self.conn.run(DONE, params![self.file_rewritten_for])?;
        drop(guard);

        // Requests that were made after the rewrite need another round.
        let has_covered_all = self.file_rewritten_for == latest;
        self.log_emptied_for = 0;
        self.file_rewritten_for = 0;
        Ok(if has_covered_all {
            Erasure::Done
        } else {
            Erasure::Resting(RETRY_DELAY)
        })
    }

    /// Rewrites the file for a request made at `requested_micros`. Returns `None` once that is done. Otherwise it
    /// returns the outcome of this round: the rewrite is not due yet, has to wait, or is blocked.
    fn rewrite_if_due(&mut self, requested_micros: i64) -> Result<Option<Erasure>> {
        let bytes = self.conn.one_row(BYTES, [], first::<i64>)?.unsigned_abs();
        let waited_micros = codec::micros(self.clock.now()).saturating_sub(requested_micros);
        let waited = Duration::from_micros(waited_micros.try_into().unwrap_or_default());
        if schedule::rewrite(bytes, waited) == Rewrite::Later {
            return Ok(Some(Erasure::Done));
        }
        let rest = self.rests_until.saturating_duration_since(Instant::now());
        if !rest.is_zero() {
            return Ok(Some(Erasure::Resting(rest)));
        }
        if !self.rewrite(bytes) {
            return Ok(Some(Erasure::Blocked));
        }
        Ok(None)
    }

    /// Rewrites the whole file while other writers wait. Returns false if that failed.
    fn rewrite(&mut self, bytes: u64) -> bool {
        let path = self.path.display();
        let guard = self.write_lock.lock();
        let began = Instant::now();
        let rewritten = self.conn.execute_batch("VACUUM");
        drop(guard);
        self.rests_until = Instant::now() + schedule::rest(bytes);

        let Err(error) = rewritten else {
            let millis = began.elapsed().as_millis();
            tracing::info!(%path, bytes, millis, "sqlite: wrote the file anew, without what was deleted");
            return true;
        };

        tracing::warn!(
            %path,
            %error,
            "sqlite: copies of what was deleted may be left in the file until it can be written anew, which is tried \
             again: that needs its size in free space, both beside it and in the temporary directory (SQLITE_TMPDIR)"
        );
        // Have the log emptied again, which frees the space that the attempt took.
        self.log_emptied_for = 0;
        false
    }

    /// Checkpoints the log and truncates it. Returns false if a reader is still using it.
    fn empty_log(&mut self) -> Result<bool> {
        // Do most of the work without blocking writers.
        checkpoint(&self.conn, "PASSIVE")?;
        let guard = self.write_lock.lock();
        self.conn.busy_timeout(READER_WAIT)?;
        let log = checkpoint(&self.conn, "TRUNCATE");
        self.conn.busy_timeout(connect::BUSY_TIMEOUT)?;
        drop(guard);

        if log?.is_busy {
            self.warn_if_blocked_long();
            return Ok(false);
        }
        self.blocked_since = None;
        Ok(true)
    }

    /// Logs a warning now and then while a long-running reader holds the log.
    fn warn_if_blocked_long(&mut self) {
        let since = *self.blocked_since.get_or_insert_with(Instant::now);
        if since.elapsed() >= WARN_AFTER {
            self.blocked_since = None;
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
