//! Deletes sessions with everything said there.

use super::deliveries;
use super::fragments::IN_SESSION;
use super::summaries::VOID_OF_CHATS;
use crate::error::SqlResult;
use crate::parameter::{AsJson, each};
use crate::query::query;
use crate::statement::{SKIP, statements};
use crate::transaction::SqlTransaction;
use parlor_model::ConversationId;
use uuid::Uuid;

/// The ids in the JSON array $1. Events have no index by session, so SQLite must not look for each by itself.
const IDS: &str =
    "(SELECT {value FROM jsonb_array_elements_text($1)|unhex(value, '-') FROM json_each($1)})";

statements! {
    LOCK = "SELECT id FROM sessions WHERE owner = $1 AND ($2 IS NULL OR id = $2) ORDER BY {id|seq} FOR UPDATE";
    DELETE_EVENTS = "DELETE FROM outbox WHERE {conversation_id::text|conversation} IN", IDS;
    DELETE_DEAD_LETTERS = "DELETE FROM dead_letters WHERE {sendable #>> '{attributes,subject}'|conversation} IN", IDS;
    /// In PostgreSQL they cascade.
    DELETE_LINES = SKIP => sqlite: "DELETE FROM session_lines WHERE", IN_SESSION;
    DELETE = "DELETE FROM sessions WHERE id = ANY ($1)";
}

/// Deletes somebody's sessions, or one of them, and returns their ids.
pub(super) async fn delete(
    tx: &SqlTransaction,
    owner: Uuid,
    only: Option<ConversationId>,
) -> SqlResult<Vec<ConversationId>> {
    let sessions: Vec<ConversationId> = tx.rows(query!(LOCK, owner, only)).await?;
    if !sessions.is_empty() {
        tx.run(query!(VOID_OF_CHATS, each(&sessions))).await;
        deliveries::announce_deletion(tx, &sessions).await;
        remove(tx, &sessions).await;
    }
    Ok(sessions)
}

/// Removes sessions without telling anybody. Their events go too, since those contain what was said: even the ones that
/// wait in a paused world, and dead letters.
pub(super) async fn remove(tx: &SqlTransaction, sessions: &[ConversationId]) {
    tx.run(query!(DELETE_EVENTS, AsJson(sessions)).slow()).await;
    tx.run(query!(DELETE_DEAD_LETTERS, AsJson(sessions)).slow())
        .await;
    tx.run(query!(DELETE_LINES, each(sessions))).await;
    tx.run(query!(DELETE, each(sessions)).slow().erasing())
        .await;
}
