//! What the parts of a chat share.

use super::awaited_turns::AwaitedTurns;
use super::source::ChatHub;
use crate::talk::parts::TalkParts;
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_services::chat::Courier;
use parlor_workers::relay::RelayHandle;
use parlor_workers::step::StepRunner;
use std::sync::Arc;

#[derive(Clone)]
pub struct ChatParts {
    /// Commits and retries the events of chats, as it does those of a step.
    pub runner: Arc<StepRunner>,
    pub talks: Arc<TalkParts>,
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
