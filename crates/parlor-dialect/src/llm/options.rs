//! The limits of a model client.

use std::time::Duration;

use super::breaker::BreakerOptions;

/// A client's timeouts, retries and size limits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientOptions {
    /// Timeout for one attempt, from the request to the complete reply; for a long reply, to its first piece.
    pub timeout: Duration,
    /// Timeout for one call: all attempts, the waits between them and the wait for a free slot. A long reply that
    /// keeps arriving may outlast it.
    pub deadline: Duration,
    /// Timeout between two pieces of a streamed reply, once text has started to arrive.
    pub idle: Duration,
    pub connect_timeout: Duration,
    /// Maximum attempts per call, at least 1.
    pub attempts_max: u32,
    /// Maximum concurrent calls to one endpoint. Further calls wait their turn.
    pub concurrency_max: usize,
    /// Maximum size of a reply in bytes, including the model's reasoning, unless its limit of tokens allows more.
    pub reply_bytes_max: usize,
    /// Upper bound of the first wait between attempts; it doubles with each.
    pub backoff_first: Duration,
    /// Upper bound of every wait between attempts.
    pub backoff_max: Duration,
    /// The longest `Retry-After` that a call waits for. A longer one fails the call, and the error carries the
    /// delay.
    pub retry_after_max: Duration,
    /// When to leave a failing provider alone.
    pub breaker: BreakerOptions,
}

impl Default for ClientOptions {
    fn default() -> Self {
        Self {
            timeout: Duration::from_secs(30),
            deadline: Duration::from_secs(90),
            idle: Duration::from_secs(15),
            connect_timeout: Duration::from_secs(5),
            attempts_max: 3,
            concurrency_max: 64,
            reply_bytes_max: 256 * 1024,
            backoff_first: Duration::from_millis(500),
            backoff_max: Duration::from_secs(10),
            retry_after_max: Duration::from_secs(20),
            breaker: BreakerOptions::default(),
        }
    }
}
