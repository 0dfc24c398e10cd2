//! The lines of talks as memory reads them, and their embeddings. Part of the store.
//!
//! Deleting a line or changing its text deletes its embeddings in the same transaction. A chat that becomes a room
//! keeps them.

use crate::error::PortResult;
use crate::memories::Acquaintance;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, Slug, TalkKind};
use uuid::Uuid;

/// The state of a chat. As long as it is unchanged, so are the chat's lines.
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

/// The concatenated embeddings of a line's passages. Empty for a line that should not be embedded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineEmbeddings {
    pub talk: ConversationId,
    pub order: u32,
    pub bytes: Vec<u8>,
}

#[async_trait]
#[delegable]
pub trait PastLines: Send + Sync {
    /// The `limit` most recently begun chats, newest first, plus the chat `also` if it belongs to this acquaintance.
    async fn chat_progress(
        &self,
        of: &Acquaintance,
        limit: u32,
        also: Option<ConversationId>,
    ) -> PortResult<Vec<ChatProgress>>;

    async fn chat_totals(&self, of: &Acquaintance) -> PortResult<ChatTotals>;

    /// The lines in these ranges, range by range and oldest first. Includes deleted lines, but not a line's other
    /// versions.
    async fn past_lines(
        &self,
        kind: TalkKind,
        ranges: &[LineRange],
    ) -> PortResult<Vec<(ConversationId, TalkLine)>>;

    /// At least as many bytes as the texts of those lines have.
    async fn past_bytes(&self, kind: TalkKind, ranges: &[LineRange]) -> PortResult<u64>;

    /// True if a line was said at `since` or later in one of the chats besides `except`. A chat that is as it was imported
    /// doesn't count.
    async fn has_chatted_since(
        &self,
        of: &Acquaintance,
        since: DateTime<Utc>,
        except: ConversationId,
    ) -> PortResult<bool>;

    /// This model's embeddings of the lines in these ranges, in any order.
    async fn line_embeddings(
        &self,
        model: &str,
        ranges: &[LineRange],
    ) -> PortResult<Vec<LineEmbeddings>>;

    /// The next `limit` talks of a world in the order of their ids, each with how many of its lines this model has not
    /// embedded.
    async fn talks_to_embed(
        &self,
        kind: TalkKind,
        world: &Slug,
        model: &str,
        after: ConversationId,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>>;

    /// The orders of the latest `limit` lines in a range that this model has not embedded, the latest first.
    async fn orders_to_embed(
        &self,
        kind: TalkKind,
        range: LineRange,
        model: &str,
        limit: u32,
    ) -> PortResult<Vec<u32>>;

    /// Stores embeddings, replacing any existing ones. Each comes with the revision of the line that it was made from,
    /// and is skipped if that line is gone, has changed or is being changed. Returns how many were stored.
    async fn save_embeddings(
        &self,
        kind: TalkKind,
        model: &str,
        embeddings: &[(LineEmbeddings, u32)],
    ) -> PortResult<u32>;

    /// Takes or renews the lease for embedding a world's old lines. Returns false if another holder's lease lasts
    /// beyond `expired_before`.
    async fn lease_embedding(
        &self,
        world: &Slug,
        holder: Uuid,
        expired_before: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool>;
}
