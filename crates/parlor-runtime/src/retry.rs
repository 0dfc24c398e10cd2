//! Tries again after a failure of the store or the bus.

use parlor_ports::PortResult;
use parlor_ports::backoff::Backoff;
use parlor_ports::bus::{Bus, SubscribeOptions, Subscription};
use parlor_telemetry::metric;
use std::time::Duration;
use tokio::time::Instant;

/// Subscribes, and keeps trying for `wait` if the bus is unavailable. Once it exists, a subscription reconnects by itself.
pub async fn subscribe(
    bus: &dyn Bus,
    options: SubscribeOptions,
    wait: Duration,
) -> PortResult<Box<dyn Subscription>> {
    let began = Instant::now();
    let mut backoff = Backoff::default();
    while began.elapsed() < wait {
        match bus.subscribe(options.clone()).await {
            Err(error) if error.is_retryable() => {
                tracing::warn!(group = options.group, %error, "can't subscribe yet, will try again");
                wait_to_retry("subscribe", &mut backoff).await;
            }
            result => return result,
        }
    }
    // The last try returns any error.
    bus.subscribe(options).await
}

/// Waits before the next try of `what`, and counts the retry.
pub async fn wait_to_retry(what: &'static str, backoff: &mut Backoff) {
    metrics::counter!(metric::RETRIES, "kind" => what).increment(1);
    tokio::time::sleep(backoff.next_wait()).await;
}
