//! Bounds on requests and connections.

use parlor_characters::{CatalogueQuota, DEFAULT_ACCOUNT_QUOTA};
use parlor_ports::person_usage::PersonLimits;
use std::time::Duration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequestLimits {
    pub body_bytes_max: usize,
    pub text_bytes_max: usize,
    pub topic_bytes_max: usize,
    /// Maximum number of concurrent live-event readers.
    pub live_readers_max: usize,
    /// How long a live-event stream may be silent before it sends a keep-alive.
    pub live_keep_alive: Duration,
    /// The time for a response (for a live-event stream, for its start), counted from the end of the request's body.
    pub request_time_max: Duration,
    pub chat: ChatLimits,
    /// One person's daily budget for language models. The gateway only displays it.
    pub person: PersonLimits,
    /// The currency of all costs, if it is known.
    pub currency: Option<&'static str>,
    /// The quota for people's own characters.
    pub characters: CatalogueQuota,
}

/// The deadline of a request that waits for a language model. It is a last resort: calls have their own timeouts.
pub(crate) const MODEL_TIME_MAX: Duration = Duration::from_secs(3_600);

impl RequestLimits {
    /// The same limits, with the long deadline of routes that wait for a language model.
    pub(crate) fn waiting_for_model(self) -> Self {
        Self {
            request_time_max: MODEL_TIME_MAX,
            ..self
        }
    }
}

impl Default for RequestLimits {
    fn default() -> Self {
        Self {
            body_bytes_max: 1 << 20,
            text_bytes_max: 10_000,
            topic_bytes_max: 1_000,
            live_readers_max: 1_000,
            live_keep_alive: Duration::from_secs(15),
            request_time_max: Duration::from_secs(30),
            chat: ChatLimits::default(),
            person: PersonLimits::default(),
            currency: None,
            characters: CatalogueQuota::of(DEFAULT_ACCOUNT_QUOTA),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChatLimits {
    pub ping_every: Duration,
    /// A connection that is silent for longer than this is considered dead.
    pub silence_max: Duration,
    /// A person who says nothing for longer than this is disconnected.
    pub idle_max: Duration,
    /// The timeout for sending a frame.
    pub send_time_max: Duration,
}

impl Default for ChatLimits {
    fn default() -> Self {
        Self {
            ping_every: Duration::from_secs(30),
            silence_max: Duration::from_secs(75),
            idle_max: Duration::from_secs(60 * 60),
            send_time_max: Duration::from_secs(10),
        }
    }
}
