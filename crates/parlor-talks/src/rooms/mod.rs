//! The engine for every talk: people and characters in a room, of which a chat is one with a mark.
//!
//! ```text
//! connection ─▶ accept ─▶ rules (pure) ─▶ ONE commit, under the room's revision ─▶ those who heard it
//!                            ▲                        │ the turns that follow
//!                            └── settle ◀── attempt ◀─┘
//! ```
//!
//! The characters' pending turns are stored with the line that causes them. A turn is taken in this process (`speaker`),
//! or requested from [`crate::bus`] in the same commit (`requests`). Any number of processes may hold a room (`local`).
//! They tell each other of changes (`announcer`), and find in the store what they have missed (`watch`). A process that
//! was wrongly presumed dead sends its connections what they missed (`confirm`).

mod accept;
mod announcer;
mod attempt;
mod batches;
mod branch;
mod check_ins;
mod commands;
mod confirm;
mod from_chat;
mod leases;
mod limits;
mod local;
mod new_room;
mod progress;
mod requests;
mod service;
mod settle;
mod slow_rooms;
mod source;
mod speaker;
mod story;
mod take_back;
mod watch;

pub use limits::ChatOptions;

pub(crate) use attempt::Attempt;
pub(crate) use local::LocalRoom;
pub(crate) use new_room::new_chat;
pub(crate) use requests::{chat_event, envelope_for};
pub(crate) use service::{Arrival, find_seat};

use crate::talk::answer::Answerer;
use crate::talk::hub::TalkHub;
use crate::talk::parts::TalkParts;
use crate::talk::quota::LineQuota;
use batches::RoomBatches;
use parking_lot::Mutex;
use parlor_engine::rooms::{RoomRules, SeatRefusal};
use parlor_engine::settings::rooms::has_talks;
use parlor_model::talks::talk::Talk;
use parlor_model::{ConversationId, Slug};
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_ports::store::TalkStore;
use parlor_runtime::WorldRuntime;
use parlor_runtime::lease::HeldLease;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::turn::Courier;
use parlor_workers::relay::RelayHandle;
use parlor_workers::step::StepRunner;
use slow_rooms::SlowRooms;
use std::collections::HashMap;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The talks of one process. Cheap to clone.
#[derive(Clone)]
pub struct RoomService(pub(crate) Arc<RoomHost>);

/// What the talks of a process are built from.
pub struct RoomParts {
    pub talks: Arc<TalkParts>,
    /// Logs, counts and retries for talks as it does for steps.
    pub runner: Arc<StepRunner>,
    /// Sends the requests of turns.
    pub relay: RelayHandle,
    pub cache: Arc<dyn Cache>,
    /// Where this process receives news from others. It is empty if the process receives none.
    pub address: String,
    /// Carries news to other processes, if there are any.
    pub courier: Option<Arc<dyn Courier>>,
    pub options: ChatOptions,
    /// Generates random ids, which must be unguessable because invitations are made from them.
    pub ids: fn() -> Uuid,
    pub shutdown: CancellationToken,
}

/// State shared by the parts of the room service.
pub(crate) struct RoomHost {
    /// Distinguishes this process from others, including its predecessors.
    pub(crate) id: Uuid,
    /// This process in the cache's registry. Its instance is a secret, unlike `id`, which is stored in rooms.
    here: SessionHolder,
    pub(crate) parts: Arc<TalkParts>,
    pub(crate) runner: Arc<StepRunner>,
    pub(crate) relay: RelayHandle,
    cache: Arc<dyn Cache>,
    courier: Option<Arc<dyn Courier>>,
    answerer: Answerer,
    pub(crate) quota: LineQuota,
    options: ChatOptions,
    ids: fn() -> Uuid,
    shutdown: CancellationToken,
    local_rooms: Mutex<HashMap<ConversationId, Arc<LocalRoom>>>,
    batches: RoomBatches,
    hub: TalkHub,
    /// The lease that covers this process's connections to tables, and the turns that it takes.
    lease: HeldLease,
    /// Whether each world was paused, and when that was read.
    paused: tokio::sync::Mutex<HashMap<Slug, (bool, tokio::time::Instant)>>,
    slow_rooms: SlowRooms,
}

