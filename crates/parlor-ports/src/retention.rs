//! What retention needs from a store: the rules in force, the last use of people's data, and what has been removed.

use crate::archive::{HistoryKind, Month};
use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::retention::RetentionState;
use parlor_model::{ConversationId, Slug};
use uuid::Uuid;

/// How many items of one world, kind and month have been removed from the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RemovedMonth {
    pub month: Month,
    pub removed: u64,
    /// How many of the removed items are in archives. The others have expired.
    pub archived: u64,
}

/// A chat or a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct IdleTalk {
    pub id: ConversationId,
    pub owner: Uuid,
}

/// What a person has used.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum UsedThing {
    Talk(ConversationId),
    /// Any of their notebooks in this world.
    Notebook(Slug),
    /// The cookie of a guest, with any request.
    GuestCookie,
}

#[async_trait]
#[delegable]
pub trait RetentionStore: Send + Sync {
    /// True if the store was made by a version that kept everything.
    async fn predates_retention(&self) -> PortResult<bool>;

    /// The state and its revision, which is 0 until one has been stored.
    async fn retention_state(&self) -> PortResult<(RetentionState, u64)>;

    /// Replaces the state of this revision. Returns false if another process has replaced it first.
    async fn replace_retention_state(
        &self,
        revision: u64,
        state: &RetentionState,
    ) -> PortResult<bool>;

    /// The counts of removed items for each month, oldest first.
    async fn removed_months(
        &self,
        world: &Slug,
        kind: HistoryKind,
    ) -> PortResult<Vec<RemovedMonth>>;

    /// The world and month of a conversation or post that is in an archive.
    async fn archived_in(&self, id: Uuid) -> PortResult<Option<(Slug, Month)>>;

    /// How many times the store has been moved between SQLite and PostgreSQL.
    async fn store_moves(&self) -> PortResult<u32>;

    /// Records a use, unless it is of a talk in which the person has no part. A last use never moves backwards, and is
    /// never earlier than the last trusted time of the [`RetentionState`], even if `now` is.
    async fn record_use(
        &self,
        account: Uuid,
        thing: &UsedThing,
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Closed chats that nobody has used since `before`, ordered by id and starting after `after`.
    async fn idle_chats(
        &self,
        before: DateTime<Utc>,
        after: Uuid,
        limit: u32,
    ) -> PortResult<Vec<IdleTalk>>;

    /// Like [`Self::idle_chats`] for rooms, whether or not somebody is connected.
    async fn idle_rooms(
        &self,
        before: DateTime<Utc>,
        after: Uuid,
        limit: u32,
    ) -> PortResult<Vec<IdleTalk>>;

    /// True if [`Self::idle_chats`] or [`Self::idle_rooms`] would still return this talk.
    async fn is_idle(&self, talk: ConversationId, before: DateTime<Utc>) -> PortResult<bool>;

    /// The processes that are known to have held connections to rooms at or after `since`.
    async fn room_hosts_since(&self, since: DateTime<Utc>) -> PortResult<Vec<Uuid>>;

    /// Counts the notebook entries older than `before` whose person has used nothing in that world since then.
    async fn count_idle_notebook_entries(&self, before: DateTime<Utc>) -> PortResult<u64>;

    /// Deletes up to `limit` of those entries and up to `limit` memories, and returns the total. They are kept while
    /// their person has a talk or a line in that world, because they also record what has been forgotten.
    async fn expire_notebooks(&self, before: DateTime<Utc>, limit: u32) -> PortResult<u64>;
}
