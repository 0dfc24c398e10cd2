//! Chat over HTTP: the characters people can talk with, their sessions, and what characters remember of them.

mod acquaintance;
pub(crate) mod characters;
pub(crate) mod check_ins;
pub(crate) mod closed_worlds;
pub(crate) mod elsewhere;
pub(crate) mod endpoint;
pub(crate) mod entries;
pub(crate) mod memories;
pub(crate) mod notebook;
pub(crate) mod operations;
pub(crate) mod personas;
pub(crate) mod recalled;
pub(crate) mod search;
pub(crate) mod sessions;
