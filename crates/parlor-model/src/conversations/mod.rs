//! What characters do among themselves.

pub mod conversation;
pub mod pace;
pub mod quarrel;
pub mod recall;
pub mod talk;
pub mod topic;
pub mod travel;
