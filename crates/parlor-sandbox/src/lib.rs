//! For development only: code shared by benchmarks and whole-system tests. Nothing else may depend on this crate, so
//! it may depend on every other.
//!
//! - [`scenario`]: a bundled world under its own names, with mechanics switched off;
//! - [`node`]: store, bus, step runner, relay and character role in this process, over any adapters; it can stop
//!   gracefully or crash;
//! - [`load`]: opens many conversations at once and waits for them to end;
//! - [`process`]: runs and stops a `parlor` process, and reads its output and memory use;
//! - [`samples`]: percentiles and medians.

pub mod load;
pub mod node;
pub mod process;
pub mod samples;
pub mod scenario;

pub use load::{Counts, Openings};
pub use node::{Node, NodeOptions};
pub use process::ServerProcess;
pub use samples::{Samples, Spread};
pub use scenario::Scenario;
