//! Message audiences, and people's private conversations.

use crate::parameter::query;
use crate::row::{names, slug};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::{ConversationId, MessageId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::witnesses::{PrivateSearch, Witnesses};
use sqlx::Row;
use sqlx::postgres::PgRow;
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

#[async_trait]
impl Witnesses for PostgresStore {
    async fn audiences(
        &self,
        conversation: ConversationId,
    ) -> PortResult<HashMap<MessageId, Vec<Name>>> {
        let list = query!(AUDIENCES_SQL, conversation);
        let audience = |row: &PgRow| Ok((MessageId(row.try_get(0)?), names(row, 1)?));
        let found = self
            .rows("can't read who heard what", list, audience)
            .await?;
        Ok(found.into_iter().collect())
    }

    async fn private_talks(&self, world: &Slug, limit: u32) -> PortResult<Vec<ConversationId>> {
        let list = query!(TALKS_SQL, world, limit);
        self.rows("can't list people's talks", list, |row| {
            row.try_get(0).map(ConversationId)
        })
        .await
    }

    async fn note_private_search(&self, search: &PrivateSearch) -> PortResult<()> {
        let note = query!(NOTE_SQL, search.at, &search.searcher, &search.world);
        self.execute("can't note a search in people's talks", note)
            .await
    }

    async fn private_searches(&self, limit: u32) -> PortResult<Vec<PrivateSearch>> {
        let list = query!(SEARCHES_SQL, limit);
        let search = |row: &PgRow| {
            Ok(PrivateSearch {
                at: row.try_get(0)?,
                searcher: row.try_get(1)?,
                world: slug(row.try_get(2)?)?,
            })
        };
        self.rows("can't list searches in people's talks", list, search)
            .await
    }
}
