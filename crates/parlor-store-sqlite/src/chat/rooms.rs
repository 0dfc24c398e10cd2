//! Rooms.

use super::room_commit::{LINE, commit, has_any, write_head, write_line};
use super::{chat_to_room, room_deletion};
use crate::codec::{first, text};
use crate::decode::{decode, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::{ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, RoomLineFilter, RoomStore};
use parlor_ports::session_edits::SessionState;
use rusqlite::Connection;
use std::ops::RangeInclusive;
use uuid::Uuid;

macro_rules! rooms {
    ($rest:literal) => {
        rooms!("", $rest)
    };
    ($more_columns:literal, $rest:literal) => {
        concat!(
            "SELECT r.id, r.world, r.owner, r.revision, r.created_at, r.updated_at, r.state,
             (SELECT '[' || ifnull(group_concat(member, ',' ORDER BY seat), '') || ']' FROM room_members WHERE room = r.seq)",
            $more_columns,
            " FROM rooms AS r ",
            $rest
        )
    };
}
macro_rules! lines {
    ($direction:literal) => {
        concat!(
            "SELECT line FROM room_lines WHERE room = (SELECT seq FROM rooms WHERE id = ?1) AND ord > ?2 AND ord < ?3
             AND instr(audience, ?4) > 0 AND (?5 IS NULL OR (is_gossip AND +account = ?5)) ORDER BY ord ",
            $direction,
            " LIMIT ?6"
        )
    };
}

const ONE: &str = rooms!("WHERE r.id = ?1");
const OF_PERSON: &str = rooms!(
    "WHERE r.seq IN (SELECT room FROM room_members WHERE account = ?1 AND member ->> 'standing' IN ('seated', 'away'))
     ORDER BY r.updated_at DESC, r.seq DESC LIMIT ?2"
);
const WITHOUT_SEAT: &str = "SELECT id FROM rooms WHERE seq IN
     (SELECT room FROM room_members WHERE account = ?1 AND member ->> 'standing' NOT IN ('seated', 'away'))
     ORDER BY created_at DESC, seq DESC";
const WITH_LINE: &str = rooms!(
    ", l.line",
    "JOIN room_lines AS l ON l.room = r.seq AND l.id = ?2 WHERE r.seq IN (SELECT room FROM room_members WHERE account = ?1)"
);
const OF_OTHERS: &str =
    rooms!("WHERE r.seq IN (SELECT room FROM room_members WHERE account = ?1) AND r.owner <> ?1");
const OF_BOTH: &str = rooms!(
    "WHERE r.seq IN (SELECT room FROM room_members WHERE account = ?1
         INTERSECT SELECT room FROM room_members WHERE account = ?2)"
);
const DROP_MEMBER: &str =
    "DELETE FROM room_members WHERE room = (SELECT seq FROM rooms WHERE id = ?1) AND seat = ?2";
const REVISION: &str = "SELECT revision FROM rooms WHERE id = ?1";
const FORGET_HOSTS: &str = "DELETE FROM room_hosts WHERE alive_until < ?1";
const RENEW_HOST: &str =
    "INSERT INTO room_hosts VALUES (?1, ?2) ON CONFLICT (id) DO UPDATE SET alive_until = ?2";
const ADD_TO_AUDIENCE: &str = "UPDATE room_lines SET audience = audience || ?2 || ' ',
     line = json_set(line, '$.audience', (SELECT json_group_array(value ORDER BY value)
         FROM json_each(json_insert(room_lines.line, '$.audience[#]', ?2), '$.audience')))
     WHERE room = (SELECT seq FROM rooms WHERE id = ?1) AND ord BETWEEN ?3 AND ?4
     AND instr(audience, ' ' || ?2 || ' ') = 0";

decode_fields! {
    Room: id, world, owner, revision, created_at, updated_at, state, members;
}

#[async_trait]
impl RoomStore for SqliteStore {
    async fn commit_room(
        &self,
        room: &Room,
        members: &[&RoomMember],
        lines: &[RoomLine],
    ) -> PortResult<bool> {
        let members = members.iter().copied().cloned().collect();
        let room = Room {
            members,
            world: room.world.clone(),
            state: room.state.clone(),
            ..*room
        };
        let lines = lines.to_vec();
        self.write("store a room", move |tx| {
            Ok(!has_any(tx.conn, room.id, &lines)? && commit(tx, &room, &room.members, &lines)?)
        })
        .await
    }

    async fn commit_rooms(&self, commits: Vec<RoomCommit>) -> PortResult<bool> {
        self.write("store several rooms", move |tx| {
            for RoomCommit { room, lines } in &commits {
                let stored = tx.row(REVISION, params![room.id], first::<u32>)?;
                if stored.unwrap_or(0) + 1 != room.revision || has_any(tx.conn, room.id, lines)? {
                    return Ok(false);
                }
            }
            for one in &commits {
                commit(tx, &one.room, one.new_members(), &one.lines)?;
            }
            Ok(true)
        })
        .await
    }

