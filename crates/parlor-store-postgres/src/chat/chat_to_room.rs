//! Moves a chat into the tables of rooms.

use super::{room_commit, session_edits, sessions};
use crate::connection::TimedConnection;
use crate::decode::decode_at;
use crate::parameter::query;
use parlor_model::room::{Room, RoomLine};
use parlor_ports::session_edits::SessionState;
use parlor_ports::sessions::LINES_SINCE_MAX;
use sqlx::Error;
use sqlx::types::Json;

const LOCK_UNCHANGED_SQL: &str =
    "SELECT FROM sessions WHERE id = $1 AND owner = $2 AND lines = $3 AND changes = $4 FOR UPDATE";
const ADD_LINES_SQL: &str = "
INSERT INTO room_lines (room_id, line_order, id, account, line)
SELECT $1, (l ->> 'order')::bigint, (l ->> 'id')::uuid, (l ->> 'account')::uuid, l FROM jsonb_array_elements($2) l";

/// See [`parlor_ports::room_store::RoomStore::chat_to_room`]. Call it inside a transaction.
pub(super) async fn convert(
    connection: &mut TimedConnection,
    room: &Room,
    seen: SessionState,
) -> Result<bool, Error> {
    connection
        .run(query!(session_edits::LOCK_OWNER_SQL, room.id))
        .await?;
    let lock = query!(
        LOCK_UNCHANGED_SQL,
        room.id,
        room.owner,
        seen.lines,
        seen.changes
    );
    let members: Vec<_> = room.members.iter().collect();
    if connection.run(lock).await? == 0
        || connection
            .run(room_commit::commit(room, &members, &[]))
            .await?
            == 0
    {
        return Ok(false);
    }
    // The orders of a chat have no gaps.
    for after in (0..seen.lines).step_by(LINES_SINCE_MAX as usize) {
        let piece = query!(sessions::LINES_SQL, room.id, after, LINES_SINCE_MAX);
        let lines = connection
            .rows(piece, |row| decode_at(row, 1))
            .await?
            .into_iter();
        let lines: Vec<_> = lines
            .map(|line| RoomLine::of_chat(line, room.owner))
            .collect();
        connection
            .run(query!(ADD_LINES_SQL, room.id, Json(&lines)))
            .await?;
    }
    let remove = query!(sessions::REMOVE_SQL, room.id);
    remove.execute(connection.patient()).await?;
    Ok(true)
}
