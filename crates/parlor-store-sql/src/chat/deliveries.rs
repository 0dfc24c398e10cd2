//! Queues what webhooks are to be told. Triggers do so for the new lines and the endings of chats.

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
    DELETIONS = EVENTS, "SELECT id, in_room, world, 'ending', 'deleted', NULL::uuid, lines, now() FROM (
            SELECT id, false AS in_room, world, lines FROM sessions WHERE id = ANY ($1)
            UNION ALL SELECT id, true, world, (state ->> 'lines')::bigint FROM rooms WHERE id = ANY ($1)
        ) talks WHERE lines > 0)", QUEUE;
}

/// For new and changed lines of a room.
pub(super) fn of_room_lines(room: &Talk, lines: &[TalkLine]) -> Query {
    query!(
        ROOM_LINES,
        room.id,
        room.world,
        each(lines.iter().map(|line| change(&line.changes))),
        each(lines.iter().map(|line| line.id)),
        each(lines.iter().map(|line| line.order)),
        each(
            lines
                .iter()
                .map(|line| line.changes.is_none().then_some(line.at))
        )
    )
}

/// For a changed line of a chat.
pub(super) fn of_chat_line(chat: ConversationId, line: &SessionLine) -> Query {
    query!(CHAT_LINE, chat, change(&line.changes), line.id, line.order)
}

/// For the lines of rooms that are about to be deleted with an account.
pub(super) fn of_lines_by(account: Uuid) -> Query {
    query!(LINES_OF_PERSON, account).slow()
}

/// Replaces what is pending of talks that are about to be deleted with the news of that.
pub(super) async fn announce_deletion(tx: &SqlTransaction, talks: &[ConversationId]) {
    drop_pending(tx, talks).await;
    tx.run(query!(DELETIONS, each(talks)).slow()).await;
}

pub(super) async fn drop_pending(tx: &SqlTransaction, talks: &[ConversationId]) {
    tx.run(query!(DROP_PENDING, each(talks)).slow()).await;
}

fn change(changes: &LineChanges) -> Option<&'static str> {
    let word = if changes.deleted {
        "deleted"
    } else {
        "changed"
    };
    (!changes.is_none()).then_some(word)
}
