//! Message audiences, and people's private conversations.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::{ConversationId, MessageId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::witnesses::{PrivateSearch, Witnesses};
use std::collections::HashMap;

decode_fields! {
    PrivateSearch: at, searcher, world;
}

statements! {
    /// The times tell PostgreSQL which partitions to read.
    AUDIENCES = "SELECT id, audience FROM messages WHERE conversation_id = $1
        AND created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
        AND created_at <= (SELECT messages_until FROM conversations WHERE id = $1)"
        => sqlite: "SELECT id, audience FROM messages WHERE conversation = (SELECT seq FROM conversations WHERE id = $1)";
    TALKS = "SELECT id, updated_at FROM sessions WHERE world = $1 AND lines > 0
        UNION ALL SELECT id, updated_at FROM rooms WHERE world = $1 ORDER BY 2 DESC LIMIT $2";
    NOTE = "INSERT INTO private_searches (at, searcher, world) VALUES ($1, $2, $3)";
    SEARCHES = "SELECT at, searcher, world FROM private_searches ORDER BY {at|rowid} DESC LIMIT $1";
}

#[async_trait]
impl Witnesses for dyn Database {
    async fn audiences(
        &self,
        conversation: ConversationId,
    ) -> PortResult<HashMap<MessageId, Vec<Name>>> {
        let list = query!(AUDIENCES, conversation);
        let audiences: Vec<(MessageId, Vec<Name>)> = self.rows("read who heard what", list).await?;
        Ok(audiences.into_iter().collect())
    }

    async fn private_talks(&self, world: &Slug, limit: u32) -> PortResult<Vec<ConversationId>> {
        let list = query!(TALKS, world, limit);
        self.rows("list private conversations", list).await
    }

    async fn note_private_search(&self, search: &PrivateSearch) -> PortResult<()> {
        let note = query!(NOTE, search.at, search.searcher, search.world);
        self.execute("record a private search", note).await
    }

    async fn private_searches(&self, limit: u32) -> PortResult<Vec<PrivateSearch>> {
        let list = query!(SEARCHES, limit);
        self.rows("list private searches", list).await
    }
}
