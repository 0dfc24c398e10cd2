//! What characters remember of people.

use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, SessionLine, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, Memories, PAST_CHARS_MAX, PersonMemory};
use uuid::Uuid;

const LIST: &str =
    "SELECT owner, world, character, notes, since, summary, through, pinned, pinned_for,
     revision FROM memories WHERE owner = ?1 AND (?2 IS NULL OR (world = ?2 AND character = ?3))
     ORDER BY world, character";
const KEEP: &str = "INSERT INTO memories
     SELECT id, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10 + 1 FROM accounts WHERE id = ?1
     ON CONFLICT (owner, world, character) DO UPDATE
     SET notes = ?4, since = ?5, summary = ?6, through = ?7, pinned = ?8, pinned_for = ?9, revision = ?10 + 1
     WHERE revision = ?10";
const PAST: &str = "SELECT l.id, l.ord, l.role, substr(l.text, 1, ?6), l.fallback, l.at, NULL, s.id
     FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq
     WHERE s.owner = ?1 AND s.world = ?2 AND s.character = ?3 AND l.at > ?4 AND l.text <> ''
     ORDER BY l.at DESC, s.seq DESC, l.ord DESC LIMIT ?5";

decode_fields! {
    Acquaintance: owner, world, character;
    PersonMemory: notes, since, summary, through, pinned, pinned_for, revision;
}

#[async_trait]
impl Memories for SqliteStore {
    async fn memories(
        &self,
        owner: Uuid,
        with: Option<(&Slug, &Slug)>,
    ) -> PortResult<Vec<(Acquaintance, PersonMemory)>> {
        let (world, character) = with.unzip();
        let list = query!(LIST, owner, world.cloned(), character.cloned());
        self.rows("read characters' memories of a person", list, decode)
            .await
    }

    async fn keep_memory(
        &self,
        of: &Acquaintance,
        memory: &PersonMemory,
        erase: bool,
    ) -> PortResult<bool> {
        let (of, memory) = (of.clone(), memory.clone());
        self.write("store a character's memory of a person", move |tx| {
            let values = params![
                of.owner,
                of.world,
                of.character,
                memory.notes,
                memory.since,
                memory.summary,
                memory.through,
                memory.pinned,
                memory.pinned_for,
                memory.revision,
            ];
            let kept = tx.run(KEEP, values)?;
            if erase {
                tx.erase();
            }
            Ok(kept > 0)
        })
        .await
    }

    async fn past_lines(
        &self,
        of: &Acquaintance,
        since: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, SessionLine)>> {
        let past = query!(
            PAST,
            of.owner,
            of.world,
            of.character,
            since,
            limit,
            PAST_CHARS_MAX
        );
        let lines: Vec<(SessionLine, ConversationId)> = self
            .rows("read somebody's past talks", past, decode)
            .await?;
        let oldest_first = lines.into_iter().rev();
        Ok(oldest_first.map(|(line, id)| (id, line)).collect())
    }
}
