//! Live events: the log of changes, read once and fanned out to every reader.
//!
//! One task ([`LiveView::tail`]) reads the log while anybody is listening: immediately after a commit in this
//! process, and every [`POLL`] for other processes' commits. It renders each change as an event stream frame once,
//! and all readers get the same bytes. A reader that is new, or too slow for the ring buffer, reads the store from
//! its own cursor until it has caught up, so it neither waits for nor blocks anybody else. Each batch records where
//! it starts, so a reader can detect that it missed something.

mod frame;
mod reader;

pub(crate) use frame::EventFilter;

use crate::options::GatewayOptions;
use crate::problem::Problem;
use axum::http::{HeaderValue, StatusCode, header};
use frame::FrameBatch;
use metrics::gauge;
use parlor_ports::PortError;
use parlor_ports::backoff::Backoff;
use parlor_ports::page::Cursor;
use parlor_ports::store::Changes;
use parlor_services::worlds::Worlds;
use parlor_telemetry::metric::LIVE_READERS;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Mutex, broadcast, watch};
use tokio_util::sync::CancellationToken;

/// Maximum number of changes per read, and thus per batch.
const BATCH_MAX: u32 = 256;
/// Batches that the ring holds for readers that are behind.
const RING_BATCHES: usize = 64;
/// How often the log is polled for other processes' commits.
const POLL: Duration = Duration::from_millis(100);
/// The pause after a batch. It doesn't delay an isolated change, and keeps the number of wake-ups (batches times
/// readers) low under load.
const BATCH_PAUSE: Duration = Duration::from_millis(5);

pub(crate) struct LiveView {
    store: Arc<dyn Changes>,
    /// Worlds whose changes are shown.
    worlds: Worlds,
    batches: broadcast::Sender<Arc<FrameBatch>>,
    reader_count: watch::Sender<usize>,
    /// Readers that are far behind read the store in turn, so that many of them don't slow the server down.
    catching_up: Mutex<()>,
    readers_max: usize,
    keep_alive: Duration,
}

impl LiveView {
    pub(crate) fn new(options: &GatewayOptions) -> Self {
        Self {
            store: options.store.clone(),
            worlds: options.worlds.clone(),
            batches: broadcast::Sender::new(RING_BATCHES),
            reader_count: watch::Sender::new(0),
            catching_up: Mutex::default(),
            readers_max: options.limits.live_readers_max,
            keep_alive: options.limits.live_keep_alive,
        }
    }

    /// Broadcasts changes until `shutdown`. Idle while nobody is listening.
    pub(crate) async fn tail(self: Arc<Self>, shutdown: CancellationToken) {
        let work = async {
            let mut readers = self.reader_count.subscribe();
            while readers.wait_for(|count| *count > 0).await.is_ok() {
                self.follow().await;
            }
        };
        shutdown.run_until_cancelled(work).await;
    }

    /// Broadcasts changes from now on, until nobody is listening.
    async fn follow(&self) {
        let mut commits = self.store.commits();
        // There is one only while the store fails.
        let mut backoff: Option<Backoff> = None;
        let mut cursor: Option<Cursor> = None;
        while *self.reader_count.borrow() > 0 {
            // Mark the commits so far as seen, so that only a later one ends the wait below.
            commits.borrow_and_update();
            match self.broadcast_batch(cursor).await {
                Ok((batch_end, change_count)) => {
                    backoff = None;
                    cursor = Some(batch_end);
                    // After a full batch, more changes are probably waiting.
                    if change_count == BATCH_MAX as usize {
                        continue;
                    }
                    if change_count > 0 {
                        tokio::time::sleep(BATCH_PAUSE).await;
                    }
                }
                Err(error) => {
                    if backoff.is_none() {
                        tracing::warn!(%error, "live events are waiting for the store");
                    }
                    tokio::time::sleep(backoff.get_or_insert_default().next_wait()).await;
                }
            }

            if let Ok(Err(_)) = tokio::time::timeout(POLL, commits.changed()).await {
                // The store's commit channel has closed: it is shutting down.
                tokio::time::sleep(POLL).await;
            }
        }
    }

    /// Reads and broadcasts the batch after `cursor`; returns its end cursor and the number of changes. Without a
    /// cursor, it starts at the end of the log.
    async fn broadcast_batch(&self, cursor: Option<Cursor>) -> Result<(Cursor, usize), PortError> {
        let Some(cursor) = cursor else {
            let log_end = self.store.latest_change().await?;
            // Tells readers whose cursor is before this point that they must catch up from the store.
            self.send(FrameBatch::render(log_end, Vec::new(), &self.worlds));
            return Ok((log_end, 0));
        };

        let changes = self.store.changes(cursor, BATCH_MAX).await?;
        let change_count = changes.len();
        if change_count == 0 {
            return Ok((cursor, 0));
        }
        let batch = FrameBatch::render(cursor, changes, &self.worlds);
        let batch_end = batch.to;
        self.send(batch);
        Ok((batch_end, change_count))
    }

    fn send(&self, batch: FrameBatch) {
        // Sending fails if nobody is listening any more, which is fine.
        let _ = self.batches.send(Arc::new(batch));
    }

    pub(crate) fn readers(&self) -> usize {
        *self.reader_count.borrow()
    }

    /// Counts one more reader until the returned slot is dropped. Fails if there are too many.
    fn take_slot(self: &Arc<Self>) -> Result<ReaderSlot, Problem> {
        let max = self.readers_max;
        let got_slot = self.reader_count.send_if_modified(|count| {
            let has_free_slot = *count < max;
            if has_free_slot {
                *count += 1;
            }
            has_free_slot
        });
        if !got_slot {
            return Err(Problem::new(
                StatusCode::SERVICE_UNAVAILABLE,
                "too_many_readers",
                format!("the live events already have {max} readers, which is the limit"),
            )
            .with("limit", max)
            .with_header(header::RETRY_AFTER, HeaderValue::from_static("10")));
        }

        gauge!(LIVE_READERS).increment(1);
        Ok(ReaderSlot(self.clone()))
    }
}

/// A reader's slot under the limit; released on drop.
struct ReaderSlot(Arc<LiveView>);

impl Drop for ReaderSlot {
    fn drop(&mut self) {
        self.0.reader_count.send_modify(|count| *count -= 1);
        gauge!(LIVE_READERS).decrement(1);
    }
}
