//! The stretch of care that each person is in.

use super::fragments::{IN_ROOM, IN_SESSION};
use crate::database::Database;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::care::CareStretch;
use parlor_model::{ConversationId, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::care::{CareContext, CareStretches, SENTENCE_LINES_MAX};
use uuid::Uuid;

statements! {
    /// The stretch of the account $2, beside each of its lines among the latest $3 of the talk $1, newest first. Gives
    /// one row even without lines.
    CONTEXT = "SELECT stretch, text FROM (SELECT (SELECT stretch FROM care_stretches WHERE account = $2) AS stretch) care
        LEFT JOIN (
            SELECT * FROM (SELECT {line_order|ord} AS number, {content|text} AS text, role = $4 AS is_theirs
                FROM session_lines WHERE", IN_SESSION, "ORDER BY 1 DESC LIMIT $3) chat
            UNION ALL
            SELECT * FROM (SELECT {line_order|ord}, line ->> 'text', account = $2 AND line ->> 'role' = 'user'
                FROM room_lines WHERE", IN_ROOM, "ORDER BY 1 DESC LIMIT $3) room
        ) latest ON is_theirs ORDER BY number DESC";
    /// Rows that somebody else is writing are skipped, so that two people never wait for each other.
    FORGET_ENDED = "DELETE FROM care_stretches WHERE account IN
        (SELECT account FROM care_stretches WHERE ends_at < $1 FOR UPDATE SKIP LOCKED)";
    END = "DELETE FROM care_stretches WHERE account = $1";
    KEEP = "INSERT INTO care_stretches (account, ends_at, stretch) SELECT id, $2, $3 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (account) DO UPDATE SET ends_at = $2, stretch = $3";
}

#[async_trait]
impl CareStretches for dyn Database {
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext> {
        let find = query!(
            CONTEXT,
            talk,
            account,
            SENTENCE_LINES_MAX,
            SpeakerRole::User
        );
        let mut rows: Vec<(Option<CareStretch>, Option<String>)> =
            self.rows("read what a line follows", find).await?;
        Ok(CareContext {
            stretch: rows.first_mut().and_then(|(stretch, _)| stretch.take()),
            earlier: rows.into_iter().filter_map(|(_, text)| text).collect(),
        })
    }

    async fn keep_stretch(
        &self,
        account: Uuid,
        stretch: Option<&CareStretch>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let change = match stretch {
            Some(stretch) => query!(KEEP, account, stretch.until, AsJson(stretch)),
            None => query!(END, account),
        };
        self.execute_each(
            "store what a line follows",
            vec![query!(FORGET_ENDED, now), change],
        )
        .await
    }
}
