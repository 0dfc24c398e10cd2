//! WebSockets for people: what is sent and received ([`frame`], [`client_frame`]), and how long a socket stays open
//! ([`socket`]). The loop that serves every talk is in `api/talk/`.

pub(crate) mod action;
pub(crate) mod client_frame;
pub(crate) mod frame;
pub(crate) mod handshake;
pub(crate) mod line;
pub(crate) mod proxy;
pub(crate) mod socket;
pub(crate) mod values;

pub(crate) use socket::{CloseReason, close};
