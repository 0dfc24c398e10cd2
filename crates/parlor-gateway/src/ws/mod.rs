//! Talking with characters over a WebSocket: who comes in ([`endpoint`]), what is sent and taken
//! ([`frame`], [`client_frame`]), and how long a connection lives ([`connection`], [`socket`]). [`room`] has the same
//! for rooms.

pub(crate) mod client_frame;
mod connection;
pub(crate) mod endpoint;
pub(crate) mod frame;
mod handshake;
pub(crate) mod narrator;
pub(crate) mod proxy;
pub(crate) mod room;
mod socket;

pub(crate) use socket::{CloseReason, close};

use std::time::Duration;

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
