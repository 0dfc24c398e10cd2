//! Message audiences, and people's private conversations.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::{ConversationId, MessageId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::witnesses::{PrivateSearch, Witnesses};
use std::collections::HashMap;

const AUDIENCES_SQL: &str = "
SELECT id, audience FROM messages WHERE conversation_id = $1
    AND created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
    AND created_at <= (SELECT messages_until FROM conversations WHERE id = $1)";
const TALKS_SQL: &str = "
SELECT id, updated_at FROM sessions WHERE world = $1 AND lines > 0
UNION ALL SELECT id, updated_at FROM rooms WHERE world = $1 ORDER BY 2 DESC LIMIT $2";
const NOTE_SQL: &str = "INSERT INTO private_searches (at, searcher, world) VALUES ($1, $2, $3)";
const SEARCHES_SQL: &str =
    "SELECT at, searcher, world FROM private_searches ORDER BY at DESC LIMIT $1";

decode_fields! {
    PrivateSearch: at, searcher, world;
}

#[async_trait]
impl Witnesses for PostgresStore {
    async fn audiences(
        &self,
        conversation: ConversationId,
    ) -> PortResult<HashMap<MessageId, Vec<Name>>> {
        let list = query!(AUDIENCES_SQL, conversation);
        let found: Vec<(MessageId, Vec<Name>)> =
            self.rows("can't read who heard what", list, decode).await?;
        Ok(found.into_iter().collect())
    }

    async fn private_talks(&self, world: &Slug, limit: u32) -> PortResult<Vec<ConversationId>> {
        let list = query!(TALKS_SQL, world, limit);
        self.rows("can't list private conversations", list, decode)
            .await
    }

    async fn note_private_search(&self, search: &PrivateSearch) -> PortResult<()> {
        let note = query!(NOTE_SQL, search.at, &search.searcher, &search.world);
        self.execute("can't record a private search", note).await
    }

    async fn private_searches(&self, limit: u32) -> PortResult<Vec<PrivateSearch>> {
        let list = query!(SEARCHES_SQL, limit);
        self.rows("can't list private searches", list, decode).await
    }
}
