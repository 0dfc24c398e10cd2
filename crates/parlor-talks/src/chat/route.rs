//! How the turns of a world's chats reach the responder, and how the answers reach the dispatcher: over the bus if the
//! world names inboxes for them, and otherwise within this process.

use parlor_ports::PortResult;
use parlor_ports::bus::{Bus, SubscribeOptions, Subscription};
use parlor_runtime::retry;
use parlor_workers::relay::{ChatInbox, RelayHandle};
use parlor_world::World;
use std::time::Duration;

pub(super) struct TurnRoute<'a> {
    pub(super) world: &'a World,
    pub(super) bus: &'a dyn Bus,
    pub(super) relay: &'a RelayHandle,
}

impl TurnRoute<'_> {
    pub(super) async fn subscribe(
        &self,
        inbox: ChatInbox,
        prefetch: u16,
        wait: Duration,
    ) -> PortResult<Box<dyn Subscription>> {
        let answers = match &self.world.routing.answers {
            Some(answers) if self.world.has_chat_inboxes() => answers,
            _ => return Ok(self.relay.local().subscribe(&self.world.name, inbox)),
        };
        let (role, inboxes) = match inbox {
            ChatInbox::Lines => ("mind", inboxes_of(self.world)),
            ChatInbox::Answers => ("dispatcher", vec![answers.clone()]),
        };
        let options = SubscribeOptions {
            group: format!("{}-{role}", self.world.bus_name()),
            inboxes,
            prefetch,
        };
        retry::subscribe(self.bus, options, wait).await
    }

    /// True if an answer is safe on this route without a row in the outbox.
    pub(super) fn is_durable(&self) -> bool {
        self.world.has_chat_inboxes() && self.bus.capabilities().is_durable
    }
}

fn inboxes_of(world: &World) -> Vec<String> {
    let mut inboxes: Vec<_> = world.cast.iter().map(|c| world.inbox_of(c)).collect();
    inboxes.sort();
    inboxes.dedup();
    inboxes
}
