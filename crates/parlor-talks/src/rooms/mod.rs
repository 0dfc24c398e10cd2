//! Rooms: several people and several characters in one talk.
//!
//! ```text
//! connection ─▶ service ─▶ rules (pure) ─▶ ONE commit, under the room's revision ─▶ those who heard it
//!                             ▲                        │ the turns that follow
//!                             └── speaker ◀────────────┘
//! ```
//!
//! This works like a step without the bus: the characters' pending turns are stored with the line that causes them, and
//! are taken by a process to which somebody is connected (`speaker`). Any number of processes may hold a room
//! (`local`), and each finds the others' changes in the store (`watch`). A process that was wrongly presumed dead sends
//! its connections what they missed (`confirm`).

mod branch;
mod check_ins;
mod confirm;
mod from_chat;
mod lines;
mod local;
mod new_room;
mod progress;
mod service;
mod slow_rooms;
mod source;
mod speaker;
mod story;
mod take_back;
mod watch;

pub(crate) use service::find_seat;

use crate::chat::ChatParts;
use crate::chat::limits::ChatOptions;
use crate::talk::answer::Answerer;
use crate::talk::hub::ConnectionCounter;
use crate::talk::parts::TalkParts;
use crate::talk::quota::LineQuota;
use local::LocalRoom;
use parking_lot::Mutex;
use parlor_engine::rooms::{RoomRules, SeatRefusal};
use parlor_model::talks::talk::Talk;
use parlor_model::{ConversationId, Slug};
use parlor_ports::cache::Cache;
use parlor_ports::store::TalkStore;
use parlor_runtime::WorldRuntime;
use parlor_runtime::lease::HeldLease;
use parlor_services::talk::error::TalkError;
use slow_rooms::SlowRooms;
use source::RoomHub;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The rooms of one process. Cheap to clone.
#[derive(Clone)]
pub struct RoomService(Arc<RoomHost>);

/// State shared by the parts of the room service.
struct RoomHost {
    /// Distinguishes this process from others, including its predecessors.
    id: Uuid,
    parts: Arc<TalkParts>,
    answerer: Answerer,
    /// The route to `mind`, if that role should write the turns in the worlds that have it.
    mind: Option<ChatParts>,
    quota: LineQuota,
    options: ChatOptions,
    /// Generates random ids, which must be unguessable because invitations are made from them.
    ids: fn() -> Uuid,
    shutdown: CancellationToken,
    local_rooms: Mutex<HashMap<ConversationId, Arc<LocalRoom>>>,
    hub: Arc<RoomHub>,
    /// The lease that covers all of this process's connections.
    lease: HeldLease,
    /// The paused worlds, whose characters don't speak.
    paused: Mutex<HashSet<Slug>>,
    slow_rooms: SlowRooms,
}

impl RoomService {
    /// Serves the rooms of the process's worlds. [`Self::watch`] must run alongside it.
    pub fn new(
        parts: Arc<TalkParts>,
        cache: Arc<dyn Cache>,
        mind: Option<ChatParts>,
        options: ChatOptions,
        connections: ConnectionCounter,
        ids: fn() -> Uuid,
        shutdown: CancellationToken,
    ) -> Self {
        Self(Arc::new(RoomHost {
            id: ids(),
            answerer: Answerer::new(parts.clone()),
            quota: LineQuota::new(cache, options.lines_per_minute_max),
            parts,
            mind,
            options,
            ids,
            shutdown,
            local_rooms: Mutex::default(),
            hub: Arc::new(RoomHub::new(connections)),
            lease: HeldLease::new(options.room_lease),
            paused: Mutex::default(),
            slow_rooms: SlowRooms::default(),
        }))
    }

    /// Runs until shutdown: follows other processes' changes to the rooms held here, renews this process's lease, and
    /// notifies people whose answer is slow.
    pub async fn watch(self) {
        let shutdown = self.0.shutdown.clone();
        shutdown.run_until_cancelled(self.0.watch()).await;
    }
}

impl RoomHost {
    fn store(&self) -> &Arc<dyn TalkStore> {
        self.parts.store()
    }

    fn runtime(&self, world: &Slug) -> Result<Arc<WorldRuntime>, TalkError> {
        self.parts
            .runtime(world)
            .ok_or_else(|| closed_world_error(world))
    }

    /// The runtime in which an existing room goes on.
    fn runtime_for(&self, room: &Talk) -> Result<Arc<WorldRuntime>, TalkError> {
        self.parts
            .runtime(&room.world)
            .filter(|runtime| runtime.engine.world().can_host(room))
            .ok_or_else(|| closed_world_error(&room.world))
    }

    /// Fails if a room's world has been closed, or no longer has rooms.
    fn check_world_has_rooms(&self, room: &Talk) -> Result<(), TalkError> {
        let runtime = self.runtime_for(room)?;
        rules(&runtime)?;
        Ok(())
    }
}

fn closed_world_error(world: &Slug) -> TalkError {
    TalkError::TalkInClosedWorld {
        world: world.clone(),
        is_room: true,
    }
}

/// The error for a request that the room's state rules out.
fn impossible(why: &'static str) -> TalkError {
    TalkError::Impossible(why)
}

fn room_full_error(refusal: SeatRefusal) -> TalkError {
    TalkError::RoomFull(refusal.to_string())
}

fn rules(runtime: &WorldRuntime) -> Result<&RoomRules, TalkError> {
    runtime
        .engine
        .rooms()
        .ok_or_else(|| TalkError::NoRooms(runtime.engine.world().name.clone()))
}
