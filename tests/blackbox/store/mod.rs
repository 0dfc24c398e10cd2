//! Backups, retention, upgrades and earlier data formats.

mod backup;
pub(crate) mod formats;
mod mistakes;
mod moving;
mod retention;
mod upgrade;
mod wrong_store;
