//! What chats and rooms have in common.

pub mod connection;
