//! What the question "who knows it?" needs of the store, beside lines and their words.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, MessageId, Name, Slug};
use std::collections::HashMap;

/// A search in what people said, as it is kept. Its words are not: they may be a person's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PrivateSearch {
    /// When.
    pub at: DateTime<Utc>,
    /// Who asked: the id of an account, or the command.
    pub searcher: String,
    /// In which world.
    pub world: Slug,
}

/// Audiences, and the talks of people.
#[async_trait]
pub trait Witnesses: Send + Sync {
    /// Who said, heard or overheard each message of a conversation.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn audiences(
        &self,
        conversation: ConversationId,
    ) -> PortResult<HashMap<MessageId, Vec<Name>>>;

    /// The sessions and rooms of a world, where something was said last first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn private_talks(&self, world: &Slug, limit: u32) -> PortResult<Vec<ConversationId>>;

    /// Keeps that somebody searched them.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn note_private_search(&self, search: &PrivateSearch) -> PortResult<()>;

    /// Those searches, newest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn private_searches(&self, limit: u32) -> PortResult<Vec<PrivateSearch>>;
}
