//! What chats and rooms have in common over HTTP.

pub(crate) mod options;
