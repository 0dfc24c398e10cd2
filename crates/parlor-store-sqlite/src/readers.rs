//! Connections that read.

use crate::connect;
use crate::fault::{Fault, Result};
use parking_lot::Mutex;
use parlor_store_sql::AnyResult;
use rusqlite::Connection;
use std::path::PathBuf;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// The maximum number of concurrent reads. A gateway allows its reading requests fewer than this, so that handling a
/// line always finds a connection.
const READERS_MAX: u32 = 8;

/// Queries that run together, in one snapshot.
pub(crate) type ReadWork = Box<dyn Fn(&Connection) -> Result<AnyResult> + Send>;

/// A few connections to one file, opened when first needed.
#[derive(Clone)]
pub(crate) struct Readers {
    path: Arc<PathBuf>,
    idle: Arc<Mutex<Vec<Connection>>>,
    permits: Arc<Semaphore>,
}

impl Readers {
    pub(crate) fn new(path: PathBuf) -> Self {
        Self {
            path: Arc::new(path),
            idle: Arc::new(Mutex::new(Vec::new())),
            permits: Arc::new(Semaphore::new(READERS_MAX as usize)),
        }
    }

    /// Runs `work` on a blocking thread, in one read transaction, so all its queries see the same snapshot.
    pub(crate) async fn read(&self, work: ReadWork) -> Result<AnyResult> {
        let permit = Arc::clone(&self.permits)
            .acquire_owned()
            .await
            .map_err(|_| Fault::Closed)?;
        let idle = Arc::clone(&self.idle);
        let path = Arc::clone(&self.path);
        let task = tokio::task::spawn_blocking(move || {
            let spare = idle.lock().pop();
            let conn = match spare {
                Some(conn) => conn,
                None => connect::reader(&path)?,
            };
            let result = read_in_snapshot(&conn, &work);
            // Don't reuse a connection that is still in a transaction.
            if conn.is_autocommit() {
                idle.lock().push(conn);
            }
            drop(permit);
            result
        });
        task.await
            .map_err(|error| Fault::Unavailable(format!("the reading thread ended: {error}")))?
    }

    /// Waits for running reads to finish, then closes the connections.
    pub(crate) async fn close(&self) {
        let permits = self.permits.acquire_many(READERS_MAX).await;
        self.permits.close();
        self.idle.lock().clear();
        drop(permits);
    }
}

fn read_in_snapshot(conn: &Connection, work: &ReadWork) -> Result<AnyResult> {
    conn.prepare_cached("BEGIN")?.execute([])?;
    let result = work(conn);
    let end = if result.is_ok() { "COMMIT" } else { "ROLLBACK" };
    conn.prepare_cached(end)?.execute([])?;
    result
}
