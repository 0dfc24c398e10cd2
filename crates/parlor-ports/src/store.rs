//! The store port: everything that outlives a process. Conversations, messages, the outbox, and the log of changes
//! that live views follow.
//!
//! The traits are split by their users. [`StepStore`] is the workers' hot path, [`OutboxStore`] serves the relay,
//! [`ConversationStore`] readers, [`Changes`] the live view, and [`StoreAdmin`] and [`Inspection`] operators.
//! [`Recall`] finds old lines, [`PaceStore`] holds the pace that people set, [`Presence`] the running roles,
//! [`UsageStore`] language model usage, [`ApiKeys`] who may enter, [`Catalogue`] the characters added to a running
//! world, [`AccountStore`] people's accounts, [`Sessions`] their chats with characters, [`Companions`] the companions
//! they own, [`CompanionRunStore`] the runs in which those talk, [`TravelStore`] where everybody is, and
//! [`PersonExportStore`] the remaining data for a person's export. A store implements them all; [`Store`] combines
//! them.

mod views;

pub use self::views::{
    BotDirectoryStore, CompanionWorkStore, ExpiryStore, LineLogStore, PersonMemoryStore, PlotStore,
    TalkRecords, TalkStore, WorldFileStore,
};
pub use crate::bus::StoreIdentity;
pub use crate::scene::{SceneRecord, SceneRequest};

use crate::accounts::AccountStore;
use crate::archive::Archive;
use crate::belongings::PersonExportStore;
use crate::bus::DeadLetter;
use crate::care::CareStore;
use crate::catalogue::Catalogue;
use crate::check_ins::CheckIns;
use crate::companions::{CompanionRunStore, Companions, TopicStore};
use crate::directory::{BotActivity, Directory};
use crate::error::PortResult;
use crate::facts::FactStore;
use crate::feeds::{Feeds, FollowStore};
use crate::guests::Guests;
use crate::imports::ImportRecords;
use crate::inspect::Inspection;
use crate::invitations::Invitations;
use crate::issuers::IssuerStore;
use crate::keys::ApiKeys;
use crate::memories::Memories;
use crate::notebook::Notebooks;
use crate::pacing::PaceStore;
use crate::page::{Cursor, Page};
use crate::past_lines::PastLines;
use crate::personas::PersonaStore;
use crate::playthroughs::Playthroughs;
use crate::presence::Presence;
use crate::recall::Recall;
use crate::recaps::RecapStore;
use crate::retention::RetentionStore;
use crate::room_store::RoomStore;
use crate::server::{ServerReport, ServerWarning};
use crate::session_edits::SessionEdits;
use crate::sessions::{SessionAppends, Sessions};
use crate::store_size::{AccountSizes, SizeSamples, StoreSize};
use crate::talks::TalkReader;
use crate::travel::{TravelReports, TravelStore};
use crate::usage::UsageStore;
use crate::value_writes::ValueWrites;
use crate::webhooks::Webhooks;
use crate::witnesses::Witnesses;
use crate::world_records::WorldRecords;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::delegable;
use parlor_model::conversations::pace::Pace;
use parlor_model::{
    Conversation, ConversationId, ConversationKind, ConversationStatus, Effects, EventId, Message,
    MessageId, Move, OutboxRow, Slug,
};
use std::time::Duration;

/// The result of committing one step's effects.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CommitOutcome {
    Applied,
    /// The guard did not hold: the event was handled before, or the conversation was closed
    /// meanwhile. Nothing but `clears` was written.
    Stale,
}

/// The hot path.
#[async_trait]
#[delegable]
pub trait StepStore: Send + Sync {
    /// Loads scenes, one per request, in order; `None` for an unknown conversation. One query (or a fixed number of
    /// them) for the whole batch. Sees every commit that returned before.
    async fn scenes(&self, requests: &[SceneRequest]) -> PortResult<Vec<Option<SceneRecord>>>;

    /// Writes the effects of many steps in **one transaction**, in order, each under its guard
    /// ([`parlor_model::Guard`]), and returns the outcome of each. On disk when it returns. A message
    /// under [`parlor_model::Guard::Aside`] gets its `order` here (its envelopes, if any, are not
    /// changed). Every opening, closing and message is in the log of changes. Calling it again
    /// with the same effects writes nothing twice (they come back `Stale`). A step that
    /// [follows](Effects::follows) a stale one is stale too.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; either all of the batch or none of it was written.
    async fn commit(&self, steps: &[Effects]) -> PortResult<Vec<CommitOutcome>>;
}

/// Selects claimed rows that nobody is going to send.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AbandonedFilter {
    /// Claimed before this time, so the process that claimed them is gone.
    pub taken_before: DateTime<Utc>,
    /// And due before this time.
    pub due_before: DateTime<Utc>,
}

impl AbandonedFilter {
    /// Selects claimed rows that should have been sent more than `age` before `now`.
    pub fn older_than(age: Duration, now: DateTime<Utc>) -> Self {
        let before = TimeDelta::from_std(age)
            .ok()
            .and_then(|age| now.checked_sub_signed(age))
            .unwrap_or(DateTime::UNIX_EPOCH);
        Self {
            taken_before: before,
            due_before: before,
        }
    }
}

