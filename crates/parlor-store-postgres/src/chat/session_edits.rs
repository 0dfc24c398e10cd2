//! Editing lines and stopping answers.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_model::session::title_of;
use parlor_ports::PortResult;
use parlor_ports::session_edits::{LineReplacement, SessionEdits, SessionState};
use sqlx::types::Json;

const STATE_SQL: &str = "SELECT lines, changes, stops, stopped_after FROM sessions WHERE id = $1";
const STOP_SQL: &str = "UPDATE sessions SET stops = stops + 1, stopped_after = lines WHERE id = $1";
/// Locks the session before its line, in the same order as deletion. $7 is the title derived from the retracted
/// text, $8 the title derived from the new text.
const REPLACE_SQL: &str = "
WITH locked AS (SELECT id, owner, world, character FROM sessions WHERE id = $1 FOR NO KEY UPDATE),
replaced AS (
    UPDATE session_lines l SET content = $4, fallback = $5, changes = $6, revision = $3 FROM locked
    WHERE l.session_id = locked.id AND l.id = $2 AND l.revision = $3 - 1 RETURNING locked.*),
summaries AS (
    UPDATE memories SET summary = '', pinned = '', pinned_for = '', through = since, revision = revision + 1
    WHERE $7::text IS NOT NULL AND (owner, world, character) IN (SELECT owner, world, character FROM replaced))
UPDATE sessions SET changes = changes + 1, title = CASE WHEN title = $7 THEN NULLIF($8, '') ELSE title END
WHERE id IN (SELECT id FROM replaced)";

decode_fields! {
    SessionState: lines, changes, stops, stopped_after;
}

#[async_trait]
impl SessionEdits for PostgresStore {
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>> {
        let find = query!(STATE_SQL, id);
        self.row("can't read the state of a session", find, decode)
            .await
    }

    async fn stop_session(&self, id: ConversationId) -> PortResult<()> {
        let stop = query!(STOP_SQL, id);
        self.execute("can't stop an answer", stop).await
    }

    async fn replace_line(&self, replacement: &LineReplacement) -> PortResult<bool> {
        let line = &replacement.line;
        let replace = query!(
            REPLACE_SQL,
            replacement.session,
            line.id,
            line.changes.revision,
            &line.text,
            line.fallback,
            Json(&line.changes),
            replacement.taken_back.as_deref().map(title_of),
            title_of(&line.text),
        );
        self.changed("can't change a line", replace).await
    }
}
