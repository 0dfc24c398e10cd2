//! Chats and rooms.

mod answer_text;
pub(crate) mod any_character;
mod branches;
mod chat_contract;
mod chat_files;
mod chat_import_cost;
mod chats;
mod check_ins;
mod commands;
pub(crate) mod entry_points;
mod invited;
pub(crate) mod joining_in;
mod kills;
mod lines;
mod one_family;
pub(crate) mod options;
pub(crate) mod personas;
mod prompt_view;
pub(crate) mod rooms;
mod scripted_answers;
mod story;
