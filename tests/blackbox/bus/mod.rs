//! Inboxes and envelopes on a broker, and injected faults.

mod exchange;
mod faults;
mod queues;
