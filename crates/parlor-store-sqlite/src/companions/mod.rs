//! Companions, and the runs in which they talk.
//!
//! A run's batches are written in one transaction each, with statements that are prepared once. Its messages are
//! numbered from [`crate::writer::FIRST_BULK`] up, a range that the log of changes ignores.

pub(crate) mod bulk;
pub(crate) mod runs;
mod seed;
