//! Which bots are in conversations, and which conversations have fallen silent.

use crate::codec;
use crate::decode::decode;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::{ConversationId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::directory::BotActivity;

/// The participants of the active conversations (status 0). Feeds (kind 4) are left out, since they keep nobody busy.
const BUSY: &str = "SELECT participants FROM conversations
     WHERE world = (SELECT id FROM worlds WHERE name = ?1) AND status = 0 AND kind <> 4";
/// The active conversations, except feeds, in which nothing was said from ?2 on. The latest message of a conversation
/// is the one with the greatest `seq`.
const SILENT: &str = "SELECT c.id FROM conversations c
     WHERE c.world = (SELECT id FROM worlds WHERE name = ?1) AND c.status = 0 AND c.kind <> 4
       AND c.created_at < ?2
       AND ifnull((SELECT m.created_at FROM messages m WHERE m.conversation = c.seq
                   ORDER BY m.seq DESC LIMIT 1), 0) < ?2
     ORDER BY c.seq LIMIT ?3";

#[async_trait]
impl BotActivity for SqliteStore {
    async fn busy(&self, world: &Slug) -> PortResult<HashMap<Name, u32>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.busy(world));
        }
        let world = world.clone();
        self.read("count each character's conversations", move |conn| {
            let mut list = conn.prepare_cached(BUSY)?;
            let mut rows = list.query(params![world])?;
            let mut busy: HashMap<Name, u32> = HashMap::default();
            while let Some(row) = rows.next()? {
                let participants = codec::names(row, 0)?;
                for name in participants {
                    *busy.entry(name).or_default() += 1;
                }
            }
            Ok(busy)
        })
        .await
    }

    async fn silent(
        &self,
        world: &Slug,
        before: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ConversationId>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.silent(world, before, limit));
        }
        let world = world.clone();
        self.read("list silent conversations", move |conn| {
            conn.rows(SILENT, params![world, before, limit], decode)
        })
        .await
    }
}
