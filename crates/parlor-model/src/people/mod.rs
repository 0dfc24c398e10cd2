//! The people who sign in, and what is theirs.

pub mod account;
pub mod check_in;
pub mod companion;
