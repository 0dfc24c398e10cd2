//! Moves a chat into the tables of rooms.

use super::room_commit::{RoomRevision, write_lines};
use super::session_deletion;
use super::session_edits::LOCK_OWNER;
use super::session_lines::LINES;
use crate::error::SqlResult;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_ports::session_edits::SessionState;
use parlor_ports::sessions::LINES_SINCE_MAX;

statements! {
    LOCK_UNCHANGED = "SELECT 1 FROM sessions WHERE id = $1 AND owner = $2 AND lines = $3 AND changes = $4 FOR UPDATE";
}

/// Returns false if the chat has changed since `seen`, or the room exists. See
/// [`parlor_ports::room_store::RoomStore::chat_to_room`].
pub(super) async fn convert(
    tx: &SqlTransaction,
    room: &Talk,
    seen: SessionState,
) -> SqlResult<bool> {
    tx.run(query!(LOCK_OWNER, room.id)).await;
    let lock = query!(
        LOCK_UNCHANGED,
        room.id,
        room.owner,
        seen.lines,
        seen.changes
    );
    let is_chat_unchanged = tx.run(lock).await > 0;
    if !is_chat_unchanged {
        return Ok(false);
    }
    let is_room_created = RoomRevision::new(room, &room.members, &[]).write(tx).await;
    if !is_room_created {
        return Ok(false);
    }

    // A chat's lines are numbered without gaps, so they can be paged by counting.
    for after in (0..seen.lines).step_by(LINES_SINCE_MAX as usize) {
        let lines: Vec<_> = tx
            .rows(query!(LINES, room.id, after, LINES_SINCE_MAX))
            .await?
            .into_iter()
            .map(|line| TalkLine::of_chat(line, room.owner))
            .collect();
        tx.run(write_lines(room.id, &lines)).await;
    }
    session_deletion::remove(tx, &[room.id]).await;
    Ok(true)
}
