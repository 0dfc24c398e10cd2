//! What every world needs besides its messages.

pub(crate) mod presence;
pub(crate) mod retention;
pub(crate) mod size_samples;
pub(crate) mod travel;
pub(crate) mod usage;
pub(crate) mod witnesses;
pub(crate) mod world_records;
