//! Signing up, in and out, and a person's own account.

mod backend;
pub(crate) mod guests;
pub(crate) mod json;
pub(crate) mod me;
pub(crate) mod sign_in;
