//! Each person's current stretch of care ([`parlor_model::talks::care`]). Part of the store.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::ConversationId;
use parlor_model::talks::care::CareStretch;
use uuid::Uuid;

/// How many of a talk's latest lines are searched for the beginning of a sentence.
pub const SENTENCE_LINES_MAX: u32 = 8;

/// The context in which a person's next line is assessed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CareContext {
    /// The person's stretch of care, which may have expired.
    pub stretch: Option<CareStretch>,
    /// What they said among the talk's latest [`SENTENCE_LINES_MAX`] lines, newest first.
    pub earlier_lines: Vec<String>,
    /// For a chat: its current [`parlor_model::talks::talk::TalkOptions::is_story`], which any process may have changed.
    pub is_story: Option<bool>,
}

/// Stores each person's stretch of care.
#[async_trait]
#[delegable]
pub trait CareStore: Send + Sync {
    /// Reads the context of a person's next line. `talk` is a room, or one of their chats.
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext>;

    /// Reads the contexts of several accounts and talks in one query, and returns them in the same order.
    async fn care_contexts(&self, of: &[(Uuid, ConversationId)]) -> PortResult<Vec<CareContext>>;

    /// Replaces or ends a person's stretch, and removes all stretches that expired before `now`. The change is on disk
    /// when this returns.
    async fn save_stretch(
        &self,
        account: Uuid,
        stretch: Option<&CareStretch>,
        now: DateTime<Utc>,
    ) -> PortResult<()>;
}
