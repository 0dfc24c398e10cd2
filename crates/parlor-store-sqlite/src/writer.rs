//! The thread that writes.

use crate::checkpoints::{Checkpoints, checkpoint};
use crate::codec::{self, first};
use crate::erase::{self, Eraser, WriteLock};
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::ration::CommitRation;
use crate::statements::Statements;
use foldhash::{HashMap, HashMapExt};
use parking_lot::MutexGuard;
use parlor_model::Clock;
use parlor_store_sql::AnyResult;
use rusqlite::Connection;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::sync::{mpsc, oneshot, watch};

/// Capacity of the request queue; further callers wait for a slot.
const QUEUE_MAX: usize = 256;
/// Maximum number of requests written in one transaction.
const GROUP_MAX: usize = 64;

/// A transaction shared by several requests, as seen by the running request.
pub(crate) struct Tx<'c> {
    pub(crate) conn: &'c Connection,
    /// When the transaction began, microseconds.
    pub(crate) now: i64,
    /// The last position that this transaction has allocated in the log of changes.
    last_change: Option<i64>,
    /// Whether this transaction has added to the log of changes.
    has_logged: bool,
    /// Whether a request has called [`Self::erase`].
    erases_deleted: bool,
    /// The writer's cache of world ids.
    worlds: &'c mut HashMap<String, i64>,
}

impl Statements for Tx<'_> {
    fn connection(&self) -> &Connection {
        self.conn
    }
}

impl Tx<'_> {
    /// Allocates the next position in the log of changes.
    pub(crate) fn next_change(&mut self) -> Result<i64> {
        let last = match self.last_change {
            Some(last) => last,
            None => latest_change(self.conn)?,
        };
        self.last_change = Some(last + 1);
        self.has_logged = true;
        Ok(last + 1)
    }

    /// Requests that the data this transaction deletes be erased from the files too.
    pub(crate) fn erase(&mut self) {
        self.erases_deleted = true;
    }

    /// A world's numeric id, created if the world is new.
    pub(crate) fn world(&mut self, name: &str) -> Result<i64> {
        if let Some(id) = self.worlds.get(name) {
            return Ok(*id);
        }
        self.conn.run(
            "INSERT INTO worlds (name) VALUES (?1) ON CONFLICT (name) DO NOTHING",
            params![name],
        )?;
        let Some(id) = find_world(self.conn, name)? else {
            let reason = format!("world '{name}' disappeared while it was being written");
            return Err(Fault::Refused(reason));
        };
        self.worlds.insert(name.to_owned(), id);
        Ok(id)
    }
}

/// The first `seq` of messages written in bulk. Messages from here up are not in the log of changes.
pub(crate) const FIRST_BULK: i64 = 1 << 62;

/// The position of the latest change; 0 if there is none.
pub(crate) fn latest_change(conn: &Connection) -> Result<i64> {
    // The long number is `FIRST_BULK`. `removed_positions` has the greatest position that was ever removed, which must
    // not be given out again.
    let sql =
        "SELECT max(ifnull((SELECT max(seq) FROM messages WHERE seq < 4611686018427387904), 0),
                          ifnull((SELECT max(seq) FROM happenings), 0), change) FROM removed_positions";
    conn.one_row(sql, [], first)
}

/// A world's numeric id, if it has one.
pub(crate) fn find_world(conn: &Connection, name: &str) -> Result<Option<i64>> {
    let find = "SELECT id FROM worlds WHERE name = ?1";
    conn.row(find, params![name], first)
}

