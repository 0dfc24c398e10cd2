//! Bots: the directory, and the API for bot programs.

pub(crate) mod directory;
pub(crate) mod json;
pub(crate) mod programs;
mod unanswered;
