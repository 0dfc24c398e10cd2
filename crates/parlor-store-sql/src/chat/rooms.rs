//! Rooms.

use super::fragments::{IN_ROOM, ROOMS_OF_PERSON, ROOMS_WITH_SEAT};
use super::room_commit::{RoomRevision, append_at_once, void_summaries, write_lines};
use super::summaries::VOID_OF_ROOM;
use super::{chat_to_room, deliveries, room_lines};
use crate::database::Database;
use crate::error::SqlResult;
use crate::parameter::each;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use crate::translate::DatabaseKind;
use crate::{ColumnReader, DecodeRow};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine, TalkMember};
use parlor_model::{ConversationId, MessageId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, RoomStore, TalkLineFilter};
use parlor_ports::session_edits::SessionState;
use std::ops::RangeInclusive;
use std::sync::Arc;
use uuid::Uuid;

pub(super) const COLUMNS: &str =
    "r.id, r.world, r.owner, r.revision, r.created_at, r.updated_at, r.state,
    (SELECT {jsonb_agg(member ORDER BY seat)|'[' || group_concat(member, ',' ORDER BY seat) || ']'}
     FROM room_members WHERE {room_id = r.id|room = r.seq})";

impl DecodeRow for Talk {
    fn decode(row: &mut dyn ColumnReader) -> SqlResult<Self> {
        Ok(Self {
            kind: TalkKind::Room,
            chat_details: None,
            id: DecodeRow::decode(row)?,
            world: DecodeRow::decode(row)?,
            owner: DecodeRow::decode(row)?,
            revision: DecodeRow::decode(row)?,
            created_at: DecodeRow::decode(row)?,
            updated_at: DecodeRow::decode(row)?,
            state: DecodeRow::decode(row)?,
            members: DecodeRow::decode(row)?,
        })
    }
}

statements! {
    pub(crate) MARK_USED = "UPDATE rooms SET used_at = $2 WHERE id = $1";
    ONE = "SELECT", COLUMNS, "FROM rooms r WHERE r.id = $1";
    OF_PERSON = "SELECT", COLUMNS, "FROM rooms r WHERE", ROOMS_WITH_SEAT,
        "ORDER BY r.updated_at DESC, {r.id|r.seq DESC} LIMIT $2";
    WITHOUT_SEAT = "SELECT id FROM rooms WHERE {id|seq} IN (SELECT {room_id|room} FROM room_members
            WHERE account = $1 AND member ->> 'standing' NOT IN ('seated', 'away'))
        ORDER BY created_at DESC, {id|seq DESC}";
    WITH_LINE = "SELECT", COLUMNS, ", l.line
        FROM rooms r JOIN room_lines l ON {l.room_id = r.id|l.room = r.seq} AND l.id = $2 WHERE", ROOMS_OF_PERSON;
    OF_OTHERS = "SELECT", COLUMNS, "FROM rooms r WHERE", ROOMS_OF_PERSON, "AND r.owner <> $1";
    OF_BOTH = "SELECT", COLUMNS, "FROM rooms r WHERE", ROOMS_OF_PERSON,
        "AND r.{id|seq} IN (SELECT {room_id|room} FROM room_members WHERE account = $2)";
    pub(super) OWNED = "SELECT id FROM rooms WHERE owner = $1 ORDER BY id";
    REVISIONS = "SELECT id, revision FROM rooms WHERE id = ANY ($1)";
    LINE = "SELECT line FROM room_lines WHERE", IN_ROOM, "AND id = $2";

    LOCK = "SELECT 1 FROM rooms WHERE id = $1 FOR UPDATE";
    /// Locks in id order, like every transaction that changes several rooms.
    LOCK_OF_PERSON = "SELECT 1 FROM rooms r WHERE", ROOMS_OF_PERSON, "ORDER BY id FOR NO KEY UPDATE";
    DELETE = "DELETE FROM rooms WHERE id = $1";
    DROP_MEMBER = "DELETE FROM room_members WHERE", IN_ROOM, "AND seat = $2";
    /// Without `json()`, SQLite would store the subquery's array as a string.
    ADD_TO_AUDIENCE = "UPDATE room_lines SET line = jsonb_set(line, '{audience}',
            (SELECT jsonb_agg(seat ORDER BY seat) FROM jsonb_array_elements((line -> 'audience') || to_jsonb($2)) seat))
        WHERE room_id = $1 AND line_order BETWEEN $3 AND $4 AND NOT (line -> 'audience') @> to_jsonb($2)"
        => sqlite: "UPDATE room_lines SET audience = audience || $2 || ' ',
            line = json_set(line, '$.audience', json((SELECT json_group_array(value ORDER BY value)
                FROM json_each(json_insert(room_lines.line, '$.audience[#]', $2), '$.audience'))))
        WHERE", IN_ROOM, "AND ord BETWEEN $3 AND $4 AND instr(audience, ' ' || $2 || ' ') = 0";

    RENEW_HOST = "INSERT INTO room_hosts (id, alive_until) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET alive_until = $2";
    FORGET_HOSTS = "DELETE FROM room_hosts
        WHERE id IN (SELECT id FROM room_hosts WHERE alive_until < $2 AND id <> $1 FOR UPDATE SKIP LOCKED)";
    /// The hosts that are alive at $2, always including the host $1.
    HOSTS = "SELECT id FROM room_hosts WHERE alive_until >= $2 UNION SELECT $1";
}

