//! [`Talks`] is the one service through which people begin, read, change and delete their chats and rooms.
//!
//! The HTTP API, the WebSockets and the library all call it, so a rule about talks is written here once. It knows nothing
//! of HTTP. Below it, the store reads talks of either kind, and a [`TalkPort`] stores lines and has them answered.

mod accusation;
mod addressees;
mod awaited;
mod begin;
mod cast;
mod commands;
mod download;
mod export;
mod facts;
mod imported_lines;
mod leads;
mod list;
mod members;
mod notebooks;
mod personas;
mod planner;
mod player_rights;
mod playthroughs;
mod seat;
mod stored;
mod subscription;
mod topics;
mod tracer;
mod transcripts;
mod values;
mod withholding;
mod witnesses;

pub use accusation::PlayerAccusation;
pub use awaited::AwaitedAnswer;
pub use begin::ChatPartner;
pub use cast::CastView;
pub use download::TalkDownload;
pub use export::{OwnedTalk, TalkExport, TalkExportLines};
pub use leads::CaseLeads;
pub use list::LatestTalks;
pub use personas::{ImportedPersona, PersonaWords};
pub use planner::RoomCast;
pub use playthroughs::GivenFact;
pub use seat::{SeatRequest, TalkSeat};
pub use stored::{LinePage, TalkRef};
pub use subscription::{SubscriptionEvent, TalkSubscription};
pub use topics::TalkTopics;
pub use tracer::{TalkTracer, TracedTalk};
pub use transcripts::{ChatImportOptions, ImportSummaries, transcript_digest};

use crate::error;
use crate::rooms::RoomService;
use crate::talk::parts::TalkParts;
use crate::talk::storage::StorageQuota;
use parlor_model::id::Ids;
use parlor_model::process::cached::DataCache;
use parlor_model::{AccountId, Slug, TalkKind};
use parlor_ports::store::TalkStore;
use parlor_runtime::ids::random_id;
use parlor_services::chat::Chat;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;
use parlor_services::worlds::Worlds;
use parlor_world::World;
use std::sync::Arc;
use uuid::Uuid;

/// Cheap to clone.
#[derive(Clone)]
pub struct Talks {
    pub store: Arc<dyn TalkStore>,
    pub worlds: Worlds,
    /// Every process has these, so that the one that deletes something can also withhold the answers that drew on it.
    parts: Arc<TalkParts>,
    /// `None` in a process that only reads chats.
    chats: Option<Arc<dyn Chat>>,
    /// `None` in a process that only reads rooms.
    rooms: Option<RoomService>,
    pub ids: Ids,
}

impl Talks {
    /// A service that reads talks and deletes people's data, but takes no lines.
    pub fn new(store: Arc<dyn TalkStore>, worlds: Worlds, parts: Arc<TalkParts>, ids: Ids) -> Self {
        Self {
            store,
            worlds,
            parts,
            chats: None,
            rooms: None,
            ids,
        }
    }

    /// Like [`Self::new`], with the store and the worlds of the process, and random ids.
    pub fn of_process(parts: Arc<TalkParts>) -> Self {
        Self::new(
            parts.store().clone(),
            parts.worlds().clone(),
            parts,
            Arc::new(random_id),
        )
    }

    /// Lets the service take lines in the kinds of talk that this process serves.
    #[must_use]
    pub fn serving(self, chats: Option<Arc<dyn Chat>>, rooms: Option<RoomService>) -> Self {
        Self {
            chats,
            rooms,
            ..self
        }
    }

    /// The person with this account, with the name that characters and other members may call them. They have the rights
    /// of the program that embeds this service, which a gateway narrows to those of their token.
    pub async fn visitor(&self, account: Uuid) -> TalkResult<Visitor> {
        let stored = self
            .store
            .account(AccountId(account))
            .await?
            .ok_or(TalkError::NoAccount)?;
        Ok(Visitor {
            account,
            username: stored.username.to_string(),
            name: stored.chosen_name(),
            may_edit: true,
            is_operator: false,
        })
    }

    /// The open or built-in world with this name, whoever may enter it.
    pub fn world(&self, name: &str) -> TalkResult<Arc<World>> {
        let world = self.world_of_talks(name)?;
        if world.is_closed() {
            return Err(self.missing_world(name));
        }
        Ok(world)
    }

    /// Like [`Self::world`], but also finds a closed world in which people go on talking with their own characters.
    pub fn world_of_talks(&self, name: &str) -> TalkResult<Arc<World>> {
        Slug::new(name)
            .ok()
            .and_then(|name| self.worlds.get(&name))
            .ok_or_else(|| self.missing_world(name))
    }

    fn missing_world(&self, name: &str) -> TalkError {
        let open = self.worlds.names();
        let running = Vec::from_iter(open.iter().map(Slug::as_str)).join(", ");
        match Slug::new(name) {
            Ok(name) if self.worlds.is_openable(&name) => TalkError::WorldNotOpen { name, running },
            _ => TalkError::UnknownWorld {
                name: error::excerpt(name),
                running,
            },
        }
    }

    /// What decides whether people may store more.
    pub fn storage(&self) -> &StorageQuota {
        &self.parts.storage
    }

    pub fn data_cache(&self) -> &DataCache {
        self.parts.data_cache()
    }

    /// Runs work that grows with an account's data as a [bulk job](crate::talk::bulk).
    async fn run_bulk<T: Send + 'static, Job>(
        &self,
        account: Uuid,
        job: impl FnOnce(Self) -> Job,
    ) -> TalkResult<T>
    where
        Job: Future<Output = TalkResult<T>> + Send + 'static,
    {
        self.parts.bulk.run(account, job(self.clone())).await
    }

    /// The one place that chooses who carries out a change to a talk.
    fn port(&self, kind: TalkKind) -> TalkResult<&dyn TalkPort> {
        Ok(match kind {
            TalkKind::Chat => &**self.chats()?,
            TalkKind::Room => self.rooms()?,
        })
    }

    fn chats(&self) -> TalkResult<&Arc<dyn Chat>> {
        self.chats.as_ref().ok_or(TalkError::NoChatsHere)
    }

    fn rooms(&self) -> TalkResult<&RoomService> {
        self.rooms.as_ref().ok_or(TalkError::NoRoomsHere)
    }
}