    async fn chat_to_room(&self, room: &Room, seen: SessionState) -> PortResult<bool> {
        let room = room.clone();
        self.write("make a room of a chat", move |tx| {
            chat_to_room::convert(tx, &room, seen)
        })
        .await
    }

    async fn room(&self, id: ConversationId) -> PortResult<Option<Room>> {
        let find = query!(ONE, id);
        self.row("read a room", find, decode).await
    }

    async fn rooms_of(&self, account: Uuid, limit: u32) -> PortResult<Vec<Room>> {
        let list = query!(OF_PERSON, account, limit);
        self.rows("list somebody's rooms", list, decode).await
    }

    async fn rooms_without_seat(&self, account: Uuid) -> PortResult<Vec<ConversationId>> {
        let list = query!(WITHOUT_SEAT, account);
        self.rows("list the rooms that name somebody", list, decode)
            .await
    }

    async fn rooms_with_line(
        &self,
        account: Uuid,
        line: MessageId,
    ) -> PortResult<Vec<(Room, RoomLine)>> {
        let list = query!(WITH_LINE, account, line);
        self.rows("look for copies of a line", list, decode).await
    }

    async fn room_revisions(
        &self,
        ids: &[ConversationId],
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let ids = ids.to_vec();
        self.read("look for rooms that have changed", move |conn| {
            let mut found = Vec::new();
            for id in &ids {
                found.extend(conn.row(REVISION, params![id], |row| Ok((*id, row.get(0)?)))?);
            }
            Ok(found)
        })
        .await
    }

    async fn room_lines(&self, filter: RoomLineFilter) -> PortResult<Vec<RoomLine>> {
        self.read("read the lines of a room", move |conn| {
            read_lines(conn, filter)
        })
        .await
    }

    async fn room_line(&self, room: ConversationId, id: MessageId) -> PortResult<Option<RoomLine>> {
        let find = query!(LINE, room, id);
        self.row("read a line of a room", find, decode).await
    }

    async fn delete_room(&self, id: ConversationId) -> PortResult<()> {
        self.write("delete a room", move |tx| {
            room_deletion::delete(tx.conn, id)?;
            tx.erase();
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
        self.write("renew the lease of a room host", move |tx| {
            tx.run(FORGET_HOSTS, params![now])?;
            tx.run(RENEW_HOST, params![host, until])?;
            tx.rows("SELECT id FROM room_hosts", [], decode)
        })
        .await
    }

    async fn add_to_audience(
        &self,
        room: ConversationId,
        seat: SeatNumber,
        orders: RangeInclusive<u32>,
    ) -> PortResult<()> {
        self.write("add to the audience of lines", move |tx| {
            let values = params![room, seat, *orders.start(), *orders.end()];
            tx.run(ADD_TO_AUDIENCE, values)?;
            Ok(())
        })
        .await
    }
}

/// Takes the titles that a person gave from other people's branches.
pub(super) fn forget_titles_by(conn: &Connection, account: Uuid) -> Result<()> {
    for mut room in conn.rows(OF_OTHERS, params![account], decode::<Room>)? {
        if room.forget_title_by(account) {
            room.revision += 1;
            write_head(conn, &room, &[])?;
        }
    }
    Ok(())
}

/// Leaves one seat wherever both a guest and the account that they sign in to are members.
pub(super) fn merge_seats(conn: &Connection, guest: Uuid, account: Uuid) -> Result<()> {
    for mut room in conn.rows(OF_BOTH, params![guest, account], decode::<Room>)? {
        let Some(merge) = room.merge_guest(guest, account) else {
            continue;
        };
        room.revision += 1;
        let Some(seq) = write_head(conn, &room, &room.members)? else {
            continue;
        };
        let mut filter = RoomLineFilter {
            heard_by: Some(merge.from),
            ..RoomLineFilter::first(room.id, PIECE_LINES).in_pieces()
        };
        loop {
            let mut lines = read_lines(conn, filter)?;
            let Some(last) = lines.last() else { break };
            filter.after = last.order;
            for line in &mut lines {
                merge.apply(line);
                write_line(conn, seq, line)?;
            }
        }
        conn.run(DROP_MEMBER, params![room.id, merge.from])?;
    }
    Ok(())
}

fn read_lines(conn: &Connection, filter: RoomLineFilter) -> Result<Vec<RoomLine>> {
    let seat = filter
        .heard_by
        .map_or_else(|| " ".to_owned(), |seat| format!(" {seat} "));
    let values = params![
        filter.room,
        filter.after,
        filter.before,
        seat,
        filter.gossip_about,
        filter.limit,
    ];
    let mut list = conn.prepare_cached(if filter.latest {
        lines!("DESC")
    } else {
        lines!("ASC")
    })?;
    let mut rows = list.query(values)?;
    let mut bytes_left = filter.bytes_max.map_or(usize::MAX, |most| most as usize);
    let mut lines: Vec<RoomLine> = Vec::new();
    while bytes_left > 0
        && let Some(row) = rows.next()?
    {
        bytes_left = bytes_left.saturating_sub(text(row, 0)?.len());
        lines.push(decode(row)?);
    }
    lines.sort_by_key(|line| line.order);
    Ok(lines)
}
