//! Notices that a stream has gone silent.

use std::pin::Pin;
use std::time::Duration;

use tokio::time::{Instant, Sleep};

/// The idle timeout of a stream. Pieces arrive by the thousand, so each only moves the deadline, which is checked
/// when the timer fires.
pub(super) struct StreamTimeout {
    timer: Pin<Box<Sleep>>,
    until: Instant,
}

impl StreamTimeout {
    pub(super) fn new(timeout: Duration) -> Self {
        let until = Instant::now() + timeout;
        let timer = Box::pin(tokio::time::sleep_until(until));
        Self { timer, until }
    }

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
            if self.until <= self.timer.deadline() {
                return;
            }
            self.timer.as_mut().reset(self.until);
        }
    }
}
