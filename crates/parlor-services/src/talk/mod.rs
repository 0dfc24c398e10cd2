//! What chats and rooms have in common.

pub mod command;
pub mod connection;
pub mod error;
pub mod line;
pub mod port;
pub mod prompt_view;
pub mod turn;
pub mod visitor;
