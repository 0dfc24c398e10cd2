//! Message audiences, and people's private conversations.

use crate::codec;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use parlor_model::{ConversationId, MessageId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::witnesses::{PrivateSearch, Witnesses};
use std::collections::HashMap;

const AUDIENCES: &str = "SELECT id, audience FROM messages WHERE conversation = (SELECT seq FROM conversations WHERE id = ?1)";
const TALKS: &str = "SELECT id, updated_at FROM sessions WHERE world = ?1 AND lines > 0
     UNION ALL SELECT id, updated_at FROM rooms WHERE world = ?1 ORDER BY 2 DESC LIMIT ?2";
const SEARCHES: &str =
    "SELECT at, searcher, world FROM private_searches ORDER BY rowid DESC LIMIT ?1";

#[async_trait]
impl Witnesses for SqliteStore {
    async fn audiences(
        &self,
        conversation: ConversationId,
    ) -> PortResult<HashMap<MessageId, Vec<Name>>> {
        self.read("read who heard what", move |conn| {
            let found = conn.rows(AUDIENCES, params![conversation], |row| {
                Ok((MessageId(codec::uuid(row, 0)?), codec::names(row, 1)?))
            })?;
            Ok(found.into_iter().collect())
        })
        .await
    }

    async fn private_talks(&self, world: &Slug, limit: u32) -> PortResult<Vec<ConversationId>> {
        let world = world.clone();
        self.read("list people's talks", move |conn| {
            conn.rows(TALKS, params![world, limit], |row| {
                codec::uuid(row, 0).map(ConversationId)
            })
        })
        .await
    }

    async fn note_private_search(&self, search: &PrivateSearch) -> PortResult<()> {
        let search = search.clone();
        self.write("note a search in people's talks", move |tx| {
            let values = params![search.at, search.searcher, search.world];
            tx.run("INSERT INTO private_searches VALUES (?1, ?2, ?3)", values)?;
            Ok(())
        })
        .await
    }

    async fn private_searches(&self, limit: u32) -> PortResult<Vec<PrivateSearch>> {
        self.read("list searches in people's talks", move |conn| {
            conn.rows(SEARCHES, [limit], |row| {
                Ok(PrivateSearch {
                    at: codec::time(row, 0)?,
                    searcher: row.get(1)?,
                    world: codec::slug(row, 2)?,
                })
            })
        })
        .await
    }
}
