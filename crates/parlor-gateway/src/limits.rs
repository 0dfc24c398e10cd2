//! Bounds on requests and connections.

use parlor_ports::person_usage::PersonLimits;
use std::time::Duration;

/// Bounds on what callers may ask.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequestLimits {
    /// Largest request body, in bytes.
    pub body_bytes_max: usize,
    /// Longest text of a message, in bytes.
    pub text_bytes_max: usize,
    /// Longest topic, in bytes.
    pub topic_bytes_max: usize,
    /// Live-event readers at the same time.
    pub live_readers_max: usize,
    /// Silence after which a live-event stream says that it is still there.
    pub live_keep_alive: Duration,
    /// Longest time until a request is answered (a live-event stream: until it begins).
    pub request_time_max: Duration,
    /// Connections of people who talk with characters.
    pub chat: ChatLimits,
    /// What one person may spend on language models in a day. Here it is only shown.
    pub person: PersonLimits,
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
        }
    }
}

/// Bounds on connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChatLimits {
    /// How often a connection is asked whether it is still there.
    pub ping_every: Duration,
    /// A connection that has been silent for longer is gone.
    pub silence_max: Duration,
    /// A person who has said nothing for longer is shown out.
    pub idle_max: Duration,
    /// Longest time that a frame takes to be sent.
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
