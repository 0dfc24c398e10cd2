//! The parts of a server that do the work. A [`worker`] consumes an inbox and runs its events through the [`step`];
//! the [`relay`] sends what the step commits. The [`jobs`] role keeps a world going, the [`director`] carries out
//! people's requests, and [`presence`] tells other processes that this one is alive. The [`lease`] determines when
//! they may presume it dead. Each feature has a module: [`chat`], [`companions`], [`travel`], [`bots`], [`replay`].
//!
//! A role owns its loop and ends when its token is cancelled; its handle, if it has one, is cheap to clone.

pub mod activity;
pub mod bots;
mod care_reader;
pub mod chat;
pub mod check_ins;
pub mod companions;
mod completion;
pub mod director;
pub mod embedding;
mod embedding_batches;
pub mod indexer;
pub mod jobs;
pub mod lease;
mod memory;
mod past_cache;
pub mod play;
mod posted_facts;
pub mod presence;
pub mod prompt_preview;
mod quarrel_cache;
pub mod relay;
pub mod replay;
pub mod retention;
pub mod retry;
pub mod rooms;
mod served_inboxes;
pub mod step;
pub mod store_watch;
pub mod talk;
pub mod time_lapse;
pub mod traffic;
pub mod travel;
mod turn;
pub mod worker;

pub use bots::api::{BotApiRole, BotService};
pub use completion::CompletionService;
pub use director::WorldDirector;
pub use relay::{Relay, RelayHandle};
pub use step::{BatchItem, Casting, Dialects, StepResult, StepRunner, WorldRuntime};
