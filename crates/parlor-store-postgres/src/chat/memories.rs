//! What characters remember of people.

use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{RoomCharacter, RoomLine};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, HeardLineFilter, Memories, PersonMemory};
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
const SINCE_SQL: &str =
    "SELECT owner, since FROM memories WHERE owner = ANY ($1) AND world = $2 AND character = $3";
const ZONE_SQL: &str = "
SELECT COALESCE((SELECT zone FROM person_zones WHERE account = $1),
    (SELECT allowed ->> 'zone' FROM check_ins WHERE owner = $1 LIMIT 1))";
const SET_ZONE_SQL: &str = "
INSERT INTO person_zones SELECT id, $2 FROM accounts WHERE id = $1 FOR KEY SHARE
ON CONFLICT (account) DO UPDATE SET zone = $2";
const CLEAR_ZONE_SQL: &str = "DELETE FROM person_zones WHERE account = $1";
const SHARED_ROOMS_SQL: &str = "
SELECT r.id, r.revision FROM room_members m JOIN rooms r ON r.id = m.room_id
WHERE m.account = $1 AND m.member ->> 'standing' IN ('seated', 'away') AND r.world = $2
AND EXISTS (SELECT FROM room_members WHERE room_id = r.id AND member #>> '{character,slug}' = $3)
ORDER BY r.updated_at DESC, r.id LIMIT $4";
const ROOM_CHARACTERS_SQL: &str = "
SELECT DISTINCT r.world, c.member #>> '{character,slug}', (c.member #>> '{character,companion}')::uuid
FROM room_members m JOIN rooms r ON r.id = m.room_id JOIN room_members c ON c.room_id = m.room_id
WHERE m.account = $1 AND c.member ->> 'character' IS NOT NULL";
const HEARD_SQL: &str = "
WITH latest AS (
    SELECT line_order, line, octet_length(line ->> 'text') AS bytes FROM room_lines
    WHERE room_id = $1 AND line_order < $2 AND line -> 'audience' @> to_jsonb($3::bigint)
    AND CASE WHEN line ->> 'passes_on' IS NULL THEN line -> 'audience' @> to_jsonb($4::bigint[])
        ELSE account = ANY ($5) END
    ORDER BY line_order DESC LIMIT $6
), summed AS (
    SELECT *, sum(bytes) OVER (ORDER BY line_order DESC) - bytes AS bytes_after FROM latest
)
SELECT line #- '{changes,versions}' FROM summed WHERE bytes_after < $7 ORDER BY line_order";

decode_fields! {
    Acquaintance: owner, world, character;
    RoomCharacter: slug, companion;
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

    async fn forgotten_until(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, DateTime<Utc>)>> {
        let list = query!(SINCE_SQL, array(people), world, character);
        self.rows("can't read what a character has forgotten", list, decode)
            .await
    }

    async fn zone(&self, person: Uuid) -> PortResult<Option<String>> {
        let found = self.row(
            "can't read somebody's time zone",
            query!(ZONE_SQL, person),
            decode,
        );
        Ok(found.await?.flatten())
    }

    async fn set_zone(&self, person: Uuid, zone: Option<&str>) -> PortResult<()> {
        let change = match zone {
            Some(zone) => query!(SET_ZONE_SQL, person, zone),
            None => query!(CLEAR_ZONE_SQL, person),
        };
        self.changed("can't set somebody's time zone", change)
            .await
            .map(drop)
    }

    async fn shared_rooms(
        &self,
        of: &Acquaintance,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let list = query!(SHARED_ROOMS_SQL, of.owner, &of.world, &of.character, limit);
        self.rows("can't list somebody's rooms with a character", list, decode)
            .await
    }

    async fn room_characters(&self, person: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>> {
        let list = query!(ROOM_CHARACTERS_SQL, person);
        self.rows(
            "can't list the characters of somebody's rooms",
            list,
            decode,
        )
        .await
    }

    async fn heard_lines(&self, filter: &HeardLineFilter) -> PortResult<Vec<RoomLine>> {
        let list = query!(
            HEARD_SQL,
            filter.room,
            filter.before,
            filter.character,
            array(filter.listeners.iter().copied()),
            array(&filter.gossip_about),
            filter.lines_max,
            filter.bytes_max,
        );
        self.rows("can't read what a character heard in a room", list, decode)
            .await
    }
}
