//! Lets deliveries gather while the batch before them is under way.
//!
//! Every batch has a fixed cost in the store and the broker. If each free lane took whatever had just arrived, many small
//! batches would use up the processors at a fraction of the possible rate. So a second lane is used at once only after a
//! full batch.

use std::time::Duration;
use tokio::sync::oneshot;

/// The longest wait, so that a batch that is stuck doesn't hold up the others.
const GATHER_MAX: Duration = Duration::from_millis(50);
/// A single conversation brings at most this many deliveries at once: a line, and its copy for somebody who overhears it.
const LONE_CONVERSATION_MAX: usize = 2;

/// Decides when a consumer takes its next batch.
#[derive(Default)]
pub(super) struct Gathering {
    /// Closes when the previous batch lets the next one begin.
    previous: Option<oneshot::Receiver<()>>,
}

/// Holds back the next batch until it is dropped.
pub(super) struct BatchGuard {
    hold: Option<oneshot::Sender<()>>,
    deliveries: usize,
}

impl Gathering {
    /// Notes that a batch begins. Unless it is full, the next batch waits for the returned guard.
    pub(super) fn begin_batch(&mut self, deliveries: usize, batch_max: usize) -> BatchGuard {
        let (hold, released) = oneshot::channel();
        self.previous = (deliveries < batch_max).then_some(released);
        BatchGuard {
            hold: Some(hold),
            deliveries,
        }
    }

    pub(super) async fn wait(&mut self) {
        if let Some(released) = self.previous.take() {
            // The next batch begins after the timeout too.
            let _ = tokio::time::timeout(GATHER_MAX, released).await;
        }
    }
}

impl BatchGuard {
    /// Notes that the batch is committed. A lone conversation's next line can arrive before the broker has confirmed this
    /// one, and must not wait for that.
    pub(super) fn committed(&mut self) {
        if self.deliveries <= LONE_CONVERSATION_MAX {
            self.hold = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::{Instant, sleep};

    const BATCH_MAX: usize = 128;
    const COMMIT: Duration = Duration::from_millis(3);
    const CONFIRMATION: Duration = Duration::from_millis(7);

    /// How long the batch after one of this size waits.
    async fn wait_after(deliveries: usize, commit: Duration) -> Duration {
        let began = Instant::now();
        let mut gathering = Gathering::default();
        let mut guard = gathering.begin_batch(deliveries, BATCH_MAX);
        tokio::spawn(async move {
            sleep(commit).await;
            guard.committed();
            sleep(CONFIRMATION).await;
        });

        gathering.wait().await;
        began.elapsed()
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_full_batch_is_followed_at_once() {
        assert_eq!(wait_after(BATCH_MAX, COMMIT).await, Duration::ZERO);
        assert_eq!(
            wait_after(BATCH_MAX - 1, COMMIT).await,
            COMMIT + CONFIRMATION
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_lone_conversation_does_not_wait_for_the_broker() {
        assert_eq!(wait_after(1, COMMIT).await, COMMIT);
    }

    #[tokio::test(start_paused = true)]
    async fn a_stuck_batch_delays_the_next_only_briefly() {
        assert_eq!(wait_after(10, Duration::from_secs(60)).await, GATHER_MAX);
    }
}
