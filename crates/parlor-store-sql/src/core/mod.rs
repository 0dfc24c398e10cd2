//! What every world needs besides its messages.

pub(crate) mod housekeeping;
pub(crate) mod presence;
pub(crate) mod usage;
pub(crate) mod witnesses;
