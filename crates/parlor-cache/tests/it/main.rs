//! The caches against their port's conformance suite, and while Redis is killed and restarted.

#![expect(clippy::unwrap_used, reason = "in a test a panic is the report")]

mod cluster;
mod memory;
mod outage;
mod redis;
mod secure;
mod server;