type WriteWork = Box<dyn FnMut(&mut Tx<'_>) -> Result<AnyResult> + Send>;

/// A request that may share its transaction.
struct Job {
    work: WriteWork,
    /// The result of the last run, which is held back until the commit.
    result: Option<AnyResult>,
    reply: oneshot::Sender<Result<AnyResult>>,
}

impl Job {
    /// Does the write. Runs again in another transaction if the first was rolled back.
    fn run(&mut self, tx: &mut Tx<'_>) -> Result<()> {
        self.result = Some((self.work)(tx)?);
        Ok(())
    }

    /// Sends the result to the caller, after the commit.
    fn send_result(self, committed: Result<()>) {
        let result = committed.and_then(|()| self.result.ok_or(Fault::Closed));
        // A caller that is gone doesn't need the result.
        let _ = self.reply.send(result);
    }
}

type ExclusiveWork = Box<dyn FnOnce(&mut Connection) + Send>;

enum WriteRequest {
    /// May share a transaction.
    Job(Job),
    /// Manages its own transactions.
    Alone(ExclusiveWork),
    /// Stops the thread.
    Stop(oneshot::Sender<()>),
}

/// A handle on the thread.
#[derive(Clone)]
pub(crate) struct Writer {
    requests: mpsc::Sender<WriteRequest>,
    commits: watch::Receiver<u64>,
    /// Whether commits are limited by a [`CommitRation`].
    is_rationed: Arc<AtomicBool>,
}

impl Writer {
    /// Starts the writer thread and, for a file, the checkpoint and eraser threads.
    pub(crate) fn start(
        conn: Connection,
        clock: Arc<dyn Clock>,
        spares_disk: bool,
    ) -> Result<Self> {
        let file = conn.path().filter(|path| !path.is_empty()).map(Path::new);
        let write_lock = WriteLock::default();
        let checkpoints = file.map(Checkpoints::start);
        let eraser = file.map(|path| Eraser::start(path, write_lock.clone(), clock.clone()));
        let (requests, inbox) = mpsc::channel(QUEUE_MAX);
        let (notify, commits) = watch::channel(0);
        let is_rationed = Arc::new(AtomicBool::new(spares_disk));

        let service = WriterThread {
            checkpoints: checkpoints.transpose()?,
            eraser: eraser.transpose()?,
            write_lock,
            conn,
            clock,
            notify,
            worlds: HashMap::new(),
            ration: CommitRation::new(),
            is_rationed: is_rationed.clone(),
        };
        std::thread::Builder::new()
            .name("parlor-sqlite".to_owned())
            .spawn(move || service.run(inbox))
            .map_err(|error| {
                Fault::Unavailable(format!("can't start the writer thread: {error}"))
            })?;
        Ok(Self {
            requests,
            commits,
            is_rationed,
        })
    }

    /// Stops delaying commits to spare the disk.
    pub(crate) fn hurry(&self) {
        self.is_rationed.store(false, Ordering::Relaxed);
    }

    /// Runs `work` in a transaction, possibly with other requests, and returns its result after the commit. If one
    /// request fails, all are rerun individually, so `work` must be safe to run again.
    pub(crate) async fn write(&self, work: WriteWork) -> Result<AnyResult> {
        let (reply, answer) = oneshot::channel();
        let job = Job {
            work,
            result: None,
            reply,
        };
        self.send(WriteRequest::Job(job)).await?;
        answer.await.unwrap_or(Err(Fault::Closed))
    }

    /// Runs `work` on the bare connection.
    pub(crate) async fn run_exclusively<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Connection) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let (reply, answer) = oneshot::channel();
        self.send(WriteRequest::Alone(Box::new(move |conn| {
            // The caller may have been cancelled, and then nobody waits for the result.
            let _ = reply.send(work(conn));
        })))
        .await?;
        answer.await.unwrap_or(Err(Fault::Closed))
    }

    /// Stops the thread once the waiting requests are written, and closes its connection.
    pub(crate) async fn stop(&self) {
        let (done, wait) = oneshot::channel();
        if self.send(WriteRequest::Stop(done)).await.is_ok() {
            // An error means that the thread has ended without answering, so it has stopped too.
            let _ = wait.await;
        }
    }

    /// A receiver that is notified after each commit that adds to the log of changes.
    pub(crate) fn commits(&self) -> watch::Receiver<u64> {
        self.commits.clone()
    }

    async fn send(&self, request: WriteRequest) -> Result<()> {
        self.requests.send(request).await.map_err(|_| Fault::Closed)
    }
}

/// The state of the writer thread.
struct WriterThread {
    /// `None` for an in-memory database, which has no write-ahead log.
    checkpoints: Option<Checkpoints>,
    eraser: Option<Eraser>,
    write_lock: WriteLock,
    conn: Connection,
    clock: Arc<dyn Clock>,
    /// Counts the commits that have added to the log of changes.
    notify: watch::Sender<u64>,
    /// A cache of world ids, which never change. Cleared on rollback, as the transaction may have created one.
    worlds: HashMap<String, i64>,
    ration: CommitRation,
    is_rationed: Arc<AtomicBool>,
}

/// Why a transaction was rolled back.
enum Rollback {
    /// One request failed; the others can be retried without it.
    Request(Fault),
    /// The transaction could not be started or committed.
    Whole(Fault),
}

impl WriterThread {
    /// Serves requests until it is told to stop. Jobs that are waiting together share one transaction.
    fn run(mut self, mut inbox: mpsc::Receiver<WriteRequest>) {
        let mut group = Vec::with_capacity(GROUP_MAX);
        while let Some(first) = inbox.blocking_recv() {
            let is_rationed = self.is_rationed.load(Ordering::Relaxed);
            if is_rationed {
                std::thread::sleep(self.ration.wait(std::time::Instant::now()));
            }

            let non_job = gather_jobs(first, &mut inbox, &mut group);

            if !group.is_empty() {
                let changes_before = self.conn.total_changes();
                self.write_group(&mut group);
                // On a quiet server, most requests only poll for work and write nothing.
                if is_rationed && self.conn.total_changes() > changes_before {
                    self.ration.spend(std::time::Instant::now());
                }
            }

            match non_job {
                Some(WriteRequest::Alone(work)) => {
                    let guard = self.write_lock.lock();
                    work(&mut self.conn);
                    MutexGuard::unlock_fair(guard);
                }
                Some(WriteRequest::Stop(done)) => {
                    self.shut_down();
                    // The caller of `stop` may have been cancelled.
                    let _ = done.send(());
                    return;
                }
                Some(WriteRequest::Job(_)) | None => {}
            }
        }
    }

