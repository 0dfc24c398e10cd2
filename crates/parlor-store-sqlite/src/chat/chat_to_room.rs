//! Moves a chat into the tables of rooms.

use super::{room_commit, sessions};
use crate::codec::first;
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use parlor_model::room::{Room, RoomLine};
use parlor_ports::session_edits::SessionState;
use parlor_ports::sessions::LINES_SINCE_MAX;

const UNCHANGED: &str =
    "SELECT seq FROM sessions WHERE id = ?1 AND owner = ?2 AND lines = ?3 AND changes = ?4";

/// See [`parlor_ports::room_store::RoomStore::chat_to_room`].
pub(super) fn convert(tx: &mut Tx<'_>, room: &Room, seen: SessionState) -> Result<bool> {
    let values = params![room.id, room.owner, seen.lines, seen.changes];
    let Some(chat_seq) = tx.row(UNCHANGED, values, first::<i64>)? else {
        return Ok(false);
    };
    let Some(room_seq) = room_commit::write_head(tx.conn, room, &room.members)? else {
        return Ok(false);
    };
    // The orders of a chat have no gaps.
    for after in (0..seen.lines).step_by(LINES_SINCE_MAX as usize) {
        let piece = params![room.id, after, LINES_SINCE_MAX];
        for line in tx.rows(sessions::LINES, piece, decode)? {
            room_commit::write_line(tx.conn, room_seq, &RoomLine::of_chat(line, room.owner))?;
        }
    }
    sessions::forget_events(tx.conn, room.owner, Some(room.id))?;
    sessions::remove(tx, chat_seq)?;
    Ok(true)
}