#[async_trait]
impl RoomStore for dyn Database {
    async fn commit_room(
        &self,
        room: &Talk,
        members: &[&TalkMember],
        lines: &[TalkLine],
    ) -> PortResult<bool> {
        const DOING: &str = "store a room";
        let voids = void_summaries(room.id, lines);
        let only_appends = room.revision > 1 && voids.is_empty();
        if self.kind() == DatabaseKind::Postgres && only_appends {
            return self
                .changed_any_row(DOING, append_at_once(room, members, lines))
                .await;
        }
        let revision = RoomRevision::new(room, members.iter().copied(), lines);
        self.transaction(DOING, move |tx| async move {
            if !revision.write(&tx).await {
                return Ok(false);
            }
            for void in voids {
                tx.run(void).await;
            }
            Ok(true)
        })
        .await
    }

    async fn commit_rooms(&self, commits: Vec<RoomCommit>) -> PortResult<bool> {
        let commits = Arc::new(commits);
        self.transaction("store several rooms", move |tx| async move {
            Ok(commit_all(&tx, &commits, &[]).await)
        })
        .await
    }

    async fn chat_to_room(&self, room: &Talk, seen: SessionState) -> PortResult<bool> {
        let room = room.clone();
        self.transaction("make a room of a chat", move |tx| async move {
            chat_to_room::convert(&tx, &room, seen).await
        })
        .await
    }

    async fn import_room(&self, import: RoomCommit) -> PortResult<bool> {
        let import = Arc::new(import);
        self.transaction("import a room", move |tx| async move {
            let without_lines = RoomRevision::new(&import.room, import.new_members(), &[]);
            if !without_lines.write(&tx).await {
                return Ok(false);
            }
            for piece in import.lines.chunks(PIECE_LINES as usize) {
                tx.run(write_lines(import.room.id, piece).slow()).await;
            }
            // Retention counts from the import, also if the room keeps its earlier dates.
            if let Some(last) = import.lines.last() {
                tx.run(query!(MARK_USED, import.room.id, last.at)).await;
            }
            Ok(true)
        })
        .await
    }

    async fn room(&self, id: ConversationId) -> PortResult<Option<Talk>> {
        let find = query!(ONE, id);
        self.row("read a room", find).await
    }

    async fn rooms_of(&self, account: Uuid, limit: u32) -> PortResult<Vec<Talk>> {
        let list = query!(OF_PERSON, account, limit);
        self.rows("list somebody's rooms", list).await
    }

    async fn rooms_without_seat(&self, account: Uuid) -> PortResult<Vec<ConversationId>> {
        let list = query!(WITHOUT_SEAT, account);
        self.rows("list the rooms that name somebody", list).await
    }

    async fn rooms_with_line(
        &self,
        account: Uuid,
        line: MessageId,
    ) -> PortResult<Vec<(Talk, TalkLine)>> {
        let list = query!(WITH_LINE, account, line);
        self.rows("look for copies of a line", list).await
    }

    async fn room_revisions(
        &self,
        ids: &[ConversationId],
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let list = query!(REVISIONS, each(ids));
        self.rows("look for rooms that have changed", list).await
    }

    async fn room_lines(&self, filter: TalkLineFilter) -> PortResult<Vec<TalkLine>> {
        let list = room_lines::list(filter);
        let mut lines: Vec<TalkLine> = self.rows("read the lines of a room", list).await?;
        lines.sort_by_key(|line| line.order);
        Ok(lines)
    }

    async fn room_line(&self, room: ConversationId, id: MessageId) -> PortResult<Option<TalkLine>> {
        let find = query!(LINE, room, id);
        self.row("read a line of a room", find).await
    }

