//! What characters remember of people.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, SessionLine, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, Memories, PAST_CHARS_MAX, PersonMemory};
use uuid::Uuid;

const LIST_SQL: &str = "
SELECT owner, world, character, notes, since, summary, through, pinned, pinned_for, revision FROM memories
WHERE owner = $1 AND ($2::text IS NULL OR (world = $2 AND character = $3)) ORDER BY world, character";
const KEEP_SQL: &str = "
INSERT INTO memories AS m (owner, world, character, notes, since, summary, through, pinned, pinned_for, revision)
SELECT id, $2, $3, $4, $5, $6, $7, $8, $9, $10 + 1 FROM accounts WHERE id = $1 FOR KEY SHARE
ON CONFLICT (owner, world, character) DO UPDATE
SET notes = $4, since = $5, summary = $6, through = $7, pinned = $8, pinned_for = $9, revision = $10 + 1
WHERE m.revision = $10";
const PAST_SQL: &str = "
SELECT l.session_id, l.id, l.line_order, l.role, left(l.content, $6), l.fallback, l.created_at, NULL::jsonb
FROM sessions s JOIN session_lines l ON l.session_id = s.id
WHERE s.owner = $1 AND s.world = $2 AND s.character = $3 AND l.created_at > $4 AND l.content <> ''
ORDER BY l.created_at DESC, s.place DESC, l.line_order DESC LIMIT $5";

decode_fields! {
    Acquaintance: owner, world, character;
    PersonMemory: notes, since, summary, through, pinned, pinned_for, revision;
}

#[async_trait]
impl Memories for PostgresStore {
    async fn memories(
        &self,
        owner: Uuid,
        with: Option<(&Slug, &Slug)>,
    ) -> PortResult<Vec<(Acquaintance, PersonMemory)>> {
        let (world, character) = with.unzip();
        let list = query!(LIST_SQL, owner, world, character);
        self.rows("can't read characters' memories of a person", list, decode)
            .await
    }

    async fn keep_memory(
        &self,
        of: &Acquaintance,
        memory: &PersonMemory,
        _erase: bool,
    ) -> PortResult<bool> {
        let keep = query!(
            KEEP_SQL,
            of.owner,
            &of.world,
            &of.character,
            &memory.notes,
            memory.since,
            &memory.summary,
            memory.through,
            &memory.pinned,
            &memory.pinned_for,
            memory.revision,
        );
        self.changed("can't store a character's memory of a person", keep)
            .await
    }

    async fn past_lines(
        &self,
        of: &Acquaintance,
        since: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, SessionLine)>> {
        let past = query!(PAST_SQL, of.owner, &of.world, &of.character, since, limit);
        let past = past.bind(PAST_CHARS_MAX.cast_signed());
        let mut lines = self
            .rows("can't read somebody's past talks", past, decode)
            .await?;
        lines.reverse();
        Ok(lines)
    }
}
