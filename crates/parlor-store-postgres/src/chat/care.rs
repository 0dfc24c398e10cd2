//! The stretch of care that each person is in.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::ConversationId;
use parlor_model::care::CareStretch;
use parlor_ports::PortResult;
use parlor_ports::care::{CareContext, CareStretches, SENTENCE_LINES_MAX};
use sqlx::types::Json;
use uuid::Uuid;

const CONTEXT_SQL: &str = "
SELECT (SELECT stretch FROM care_stretches WHERE account = $1), ARRAY(
    SELECT content FROM (
        (SELECT line_order, content, role = 'user' AS is_theirs
         FROM session_lines WHERE session_id = $2 ORDER BY line_order DESC LIMIT $3)
        UNION ALL
        (SELECT line_order, line ->> 'text', account = $1 AND line ->> 'role' = 'user'
         FROM room_lines WHERE room_id = $2 ORDER BY line_order DESC LIMIT $3)
    ) latest WHERE is_theirs ORDER BY line_order DESC)";
/// Rows that somebody else is writing are skipped, so that two people never wait for each other.
const KEEP_SQL: &str = "
WITH ended AS (
    DELETE FROM care_stretches WHERE account IN (
        SELECT account FROM care_stretches
        WHERE CASE WHEN account = $1 THEN $4::jsonb IS NULL ELSE ends_at < $2 END FOR UPDATE SKIP LOCKED)
)
INSERT INTO care_stretches SELECT id, $3, $4 FROM accounts WHERE id = $1 AND $4 IS NOT NULL FOR KEY SHARE
ON CONFLICT (account) DO UPDATE SET ends_at = $3, stretch = $4";

decode_fields! {
    CareContext: stretch, earlier;
}

#[async_trait]
impl CareStretches for PostgresStore {
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext> {
        let find = query!(CONTEXT_SQL, account, talk, SENTENCE_LINES_MAX);
        self.one_row("can't read what a line follows", find, decode)
            .await
    }

    async fn keep_stretch(
        &self,
        account: Uuid,
        stretch: Option<&CareStretch>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let until = stretch.map(|stretch| stretch.until);
        let keep = query!(KEEP_SQL, account, now, until, stretch.map(Json));
        self.changed("can't store what a line follows", keep)
            .await
            .map(drop)
    }
}
