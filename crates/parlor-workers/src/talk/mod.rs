//! What chats and rooms have in common.

pub mod hub;
