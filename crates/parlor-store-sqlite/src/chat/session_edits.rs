//! Editing lines and stopping answers.

use super::sessions::FORGET_SUMMARY;
use crate::codec::{first, to_json};
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_model::session::title_of;
use parlor_ports::PortResult;
use parlor_ports::session_edits::{LineReplacement, SessionEdits, SessionState};

const STATE: &str = "SELECT lines, changes, stops, stopped_after FROM sessions WHERE id = ?1";
const STOP: &str = "UPDATE sessions SET stops = stops + 1, stopped_after = lines WHERE id = ?1";
const REPLACE: &str =
    "UPDATE session_lines SET text = ?4, fallback = ?5, changes = ?6, revision = ?3
     WHERE session = (SELECT seq FROM sessions WHERE id = ?1) AND id = ?2 AND revision = ?3 - 1
     RETURNING session";
/// ?2 is the title derived from the retracted text, ?3 the title derived from the new text.
const COUNT_CHANGE: &str = "UPDATE sessions
     SET changes = changes + 1, title = iif(title = ?2, nullif(?3, ''), title) WHERE seq = ?1";

decode_fields! {
    SessionState: lines, changes, stops, stopped_after;
}

#[async_trait]
impl SessionEdits for SqliteStore {
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>> {
        let find = query!(STATE, id);
        self.row("read the state of a session", find, decode).await
    }

    async fn stop_session(&self, id: ConversationId) -> PortResult<()> {
        let stop = query!(STOP, id);
        self.execute("stop an answer", stop).await
    }

    async fn replace_line(&self, replacement: &LineReplacement) -> PortResult<bool> {
        let LineReplacement {
            session,
            line,
            taken_back,
        } = replacement.clone();
        self.write("change a line", move |tx| {
            let values = params![
                session,
                line.id,
                line.changes.revision,
                line.text,
                line.fallback,
                to_json(&line.changes),
            ];
            let replaced = tx.row(REPLACE, values, first::<i64>)?;
            let Some(seq) = replaced else {
                return Ok(false);
            };
            let title = taken_back.as_deref().map(title_of);
            tx.run(COUNT_CHANGE, params![seq, title, title_of(&line.text)])?;
            if taken_back.is_some() {
                tx.run(FORGET_SUMMARY, params![seq])?;
                tx.erase();
            }
            Ok(true)
        })
        .await
    }
}
