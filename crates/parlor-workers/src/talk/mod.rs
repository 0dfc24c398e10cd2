//! What chats and rooms have in common.

pub(crate) mod answer;
pub(crate) mod commands;
pub(crate) mod help;
pub mod hub;
pub(crate) mod typed;
