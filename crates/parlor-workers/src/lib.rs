//! The parts of a server that do the work. A [`worker`] consumes an inbox and runs its events through the [`step`];
//! the [`relay`] sends what the step commits. The [`jobs`] role keeps a world going, the [`director`] carries out
//! people's requests, and [`presence`] tells other processes that this one is alive. Each feature has a module:
//! [`chat`], [`companions`], [`travel`], [`bots`], [`replay`].
//!
//! Each role is *options → service → handle → error*: the options say what it needs, the service owns its loop and
//! ends when its token is cancelled, and the handle (if there is one) is cheap to clone.

pub mod activity;
pub mod bots;
pub mod chat;
pub mod companions;
pub mod director;
pub mod indexer;
pub mod jobs;
pub mod play;
pub mod presence;
pub mod prompt_preview;
pub mod relay;
pub mod replay;
pub mod retry;
pub mod rooms;
mod served_inboxes;
pub mod step;
pub mod time_lapse;
pub mod traffic;
pub mod travel;
pub mod worker;

pub use activity::ActivityLog;
pub use bots::api::{BotApiRole, BotService};
pub use chat::completion::CompletionService;
pub use director::WorldDirector;
pub use indexer::Indexer;
pub use presence::{PresenceOptions, PresenceRole};
pub use relay::{Relay, RelayHandle, RelayOptions};
pub use step::{
    BatchItem, Casting, DeferredStep, Dialects, PreparedStep, StepResult, StepRunner, WorldRuntime,
};
pub use traffic::Traffic;
