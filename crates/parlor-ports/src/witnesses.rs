//! Store queries for the question "who knows it?", beyond lines and their text.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::{ConversationId, MessageId, Name, Slug};
use std::collections::HashMap;

/// The record of a search through what people said. The search terms are not stored: they may be a person's words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PrivateSearch {
    pub at: DateTime<Utc>,
    /// Who searched: an account id, or the command.
    pub searcher: String,
    pub world: Slug,
}

/// Message audiences, and people's private conversations.
#[async_trait]
#[delegable]
pub trait Witnesses: Send + Sync {
    /// Who said, heard or overheard each message of a conversation.
    async fn audiences(
        &self,
        conversation: ConversationId,
    ) -> PortResult<HashMap<MessageId, Vec<Name>>>;

    /// The sessions and rooms of a world, most recently active first.
    async fn private_talks(&self, world: &Slug, limit: u32) -> PortResult<Vec<ConversationId>>;

    /// Records that somebody searched the private conversations.
    async fn note_private_search(&self, search: &PrivateSearch) -> PortResult<()>;

    /// The recorded searches, newest first.
    async fn private_searches(&self, limit: u32) -> PortResult<Vec<PrivateSearch>>;
}
