//! What chats and rooms have in common.

pub(crate) mod answer;
pub mod hub;
