//! What every world needs: steps, conversations, the outbox, search and upkeep.

pub(crate) mod archive;
mod arrivals;
pub(crate) mod batch;
pub(crate) mod changes;
pub(crate) mod inspect;
pub(crate) mod library;
pub(crate) mod outbox;
pub(crate) mod pacing;
pub(crate) mod partition;
pub(crate) mod presence;
pub(crate) mod recall;
pub(crate) mod step;
pub(crate) mod upkeep;
pub(crate) mod usage;
mod witnesses;
pub(crate) mod words;
