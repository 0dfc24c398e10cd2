//! Talking with characters over a WebSocket: a connection ([`endpoint`]), what is sent and received
//! ([`frame`], [`client_frame`]), and how long a socket stays open ([`socket`]). Rooms use the same
//! parts in `api/rooms/connection/`.

pub(crate) mod client_frame;
pub(crate) mod encoder;
pub(crate) mod endpoint;
pub(crate) mod frame;
pub(crate) mod handshake;
pub(crate) mod proxy;
pub(crate) mod socket;

pub(crate) use socket::{CloseReason, close};