    /// Ends the eraser and checkpoint threads, and then closes the connection.
    fn shut_down(self) {
        if let Some(eraser) = self.eraser {
            eraser.end();
        }
        if let Some(checkpoints) = self.checkpoints {
            checkpoints.end();
        }
        drop(self.conn);
    }

    /// Writes the group in one transaction, sends each job its result, and empties the group.
    fn write_group(&mut self, group: &mut Vec<Job>) {
        match self.try_transaction(group) {
            Ok(()) => end_all(group, || Ok(())),
            Err(Rollback::Request(fault)) if group.len() == 1 => {
                if let Some(job) = group.pop() {
                    job.send_result(Err(fault));
                }
            }
            Err(Rollback::Request(_)) => {
                // Each job is rerun in a transaction of its own, so that only the faulty one fails.
                for job in std::mem::take(group) {
                    self.write_group(&mut vec![job]);
                }
            }
            Err(Rollback::Whole(Fault::DiskFull)) => end_all(group, || Err(Fault::DiskFull)),
            Err(Rollback::Whole(fault)) => fail_all(group, fault),
        }
    }

    /// Runs the group's transaction under the write lock, and rolls it back if it fails.
    fn try_transaction(&mut self, group: &mut [Job]) -> std::result::Result<(), Rollback> {
        let write_lock = self.write_lock.clone();
        let guard = write_lock.lock();
        let result = self.transact(group);
        match &result {
            Ok(has_logged) => {
                if *has_logged {
                    self.notify.send_modify(|count| *count += 1);
                }
            }
            Err(Rollback::Request(Fault::DiskFull) | Rollback::Whole(Fault::DiskFull)) => {
                self.roll_back();
                // The log file keeps the space that the failed transaction took. Truncating it may itself need space,
                // so an error is ignored.
                let _ = checkpoint(&self.conn, "TRUNCATE");
            }
            Err(_) => self.roll_back(),
        }
        MutexGuard::unlock_fair(guard);
        result.map(|_| ())
    }

    /// Runs the jobs in a transaction and commits it. Returns true if the log of changes grew.
    fn transact(&mut self, group: &mut [Job]) -> std::result::Result<bool, Rollback> {
        let now = codec::micros(self.clock.now());
        self.conn
            .run("BEGIN IMMEDIATE", [])
            .map_err(Rollback::Whole)?;
        let mut tx = Tx {
            conn: &self.conn,
            now,
            last_change: None,
            has_logged: false,
            erases_deleted: false,
            worlds: &mut self.worlds,
        };

        for job in group {
            job.run(&mut tx).map_err(Rollback::Request)?;
        }

        let has_logged = tx.has_logged;
        // A request for erasure is stored with the deletion, and the eraser is woken after the commit.
        let eraser = if tx.erases_deleted {
            self.eraser.as_ref()
        } else {
            None
        };
        if eraser.is_some() {
            self.conn
                .run(erase::ASK, params![now])
                .map_err(Rollback::Whole)?;
        }
        self.conn.run("COMMIT", []).map_err(Rollback::Whole)?;

        if let Some(eraser) = eraser {
            eraser.wake();
        }
        if let Some(checkpoints) = &self.checkpoints {
            checkpoints.committed();
        }
        Ok(has_logged)
    }

    fn roll_back(&mut self) {
        self.worlds.clear();
        if !self.conn.is_autocommit()
            && let Err(error) = self.conn.run("ROLLBACK", [])
        {
            tracing::error!(%error, "sqlite: a failed transaction could not be undone");
        }
    }
}

/// Moves `first` and the waiting jobs into `group`, up to [`GROUP_MAX`]. A request that is not a job ends the group,
/// and is returned so that it can be handled after it.
fn gather_jobs(
    first: WriteRequest,
    inbox: &mut mpsc::Receiver<WriteRequest>,
    group: &mut Vec<Job>,
) -> Option<WriteRequest> {
    let mut request = first;
    loop {
        match request {
            WriteRequest::Job(job) => group.push(job),
            non_job => return Some(non_job),
        }
        if group.len() >= GROUP_MAX {
            return None;
        }
        request = inbox.try_recv().ok()?;
    }
}

/// Sends each job the outcome of its transaction, and empties the group.
fn end_all(group: &mut Vec<Job>, mut result: impl FnMut() -> Result<()>) {
    for job in group.drain(..) {
        job.send_result(result());
    }
}

/// Fails every job of the group. A fault can't be cloned, so the first caller gets the fault itself and the others get
/// its text. It is retryable for all of them or for none.
fn fail_all(group: &mut Vec<Job>, fault: Fault) {
    let text = fault.to_string();
    let is_retryable = fault.to_port_error("").is_retryable();
    let mut original = Some(fault);
    end_all(group, || {
        Err(match original.take() {
            Some(fault) => fault,
            None if is_retryable => Fault::Unavailable(text.clone()),
            None => Fault::Refused(text.clone()),
        })
    });
}
