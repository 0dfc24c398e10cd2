//! Wires up the parts of chat, in which people talk with characters.

use crate::config::Settings;
use crate::ids::random_id;
use crate::server::lifecycle::Lifecycle;
use crate::server::workers::concurrency;
use parlor_gateway::webhooks::WebhookSender;
use parlor_model::World;
use parlor_ports::bus::Bus;
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_ports::chat::{Chat, Courier};
use parlor_ports::rooms::RoomApi;
use parlor_workers::chat::{
    ChatOptions, ChatParts, ChatService, DispatcherOptions, DispatcherRole, Hub, LocalCourier,
    ResponderOptions, ResponderWorker,
};
use parlor_workers::rooms::RoomService;
use parlor_workers::{RelayHandle, StepRunner};
use std::sync::Arc;

/// Builds the shared parts. `address` is where this process receives updates; `others` sends updates to other
/// processes.
pub(crate) fn parts(
    runner: &Arc<StepRunner>,
    relay: &RelayHandle,
    cache: &Arc<dyn Cache>,
    address: String,
    others: Option<Arc<dyn Courier>>,
) -> ChatParts {
    let hub = Arc::new(Hub::default());
    let here = SessionHolder {
        instance: random_id(),
        address,
    };
    let courier = LocalCourier {
        here: here.clone(),
        hub: hub.clone(),
        others,
    };
    ChatParts {
        runner: runner.clone(),
        relay: relay.clone(),
        cache: cache.clone(),
        hub,
        here,
        courier: Arc::new(courier),
    }
}

/// Starts the service by which people talk with one character.
pub(crate) fn service(
    lifecycle: &Lifecycle,
    settings: &Settings,
    parts: ChatParts,
) -> Arc<dyn Chat> {
    let (service, writing) = ChatService::new(parts, options(settings));
    lifecycle.vital("chat-ws", writing);
    lifecycle.helper(service.clone().watch(lifecycle.shutdown.clone()));
    service
}

/// Starts the room service.
pub(crate) fn rooms(
    lifecycle: &Lifecycle,
    settings: &Settings,
    runner: &Arc<StepRunner>,
    cache: &Arc<dyn Cache>,
) -> Arc<dyn RoomApi> {
    let shutdown = lifecycle.shutdown.clone();
    let rooms = RoomService::new(
        runner.clone(),
        cache.clone(),
        options(settings),
        random_id,
        shutdown,
    );
    lifecycle.helper(rooms.clone().watch());
    Arc::new(rooms)
}

fn options(settings: &Settings) -> ChatOptions {
    ChatOptions {
        lines_per_minute_max: settings.limits.lines_per_minute,
        connections_per_account_max: settings.limits.connections_per_person,
        ..ChatOptions::default()
    }
}

/// Starts the responder (role `mind`) for a world's characters.
pub(crate) fn responder(
    lifecycle: &Lifecycle,
    settings: &Settings,
    world: &World,
    parts: &ChatParts,
    bus: &Arc<dyn Bus>,
) {
    let options = ResponderOptions {
        world: world.name.clone(),
        load: concurrency(settings),
    };
    let role = ResponderWorker::new(options, parts.clone(), bus.clone());
    lifecycle.vital("mind", role.run(lifecycle.shutdown.clone()));
}

/// Starts the dispatcher for the answers of a world's characters.
pub(crate) fn dispatcher(
    lifecycle: &Lifecycle,
    settings: &Settings,
    world: &World,
    parts: &ChatParts,
    bus: &Arc<dyn Bus>,
) {
    let options = DispatcherOptions {
        world: world.name.clone(),
        load: concurrency(settings),
    };
    let role = DispatcherRole::new(options, parts.clone(), bus.clone());
    lifecycle.vital("dispatcher", role.run(lifecycle.shutdown.clone()));
}

/// Starts the task that sends session events to webhooks.
pub(crate) fn webhooks(lifecycle: &Lifecycle, runner: &StepRunner) {
    let sender = WebhookSender::new(
        runner.store().clone(),
        runner.worlds().clone(),
        runner.clock().clone(),
    );
    lifecycle.helper(sender.run(lifecycle.shutdown.clone()));
}
