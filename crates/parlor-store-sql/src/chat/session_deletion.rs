//! Deletes sessions with everything said there.

use super::deliveries;
use super::fragments::{IN_SESSION, LINE_BYTES};
use super::summaries::VOID_OF_CHATS;
use crate::database::Database;
use crate::error::SqlResult;
use crate::parameter::{AsJson, each};
use crate::query::query;
use crate::statement::{SKIP, statements};
use crate::transaction::SqlTransaction;
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use uuid::Uuid;

/// A batch of sessions is deleted as soon as their lines add up to this many bytes.
const BATCH_BYTES: u64 = 2 << 20;

/// The ids in the JSON array $1. Events have no index by session, so this is used instead of `each`, with which SQLite
/// would scan them once for every session.
const IDS: &str =
    "(SELECT {value FROM jsonb_array_elements_text($1)|unhex(value, '-') FROM json_each($1)})";

statements! {
    LOCK = "SELECT id FROM sessions WHERE owner = $1 AND ($2 IS NULL OR id = $2) ORDER BY {id|seq} FOR UPDATE";
    LOCK_SOME = "SELECT id FROM sessions WHERE owner = $1 AND id = ANY ($2) ORDER BY {id|seq} FOR UPDATE";
    SIZES = "SELECT s.id, (SELECT coalesce(sum(", LINE_BYTES, "), 0)::bigint FROM session_lines l
        WHERE l.{session_id = s.id|session = s.seq}) FROM sessions s WHERE s.owner = $1";
    DELETE_EVENTS = "DELETE FROM outbox WHERE {conversation_id::text|conversation} IN", IDS;
    DELETE_DEAD_LETTERS = "DELETE FROM dead_letters WHERE {sendable #>> '{attributes,subject}'|conversation} IN", IDS;
    /// In PostgreSQL, deleting a session cascades to its lines.
    DELETE_LINES = SKIP => sqlite: "DELETE FROM session_lines WHERE", IN_SESSION;
    DELETE = "DELETE FROM sessions WHERE id = ANY ($1)";
}

/// Deletes somebody's sessions, or one of them, and returns their ids.
pub(super) async fn delete(
    tx: &SqlTransaction,
    owner: Uuid,
    only: Option<ConversationId>,
) -> SqlResult<Vec<ConversationId>> {
    let sessions = tx.rows(query!(LOCK, owner, only)).await?;
    Ok(delete_locked(tx, sessions).await)
}

/// Deletes all of somebody's sessions, and returns their ids. Much data is split over several transactions, because
/// each needs as much disk space for its log as it deletes, and occupies SQLite's only writer. No session is split.
pub(super) async fn delete_in_batches(
    database: &(dyn Database + 'static),
    owner: Uuid,
) -> PortResult<Vec<ConversationId>> {
    const DOING: &str = "delete sessions";
    let sizes: Vec<(ConversationId, u64)> =
        database.rows(DOING, query!(SIZES, owner).slow()).await?;

    let mut deleted = Vec::new();
    let mut batch = Vec::new();
    let mut batch_bytes = 0;
    for (session, bytes) in sizes {
        batch.push(session);
        batch_bytes += bytes;
        if batch_bytes >= BATCH_BYTES {
            deleted.extend(delete_batch(database, owner, std::mem::take(&mut batch)).await?);
            batch_bytes = 0;
        }
    }

    // The last transaction also takes the sessions that have been begun meanwhile.
    let last_batch = database
        .transaction(
            DOING,
            move |tx| async move { delete(&tx, owner, None).await },
        )
        .await?;
    deleted.extend(last_batch);
    Ok(deleted)
}

async fn delete_batch(
    database: &(dyn Database + 'static),
    owner: Uuid,
    batch: Vec<ConversationId>,
) -> PortResult<Vec<ConversationId>> {
    database
        .transaction("delete some sessions", move |tx| {
            let lock = query!(LOCK_SOME, owner, each(&batch));
            async move {
                let sessions = tx.rows(lock).await?;
                Ok(delete_locked(&tx, sessions).await)
            }
        })
        .await
}

/// Deletes sessions that this transaction has locked, voids their summaries and tells webhooks. Returns `sessions`.
async fn delete_locked(tx: &SqlTransaction, sessions: Vec<ConversationId>) -> Vec<ConversationId> {
    if !sessions.is_empty() {
        tx.run(query!(VOID_OF_CHATS, each(&sessions))).await;
        deliveries::announce_deletion(tx, &sessions).await;
        remove(tx, &sessions).await;
    }
    sessions
}

/// Removes sessions without telling webhooks. Their events are deleted too, since they contain what was said. That
/// includes the events that wait in a paused world, and dead letters.
pub(super) async fn remove(tx: &SqlTransaction, sessions: &[ConversationId]) {
    tx.run(query!(DELETE_EVENTS, AsJson(sessions)).slow()).await;
    tx.run(query!(DELETE_DEAD_LETTERS, AsJson(sessions)).slow())
        .await;
    tx.run(query!(DELETE_LINES, each(sessions))).await;
    tx.run(query!(DELETE, each(sessions)).slow().erasing())
        .await;
}
