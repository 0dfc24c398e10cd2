//! Writes the next revision of a room.

use super::{deliveries, summaries};
use crate::codec::{first, to_json};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use parlor_model::ConversationId;
use parlor_model::room::{Room, RoomLine, RoomMember};
use rusqlite::Connection;

const MAKE: &str = "INSERT INTO rooms (id, revision, updated_at, state, world, owner, created_at)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7) ON CONFLICT (id) DO NOTHING RETURNING seq";
const CHANGE: &str = "UPDATE rooms SET revision = ?2, updated_at = ?3, state = ?4 WHERE id = ?1 AND revision = ?2 - 1 RETURNING seq";
const KEEP_MEMBER: &str = "INSERT INTO room_members VALUES (?1, ?2, ?3, ?4) ON CONFLICT (room, seat) DO UPDATE SET member = ?4";
const ADD_LINE: &str = "INSERT INTO room_lines VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)
     ON CONFLICT (room, id) DO UPDATE SET audience = ?5, line = ?7";
pub(super) const LINE: &str =
    "SELECT line FROM room_lines WHERE room = (SELECT seq FROM rooms WHERE id = ?1) AND id = ?2";
const HAS_OTHER_NOTE: &str =
    "SELECT 1 FROM rooms WHERE id = ?1 AND state ->> '$.options.note' NOT IN ('', ?2)";

/// True if the room already has a line with the id of one of the new ones.
pub(super) fn has_any(conn: &Connection, room: ConversationId, lines: &[RoomLine]) -> Result<bool> {
    for new in lines.iter().filter(|line| line.changes.is_none()) {
        if conn.exists(LINE, params![room, new.id])? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Writes a room with all that follows from its lines. Returns false and writes nothing unless it has the next revision.
pub(super) fn commit(
    tx: &mut Tx<'_>,
    room: &Room,
    members: &[RoomMember],
    lines: &[RoomLine],
) -> Result<bool> {
    let note = &room.state.options.note;
    let replaces_note = lines.is_empty() && tx.exists(HAS_OTHER_NOTE, params![room.id, note])?;
    let Some(seq) = write_head(tx.conn, room, members)? else {
        return Ok(false);
    };
    if replaces_note {
        tx.erase();
    }
    for line in lines {
        if !line.changes.is_none() {
            tx.run(
                summaries::VOID_OF_PERSON,
                params![room.id, line.account, line.at],
            )?;
            tx.erase();
        }
        write_line(tx.conn, seq, line)?;
    }
    deliveries::of_room_lines(tx.conn, room, lines)?;
    Ok(true)
}

/// Writes a room and these members, and returns its `seq`. Writes nothing unless the room has the next revision.
pub(super) fn write_head(
    conn: &Connection,
    room: &Room,
    members: &[RoomMember],
) -> Result<Option<i64>> {
    let (id, revision, at) = (room.id, room.revision, room.updated_at);
    let state = to_json(&room.state);
    let seq: Option<i64> = if revision == 1 {
        let (world, owner, created_at) = (&room.world, room.owner, room.created_at);
        let values = params![id, revision, at, state, world, owner, created_at];
        conn.row(MAKE, values, first)?
    } else {
        conn.row(CHANGE, params![id, revision, at, state], first)?
    };
    let Some(seq) = seq else {
        return Ok(None);
    };
    for member in members {
        let values = params![seq, member.seat, member.account, to_json(member)];
        conn.run(KEEP_MEMBER, values)?;
    }
    Ok(Some(seq))
}

pub(super) fn write_line(conn: &Connection, room_seq: i64, line: &RoomLine) -> Result<()> {
    let seats: Vec<_> = line.audience.iter().map(u32::to_string).collect();
    let values = params![
        room_seq,
        line.order,
        line.id,
        line.account,
        format!(" {} ", seats.join(" ")),
        line.passes_on.is_some(),
        to_json(line),
    ];
    conn.run(ADD_LINE, values).map(drop)
}
