//! The indexer: adds the words of messages to the full-text index, off the hot path.
//!
//! It works in small batches, each a transaction that also records its progress, so it may die at any point and
//! several processes may each run one. When idle, a line is searchable about a second after it was said. Under load
//! the indexer uses only a small share of the time (`BUSY_PAUSE`) and catches up later.

use parlor_model::Clock;
use parlor_ports::PortResult;
use parlor_ports::backoff::Backoff;
use parlor_ports::page::Cursor;
use parlor_ports::store::LineLogStore;
use parlor_telemetry::metric;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

/// Messages per batch, few enough that a concurrent writer waits a few milliseconds at most.
const BATCH_MAX: u32 = 64;
/// The polling interval when idle.
const POLL_EVERY: Duration = Duration::from_millis(500);
/// While others are committing, the pause is this multiple of the last batch's duration: indexing gets 3 % of the
/// time.
const BUSY_PAUSE: u32 = 32;
/// The upper limit of that pause.
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// Indexes batch after batch until cancelled, and backs off after an error.
pub async fn run(store: Arc<dyn LineLogStore>, clock: Arc<dyn Clock>, cancel: CancellationToken) {
    let mut backoff = Backoff::default();
    let mut previous_change = Cursor::START;
    loop {
        let started = Instant::now();
        let pause = match index_batch(&*store, &*clock).await {
            Ok((indexed, latest_change)) => {
                backoff = Backoff::default();
                let is_busy = latest_change != previous_change;
                previous_change = latest_change;
                pause_after_batch(indexed, started.elapsed(), is_busy)
            }
            Err(error) => {
                tracing::warn!(%error, "words can't be indexed, trying again");
                backoff.next_wait()
            }
        };
        tokio::select! {
            () = cancel.cancelled() => return,
            () = tokio::time::sleep(pause) => {}
        }
    }
}

/// Indexes a batch and reports the remaining lag. Returns the number of messages indexed and the latest change,
/// which shows whether others are committing.
async fn index_batch(store: &dyn LineLogStore, clock: &dyn Clock) -> PortResult<(u32, Cursor)> {
    let indexed = store.index_words(BATCH_MAX).await?;
    metrics::counter!(metric::WORDS_INDEXED).increment(u64::from(indexed));
    let since = store.unindexed_since().await?;
    let behind = since.and_then(|since| (clock.now() - since).to_std().ok());
    metrics::gauge!(metric::WORDS_BEHIND).set(behind.unwrap_or_default().as_secs_f64());
    Ok((indexed, store.latest_change().await?))
}

/// How long to wait after a batch, given its size and duration.
fn pause_after_batch(indexed: u32, took: Duration, is_busy: bool) -> Duration {
    if indexed < BATCH_MAX {
        POLL_EVERY
    } else if is_busy {
        (took * BUSY_PAUSE).min(PAUSE_MAX)
    } else {
        // Let writers take the lock.
        took
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pause_depends_on_the_backlog_and_on_other_writers() {
        let took = Duration::from_millis(4);
        assert_eq!(pause_after_batch(BATCH_MAX - 1, took, false), POLL_EVERY);
        assert_eq!(pause_after_batch(BATCH_MAX, took, false), took);
        assert_eq!(
            pause_after_batch(BATCH_MAX, took, true),
            Duration::from_millis(128)
        );
        assert_eq!(pause_after_batch(BATCH_MAX, PAUSE_MAX, true), PAUSE_MAX);
    }
}
