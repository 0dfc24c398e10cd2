//! What characters remember of people.

use crate::codec::to_json;
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{RoomCharacter, RoomLine};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, HeardLineFilter, Memories, PersonMemory};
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
const SINCE: &str =
    "SELECT owner, since FROM memories WHERE owner = ?1 AND world = ?2 AND character = ?3";
const ZONE: &str = "SELECT ifnull((SELECT zone FROM person_zones WHERE account = ?1),
     (SELECT allowed ->> 'zone' FROM check_ins WHERE owner = ?1 LIMIT 1))";
const SET_ZONE: &str =
    "INSERT OR REPLACE INTO person_zones SELECT id, ?2 FROM accounts WHERE id = ?1";
const CLEAR_ZONE: &str = "DELETE FROM person_zones WHERE account = ?1";
const SHARED_ROOMS: &str = "SELECT r.id, r.revision FROM room_members AS m JOIN rooms AS r ON r.seq = m.room
     WHERE m.account = ?1 AND m.member ->> 'standing' IN ('seated', 'away') AND r.world = ?2
     AND EXISTS (SELECT 1 FROM room_members WHERE room = r.seq AND member ->> '$.character.slug' = ?3)
     ORDER BY r.updated_at DESC, r.seq DESC LIMIT ?4";
const ROOM_CHARACTERS: &str = "SELECT DISTINCT r.world, c.member ->> '$.character.slug',
     unhex(c.member ->> '$.character.companion', '-')
     FROM room_members AS m JOIN rooms AS r ON r.seq = m.room JOIN room_members AS c ON c.room = m.room
     WHERE m.account = ?1 AND c.member ->> 'character' IS NOT NULL";
/// Walks the index of the room backwards, so a line is loaded only when it is asked for.
const HEARD: &str = "SELECT json_remove(line, '$.changes.versions') FROM room_lines
     WHERE room = (SELECT seq FROM rooms WHERE id = ?1) AND ord < ?2 AND instr(audience, ?3) > 0
     AND CASE WHEN is_gossip THEN line ->> 'account' IN (SELECT value FROM json_each(?5))
         ELSE NOT EXISTS (SELECT 1 FROM json_each(?4) WHERE instr(audience, ' ' || value || ' ') = 0) END
     ORDER BY ord DESC LIMIT ?6";

decode_fields! {
    Acquaintance: owner, world, character;
    RoomCharacter: slug, companion;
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

    async fn forgotten_until(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, DateTime<Utc>)>> {
        let world = world.clone();
        let character = character.clone();
        let people = people.to_vec();
        self.read("read what a character has forgotten", move |conn| {
            let mut found = Vec::new();
            for person in &people {
                let values = params![person, world, character];
                found.extend(conn.row(SINCE, values, decode::<(Uuid, DateTime<Utc>)>)?);
            }
            Ok(found)
        })
        .await
    }

    async fn zone(&self, person: Uuid) -> PortResult<Option<String>> {
        let found = self.row("read somebody's time zone", query!(ZONE, person), decode);
        Ok(found.await?.flatten())
    }

    async fn set_zone(&self, person: Uuid, zone: Option<&str>) -> PortResult<()> {
        let change = match zone {
            Some(zone) => query!(SET_ZONE, person, zone),
            None => query!(CLEAR_ZONE, person),
        };
        self.execute("set somebody's time zone", change).await
    }

    async fn shared_rooms(
        &self,
        of: &Acquaintance,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let list = query!(SHARED_ROOMS, of.owner, of.world, of.character, limit);
        self.rows("list somebody's rooms with a character", list, decode)
            .await
    }

    async fn room_characters(&self, person: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>> {
        let list = query!(ROOM_CHARACTERS, person);
        self.rows("list the characters of somebody's rooms", list, decode)
            .await
    }

    async fn heard_lines(&self, filter: &HeardLineFilter) -> PortResult<Vec<RoomLine>> {
        let filter = filter.clone();
        self.read("read what a character heard in a room", move |conn| {
            let mut statement = conn.prepare_cached(HEARD)?;
            let mut rows = statement.query(params![
                filter.room,
                filter.before,
                format!(" {} ", filter.character),
                to_json(&filter.listeners),
                to_json(&filter.gossip_about),
                filter.lines_max,
            ])?;
            let mut lines = Vec::new();
            let mut bytes = 0;
            while bytes < filter.bytes_max as usize
                && let Some(row) = rows.next()?
            {
                let line: RoomLine = decode(row)?;
                bytes += line.text.len();
                lines.push(line);
            }
            lines.reverse();
            Ok(lines)
        })
        .await
    }
}
