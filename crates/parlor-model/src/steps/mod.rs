//! What a step receives and commits, and how it travels on the bus.

pub mod effects;
pub mod envelope;
pub mod feed;
pub mod injected_fault;
pub mod latency;
pub mod topology;
pub mod trace;
