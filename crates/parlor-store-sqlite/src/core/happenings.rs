//! The entries in the log of changes that are not messages.

/// Values of `happenings.kind`.
pub(crate) const OPENED: i64 = 0;
pub(crate) const CLOSED: i64 = 1;
pub(crate) const RESUMED: i64 = 2;
pub(crate) const PAUSED: i64 = 3;
pub(crate) const PACED: i64 = 4;
pub(crate) const MOVED: i64 = 5;

pub(crate) const INSERT_HAPPENING: &str = "INSERT INTO happenings (seq, kind, world, conversation, \
     exchanges, at, pace) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)";
