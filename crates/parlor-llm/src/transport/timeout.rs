//! Detects a stream that does not begin or has gone silent.

use std::pin::Pin;
use std::time::Duration;

use tokio::time::{Instant, Sleep};

use crate::queue::CallSlot;

/// The idle timeout of a stream. A reply has thousands of pieces, so a piece does not reset the timer. It only moves
/// the deadline, which is checked when the timer fires.
pub(super) struct StreamTimeout<'a> {
    slot: &'a CallSlot<'a>,
    /// The timeout for the first piece, until that has arrived.
    first_piece_timeout: Option<Duration>,
    timer: Pin<Box<Sleep>>,
    until: Instant,
}

impl<'a> StreamTimeout<'a> {
    pub(super) fn new(slot: &'a CallSlot<'a>, timeout: Duration) -> Self {
        let until = Instant::now() + timeout;
        let timer = Box::pin(tokio::time::sleep_until(until));
        Self {
            slot,
            first_piece_timeout: Some(timeout),
            timer,
            until,
        }
    }

    /// Records that part of the reply has arrived.
    pub(super) fn begin(&mut self) {
        if let Some(timeout) = self.first_piece_timeout.take() {
            self.slot.note_reply_begun();
            self.until = self.until.max(self.slot.due_since() + timeout);
        }
    }

    /// Sets the deadline to `timeout` from now. The timer is reset only if that is earlier than it would fire.
    pub(super) fn renew(&mut self, timeout: Duration) {
        self.until = Instant::now() + timeout;
        if self.until < self.timer.deadline() {
            self.timer.as_mut().reset(self.until);
        }
    }

    /// Like [`Self::renew`], but never leaves less time than there was.
    pub(super) fn extend(&mut self, timeout: Duration) {
        self.until = self.until.max(Instant::now() + timeout);
    }

    /// Resolves when the timeout expires.
    pub(super) async fn ends(&mut self) {
        loop {
            self.timer.as_mut().await;
            // Time that the request spends waiting behind others at the server doesn't count.
            if let Some(timeout) = self.first_piece_timeout {
                self.until = self.until.max(self.slot.due_since() + timeout);
            }
            if self.until <= self.timer.deadline() {
                return;
            }
            self.timer.as_mut().reset(self.until);
        }
    }
}