/// The outbox: what is to be sent. A row is either *claimed* (some process is sending it) or *parked*.
#[async_trait]
#[delegable]
pub trait OutboxStore: Send + Sync {
    /// Claims rows of `worlds`, oldest due first; concurrent callers never get the same row. Takes parked rows that
    /// are due at `now` and whose world is not paused and, if `abandoned` is given, claimed rows that match both of
    /// its times (their process is gone).
    async fn take_outbox(
        &self,
        worlds: &[Slug],
        now: DateTime<Utc>,
        abandoned: Option<AbandonedFilter>,
        limit: u32,
    ) -> PortResult<Vec<OutboxRow>>;

    /// Removes claimed rows. Unknown ids are not an error. A parked row stays, because its delivery was put back
    /// before the sender cleared it. This process never takes a row again that it has cleared; once it is gone, rows
    /// that were committed together with uncleared ones may be taken once more.
    async fn clear_outbox(&self, ids: &[EventId]) -> PortResult<()>;

    /// The number of rows, claimed and parked, for these worlds.
    async fn outbox_depth(&self, worlds: &[Slug]) -> PortResult<u64>;

    /// Stores a dead letter for a bus that stores nothing itself, and clears its outbox row. Repeating an id
    /// replaces the letter.
    async fn save_dead_letter(&self, letter: DeadLetter, row: Option<OutboxRow>) -> PortResult<()>;

    /// Up to `limit` dead letters of a world, oldest first.
    async fn dead_letters(&self, world: &Slug, limit: u32) -> PortResult<Vec<DeadLetter>>;

    /// Removes the dead letters with these ids (all of the world's if empty). With `replay`, those that have an
    /// outbox row are parked there again, due at `now`, in the same transaction; those without one (foreign
    /// messages) stay and are not counted. Returns how many were removed.
    async fn take_dead_letters(
        &self,
        world: &Slug,
        ids: &[String],
        replay: bool,
        now: DateTime<Utc>,
    ) -> PortResult<u64>;
}

/// How many conversations are scanned for one page when filtering by participant.
pub const CONVERSATIONS_SEARCHED: u32 = 10_000;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ConversationFilter {
    pub world: Option<Slug>,
    pub status: Option<ConversationStatus>,
    pub kind: Option<ConversationKind>,
    /// Side threads of this one.
    pub parent: Option<ConversationId>,
    /// Of one of these worlds.
    pub worlds: Option<Vec<Slug>>,
    /// With a participant of this display name.
    pub participant: Option<String>,
}

/// Where to continue reading the messages of a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageCursor {
    /// From its beginning.
    Start,
    /// After a page.
    Cursor(Cursor),
    /// After the line with this order (and everything stored before it).
    Order(u32),
    /// After this message; from the beginning when it is not in the conversation.
    Message(MessageId),
}

/// Reads conversations and their messages. No query waits for a writer.
#[async_trait]
#[delegable]
pub trait ConversationStore: Send + Sync {
    async fn conversation(&self, id: ConversationId) -> PortResult<Option<Conversation>>;

