//! One conformance suite per port. An adapter's test passes in a constructor and runs the whole suite.
//!
//! An adapter that needs a server gives each macro `#[ignore = "needs .."]` as its last argument.

pub mod bus;
pub mod cache;
pub mod store;
