//! Rooms.

use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::row::first;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::{ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::{RoomLineFilter, RoomStore};
use sqlx::types::Json;
use std::ops::RangeInclusive;
use uuid::Uuid;

macro_rules! rooms {
    ($rest:literal) => {
        concat!(
            "SELECT r.id, r.world, r.owner, r.revision, r.created_at, r.updated_at, r.state,
            (SELECT COALESCE(jsonb_agg(member ORDER BY seat), '[]') FROM room_members WHERE room_id = r.id)
            FROM rooms r ",
            $rest
        )
    };
}
macro_rules! lines {
    ($direction:literal) => {
        concat!(
            "SELECT line FROM room_lines WHERE room_id = $1 AND line_order > $2 AND line_order < $3
            AND ($4::bigint IS NULL OR line -> 'audience' @> to_jsonb($4))
            AND ($5::uuid IS NULL OR (account = $5 AND line ->> 'passes_on' IS NOT NULL)) ORDER BY line_order ",
            $direction,
            " LIMIT $6"
        )
    };
}

const ONE_SQL: &str = rooms!("WHERE r.id = $1");
const OF_PERSON_SQL: &str = rooms!(
    "WHERE r.id IN (SELECT room_id FROM room_members WHERE account = $1) ORDER BY r.updated_at DESC, r.id LIMIT $2"
);
const REVISIONS_SQL: &str = "SELECT id, revision FROM rooms WHERE id = ANY ($1)";
const LINE_SQL: &str = "SELECT line FROM room_lines WHERE room_id = $1 AND id = $2";
const COMMIT_SQL: &str = "
WITH made AS (
    INSERT INTO rooms (id, revision, updated_at, state, world, owner, created_at)
    SELECT $1, $2, $3, $4, $5, $6, $7 WHERE $2 = 1 ON CONFLICT DO NOTHING RETURNING id
), changed AS (
    UPDATE rooms SET revision = $2, updated_at = $3, state = $4
    WHERE id = $1 AND revision = $2 - 1 AND NOT EXISTS (SELECT FROM room_lines WHERE room_id = $1 AND id = ANY ($10))
    RETURNING id
), room AS (
    SELECT id FROM made UNION ALL SELECT id FROM changed
), members AS (
    INSERT INTO room_members (room_id, seat, account, member)
    SELECT room.id, (m ->> 'seat')::bigint, (m ->> 'account')::uuid, m FROM room, jsonb_array_elements($8) m
    ON CONFLICT (room_id, seat) DO UPDATE SET member = excluded.member
), lines AS (
    INSERT INTO room_lines (room_id, line_order, id, account, line)
    SELECT room.id, (l ->> 'order')::bigint, (l ->> 'id')::uuid, (l ->> 'account')::uuid, l
    FROM room, jsonb_array_elements($9) l
    ON CONFLICT (room_id, id) DO UPDATE SET line = excluded.line
)
SELECT id FROM room";
const RENEW_HOST_SQL: &str = "
WITH gone AS (
    DELETE FROM room_hosts
    WHERE id IN (SELECT id FROM room_hosts WHERE alive_until < $2 AND id <> $1 FOR UPDATE SKIP LOCKED)
), renewed AS (
    INSERT INTO room_hosts (id, alive_until) VALUES ($1, $3) ON CONFLICT (id) DO UPDATE SET alive_until = $3
)
SELECT id FROM room_hosts WHERE alive_until >= $2 UNION SELECT $1";
const ADD_TO_AUDIENCE_SQL: &str = "
UPDATE room_lines SET line = jsonb_set(line, '{audience}', (
    SELECT jsonb_agg(seat ORDER BY seat) FROM jsonb_array_elements((line -> 'audience') || to_jsonb($2::bigint)) seat))
WHERE room_id = $1 AND line_order BETWEEN $3 AND $4 AND NOT (line -> 'audience') @> to_jsonb($2::bigint)";

decode_fields! {
    Room: id, world, owner, revision, created_at, updated_at, state, members;
}

#[async_trait]
impl RoomStore for PostgresStore {
    async fn commit_room(
        &self,
        room: &Room,
        members: &[&RoomMember],
        lines: &[RoomLine],
    ) -> PortResult<bool> {
        let new = lines.iter().filter(|line| line.changes.is_none());
        let commit = query!(
            COMMIT_SQL,
            room.id,
            room.revision,
            room.updated_at,
            Json(&room.state),
            &room.world,
            room.owner,
            room.created_at,
            Json(members),
            Json(lines),
            array(new.map(|line| line.id)),
        );
        self.changed("can't store a room", commit).await
    }

    async fn room(&self, id: ConversationId) -> PortResult<Option<Room>> {
        let one = query!(ONE_SQL, id);
        self.row("can't read a room", one, decode).await
    }

    async fn rooms_of(&self, account: Uuid, limit: u32) -> PortResult<Vec<Room>> {
        let list = query!(OF_PERSON_SQL, account, limit);
        self.rows("can't list somebody's rooms", list, decode).await
    }

    async fn room_revisions(
        &self,
        ids: &[ConversationId],
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let list = query!(REVISIONS_SQL, array(ids));
        self.rows("can't look for rooms that have changed", list, decode)
            .await
    }

    async fn room_lines(&self, filter: RoomLineFilter) -> PortResult<Vec<RoomLine>> {
        let list = query!(
            if filter.latest {
                lines!("DESC")
            } else {
                lines!("ASC")
            },
            filter.room,
            filter.after,
            filter.before,
            filter.heard_by,
            filter.gossip_about,
            filter.limit,
        );
        let mut lines: Vec<RoomLine> = self
            .rows("can't read the lines of a room", list, decode)
            .await?;
        lines.sort_by_key(|line| line.order);
        Ok(lines)
    }

    async fn room_line(&self, room: ConversationId, id: MessageId) -> PortResult<Option<RoomLine>> {
        let one = query!(LINE_SQL, room, id);
        self.row("can't read a line of a room", one, decode).await
    }

    async fn delete_room(&self, id: ConversationId) -> PortResult<()> {
        let delete = query!("DELETE FROM rooms WHERE id = $1", id);
        self.execute("can't delete a room", delete).await
    }

    async fn renew_room_host(
        &self,
        host: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<Vec<Uuid>> {
        let renew = query!(RENEW_HOST_SQL, host, now, until);
        self.rows("can't renew the lease of a room host", renew, first)
            .await
    }

    async fn add_to_audience(
        &self,
        room: ConversationId,
        seat: SeatNumber,
        orders: RangeInclusive<u32>,
    ) -> PortResult<()> {
        let add = query!(
            ADD_TO_AUDIENCE_SQL,
            room,
            seat,
            *orders.start(),
            *orders.end()
        );
        self.execute("can't add to the audience of lines", add)
            .await
    }
}
