//! One conformance suite per port. An adapter's test passes in a constructor and runs the whole suite.

pub mod bus;
pub mod cache;
pub mod store;
