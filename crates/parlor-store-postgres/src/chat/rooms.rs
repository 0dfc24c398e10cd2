//! Rooms.

use super::room_commit::{LINE_SQL, commit, void_summaries_of};
use super::{chat_to_room, room_deletion};
use crate::connection::TimedConnection;
use crate::decode::{decode, decode_fields};
use crate::parameter::{Query, array, query};
use crate::row::first;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::{ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, RoomLineFilter, RoomStore};
use parlor_ports::session_edits::SessionState;
use sqlx::Error;
use sqlx::types::Json;
use std::ops::RangeInclusive;
use uuid::Uuid;

macro_rules! rooms {
    ($rest:literal) => {
        rooms!("", $rest)
    };
    ($more_columns:literal, $rest:literal) => {
        concat!(
            "SELECT r.id, r.world, r.owner, r.revision, r.created_at, r.updated_at, r.state,
            (SELECT COALESCE(jsonb_agg(member ORDER BY seat), '[]') FROM room_members WHERE room_id = r.id)",
            $more_columns,
            " FROM rooms r ",
            $rest
        )
    };
}
macro_rules! lines {
    ($direction:literal) => {
        concat!(
            "SELECT line FROM (
            SELECT line, sum(CASE WHEN $7::bigint IS NULL THEN 0 ELSE octet_length(line::text) END)
                OVER (ORDER BY line_order ",
            $direction,
            " ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS bytes_before
            FROM room_lines WHERE room_id = $1 AND line_order > $2 AND line_order < $3
            AND ($4::bigint IS NULL OR line -> 'audience' @> to_jsonb($4))
            AND ($5::uuid IS NULL OR (account = $5 AND line ->> 'passes_on' IS NOT NULL)) ORDER BY line_order ",
            $direction,
            " LIMIT $6) piece WHERE COALESCE(bytes_before < $7, true)"
        )
    };
}

const ONE_SQL: &str = rooms!("WHERE r.id = $1");
const OF_PERSON_SQL: &str = rooms!(
    "WHERE r.id IN (SELECT room_id FROM room_members WHERE account = $1 AND member ->> 'standing' IN ('seated', 'away'))
    ORDER BY r.updated_at DESC, r.id LIMIT $2"
);
const WITHOUT_SEAT_SQL: &str = "
SELECT id FROM rooms
WHERE id IN (SELECT room_id FROM room_members WHERE account = $1 AND member ->> 'standing' NOT IN ('seated', 'away'))
ORDER BY created_at DESC, id";
const WITH_LINE_SQL: &str = rooms!(
    ", l.line",
    "JOIN room_lines l ON l.room_id = r.id AND l.id = $2 WHERE r.id IN (SELECT room_id FROM room_members WHERE account = $1)"
);
/// Locks in id order, like every transaction that changes several rooms.
const LOCK_OF_PERSON_SQL: &str = "
SELECT FROM rooms WHERE id IN (SELECT room_id FROM room_members WHERE account = $1) ORDER BY id FOR NO KEY UPDATE";
const OF_OTHERS_SQL: &str =
    rooms!("WHERE r.id IN (SELECT room_id FROM room_members WHERE account = $1) AND r.owner <> $1");
const OF_BOTH_SQL: &str = rooms!(
    "WHERE r.id IN (SELECT room_id FROM room_members WHERE account = $1
        INTERSECT SELECT room_id FROM room_members WHERE account = $2)"
);
const REWRITE_LINES_SQL: &str = "
UPDATE room_lines SET line = l FROM jsonb_array_elements($2) l WHERE room_id = $1 AND id = (l ->> 'id')::uuid";
const DROP_MEMBER_SQL: &str = "DELETE FROM room_members WHERE room_id = $1 AND seat = $2";
const REVISIONS_SQL: &str = "SELECT id, revision FROM rooms WHERE id = ANY ($1)";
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
        const WHAT: &str = "can't store a room";
        if lines.iter().all(|line| line.changes.is_none()) {
            return self.changed(WHAT, commit(room, members, lines)).await;
        }
        self.with_transaction(WHAT, |mut transaction| async move {
            let is_kept = transaction.run(commit(room, members, lines)).await? > 0;
            if is_kept {
                void_summaries_of(&mut transaction, room, lines).await?;
            }
            transaction.commit_if(is_kept).await?;
            Ok(is_kept)
        })
        .await
    }

    async fn commit_rooms(&self, mut commits: Vec<RoomCommit>) -> PortResult<bool> {
        commits.sort_by_key(|one| one.room.id);
        self.with_transaction("can't store several rooms", |mut transaction| async move {
            for one in &commits {
                let members: Vec<_> = one.new_members().iter().collect();
                if transaction
                    .run(commit(&one.room, &members, &one.lines))
                    .await?
                    == 0
                {
                    return transaction.rollback().await.map(|()| false);
                }
            }
            // Only now, so that all rooms are locked before any memory.
            for one in &commits {
                void_summaries_of(&mut transaction, &one.room, &one.lines).await?;
            }
            transaction.commit().await.map(|()| true)
        })
        .await
    }

    async fn chat_to_room(&self, room: &Room, seen: SessionState) -> PortResult<bool> {
        self.with_transaction(
            "can't make a room of a chat",
            |mut transaction| async move {
                let is_made = chat_to_room::convert(&mut transaction, room, seen).await?;
                transaction.commit_if(is_made).await?;
                Ok(is_made)
            },
        )
        .await
    }

    async fn room(&self, id: ConversationId) -> PortResult<Option<Room>> {
        let one = query!(ONE_SQL, id);
        self.row("can't read a room", one, decode).await
    }

    async fn rooms_of(&self, account: Uuid, limit: u32) -> PortResult<Vec<Room>> {
        let list = query!(OF_PERSON_SQL, account, limit);
        self.rows("can't list somebody's rooms", list, decode).await
    }

    async fn rooms_without_seat(&self, account: Uuid) -> PortResult<Vec<ConversationId>> {
        let list = query!(WITHOUT_SEAT_SQL, account);
        self.rows("can't list the rooms that name somebody", list, decode)
            .await
    }

    async fn rooms_with_line(
        &self,
        account: Uuid,
        line: MessageId,
    ) -> PortResult<Vec<(Room, RoomLine)>> {
        let list = query!(WITH_LINE_SQL, account, line);
        self.rows("can't look for copies of a line", list, decode)
            .await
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
        let list = list_lines(filter);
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
        let delete = query!(room_deletion::DELETE_SQL, id);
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

/// Takes the titles that a person gave from other people's branches. Call it inside a transaction.
pub(super) async fn forget_titles_by(
    connection: &mut TimedConnection,
    account: Uuid,
) -> Result<(), Error> {
    connection.run(query!(LOCK_OF_PERSON_SQL, account)).await?;
    let list = query!(OF_OTHERS_SQL, account);
    for mut room in connection.rows(list, decode::<Room>).await? {
        if room.forget_title_by(account) {
            room.revision += 1;
            connection.run(commit(&room, &[], &[])).await?;
        }
    }
    Ok(())
}

/// Leaves one seat wherever both a guest and the account that they sign in to are members. Call it inside a
/// transaction that has locked the guest's rooms.
pub(super) async fn merge_seats(
    connection: &mut TimedConnection,
    guest: Uuid,
    account: Uuid,
) -> Result<(), Error> {
    let list = query!(OF_BOTH_SQL, guest, account);
    for mut room in connection.rows(list, decode::<Room>).await? {
        let Some(merge) = room.merge_guest(guest, account) else {
            continue;
        };
        room.revision += 1;
        let members: Vec<_> = room.members.iter().collect();
        connection.run(commit(&room, &members, &[])).await?;
        let mut filter = RoomLineFilter {
            heard_by: Some(merge.from),
            ..RoomLineFilter::first(room.id, PIECE_LINES).in_pieces()
        };
        loop {
            let mut lines: Vec<RoomLine> = connection.rows(list_lines(filter), decode).await?;
            let Some(last) = lines.iter().map(|line| line.order).max() else {
                break;
            };
            filter.after = last;
            lines.iter_mut().for_each(|line| merge.apply(line));
            connection
                .run(query!(REWRITE_LINES_SQL, room.id, Json(&lines)))
                .await?;
        }
        connection
            .run(query!(DROP_MEMBER_SQL, room.id, merge.from))
            .await?;
    }
    Ok(())
}

/// The statement gives the lines in any order.
fn list_lines<'q>(filter: RoomLineFilter) -> Query<'q> {
    query!(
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
        filter.bytes_max,
    )
}
