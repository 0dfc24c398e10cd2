//! What chats and rooms have in common.

pub(crate) mod accept;
pub(crate) mod answer;
mod bulk;
mod card_work;
mod care_reader;
pub(crate) mod catching_up;
pub(crate) mod commands;
pub(crate) mod guests;
pub(crate) mod help;
pub(crate) mod history;
pub mod hub;
pub(crate) mod imported;
pub mod parts;
pub(crate) mod prompt_view;
pub mod quota;
pub(crate) mod room_turn;
pub mod storage;
pub(crate) mod stretch;
pub(crate) mod title;
pub(crate) mod typed;
pub(crate) mod values;
