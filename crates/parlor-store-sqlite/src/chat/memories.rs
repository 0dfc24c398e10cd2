//! What characters remember of people.

use super::sessions::line;
use crate::codec;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, SessionLine, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, Memories, PAST_CHARS_MAX, PersonMemory};
use rusqlite::Row;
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

#[async_trait]
impl Memories for SqliteStore {
    async fn memories(
        &self,
        owner: Uuid,
        with: Option<(&Slug, &Slug)>,
    ) -> PortResult<Vec<(Acquaintance, PersonMemory)>> {
        let with = with.map(|(world, character)| (world.to_string(), character.to_string()));
        let (world, character) = with.unzip();
        self.read("read what is remembered of somebody", move |conn| {
            conn.rows(LIST, params![owner, world, character], |row| {
                let memory = PersonMemory {
                    notes: row.get(3)?,
                    since: codec::time(row, 4)?,
                    summary: row.get(5)?,
                    through: codec::time(row, 6)?,
                    pinned: row.get(7)?,
                    pinned_for: row.get(8)?,
                    revision: row.get(9)?,
                };
                Ok((acquaintance(row)?, memory))
            })
        })
        .await
    }

    async fn keep_memory(
        &self,
        of: &Acquaintance,
        memory: &PersonMemory,
        erase: bool,
    ) -> PortResult<bool> {
        let (of, memory) = (of.clone(), memory.clone());
        self.write("keep what is remembered of somebody", move |tx| {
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
        let of = of.clone();
        self.read("read somebody's past talks", move |conn| {
            let values = params![
                of.owner,
                of.world,
                of.character,
                since,
                limit,
                PAST_CHARS_MAX,
            ];
            let mut lines = conn.rows(PAST, values, |row| {
                Ok((ConversationId(codec::uuid(row, 7)?), line(row)?))
            })?;
            lines.reverse();
            Ok(lines)
        })
        .await
    }
}

/// Reads an acquaintance from a row that begins with owner, world and character.
pub(super) fn acquaintance(row: &Row<'_>) -> rusqlite::Result<Acquaintance> {
    Ok(Acquaintance {
        owner: codec::uuid(row, 0)?,
        world: codec::slug(row, 1)?,
        character: codec::slug(row, 2)?,
    })
}