    async fn delete_room(&self, id: ConversationId) -> PortResult<()> {
        self.transaction("delete a room", move |tx| async move {
            delete(&tx, id).await;
            Ok(())
        })
        .await
    }

    async fn renew_room_host(
        &self,
        host: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<Vec<Uuid>> {
        const DOING: &str = "renew the lease of a room host";
        let renew = query!(RENEW_HOST, host, until);
        let forget = query!(FORGET_HOSTS, host, now);
        self.execute_each(DOING, vec![renew, forget]).await?;
        self.rows(DOING, query!(HOSTS, host, now)).await
    }

    async fn add_to_audience(
        &self,
        room: ConversationId,
        seat: SeatNumber,
        orders: RangeInclusive<u32>,
    ) -> PortResult<()> {
        let add = query!(ADD_TO_AUDIENCE, room, seat, orders.start(), orders.end());
        self.execute("add to the audience of lines", add).await
    }
}

/// Writes all rooms, or returns false and writes none. `members` are the changed members of the first room. See
/// [`RoomStore::commit_rooms`].
pub(super) async fn commit_all(
    tx: &SqlTransaction,
    commits: &[RoomCommit],
    members: &[TalkMember],
) -> bool {
    // Rooms are locked in id order, so that two such transactions can't deadlock.
    let mut by_id: Vec<_> = commits.iter().enumerate().collect();
    by_id.sort_by_key(|(_, commit)| commit.room.id);

    tx.savepoint().await;
    for &(index, commit) in &by_id {
        let changed_members = if index == 0 { members } else { &[] };
        let members = commit.new_members().iter().chain(changed_members);
        let revision = RoomRevision::new(&commit.room, members, &commit.lines);
        if !revision.write(tx).await {
            tx.roll_back_to_savepoint().await;
            return false;
        }
    }

    // Summaries are voided last, so that all rooms are locked before any memory.
    for (_, commit) in by_id {
        for void in void_summaries(commit.room.id, &commit.lines) {
            tx.run(void).await;
        }
    }
    true
}

pub(super) async fn delete(tx: &SqlTransaction, room: ConversationId) {
    if tx.run(query!(LOCK, room)).await > 0 {
        tx.run(query!(VOID_OF_ROOM, room).slow()).await;
        deliveries::announce_deletion(tx, &[room]).await;
        tx.run(query!(DELETE, room).slow().erasing()).await;
    }
}

/// Deletes a person's rooms, and removes the titles that they gave from other people's branches. Call it before the
/// account is deleted, because that also deletes its seats and lines.
pub(super) async fn forget_account(tx: &SqlTransaction, account: Uuid) -> SqlResult<()> {
    tx.run(query!(LOCK_OF_PERSON, account)).await;
    for mut room in tx.rows::<Talk>(query!(OF_OTHERS, account)).await? {
        if room.forget_title_by(account) {
            room.revision += 1;
            RoomRevision::new(&room, [], &[]).write(tx).await;
        }
    }
    for room in tx.rows(query!(OWNED, account)).await? {
        delete(tx, room).await;
    }
    tx.run(deliveries::of_lines_by(account)).await;
    Ok(())
}

/// Leaves one seat wherever both a guest and the account that they sign in to are members. The guest's rooms must be
/// locked.
pub(super) async fn merge_seats(tx: &SqlTransaction, guest: Uuid, account: Uuid) -> SqlResult<()> {
    for mut room in tx.rows::<Talk>(query!(OF_BOTH, guest, account)).await? {
        let Some(merge) = room.merge_guest(guest, account) else {
            continue;
        };
        room.revision += 1;
        RoomRevision::new(&room, &room.members, &[]).write(tx).await;

        // Every line that the dropped seat heard is rewritten for the remaining seat, a piece at a time.
        let mut filter = TalkLineFilter {
            heard_by: Some(merge.from),
            ..TalkLineFilter::first(room.id, PIECE_LINES).in_pieces()
        };
        loop {
            let mut lines: Vec<TalkLine> = tx.rows(room_lines::list(filter)).await?;
            let Some(last_order) = lines.iter().map(|line| line.order).max() else {
                break;
            };
            filter.after = last_order;
            for line in &mut lines {
                merge.apply(line);
            }
            tx.run(write_lines(room.id, &lines)).await;
        }
        tx.run(query!(DROP_MEMBER, room.id, merge.from)).await;
    }
    Ok(())
}
