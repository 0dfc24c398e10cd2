//! Bots: their conversations and their feeds.

mod activity;
pub(crate) mod feeds;
