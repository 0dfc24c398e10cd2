//! Fewer commits, to spare a memory card. A commit writes whole pages, a dozen or more, whether it holds one line or a
//! hundred; so the longer requests wait for each other, the less is written.

use std::time::{Duration, Instant};

/// Time between the commits of a server that is busy all the time.
const APART: Duration = Duration::from_secs(1);
/// So many need not wait after a quiet time: people who talk with characters seldom notice it.
const BURST: u32 = 30;

/// How many commits have been spent ahead of time.
pub(crate) struct CommitRation {
    /// When all of them will be made up for.
    even_at: Instant,
}

impl CommitRation {
    pub(crate) fn new() -> Self {
        Self {
            even_at: Instant::now(),
        }
    }

    /// Counts a commit that has written something.
    pub(crate) fn spend(&mut self, now: Instant) {
        self.even_at = self.even_at.max(now) + APART;
    }

    /// How long the next one has to wait.
    pub(crate) fn wait(&self, now: Instant) -> Duration {
        self.even_at
            .saturating_duration_since(now)
            .saturating_sub(APART * BURST)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commits_wait_only_after_a_burst_and_not_after_a_quiet_time() {
        let mut ration = CommitRation::new();
        let now = Instant::now();
        (0..BURST).for_each(|_| ration.spend(now));
        assert!(ration.wait(now).is_zero());
        ration.spend(now);
        assert_eq!(ration.wait(now), APART);
        assert!(ration.wait(now + APART).is_zero());
    }
}
