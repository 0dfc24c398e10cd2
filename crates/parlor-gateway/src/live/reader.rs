//! One reader of the live events.

use super::frame::{EventFilter, FrameBatch};
use super::{BATCH_MAX, LiveView, ReaderSlot};
use crate::problem::Problem;
use bytes::Bytes;
use futures::Stream;
use futures::future::OptionFuture;
use parlor_ports::backoff::Backoff;
use parlor_ports::page::Cursor;
use std::sync::Arc;
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::RecvError;

/// Follows the log from its own cursor.
pub(crate) struct EventReader {
    view: Arc<LiveView>,
    filter: EventFilter,
    /// Everything up to here has been sent or filtered out.
    cursor: Cursor,
    batches: broadcast::Receiver<Arc<FrameBatch>>,
    /// True if the broadcast batches should continue from the cursor; otherwise the store is read next.
    caught_up: bool,
    /// False if the store is expected to have little or nothing after the cursor.
    is_far_behind: bool,
    /// True once the stream's opening comment has been sent.
    has_greeted: bool,
    backoff: Backoff,
    _slot: ReaderSlot,
}

impl LiveView {
    /// Creates a reader for the changes after `after` (by default, from now on) that match `filter`.
    pub(crate) async fn join(
        self: &Arc<Self>,
        filter: EventFilter,
        after: Option<Cursor>,
    ) -> Result<EventReader, Problem> {
        let slot = self.take_slot()?;
        let batches = self.batches.subscribe();
        let latest = self.store.latest_change().await?;
        Ok(EventReader {
            view: self.clone(),
            filter,
            // A cursor beyond the end comes from another database, whose events will never arrive.
            cursor: after.filter(|after| *after <= latest).unwrap_or(latest),
            batches,
            caught_up: false,
            is_far_behind: after.is_some_and(|after| after < latest),
            has_greeted: false,
            backoff: Backoff::default(),
            _slot: slot,
        })
    }
}

impl EventReader {
    /// The endless stream of bytes to send. It only reads ahead when polled, so a slow connection holds just one
    /// piece.
    pub(crate) fn stream(self) -> impl Stream<Item = Bytes> + Send {
        futures::stream::unfold(self, |mut reader| async move {
            let bytes = reader.next().await;
            Some((bytes, reader))
        })
    }

    async fn next(&mut self) -> Bytes {
        if !self.has_greeted {
            self.has_greeted = true;
            // An id alone is not an event, but lets a reader resume if it is cut off before the first one.
            return Bytes::from(format!(": hello\nid: {}\nretry: 1000\n\n", self.cursor));
        }
        loop {
            let bytes = if self.caught_up {
                self.listen().await
            } else {
                self.catch_up().await
            };
            if let Some(bytes) = bytes.filter(|bytes| !bytes.is_empty()) {
                return bytes;
            }
        }
    }

    /// Reads the next part of the log from the store.
    async fn catch_up(&mut self) -> Option<Bytes> {
        let view = self.view.clone();
        let turn = OptionFuture::from(self.is_far_behind.then(|| view.catching_up.lock())).await;
        match view.store.changes(self.cursor, BATCH_MAX).await {
            Ok(changes) => {
                self.backoff = Backoff::default();
                self.caught_up = changes.len() < BATCH_MAX as usize;
                self.is_far_behind = !self.caught_up;
                let batch = FrameBatch::render(self.cursor, changes, &self.view.worlds);
                Some(self.consume_batch(&batch))
            }
            // The tail task has already logged the error.
            Err(_) => {
                drop(turn);
                tokio::time::sleep(self.backoff.next_wait()).await;
                Some(Bytes::from_static(b": waiting for the store\n\n"))
            }
        }
    }

    /// Waits for the next batch; keeps the connection alive meanwhile. Returns `None` if the store must be read next.
    async fn listen(&mut self) -> Option<Bytes> {
        match tokio::time::timeout(self.view.keep_alive, self.batches.recv()).await {
            Ok(Ok(batch)) if batch.from <= self.cursor => Some(self.consume_batch(&batch)),
            // There is a gap between the cursor and this batch, or we fell behind the ring buffer.
            Ok(Ok(_) | Err(RecvError::Lagged(_) | RecvError::Closed)) => {
                self.caught_up = false;
                None
            }
            // The id lets a reader with a narrow filter resume from here rather than from its last event.
            Err(_) => Some(Bytes::from(format!(
                ": still here\nid: {}\n\n",
                self.cursor
            ))),
        }
    }

    /// Returns the frames of a batch that this reader wants, and moves its cursor past the batch.
    fn consume_batch(&mut self, batch: &FrameBatch) -> Bytes {
        let bytes = batch.select(&self.filter, self.cursor);
        self.cursor = self.cursor.max(batch.to);
        bytes
    }
}
