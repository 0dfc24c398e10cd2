//! Parlor inside a Rust program: start worlds, give their characters your own words, and talk to them.
//!
//! ```no_run
#![doc = include_str!("../examples/embed.rs")]
//! ```
//!
//! The features `postgres`, `rabbitmq` and `redis` are on by default. The feature `kafka` adds that bus, and builds its C
//! library.
//!
//! # What is public
//! Everything on this page, starting with [`Parlor`]. The hidden modules are internal: the `parlor` program puts
//! its processes together with them, and they change without notice. So do the other `parlor-*` crates.

#[doc(hidden)]
pub mod addresses;
#[doc(hidden)]
pub mod backup_files;
#[doc(hidden)]
pub mod config;
#[doc(hidden)]
pub mod data_dir;
#[doc(hidden)]
pub mod drafting;
#[doc(hidden)]
pub mod early_end;
#[doc(hidden)]
pub mod flags;
mod library;
#[doc(hidden)]
pub mod process;
#[doc(hidden)]
pub mod telemetry;
#[doc(hidden)]
pub mod topics;
#[doc(hidden)]
pub mod trial_world;

pub use library::*;
pub use parlor_model::talks::talk_options::ReplyLength;
/// The type of the ids of talks, lines, facts and actions.
pub use uuid::Uuid;
