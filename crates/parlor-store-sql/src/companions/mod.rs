//! Companions, as their owners see them, and their topics.

pub(crate) mod conversations;
pub(crate) mod households;
pub(crate) mod people;
pub(crate) mod pool;
pub(crate) mod recovery;
