//! What Parlor needs from the outside, as object-safe traits: a [`bus::Bus`] that carries envelopes, a [`store::Store`]
//! that keeps conversations, and a [`cache::Cache`] that may lose data. Adapters implement them, and the features use
//! them. Only `parlor-server` names an adapter.
//!
//! Every method says what it promises about order, durability and repetition. `parlor-testkit` holds one conformance
//! suite per trait, and every adapter runs all of it.
//!
//! # Errors
//! Every call to a store, bus or cache fails with a retryable [`PortError`] while that is unavailable. A write that
//! failed this way may still have happened. A method has its own section on errors only where there is more to say.
//!
//! # Adding an adapter
//! 1. A module (bus) or crate (store) that implements the trait and says in `capabilities()` what
//!    it cannot do.
//! 2. A test that calls the suite of `parlor-testkit` with a constructor
//!    of yours.
//! 3. One line in `parlor-server`'s resolver, where URL schemes become adapters.

pub mod accounts;
pub mod archive;
pub mod backoff;
pub mod batcher;
pub mod belongings;
pub mod bus;
pub mod cache;
pub mod care;
pub mod catalogue;
pub mod check_ins;
pub mod companions;
pub mod data_format;
mod delegate;
pub mod directory;
pub mod error;
pub mod expiry;
pub mod facts;
pub mod faults;
pub mod feeds;
pub mod guests;
pub mod imports;
pub mod inspect;
pub mod invitations;
pub mod issuers;
pub mod keys;
pub mod memories;
pub mod notebook;
pub mod pacing;
pub mod page;
pub mod past_lines;
pub mod person_usage;
pub mod personas;
pub mod playthroughs;
pub mod presence;
pub mod recall;
pub mod recaps;
pub mod retention;
pub mod room_store;
mod scene;
pub mod server;
pub mod session_edits;
pub mod sessions;
pub mod store;
pub mod store_size;
pub mod stored_enum;
pub mod talks;
pub mod trace;
pub mod transfer;
pub mod travel;
pub mod usage;
pub mod value_writes;
pub mod webhooks;
pub mod witnesses;
pub mod world_records;

pub use delegate::Delegate;
pub use error::{PortError, PortResult};
