//! Accounts, guests, and who may see and do what.

mod access;
mod deletion;
mod exported_tables;
pub(crate) mod guests;
mod impostors;
mod leaked_key;
mod limits;
mod networks;
mod own_users;
mod requests_at_once;
mod signing_in;
mod signing_out;
mod storage;
mod visitors;
