//! Companions and their runs.

mod authors;
pub(crate) mod generating;
mod recovery;
mod runs;
