//! The lines of talks as memory reads them, and their embeddings. Part of the store.
//!
//! Deleting a line or changing its text deletes its embeddings in the same transaction. A chat that becomes a room
//! keeps them.

use crate::error::PortResult;
use crate::memories::Acquaintance;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::room::RoomLine;
use parlor_model::{ConversationId, Slug};
use uuid::Uuid;

/// Which tables hold a talk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TalkTablesKind {
    Chats,
    Rooms,
}

/// How far a chat has come. Its lines are the same as long as this is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChatProgress {
    pub id: ConversationId,
    /// Greater for a chat that began later.
    pub number: u64,
    pub lines: u32,
    pub changes: u32,
    pub branched_from: Vec<ConversationId>,
}

/// The sums of [`ChatProgress`] over all chats of an acquaintance. They tell whether any has changed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ChatTotals {
    pub chats: u64,
    pub numbers: u64,
    pub lines: u64,
    pub changes: u64,
}

/// The lines of a talk whose order is greater than `after`, up to `through`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineRange {
    pub talk: ConversationId,
    pub after: u32,
    pub through: u32,
}

/// The embeddings of a line's passages, one after the other. Empty for a line that is not to be embedded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineEmbeddings {
    pub talk: ConversationId,
    pub order: u32,
    pub bytes: Vec<u8>,
}

#[async_trait]
#[delegable]
pub trait PastLines: Send + Sync {
    /// The `limit` chats that began last, the latest first, and with them the chat `also`, if it is theirs.
    async fn chat_progress(
        &self,
        of: &Acquaintance,
        limit: u32,
        also: Option<ConversationId>,
    ) -> PortResult<Vec<ChatProgress>>;

    async fn chat_totals(&self, of: &Acquaintance) -> PortResult<ChatTotals>;

    /// The lines in these ranges, range by range and oldest first: deleted ones too, without their other versions.
    async fn past_lines(
        &self,
        kind: TalkTablesKind,
        ranges: &[LineRange],
    ) -> PortResult<Vec<(ConversationId, RoomLine)>>;

    /// What this model has made of the lines in these ranges, in any order.
    async fn line_embeddings(
        &self,
        model: &str,
        ranges: &[LineRange],
    ) -> PortResult<Vec<LineEmbeddings>>;

    /// The next `limit` talks of a world in the order of their ids, each with how many of its lines this model has not
    /// embedded.
    async fn talks_to_embed(
        &self,
        kind: TalkTablesKind,
        world: &Slug,
        model: &str,
        after: ConversationId,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>>;

    /// The orders of the latest `limit` lines in a range that this model has not embedded, the latest first.
    async fn orders_to_embed(
        &self,
        kind: TalkTablesKind,
        range: LineRange,
        model: &str,
        limit: u32,
    ) -> PortResult<Vec<u32>>;

    /// Stores embeddings in place of any others, each with the revision of the line that it was made from. Leaves out
    /// those whose line is gone, has changed or is being changed. Returns how many it stored.
    async fn keep_embeddings(
        &self,
        kind: TalkTablesKind,
        model: &str,
        embeddings: &[(LineEmbeddings, u32)],
    ) -> PortResult<u32>;

    /// Takes or renews the lease on embedding a world's old lines. False if another holds it beyond `expired_before`.
    async fn lease_embedding(
        &self,
        world: &Slug,
        holder: Uuid,
        expired_before: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool>;
}
