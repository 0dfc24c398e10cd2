//! Wires up the parts of chat, in which people talk with characters.

use crate::process::server::Server;
use parlor_gateway::webhooks::WebhookSender;
use parlor_runtime::ids::random_id;
use parlor_runtime::lease::LeaseTerm;
use parlor_services::talk::turn::Courier;
use parlor_talks::Talks;
use parlor_talks::bus::{DispatcherRole, ResponderWorker, TurnRoleParts};
use parlor_talks::check_ins::CheckInWatch;
use parlor_talks::rooms::{ChatOptions, RoomParts, RoomService};
use parlor_world::World;
use std::sync::Arc;

impl Server {
    pub fn has_chat(&self) -> bool {
        self.parts.worlds().iter().any(|world| world.has_chat())
    }

    /// Starts the service of talks. `address` is where this process receives news, and `courier` sends news to other
    /// processes.
    pub(crate) fn start_rooms(
        &self,
        address: String,
        courier: Option<Arc<dyn Courier>>,
    ) -> RoomService {
        let (rooms, running) = RoomService::new(RoomParts {
            talks: self.parts.talks.clone(),
            runner: self.parts.runner.clone(),
            relay: self.parts.relay_handle.clone(),
            cache: self.parts.cache.clone(),
            address,
            courier,
            options: self.chat_options(),
            ids: random_id,
            shutdown: self.shutdown(),
        });
        self.lifecycle.helper(running);

        rooms
    }

    /// Lets this process resume the turns of processes that are gone.
    pub(crate) fn start_taking_over(&self, rooms: &RoomService) {
        self.lifecycle.helper(rooms.clone().take_over());
    }

    pub(super) fn start_check_ins(&self, rooms: RoomService) {
        if self.parts.store.keeps_lines() {
            self.lifecycle
                .helper(CheckInWatch { rooms }.run(self.shutdown()));
        }
    }

    fn chat_options(&self) -> ChatOptions {
        ChatOptions {
            lines_per_minute_max: self.parts.settings.limits.lines_per_minute,
            connections_per_account_max: self.parts.settings.limits.connections_per_person,
            room_lease: LeaseTerm::of_room_host(self.parts.settings.tuning.room_lease_seconds),
            session_lease: LeaseTerm::of_session(self.parts.settings.tuning.chat_lease_seconds),
            ..ChatOptions::default()
        }
    }

    /// Starts the role `mind` for a world's characters.
    pub(crate) fn start_responder(&self, world: &World, rooms: &RoomService) {
        let role = ResponderWorker(self.turn_role_parts(world, rooms));

        self.lifecycle.vital("mind", role.run(self.shutdown()));
    }

    /// Starts the dispatcher for the answers of a world's characters.
    pub(crate) fn start_dispatcher(&self, world: &World, rooms: &RoomService) {
        let role = DispatcherRole(self.turn_role_parts(world, rooms));

        self.lifecycle
            .vital("dispatcher", role.run(self.shutdown()));
    }

    fn turn_role_parts(&self, world: &World, rooms: &RoomService) -> TurnRoleParts {
        TurnRoleParts {
            world: world.name.clone(),
            load: self.concurrency(),
            rooms: rooms.clone(),
            bus: self.parts.bus.clone(),
        }
    }

    /// Starts the task that sends the events of talks to webhooks.
    pub(crate) fn start_webhooks(&self) {
        let talks = Talks::of_process(self.parts.talks.clone());
        let sender = WebhookSender {
            store: self.parts.store.clone(),
            talks,
            clock: self.parts.clock.clone(),
        };
        self.lifecycle.helper(sender.run(self.shutdown()));
    }
}
