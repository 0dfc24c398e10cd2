//! Which bots are in conversations, and which conversations have fallen silent.

use crate::decode::decode;
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::{ConversationId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::directory::BotActivity;

/// A feed doesn't count as keeping anybody busy.
const BUSY_SQL: &str = "
SELECT who, count(*) FROM conversations c, unnest(c.participants) AS who
WHERE c.world = $1 AND c.status = 'ACTIVE' AND c.kind <> 'feed' GROUP BY who";
/// $1 world, $2 before, $3 limit.
const SILENT_SQL: &str = "
SELECT c.id FROM conversations c
WHERE c.world = $1 AND c.status = 'ACTIVE' AND c.kind <> 'feed' AND c.created_at < $2
  AND NOT EXISTS (SELECT 1 FROM messages m
                  WHERE m.conversation_id = c.id AND m.position = c.message_count
                    AND m.created_at >= $2)
ORDER BY c.seq LIMIT $3";

#[async_trait]
impl BotActivity for PostgresStore {
    async fn busy(&self, world: &Slug) -> PortResult<HashMap<Name, u32>> {
        let count = query!(BUSY_SQL, world);
        let counted: Vec<(Name, u32)> = self
            .rows("can't count each character's conversations", count, decode)
            .await?;
        Ok(counted.into_iter().collect())
    }

    async fn silent(
        &self,
        world: &Slug,
        before: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ConversationId>> {
        let list = query!(SILENT_SQL, world, before, limit);
        self.rows("can't list silent conversations", list, decode)
            .await
    }
}
