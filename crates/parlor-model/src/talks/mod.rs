//! People's chats and rooms, and what is stored with their lines.

pub mod branch;
pub mod care;
pub(crate) mod chat_task;
pub mod earlier_personas;
pub(crate) mod line_key;
pub mod memory_source;
pub mod persona;
pub mod plot;
pub mod session;
pub mod story_date;
pub mod story_value;
pub mod talk;
pub mod talk_options;
pub mod transcript;
pub mod withheld;
