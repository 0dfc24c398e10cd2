//! Backoff: waits longer after each failure.

use parlor_model::{Dice, Roll};
use parlor_ports::PortResult;
use parlor_ports::bus::{Bus, SubscribeOptions, Subscription};
use parlor_telemetry::metric;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

const FIRST_WAIT_MAX: Duration = Duration::from_millis(50);
const WAIT_MAX: Duration = Duration::from_secs(3);

/// Subscribes, and keeps trying for `wait` if the bus is unavailable. Once it exists, a subscription reconnects by itself.
pub async fn subscribe(
    bus: &dyn Bus,
    options: SubscribeOptions,
    wait: Duration,
) -> PortResult<Box<dyn Subscription>> {
    let began = Instant::now();
    let mut backoff = Backoff::new(Uuid::nil());
    while began.elapsed() < wait {
        match bus.subscribe(options.clone()).await {
            Err(error) if error.is_retryable() => {
                tracing::warn!(group = options.group, %error, "can't subscribe yet, will try again");
                backoff.wait("subscribe").await;
            }
            result => return result,
        }
    }
    // The last try returns any error.
    bus.subscribe(options).await
}

/// Exponential backoff with full jitter: the n-th wait is uniform in 0..=min(50 ms · 2^n, 3 s), so that clients that
/// lost the same server don't all retry at once.
#[derive(Debug)]
pub struct Backoff {
    ceiling: Duration,
    roll: Roll,
}

impl Backoff {
    /// Starts at the shortest wait. `salt` gives each waiter different jitter.
    pub fn new(salt: Uuid) -> Self {
        Self {
            ceiling: FIRST_WAIT_MAX,
            roll: Dice::new(u64::from(std::process::id()), salt).roll("backoff"),
        }
    }

    /// How long to wait before the next try.
    pub fn next_wait(&mut self) -> Duration {
        let wait = self.ceiling.mul_f64(self.roll.unit());
        self.ceiling = (self.ceiling * 2).min(WAIT_MAX);
        wait
    }

    /// Waits before the next try of `what`, and counts the retry.
    pub async fn wait(&mut self, what: &'static str) {
        metrics::counter!(metric::RETRIES, "kind" => what).increment(1);
        let wait = self.next_wait();
        tokio::time::sleep(wait).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_delays_grow_up_to_a_limit() {
        let mut backoff = Backoff::new(Uuid::nil());
        let waits: Vec<_> = (0..100).map(|_| backoff.next_wait()).collect();
        assert!(waits[0] <= FIRST_WAIT_MAX);
        assert!(waits.iter().all(|w| *w <= WAIT_MAX));
        assert!(waits.iter().any(|w| *w > WAIT_MAX / 2));
    }
}
