//! Keeps connections out of the pool between statements that follow each other closely.
//!
//! The pool pings every connection that is returned, and hands out its connections in rotation. For a small statement
//! that runs every few milliseconds, that means a second round trip and a server process with cold caches.

use crate::connection::TimedConnection;
use parking_lot::Mutex;
use std::sync::{Arc, Weak};
use std::time::Duration;

/// After this long the connections go back to the pool.
const KEPT_FOR: Duration = Duration::from_millis(250);

type SpareSlot = Mutex<Vec<TimedConnection>>;

/// The slot is owned by a timer task, and is dropped when the timer fires.
#[derive(Default)]
pub(crate) struct SpareConnections(Mutex<Weak<SpareSlot>>);

impl SpareConnections {
    /// Takes the connection that was used last.
    pub(crate) fn take(&self) -> Option<TimedConnection> {
        self.0.lock().upgrade()?.lock().pop()
    }

    /// Returns all spare connections to the pool, which checks them.
    pub(crate) fn return_to_pool(&self) {
        if let Some(slot) = self.0.lock().upgrade() {
            slot.lock().clear();
        }
    }

    /// Keeps a connection whose last statement was answered in full, outside a transaction.
    pub(crate) fn keep(&self, connection: TimedConnection) {
        let mut current = self.0.lock();
        if let Some(slot) = current.upgrade() {
            slot.lock().push(connection);
            return;
        }
        let slot = Arc::new(Mutex::new(vec![connection]));
        *current = Arc::downgrade(&slot);
        tokio::spawn(async move {
            tokio::time::sleep(KEPT_FOR).await;
            drop(slot);
        });
    }
}
