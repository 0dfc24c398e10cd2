//! Whether somebody is connected to a chat. A trigger tells webhooks when one ends.

use crate::database::Database;
use crate::parameter::each;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_ports::chat_leases::ChatLeases;

/// The condition of the index `rooms_active`.
const IS_ACTIVE: &str = "character IS NOT NULL AND ended_at IS NULL";

statements! {
    /// Locks in id order, like every statement that locks several rooms.
    LEASE = "UPDATE rooms SET ended_at = NULL, lease_until = $3, updated_at = greatest(updated_at, coalesce($2, updated_at))
        WHERE character IS NOT NULL
            AND id = {ANY (ARRAY(SELECT id FROM rooms WHERE id = ANY ($1) ORDER BY id FOR NO KEY UPDATE))|$1}";
    CLOSE = "UPDATE rooms SET ended_at = $2, updated_at = greatest(updated_at, $2) WHERE id = $1 AND", IS_ACTIVE;
    /// Closes up to $2 chats whose lease ended before $1.
    CLOSE_ENDED = "WITH ended AS (SELECT id FROM rooms WHERE", IS_ACTIVE, "AND lease_until < $1
            LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED)
        UPDATE rooms SET ended_at = $1, updated_at = greatest(updated_at, $1)
        WHERE id {= ANY (ARRAY|IN} (SELECT id FROM ended){)|}";
}

#[async_trait]
impl ChatLeases for dyn Database {
    async fn lease_chats(
        &self,
        ids: &[ConversationId],
        opened_at: Option<DateTime<Utc>>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<()> {
        let lease = query!(LEASE, each(ids), opened_at, lease_until);

        self.execute("renew the leases of chats", lease).await
    }

    async fn close_chat(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool> {
        self.changed_any_row("close a chat", query!(CLOSE, id, now))
            .await
    }

    async fn close_ended_chats(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32> {
        let close = query!(CLOSE_ENDED, now, limit);
        let closed = self.count_changed("close chats", close).await?;

        Ok(u32::try_from(closed).unwrap_or(u32::MAX))
    }
}
