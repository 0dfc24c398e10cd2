//! Bots and their feeds.

pub(crate) mod directory;
mod feeds;
mod routing;
mod sockets;
