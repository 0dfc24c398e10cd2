//! What characters remember of people.

use super::fragments::{IN_ROOM, ROOMS_OF_PERSON, ROOMS_WITH_SEAT};
use super::summaries::VOID_OF_ACQUAINTANCE;
use crate::database::Database;
use crate::decode_fields;
use crate::parameter::{AsJson, each};
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{RoomCharacter, TalkLine, TalkOptions};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, HeardLineFilter, Memories, PersonMemory, ReplacedText};
use uuid::Uuid;

const COLUMNS: &str =
    "owner, world, character, notes, since, summary, through, pinned, pinned_for, revision";

decode_fields! {
    Acquaintance: owner, world, character;
    RoomCharacter: slug, companion;
    PersonMemory: notes, since, summary, through, pinned, pinned_for, revision;
}

statements! {
    LIST = "SELECT", COLUMNS, "FROM memories
        WHERE owner = $1 AND ($2 IS NULL OR (world = $2 AND character = $3)) ORDER BY world, character";
    /// $10 is the revision that the caller has read. An existing row is only changed if it still has that revision.
    KEEP = "INSERT INTO memories AS m (", COLUMNS, ")
        SELECT id, $2, $3, $4, $5, $6, $7, $8, $9, $10 + 1 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (owner, world, character) DO UPDATE
        SET notes = $4, since = $5, summary = $6, through = $7, pinned = $8, pinned_for = $9, revision = $10 + 1
        WHERE m.revision = $10";
    SINCE = "SELECT owner, since FROM memories WHERE owner = ANY ($1) AND world = $2 AND character = $3";

    /// Falls back to the time zone of one of the person's check-ins.
    ZONE = "SELECT coalesce((SELECT zone FROM person_zones WHERE account = $1),
        (SELECT allowed ->> 'zone' FROM check_ins WHERE owner = $1 LIMIT 1))";
    SET_ZONE = "INSERT INTO person_zones (account, zone) SELECT id, $2 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (account) DO UPDATE SET zone = $2";
    CLEAR_ZONE = "DELETE FROM person_zones WHERE account = $1";

    DEFAULT_NOTE = "SELECT note FROM default_notes WHERE account = $1";
    SET_DEFAULT_NOTE = "INSERT INTO default_notes (account, note) SELECT id, $2 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (account) DO UPDATE SET note = $2";
    CLEAR_DEFAULT_NOTE = "DELETE FROM default_notes WHERE account = $1";

    /// Only the chats that have or had a persona, or that are separate stories.
    CHAT_OPTIONS = "SELECT id, {options - 'kept_greeting'|json_remove(options, '$.kept_greeting')} FROM sessions
        WHERE owner = $1 AND world = $2 AND character = $3
            AND coalesce(options ->> 'persona', options ->> 'earlier_personas', options ->> 'is_separate') IS NOT NULL";
    SHARED_ROOMS = "SELECT r.id, r.revision FROM rooms r WHERE", ROOMS_WITH_SEAT, "AND r.world = $2
        AND EXISTS (SELECT 1 FROM room_members WHERE {room_id = r.id|room = r.seq} AND member -> 'character' ->> 'slug' = $3)
        ORDER BY r.updated_at DESC, {r.id|r.seq DESC} LIMIT $4";
    ROOM_CHARACTERS = "SELECT DISTINCT r.world, member -> 'character' ->> 'slug',
            {(member #>> '{character,companion}')::uuid|unhex(member ->> '$.character.companion', '-')}
        FROM rooms r JOIN room_members ON {room_id = r.id|room = r.seq}
        WHERE", ROOMS_OF_PERSON, "AND member ->> 'character' IS NOT NULL";
    /// The lines of the room $1 before the order $2 that the character in the seat $3 heard, newest first, up to $6
    /// lines and $7 bytes. An ordinary line must also have been heard by all seats in $4. A line that passes on gossip
    /// must be about one of the people in $5.
    HEARD = "WITH latest AS (
            SELECT line_order, line, octet_length(line ->> 'text') AS bytes FROM room_lines
            WHERE room_id = $1 AND line_order < $2 AND line -> 'audience' @> to_jsonb($3)
                AND CASE WHEN line ->> 'passes_on' IS NULL THEN line -> 'audience' @> $4 ELSE $5 @> to_jsonb(account) END
            ORDER BY line_order DESC LIMIT $6
        ), summed AS (SELECT *, sum(bytes) OVER (ORDER BY line_order DESC) - bytes AS bytes_after FROM latest)
        SELECT line #- '{changes,versions}' FROM summed WHERE bytes_after < $7 ORDER BY line_order DESC"
        => sqlite: "SELECT json_remove(line, '$.changes.versions'), coalesce(octet_length(line ->> 'text'), 0)
        FROM room_lines WHERE", IN_ROOM, "AND ord < $2 AND instr(audience, ' ' || $3 || ' ') > 0
            AND CASE WHEN is_gossip THEN line ->> 'account' IN (SELECT value FROM json_each($5))
                ELSE NOT EXISTS (SELECT 1 FROM json_each($4) WHERE instr(audience, ' ' || value || ' ') = 0) END
        ORDER BY ord DESC LIMIT $6";
}

