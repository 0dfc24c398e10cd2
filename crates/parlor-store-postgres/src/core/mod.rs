//! What every world needs: steps, conversations, the outbox, search and upkeep.

mod arrivals;
pub(crate) mod batch;
pub(crate) mod changes;
mod holdup;
pub(crate) mod inspect;
pub(crate) mod library;
pub(crate) mod outbox;
pub(crate) mod pacing;
pub(crate) mod partition;
pub(crate) mod recall;
pub(crate) mod step;
pub(crate) mod upkeep;
pub(crate) mod words;
