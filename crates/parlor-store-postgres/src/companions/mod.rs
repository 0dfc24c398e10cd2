//! Companions, and the runs in which they talk.
//!
//! A run's batches are written with PostgreSQL's binary COPY ([`copy`]): it has no parameter limit and is the
//! fastest way to load rows. The lines have no `xact`, so they don't appear in the log of changes.

mod bulk;
mod copy;
mod households;
mod rows;
pub(crate) mod runs;
mod seed;
