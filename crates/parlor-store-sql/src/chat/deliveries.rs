//! Queues events for delivery to webhooks. The new lines and the endings of chats are queued by triggers instead.

use crate::parameter::each;
use crate::query::{Query, query};
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, LineChanges, SessionLine};
use uuid::Uuid;

/// Begins a statement that queues events. A query of the events follows, and then [`QUEUE`].
const EVENTS: &str = "WITH e (talk, in_room, world, kind, change, line_id, line_order, at) AS (";
/// Queues each event for the webhooks of its world. The lock keeps a webhook that is being removed from failing the
/// transaction.
pub(super) const QUEUE: &str = "INSERT INTO webhook_deliveries
        (webhook, {session_id|session}, in_room, world, kind, change, line_id, {line_order|ord}, at)
    SELECT w.id, e.* FROM (SELECT id, world FROM webhooks FOR KEY SHARE) w CROSS JOIN e
    WHERE coalesce(w.world, e.world) = e.world AND EXISTS (SELECT 1 FROM webhooks) ORDER BY e.line_order";

statements! {
    ROOM_LINES = EVENTS, "SELECT $1, true, $2, 'line', change, id, number, coalesce(at, now())
        FROM unnest($3, $4, $5, $6) AS l (change, id, number, at))", QUEUE;
    CHAT_LINE = EVENTS, "SELECT id, false, world, 'line', $2, $3, $4, now() FROM sessions WHERE id = $1)", QUEUE;
    LINES_OF_PERSON = EVENTS, "SELECT r.id, true, r.world, 'line', 'deleted', l.id, l.{line_order|ord}, now()
        FROM room_lines l JOIN rooms r ON {r.id = l.room_id|r.seq = l.room}
        WHERE l.account = $1 AND (l.line -> 'changes' ->> 'deleted')::boolean IS NOT TRUE)", QUEUE;
    DROP_PENDING = "DELETE FROM webhook_deliveries WHERE {session_id|session} = ANY ($1)";
    /// Queues an ending for each of the talks $1 that has lines.
    DELETIONS = EVENTS, "SELECT id, in_room, world, 'ending', 'deleted', NULL::uuid, lines, now() FROM (
            SELECT id, false AS in_room, world, lines FROM sessions WHERE id = ANY ($1)
            UNION ALL SELECT id, true, world, (state ->> 'lines')::bigint FROM rooms WHERE id = ANY ($1)
        ) talks WHERE lines > 0)", QUEUE;
}

/// Builds the query that queues new and changed lines of a room.
pub(super) fn of_room_lines(room: &Talk, lines: &[TalkLine]) -> Query {
    query!(
        ROOM_LINES,
        room.id,
        room.world,
        each(lines.iter().map(|line| change_word(&line.changes))),
        each(lines.iter().map(|line| line.id)),
        each(lines.iter().map(|line| line.order)),
        // A new line's event has the line's time. For a change it is null, which the statement replaces with the
        // current time.
        each(
            lines
                .iter()
                .map(|line| line.changes.is_unedited().then_some(line.at))
        )
    )
}

/// Builds the query that queues a changed line of a chat.
pub(super) fn of_chat_line(chat: ConversationId, line: &SessionLine) -> Query {
    query!(
        CHAT_LINE,
        chat,
        change_word(&line.changes),
        line.id,
        line.order
    )
}

/// Builds the query that queues the deletion of an account's lines in rooms. It must run before they are deleted.
pub(super) fn of_lines_by(account: Uuid) -> Query {
    query!(LINES_OF_PERSON, account).slow()
}

/// Drops the pending deliveries of talks that are about to be deleted, and queues the news of their deletion.
pub(super) async fn announce_deletion(tx: &SqlTransaction, talks: &[ConversationId]) {
    drop_pending(tx, talks).await;
    tx.run(query!(DELETIONS, each(talks)).slow()).await;
}

pub(super) async fn drop_pending(tx: &SqlTransaction, talks: &[ConversationId]) {
    tx.run(query!(DROP_PENDING, each(talks)).slow()).await;
}

/// The value of a delivery's column `change`, or `None` for a new line.
fn change_word(changes: &LineChanges) -> Option<&'static str> {
    if changes.is_unedited() {
        None
    } else if changes.deleted {
        Some("deleted")
    } else {
        Some("changed")
    }
}