#[async_trait]
impl Memories for dyn Database {
    async fn memories(
        &self,
        owner: Uuid,
        world_and_character: Option<(&Slug, &Slug)>,
    ) -> PortResult<Vec<(Acquaintance, PersonMemory)>> {
        let (world, character) = world_and_character.unzip();
        let list = query!(LIST, owner, world, character);
        self.rows("read characters' memories of a person", list)
            .await
    }

    async fn save_memory(
        &self,
        acquaintance: &Acquaintance,
        memory: &PersonMemory,
        replaced: ReplacedText,
    ) -> PortResult<bool> {
        let keep = query!(
            KEEP,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character,
            memory.notes,
            memory.since,
            memory.summary,
            memory.through,
            memory.pinned,
            memory.pinned_for,
            memory.revision
        );
        self.changed_any_row(
            "store a character's memory of a person",
            keep.erasing_if(replaced == ReplacedText::Erase),
        )
        .await
    }

    async fn forgotten_until(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, DateTime<Utc>)>> {
        let list = query!(SINCE, each(people), world, character);
        self.rows("read what a character has forgotten", list).await
    }

    async fn void_summary(&self, acquaintance: &Acquaintance) -> PortResult<()> {
        let void = query!(
            VOID_OF_ACQUAINTANCE,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character
        );
        self.execute("void a summary", void).await
    }

    async fn chat_options(
        &self,
        acquaintance: &Acquaintance,
    ) -> PortResult<Vec<(ConversationId, TalkOptions)>> {
        let list = query!(
            CHAT_OPTIONS,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character
        );
        self.rows("read the options of somebody's chats", list)
            .await
    }

    async fn zone(&self, person: Uuid) -> PortResult<Option<String>> {
        self.one_row("read somebody's time zone", query!(ZONE, person))
            .await
    }

    async fn set_zone(&self, person: Uuid, zone: Option<&str>) -> PortResult<()> {
        let change = match zone {
            Some(zone) => query!(SET_ZONE, person, zone),
            None => query!(CLEAR_ZONE, person),
        };
        self.execute("set somebody's time zone", change).await
    }

    async fn default_note(&self, person: Uuid) -> PortResult<Option<String>> {
        self.row("read somebody's default note", query!(DEFAULT_NOTE, person))
            .await
    }

    async fn set_default_note(&self, person: Uuid, note: &str) -> PortResult<()> {
        let change = if note.is_empty() {
            query!(CLEAR_DEFAULT_NOTE, person)
        } else {
            query!(SET_DEFAULT_NOTE, person, note)
        };
        self.execute("set somebody's default note", change).await
    }

    async fn shared_rooms(
        &self,
        acquaintance: &Acquaintance,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let list = query!(
            SHARED_ROOMS,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character,
            limit
        );
        self.rows("list somebody's rooms with a character", list)
            .await
    }

    async fn room_characters(&self, person: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>> {
        let list = query!(ROOM_CHARACTERS, person);
        self.rows("list the characters of somebody's rooms", list)
            .await
    }

    async fn heard_lines(&self, filter: &HeardLineFilter) -> PortResult<Vec<TalkLine>> {
        let list = query!(
            HEARD,
            filter.room,
            filter.before,
            filter.character,
            AsJson(&filter.listeners),
            AsJson(&filter.gossip_about),
            filter.lines_max,
            filter.bytes_max
        )
        .up_to_bytes(Some(filter.bytes_max));
        let mut lines = self
            .rows("read what a character heard in a room", list)
            .await?;
        lines.reverse();
        Ok(lines)
    }
}
