//! Batching of lines and answers under load, since each batch costs a broker or a database a disk write.
//!
//! Lines arrive in bursts, and so do their answers. Taking the first of a burst immediately would make all the
//! others wait for the next batch, so the first waits a moment for them.

use std::time::Duration;

/// How long the first of a batch waits for others.
pub(super) const GATHER_WAIT: Duration = Duration::from_millis(2);

/// The minimum time between starting one batch and the next. It grows with the size of the earlier batch, which shows
/// the load. At a moderate load a long wait only delays people, while at a high load it saves scarce processor time.
pub(super) struct BatchSpacing {
    per_line: Duration,
    longest: Duration,
}

impl BatchSpacing {
    /// For transactions with people's lines. Without it, a quick store commits nearly every line by itself.
    pub(super) const WRITES: Self = Self {
        per_line: Duration::from_millis(2),
        longest: Duration::from_millis(4),
    };

    /// For answers. The longest is a little shorter than the time between two bursts, so that each becomes one batch.
    pub(super) const ANSWERS: Self = Self {
        per_line: Duration::from_micros(1_500),
        longest: Duration::from_millis(12),
    };

    /// The time to wait after starting a batch of this many lines.
    pub(super) fn after(&self, lines: usize) -> Duration {
        let lines = u32::try_from(lines).unwrap_or(u32::MAX);
        self.per_line.saturating_mul(lines).min(self.longest)
    }
}
