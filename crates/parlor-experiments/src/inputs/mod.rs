//! Readers for the files that an experiment names: who follows whom ([`network`]), who they are ([`profiles`]), and what
//! they post ([`texts`]). These files are untrusted, so every reader enforces limits.

pub mod network;
pub mod packed;
pub mod profiles;
pub mod texts;
