//! People: their accounts, characters, chats and rooms, and the keys of programs.

pub(crate) mod account_deletion;
pub(crate) mod accounts;
pub(crate) mod belongings;
pub(crate) mod care;
pub(crate) mod catalogue;
pub(crate) mod chat_to_room;
pub(crate) mod check_ins;
pub(crate) mod deliveries;
pub(crate) mod facts;
pub(crate) mod fragments;
pub(crate) mod guests;
pub(crate) mod invitations;
pub(crate) mod keys;
pub(crate) mod memories;
pub(crate) mod notebook;
pub(crate) mod past_lines;
pub(crate) mod person_usage;
pub(crate) mod room_commit;
pub(crate) mod room_lines;
pub(crate) mod rooms;
pub(crate) mod session_deletion;
pub(crate) mod session_edits;
pub(crate) mod session_lines;
pub(crate) mod sessions;
pub(crate) mod summaries;
pub(crate) mod webhooks;
