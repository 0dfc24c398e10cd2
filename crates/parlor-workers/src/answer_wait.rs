//! When somebody who waits for an answer, in a chat or in a room, is told that it is slow.

use std::time::{Duration, Instant};

/// After this long without a sign of the answer.
pub(crate) const SLOW_AFTER: Duration = Duration::from_secs(6);

/// Since when somebody has waited without a sign or a word of why.
#[derive(Debug, Default)]
pub(crate) struct AnswerWait(Option<Instant>);

impl AnswerWait {
    /// Starts counting, unless it has started.
    pub(crate) fn begin(&mut self) {
        self.0.get_or_insert_with(Instant::now);
    }

    /// Counts from now if something is still awaited, and otherwise stops.
    pub(crate) fn restart_if(&mut self, is_awaited: bool) {
        self.0 = is_awaited.then(Instant::now);
    }

    /// Stops counting: the answer is there, or they have been told why not.
    pub(crate) fn end(&mut self) {
        self.0 = None;
    }

    /// True once for each silence that lasts `slow_after`.
    pub(crate) fn has_become_slow(&mut self, slow_after: Duration, now: Instant) -> bool {
        self.0.take_if(|since| now - *since >= slow_after).is_some()
    }
}
