//! Wires up the parts of chat, in which people talk with characters.

use crate::process::server::Server;
use parlor_gateway::webhooks::WebhookSender;
use parlor_ports::cache::SessionHolder;
use parlor_runtime::ids::random_id;
use parlor_runtime::lease::LeaseTerm;
use parlor_services::chat::{Chat, Courier};
use parlor_talks::Talks;
use parlor_talks::chat::{
    AwaitedTurns, ChatHub, ChatOptions, ChatParts, ChatService, DispatcherOptions, DispatcherRole,
    LocalCourier, ResponderWorker,
};
use parlor_talks::check_ins::CheckInWatch;
use parlor_talks::rooms::RoomService;
use parlor_world::World;
use std::sync::Arc;

impl Server {
    pub fn has_chat(&self) -> bool {
        self.parts.worlds().iter().any(|world| world.has_chat())
    }

    /// Builds the shared parts. `address` is where this process receives updates; `others` sends updates to other
    /// processes.
    pub(crate) fn chat_parts(
        &self,
        address: String,
        others: Option<Arc<dyn Courier>>,
    ) -> ChatParts {
        let hub = Arc::new(ChatHub::new(self.parts.connections.clone()));
        let here = SessionHolder {
            instance: random_id(),
            address,
        };
        let turns = Arc::new(AwaitedTurns::default());
        let courier = LocalCourier {
            here: here.clone(),
            hub: hub.clone(),
            turns: turns.clone(),
            others,
        };

        ChatParts {
            runner: self.parts.runner.clone(),
            talks: self.parts.talks.clone(),
            relay: self.parts.relay_handle.clone(),
            cache: self.parts.cache.clone(),
            hub,
            turns,
            here,
            courier: Arc::new(courier),
        }
    }

    /// Starts the service for one-to-one chats. Its tasks end when its last handle is dropped.
    pub(crate) fn start_chat(&self, parts: ChatParts) -> Arc<dyn Chat> {
        let (service, writing) = ChatService::new(parts, self.chat_options());
        self.lifecycle.vital("chat-ws", writing);
        self.lifecycle
            .helper(service.clone().watch(self.shutdown()));
        service
    }

    /// Starts the service of rooms, and the check-ins, which go to rooms and to chats.
    pub(super) fn start_rooms(&self, chats: ChatParts) -> RoomService {
        let cache = self.parts.cache.clone();
        let options = self.chat_options();
        let connections = self.parts.connections.clone();
        let rooms = RoomService::new(
            self.parts.talks.clone(),
            cache,
            self.parts.settings.rooms_by_mind.then(|| chats.clone()),
            options,
            connections,
            random_id,
            self.shutdown(),
        );
        self.lifecycle.helper(rooms.clone().watch());

        if self.parts.store.keeps_lines() {
            let check_ins = CheckInWatch {
                chats,
                rooms: rooms.clone(),
            };
            self.lifecycle.helper(check_ins.run(self.shutdown()));
        }
        rooms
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

    /// Starts the responder (role `mind`) for a world's characters.
    pub(crate) fn start_responder(&self, world: &World, parts: &ChatParts) {
        let role = ResponderWorker {
            world: world.name.clone(),
            load: self.concurrency(),
            parts: parts.clone(),
            bus: self.parts.bus.clone(),
        };
        self.lifecycle.vital("mind", role.run(self.shutdown()));
    }

    /// Starts the dispatcher for the answers of a world's characters.
    pub(crate) fn start_dispatcher(&self, world: &World, parts: &ChatParts) {
        let options = DispatcherOptions {
            world: world.name.clone(),
            load: self.concurrency(),
            session_lease: self.chat_options().session_lease,
        };
        let role = DispatcherRole::new(options, parts.clone(), self.parts.bus.clone());
        self.lifecycle
            .vital("dispatcher", role.run(self.shutdown()));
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
