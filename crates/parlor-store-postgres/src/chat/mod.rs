//! People: their accounts, characters and sessions, and the keys of programs.

pub(crate) mod accounts;
pub(crate) mod belongings;
mod care;
pub(crate) mod catalogue;
mod chat_to_room;
mod check_ins;
mod consequences;
mod guests;
mod invitations;
pub(crate) mod keys;
mod memories;
mod notebook;
mod past_lines;
mod person_usage;
mod room_commit;
mod room_deletion;
mod rooms;
mod session_edits;
pub(crate) mod sessions;
mod webhooks;
