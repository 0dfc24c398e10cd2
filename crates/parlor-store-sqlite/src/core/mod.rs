//! What every world needs: steps, conversations, the outbox, search and administration.

pub(crate) mod admin;
pub(crate) mod arrivals;
pub(crate) mod changes;
pub(crate) mod commit;
pub(crate) mod conversations;
mod happenings;
pub(crate) mod inspect;
pub(crate) mod outbox;
pub(crate) mod pacing;
pub(crate) mod recall;
pub(crate) mod scenes;
pub(crate) mod words;
