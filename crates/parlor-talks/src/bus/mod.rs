//! Takes the turns of a world that names inboxes for them.
//!
//! ```text
//! room, outbox ─▶ inbox of the characters ─▶ mind ─▶ inbox of answers ─▶ dispatcher ─▶ room
//! ```
//!
//! The role `mind` writes a turn's words, and the dispatcher commits them, so an answer outlives the process that took
//! its line. A chat's words travel in the event. A table's wait in its room, and the event only names the turn.
//!
//! Every arrow may deliver twice, but only a turn that is still pending can be settled.

mod dispatcher;
mod mind;
mod responder;

pub use dispatcher::DispatcherRole;
pub use mind::ResponderWorker;

use crate::rooms::RoomService;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::bus::{Bus, SubscribeOptions, Subscription};
use parlor_runtime::retry;
use parlor_workers::worker::character::{Concurrency, Lane};
use parlor_world::World;
use std::sync::Arc;

/// What each of the two roles needs in one world.
pub struct TurnRoleParts {
    pub world: Slug,
    pub load: Concurrency,
    pub rooms: RoomService,
    pub bus: Arc<dyn Bus>,
}

impl TurnRoleParts {
    /// The world, if it runs and its turns take the bus.
    fn world(&self) -> Option<Arc<World>> {
        let world = self.rooms.0.parts.worlds().get(&self.world);

        world.filter(|world| world.has_chat_inboxes())
    }

    async fn subscribe(
        &self,
        world: Arc<World>,
        role: &str,
        inboxes: Vec<String>,
        prefetch: u16,
    ) -> PortResult<(Box<dyn Subscription>, Lane)> {
        let options = SubscribeOptions {
            group: format!("{}-{role}", world.bus_name()),
            inboxes,
            prefetch,
        };
        let subscription = retry::subscribe(&*self.bus, options, self.load.subscribe_wait).await?;

        let host = &self.rooms.0;
        let lane = Lane::new(
            world,
            host.runner.clone(),
            host.relay.clone(),
            subscription.settler(),
        );

        Ok((subscription, lane))
    }
}
