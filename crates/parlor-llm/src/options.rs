//! The limits of a model client.

use std::time::Duration;

use super::breaker::BreakerOptions;
use super::parameters::FurtherParameters;
use super::spec::NamedModel;

/// A local server pauses one reply while it reads the prompt of another, so it may be silent for this long.
const LOCAL_IDLE_MAX: Duration = Duration::from_secs(120);

/// A client's timeouts, retries, size limits and further parameters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientOptions {
    /// Timeout for one attempt, to the first piece of its reply.
    pub timeout: Duration,
    /// Replaces `timeout` for a local server. A timed-out request is not retried there, because the server would start
    /// again from the beginning.
    pub local_timeout: Option<Duration>,
    /// Timeout for one call: all attempts and the waits between them, but not the wait for a slot. A reply that keeps
    /// arriving may outlast it.
    pub deadline: Duration,
    /// Timeout between two pieces of a streamed reply, once text has started to arrive.
    pub idle: Duration,
    pub connect_timeout: Duration,
    /// Maximum attempts per call, at least 1.
    pub attempts_max: u32,
    /// Maximum concurrent calls to one endpoint. Further calls wait in a queue.
    pub concurrency_max: usize,
    /// A local server may have fewer slots than `concurrency_max`. If this is set, background calls use only as many
    /// slots as the server has been seen to have.
    pub measures_local_slots: bool,
    /// False if asking about a model must not make its server load it, because it may never be used.
    pub loads_models: bool,
    /// Maximum size of a reply in bytes, including the model's reasoning, unless its limit of tokens allows more.
    pub reply_bytes_max: usize,
    /// Upper bound of the first wait between attempts; it doubles with each.
    pub backoff_first: Duration,
    /// Upper bound of every wait between attempts.
    pub backoff_max: Duration,
    /// The longest `Retry-After` that a call waits for. A longer one fails the call, and the error carries the
    /// delay.
    pub retry_after_max: Duration,
    /// When to stop calling a failing provider.
    pub breaker: BreakerOptions,
    pub parameters: FurtherParameters,
}

impl ClientOptions {
    /// The options as they apply to `model`.
    pub(super) fn for_model(&self, model: &NamedModel) -> Self {
        let mut options = self.clone();
        if !model.is_local() {
            options.local_timeout = None;
            return options;
        }
        if let Some(timeout) = self.local_timeout {
            options.timeout = timeout;
            options.deadline = timeout.saturating_mul(2);
        }
        // A local server may be silent for half its timeout, up to a limit, but never for less than a hosted one.
        options.idle = self.idle.max((options.timeout / 2).min(LOCAL_IDLE_MAX));
        options
    }
}

impl Default for ClientOptions {
    fn default() -> Self {
        Self {
            timeout: Duration::from_secs(30),
            local_timeout: None,
            deadline: Duration::from_secs(90),
            idle: Duration::from_secs(15),
            connect_timeout: Duration::from_secs(5),
            attempts_max: 3,
            concurrency_max: 64,
            measures_local_slots: false,
            loads_models: true,
            reply_bytes_max: 256 * 1024,
            backoff_first: Duration::from_millis(500),
            backoff_max: Duration::from_secs(10),
            retry_after_max: Duration::from_secs(20),
            breaker: BreakerOptions::default(),
            parameters: FurtherParameters::default(),
        }
    }
}
