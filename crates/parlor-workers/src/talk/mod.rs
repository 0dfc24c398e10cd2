//! What chats and rooms have in common.

pub(crate) mod answer;
pub(crate) mod commands;
pub mod hub;
pub(crate) mod typed;