    /// Conversations, newest first. With a participant filter, at most [`CONVERSATIONS_SEARCHED`] are scanned, so a
    /// page may hold fewer than `limit`, or none, and still have a next cursor.
    async fn conversations(
        &self,
        filter: &ConversationFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Conversation>>;

    /// Messages of one conversation in the order they were stored, asides among them.
    async fn messages(
        &self,
        conversation: ConversationId,
        after: MessageCursor,
        limit: u32,
    ) -> PortResult<Page<Message>>;

    /// Messages of a world, newest first.
    async fn world_messages(
        &self,
        world: &Slug,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Message>>;
}

/// Something that happened, for live views.
#[derive(Debug, Clone, PartialEq)]
pub struct Change {
    /// Where it is in the log: later changes have greater cursors.
    pub cursor: Cursor,
    pub world: Slug,
    pub happening: Happening,
}

#[derive(Debug, Clone, PartialEq)]
pub enum Happening {
    /// Something was said.
    Message(Message),
    /// A conversation was opened; holds its state at that time.
    Opened(Conversation),
    /// A conversation was closed; holds its state at that time.
    Closed(Conversation),
    /// The world was paused (true) or resumed.
    Paused(bool),
    /// The world's pace was set.
    Paced(Pace),
    /// Characters set out or arrived, as [`Move::state`] says; holds the move's state at that time.
    Moved(Box<Move>),
}

impl Happening {
    /// The conversation it belongs to, if any.
    pub fn conversation(&self) -> Option<ConversationId> {
        match self {
            Self::Message(message) => Some(message.conversation_id),
            Self::Opened(conversation) | Self::Closed(conversation) => Some(conversation.id),
            Self::Paused(_) | Self::Paced(_) | Self::Moved(_) => None,
        }
    }
}

/// The log of changes.
#[async_trait]
#[delegable]
pub trait Changes: Send + Sync {
    /// Up to `limit` changes after `after`, in commit order and without gaps: a change that appears later never has
    /// a smaller cursor than one already returned, even with several writers.
    async fn changes(&self, after: Cursor, limit: u32) -> PortResult<Vec<Change>>;

    /// The cursor of the latest change, [`Cursor::START`] when there is none.
    async fn latest_change(&self) -> PortResult<Cursor>;

    /// A number that changes soon after this process commits something. Other processes' commits are found by
    /// polling [`Changes::changes`].
    fn commits(&self) -> tokio::sync::watch::Receiver<u64>;
}

/// Delays of live views that are longer than this are reported.
pub const LIVE_VIEW_PATIENCE: Duration = Duration::from_secs(10);

/// How long an idempotency key is remembered.
pub const IDEMPOTENCY_KEY_LIFETIME: TimeDelta = TimeDelta::days(1);

/// Administration of a store: its identity, migrations and health, and the commands of operators.
#[async_trait]
#[delegable]
pub trait StoreAdmin: Send + Sync {
    /// Signals that the process is about to end, so a store that delays writes to batch them stops doing so.
    fn hurry(&self) {}

    /// A display name: `sqlite`, `postgres`.
    fn name(&self) -> &'static str;

    /// True if several processes (or machines) can share it, so that roles can run separately.
    fn is_shared(&self) -> bool;

    /// True if lines are persisted. If not, active conversations and the latest changes exist only in one process's
    /// memory; word search finds nothing, and places, sessions and companions cannot work.
    fn keeps_lines(&self) -> bool {
        true
    }

    /// The identity of this store, which must already be migrated.
    async fn identity(&self) -> PortResult<StoreIdentity>;

    /// Names of the migrations that are not applied yet.
    ///
    /// # Errors
    /// Terminal if the schema is newer than this program.
    async fn pending_migrations(&self) -> PortResult<Vec<String>>;

    /// Applies the pending migrations. Safe to call from several processes at once.
    ///
    /// # Errors
    /// Terminal if the schema is newer than this program.
    async fn migrate(&self) -> PortResult<()>;

    /// Checks reachability with a cheap round trip.
    async fn ping(&self) -> PortResult<()>;

    /// A report on the server behind it.
    async fn server_report(&self) -> PortResult<ServerReport> {
        Ok(ServerReport::default())
    }

    /// How much space it uses, and how much is free.
    async fn size(&self) -> PortResult<StoreSize>;

    /// Makes all processes replan their statements for tables that were empty when last checked and have filled since.
    /// Cheap if there are none.
    async fn refresh_plans(&self) -> PortResult<()>;

    /// Reports what has been holding back a change from live views for longer than `patience`, if anything.
    async fn live_view_delay(&self, patience: Duration) -> PortResult<Option<ServerWarning>>;

    /// Closes a conversation, logs the change and returns the updated conversation. `None` if it is unknown; a
    /// closed one is left unchanged.
    async fn close_conversation(
        &self,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Conversation>>;

    /// Pauses or resumes a world and logs it if that is a change.
    async fn set_paused(&self, world: &Slug, is_paused: bool, now: DateTime<Utc>)
    -> PortResult<()>;

    /// Whether the world is paused; false for an unknown world.
    async fn is_paused(&self, world: &Slug) -> PortResult<bool>;

    /// Records that `key` was used for a request with this digest. Returns the digest it was first used with, which
    /// equals `digest` for a new key or a repeated request. Keys older than [`IDEMPOTENCY_KEY_LIFETIME`] are forgotten.
    async fn remember_key(&self, key: &str, digest: &str, now: DateTime<Utc>)
    -> PortResult<String>;

    /// Finishes pending writes and closes the store.
    async fn close(&self);
}

/// A whole store, for whoever assembles services. A service itself names only the trait or the view that it uses.
pub trait Store:
    StepStore
    + OutboxStore
    + ConversationStore
    + Changes
    + StoreAdmin
    + UsageStore
    + Recall
    + PaceStore
    + Presence
    + Inspection
    + ApiKeys
    + Catalogue
    + Companions
    + CompanionRunStore
    + TopicStore
    + AccountStore
    + Sessions
    + SessionAppends
    + SessionEdits
    + CareStore
    + Memories
    + PastLines
    + Notebooks
    + RecapStore
    + CheckIns
    + FactStore
    + PersonaStore
    + Playthroughs
    + ValueWrites
    + Invitations
    + Guests
    + Webhooks
    + TravelStore
    + TravelReports
    + Directory
    + BotActivity
    + Feeds
    + FollowStore
    + Archive
    + RetentionStore
    + SizeSamples
    + AccountSizes
    + ImportRecords
    + IssuerStore
    + PersonExportStore
    + RoomStore
    + TalkReader
    + Witnesses
    + WorldRecords
    + TalkStore
    + WorldFileStore
    + CompanionWorkStore
    + BotDirectoryStore
    + LineLogStore
{
}
