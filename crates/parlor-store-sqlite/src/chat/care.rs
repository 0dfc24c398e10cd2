//! The stretch of care that each person is in.

use crate::codec::to_json;
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::care::CareStretch;
use parlor_model::{ConversationId, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::care::{CareContext, CareStretches, SENTENCE_LINES_MAX};
use uuid::Uuid;

const CONTEXT: &str = "SELECT (SELECT stretch FROM care_stretches WHERE account = ?1), json_group_array(text ORDER BY ord DESC)
     FROM (
         SELECT l.ord, l.text FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq
         WHERE s.id = ?2 AND l.ord > s.lines - ?3 AND l.role = ?4
         UNION ALL
         SELECT ord, line ->> 'text' FROM (
             SELECT * FROM room_lines WHERE room = (SELECT seq FROM rooms WHERE id = ?2) ORDER BY ord DESC LIMIT ?3)
         WHERE account = ?1 AND line ->> 'role' = 'user')";
const END: &str = "DELETE FROM care_stretches WHERE account = ?1 OR ends_at < ?2";
const KEEP: &str = "INSERT INTO care_stretches SELECT id, ?2, ?3 FROM accounts WHERE id = ?1";

decode_fields! {
    CareContext: stretch, earlier;
}

#[async_trait]
impl CareStretches for SqliteStore {
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext> {
        self.read("read what a line follows", move |conn| {
            conn.one_row(
                CONTEXT,
                params![account, talk, SENTENCE_LINES_MAX, SpeakerRole::User],
                decode,
            )
        })
        .await
    }

    async fn keep_stretch(
        &self,
        account: Uuid,
        stretch: Option<&CareStretch>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let stretch = stretch.cloned();
        self.write("store what a line follows", move |tx| {
            tx.run(END, params![account, now])?;
            if let Some(stretch) = &stretch {
                tx.run(KEEP, params![account, stretch.until, to_json(stretch)])?;
            }
            Ok(())
        })
        .await
    }
}
