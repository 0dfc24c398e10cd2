//! Bots: the directory, and who follows whom.

pub(crate) mod directory;
pub(crate) mod follows;
