//! What every world needs: steps, conversations, the outbox, search and administration.

pub(crate) mod admin;
mod arrivals;
pub(crate) mod batch;
pub(crate) mod changes;
pub(crate) mod conversations;
mod holdup;
pub(crate) mod idempotency;
pub(crate) mod inspect;
pub(crate) mod outbox;
pub(crate) mod pacing;
pub(crate) mod partition;
pub(crate) mod recall;
pub(crate) mod step;
pub(crate) mod words;
