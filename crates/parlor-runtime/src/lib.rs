//! What all features share in a process. [`ProcessRuntime`] holds its running worlds, its store and its clock, and a
//! [`lease`] determines when other processes may presume it dead.

mod dialect_meters;
pub mod ids;
pub mod lease;
pub mod posted_facts;
mod process;
pub mod quarrel_cache;
pub mod retry;
pub mod witnessed;
mod world;

pub use process::ProcessRuntime;
pub use world::{Dialects, RunningWorld, WorldRuntime};
