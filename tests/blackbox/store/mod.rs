//! Backups, retention, upgrades and earlier data formats.

mod backup;
mod chats_to_rooms;
pub(crate) mod formats;
mod mistakes;
mod moving;
mod retention;
mod upgrade;
mod wrong_store;
