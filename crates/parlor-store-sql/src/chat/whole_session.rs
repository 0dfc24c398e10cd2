//! Stores a session together with lines that were said earlier: those of a save, or of a file.

use super::{deliveries, sessions};
use crate::parameter::{AsJson, each};
use crate::query::{Query, query};
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, Session, SessionLine};

statements! {
    ADD_LINES = "INSERT INTO session_lines
            ({session_id, line_order, created_at, content|session, ord, at, text}, id, role, fallback, revision, changes, care)
        SELECT {$1|(SELECT seq FROM sessions WHERE id = $1)}, l.*
        FROM unnest($2, $3, $4, $5, $6, $7, $8, $9, $10) AS l (number, at, text, id, role, fallback, revision, changes, care)";
    /// Nobody is writing an answer in such a session, so it counts as stopped after its last line.
    SETTLE = "UPDATE sessions SET stopped_after = lines, used_at = $2 WHERE id = $1";
}

/// Returns false and writes nothing if the session exists or its owner is gone.
pub(super) async fn add(
    tx: &SqlTransaction,
    session: &Session,
    lines: &[SessionLine],
    now: DateTime<Utc>,
) -> bool {
    if tx.run(sessions::begin(session, now)).await == 0 {
        return false;
    }
    tx.run(query!(SETTLE, session.id, now)).await;

    tx.run(add_lines(session.id, lines).slow()).await;
    // A trigger has queued the lines for webhooks. Delivering them would make a game carry out their actions again.
    deliveries::drop_pending(tx, &[session.id]).await;
    true
}

/// Builds the query that inserts lines. It doesn't update the session's count of lines.
pub(super) fn add_lines(session: ConversationId, lines: &[SessionLine]) -> Query {
    let changes = lines.iter().map(|line| &line.changes);
    query!(
        ADD_LINES,
        session,
        each(lines.iter().map(|line| line.order)),
        each(lines.iter().map(|line| line.at)),
        each(lines.iter().map(|line| &line.text)),
        each(lines.iter().map(|line| line.id)),
        each(lines.iter().map(|line| line.role)),
        each(lines.iter().map(|line| line.fallback)),
        each(changes.clone().map(|changes| changes.revision)),
        each(changes.map(|changes| (!changes.is_empty()).then_some(AsJson(changes)))),
        each(lines.iter().map(|line| line.care.as_ref().map(AsJson)))
    )
}
