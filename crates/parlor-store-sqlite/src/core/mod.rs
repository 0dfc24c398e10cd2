//! What every world needs: steps, conversations, the outbox, search and upkeep.

pub(crate) mod arrivals;
pub(crate) mod changes;
pub(crate) mod commit;
mod happenings;
pub(crate) mod inspect;
pub(crate) mod library;
pub(crate) mod outbox;
pub(crate) mod pacing;
pub(crate) mod recall;
pub(crate) mod scenes;
pub(crate) mod upkeep;
pub(crate) mod words;