impl RoomService {
    /// Serves the talks of the process's worlds. The second result must run alongside it. It follows other processes'
    /// changes, makes those of this one known, and renews its leases, until shutdown.
    pub fn new(parts: RoomParts) -> (Self, impl Future<Output = ()> + Send + 'static) {
        let RoomParts { options, ids, .. } = parts;
        let announcements = announcer::open_queue(&parts.talks);

        let host = Arc::new(RoomHost {
            id: ids(),
            here: SessionHolder {
                instance: ids(),
                address: parts.address,
            },
            answerer: Answerer::new(parts.talks.clone()),
            quota: LineQuota::new(parts.cache.clone(), options.lines_per_minute_max),
            parts: parts.talks,
            runner: parts.runner,
            relay: parts.relay,
            cache: parts.cache,
            courier: parts.courier,
            options,
            ids,
            shutdown: parts.shutdown,
            local_rooms: Mutex::default(),
            batches: RoomBatches::default(),
            hub: TalkHub::default(),
            lease: HeldLease::new(options.room_lease),
            paused: tokio::sync::Mutex::default(),
            slow_rooms: SlowRooms::default(),
        });

        let service = Self(host.clone());
        let running = async move {
            // Announcing is on the hot path, so it doesn't share a task with the rest.
            let announcing = tokio::spawn(host.clone().keep_announcing(announcements));
            host.shutdown.run_until_cancelled(host.watch()).await;
            if let Err(error) = announcing.await {
                tracing::error!(%error, "announcing lines failed; their events are in the outbox");
            }
        };

        (service, running)
    }

    /// This process, as others address it.
    pub fn holder(&self) -> SessionHolder {
        self.0.here.clone()
    }

    /// Runs until shutdown, and takes over the turns of processes that are gone. For a process that serves people.
    pub async fn take_over(self) {
        let host = &self.0;

        host.shutdown
            .run_until_cancelled(host.keep_resuming())
            .await;
    }

    /// Picks up characters that were just created elsewhere.
    pub(crate) async fn look_for_newcomers(&self) {
        let worlds = self.0.parts.worlds().with_placeholders();

        // One check covers all worlds.
        if let Some(world) = worlds.iter().find(|world| has_talks(world)) {
            self.0.runner.look_for_newcomers(&world.name).await;
        }
    }
}

impl RoomHost {
    fn store(&self) -> &Arc<dyn TalkStore> {
        self.parts.store()
    }

    fn runtime(&self, world: &Slug) -> Result<Arc<WorldRuntime>, TalkError> {
        self.parts
            .runtime(world)
            .ok_or_else(|| TalkError::TalkInClosedWorld {
                world: world.clone(),
                is_room: true,
            })
    }

    /// The runtime in which an existing talk goes on. A chat also needs its character.
    fn runtime_for(&self, room: &Talk) -> Result<Arc<WorldRuntime>, TalkError> {
        let closed = TalkError::TalkInClosedWorld {
            world: room.world.clone(),
            is_room: room.partner().is_none(),
        };
        let Some(runtime) = self.parts.runtime(&room.world) else {
            return Err(closed);
        };

        let world = runtime.engine.world();
        let lacks_partner = room.partner().is_some_and(|partner| {
            let has_chats = world.has_chat() || runtime.engine.rooms().is_some();
            !has_chats || world.chat_partner(partner, room.owner).is_none()
        });

        match (world.can_host(room), lacks_partner) {
            (true, false) => Ok(runtime),
            (_, true) if !world.is_closed() => Err(TalkError::CharacterLeft),
            _ => Err(closed),
        }
    }

    /// Fails if a talk's world has been closed, or no longer allows it.
    fn check_goes_on(&self, room: &Talk) -> Result<(), TalkError> {
        rules_for(&*self.runtime_for(room)?, room).map(drop)
    }
}

/// The error for a request that the room's state rules out.
fn impossible(why: &'static str) -> TalkError {
    TalkError::Impossible(why)
}

fn room_full_error(refusal: SeatRefusal) -> TalkError {
    TalkError::RoomFull(refusal.to_string())
}

fn rules_for<'a>(runtime: &'a WorldRuntime, room: &Talk) -> Result<&'a RoomRules, TalkError> {
    runtime
        .engine
        .rules_for(room)
        .ok_or_else(|| TalkError::NoRooms(room.world.clone()))
}

/// The rules for tables.
fn rules(runtime: &WorldRuntime) -> Result<&RoomRules, TalkError> {
    runtime
        .engine
        .rooms()
        .ok_or_else(|| TalkError::NoRooms(runtime.engine.world().name.clone()))
}
