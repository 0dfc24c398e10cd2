//! Queues what webhooks are to be told. Triggers do so for the new lines and the endings of chats.

use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use parlor_model::room::{Room, RoomLine};
use parlor_model::{ConversationId, LineChanges, SessionLine};
use rusqlite::Connection;
use uuid::Uuid;

/// Queues each row of `$events` for the webhooks of its world. An event without a time happens now.
macro_rules! queue {
    ($events:literal) => {
        concat!(
            "WITH e (talk, in_room, world, kind, change, line_id, ord, at) AS (",
            $events,
            ") INSERT INTO webhook_deliveries (webhook, session, in_room, world, kind, change, line_id, ord, at)
             SELECT w.id, e.talk, e.in_room, e.world, e.kind, e.change, e.line_id, e.ord,
                 ifnull(e.at, CAST(unixepoch('subsec') * 1000 AS INTEGER) * 1000)
             FROM webhooks AS w CROSS JOIN e WHERE ifnull(w.world, e.world) = e.world ORDER BY e.ord"
        )
    };
}

const HAS_WEBHOOK: &str = "SELECT 1 FROM webhooks";
const ROOM_LINE: &str = queue!("SELECT ?1, 1, ?2, 'line', ?3, ?4, ?5, ?6");
const CHAT_LINE: &str =
    queue!("SELECT id, 0, world, 'line', ?2, ?3, ?4, NULL FROM sessions WHERE id = ?1");
const LINES_OF_PERSON: &str = queue!(
    "SELECT r.id, 1, r.world, 'line', 'deleted', l.id, l.ord, NULL
     FROM room_lines AS l JOIN rooms AS r ON r.seq = l.room
     WHERE l.account = ?1 AND NOT ifnull(l.line ->> '$.changes.deleted', 0)"
);
const DROP_PENDING: &str = "DELETE FROM webhook_deliveries WHERE session = ?1";
const DELETION: &str = queue!(
    "SELECT id, 0, world, 'ending', 'deleted', NULL, lines, NULL FROM sessions WHERE id = ?1 AND lines > 0
     UNION ALL SELECT id, 1, world, 'ending', 'deleted', NULL, state ->> 'lines', NULL FROM rooms
     WHERE id = ?1 AND state ->> 'lines' > 0"
);

/// For new and changed lines of a room.
pub(super) fn of_room_lines(conn: &Connection, room: &Room, lines: &[RoomLine]) -> Result<()> {
    if lines.is_empty() || !conn.exists(HAS_WEBHOOK, [])? {
        return Ok(());
    }
    for line in lines {
        let change = change(&line.changes);
        let at = change.is_none().then_some(line.at);
        let values = params![room.id, room.world, change, line.id, line.order, at];
        conn.run(ROOM_LINE, values)?;
    }
    Ok(())
}

/// For a changed line of a chat.
pub(super) fn of_chat_line(
    conn: &Connection,
    chat: ConversationId,
    line: &SessionLine,
) -> Result<()> {
    let change = change(&line.changes);
    conn.run(CHAT_LINE, params![chat, change, line.id, line.order])?;
    Ok(())
}

/// For the lines of rooms that are about to be deleted with an account.
pub(super) fn of_lines_by(conn: &Connection, account: Uuid) -> Result<()> {
    conn.run(LINES_OF_PERSON, params![account]).map(drop)
}

/// For a talk that is about to be deleted.
pub(super) fn of_deletion(conn: &Connection, talk: ConversationId) -> Result<()> {
    conn.run(DROP_PENDING, params![talk])?;
    conn.run(DELETION, params![talk]).map(drop)
}

fn change(changes: &LineChanges) -> Option<&'static str> {
    let word = if changes.deleted {
        "deleted"
    } else {
        "changed"
    };
    (!changes.is_none()).then_some(word)
}
