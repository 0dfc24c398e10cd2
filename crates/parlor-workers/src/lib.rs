//! The parts of a server that do the work. A [`worker`] consumes an inbox and runs its events through the [`step`];
//! the [`relay`] sends what the step commits. The [`jobs`] role keeps a world going, the [`director`] carries out
//! people's requests, and [`presence`] tells other processes that this one is alive. Each
//! feature has a module: [`companions`], [`travel`], [`bots`], [`replay`].
//!
//! A role owns its loop and ends when its token is cancelled; its handle, if it has one, is cheap to clone.

pub mod activity;
pub mod bots;
pub mod companions;
pub mod director;
pub mod first_lines;
pub mod indexer;
pub mod jobs;
mod opening_writer;
pub mod play;
pub mod presence;
pub mod prompt_preview;
pub mod relay;
pub mod replay;
pub mod retention;
mod served_inboxes;
pub mod step;
pub mod store_watch;
pub mod time_lapse;
pub mod traffic;
pub mod travel;
pub mod worker;

pub use bots::api::{BotApiRole, BotService};
pub use director::WorldDirector;
pub use relay::{Relay, RelayHandle};
pub use step::{BatchItem, Casting, StepResult, StepRunner};
