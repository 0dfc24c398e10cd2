//! Limits the commit rate, to spare a memory card. A commit writes a dozen or more whole pages whether it holds one
//! line or a hundred, so the longer requests are batched, the less is written.

use std::time::{Duration, Instant};

/// The time between commits on a continuously busy server.
const COMMIT_INTERVAL: Duration = Duration::from_secs(1);
/// How many commits go through without delay after a quiet period, so that people in a chat rarely notice.
const BURST: u32 = 30;

/// Tracks how far commits have run ahead of the allowed rate.
pub(crate) struct CommitRation {
    /// When the allowed rate will have caught up with the commits made so far.
    caught_up_at: Instant,
}

impl CommitRation {
    pub(crate) fn new() -> Self {
        Self {
            caught_up_at: Instant::now(),
        }
    }

    /// Counts a commit that has written something.
    pub(crate) fn spend(&mut self, now: Instant) {
        self.caught_up_at = self.caught_up_at.max(now) + COMMIT_INTERVAL;
    }

    /// How long the next commit has to wait.
    pub(crate) fn wait(&self, now: Instant) -> Duration {
        self.caught_up_at
            .saturating_duration_since(now)
            .saturating_sub(COMMIT_INTERVAL * BURST)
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
        assert_eq!(ration.wait(now), COMMIT_INTERVAL);
        assert!(ration.wait(now + COMMIT_INTERVAL).is_zero());
    }
}
