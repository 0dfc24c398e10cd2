//! Whether somebody is connected to a chat. Part of the store.
//!
//! A chat is *active* while its lease runs, which the process that holds its connections renews. None of these calls
//! changes a room's revision, and none has an effect on a table.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::ConversationId;

#[async_trait]
#[delegable]
pub trait ChatLeases: Send + Sync {
    /// Makes these chats active until `lease_until`. `opened_at` is given for a new connection, and counts as an update.
    async fn lease_chats(
        &self,
        ids: &[ConversationId],
        opened_at: Option<DateTime<Utc>>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Closes a chat. Returns false if it was already closed or does not exist.
    async fn close_chat(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool>;

    /// Closes up to `limit` active chats whose lease ended before `now`. Returns how many.
    async fn close_ended_chats(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32>;
}
