//! What the parts of a chat share.

use super::awaited_turns::AwaitedTurns;
use super::source::ChatHub;
use crate::relay::RelayHandle;
use crate::step::StepRunner;
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_ports::chat::Courier;
use std::sync::Arc;

#[derive(Clone)]
pub struct ChatParts {
    /// The worlds, the store, the clock.
    pub runner: Arc<StepRunner>,
    /// Sends the events that announce lines.
    pub relay: RelayHandle,
    /// Speeds up lookups.
    pub cache: Arc<dyn Cache>,
    /// This process's clients.
    pub hub: Arc<ChatHub>,
    /// The room turns for which this process is waiting to receive text.
    pub turns: Arc<AwaitedTurns>,
    /// This process, as others address it.
    pub here: SessionHolder,
    /// Carries updates to other processes.
    pub courier: Arc<dyn Courier>,
}
