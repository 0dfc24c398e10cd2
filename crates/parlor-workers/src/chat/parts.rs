//! What the parts of a chat share.

use super::hub::Hub;
use crate::relay::RelayHandle;
use crate::step::StepRunner;
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_ports::chat::Courier;
use std::sync::Arc;

/// What a room works with.
#[derive(Clone)]
pub struct ChatParts {
    /// The worlds, the store, the clock.
    pub runner: Arc<StepRunner>,
    /// Sends what tells of lines.
    pub relay: RelayHandle,
    /// Makes it quick.
    pub cache: Arc<dyn Cache>,
    /// Who is here.
    pub hub: Arc<Hub>,
    /// This process, for others.
    pub here: SessionHolder,
    /// Carries news to other processes.
    pub courier: Arc<dyn Courier>,
}
