//! The stretch of care that each person is in.

use crate::database::Database;
use crate::parameter::{AsJson, each};
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::talks::care::CareStretch;
use parlor_model::{ConversationId, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::care::{CareContext, CareStore, SENTENCE_LINES_MAX};
use uuid::Uuid;

statements! {
    /// For each item $3: the stretch of the account $2 and whether the chat $1 is a story, beside each of the
    /// account's lines among the latest $4 of the talk $1, newest first. An item has one row even without lines.
    CONTEXTS = "SELECT {asked.item|$3}, stretch, is_story, text FROM {unnest($1, $2, $3) asked (talk, account, item), LATERAL|}
        (SELECT (SELECT stretch FROM care_stretches c WHERE c.account = {asked.account|$2}) AS stretch,
            (SELECT {(options ->> 'is_story')::boolean|options ->> 'is_story'} FROM sessions s WHERE s.id = {asked.talk|$1}) AS is_story
            OFFSET 0) care
        LEFT JOIN {LATERAL|} (
            SELECT * FROM (SELECT {line_order|ord} AS number, {content|text} AS text, role = $5 AS is_theirs
                FROM session_lines WHERE {session_id = asked.talk|session = (SELECT seq FROM sessions WHERE id = $1)}
                ORDER BY 1 DESC LIMIT $4) chat
            UNION ALL
            SELECT * FROM (SELECT {line_order|ord}, line ->> 'text',
                    l.account = {asked.account|$2} AND line ->> 'role' = 'user'
                FROM room_lines l WHERE {room_id = asked.talk|room = (SELECT seq FROM rooms WHERE id = $1)}
                ORDER BY 1 DESC LIMIT $4) room
        ) latest ON is_theirs ORDER BY number DESC";
    /// Rows that somebody else is writing are skipped, so that two people never wait for each other.
    FORGET_ENDED = "DELETE FROM care_stretches WHERE account IN
        (SELECT account FROM care_stretches WHERE ends_at < $1 FOR UPDATE SKIP LOCKED)";
    END = "DELETE FROM care_stretches WHERE account = $1";
    KEEP = "INSERT INTO care_stretches (account, ends_at, stretch) SELECT id, $2, $3 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (account) DO UPDATE SET ends_at = $2, stretch = $3";
}

/// A row of `CONTEXTS`.
type ContextRow = (u32, Option<CareStretch>, Option<bool>, Option<String>);

#[async_trait]
impl CareStore for dyn Database {
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext> {
        let mut found = self.care_contexts(&[(account, talk)]).await?;
        Ok(found.pop().unwrap_or_default())
    }

    async fn care_contexts(&self, of: &[(Uuid, ConversationId)]) -> PortResult<Vec<CareContext>> {
        let find = query!(
            CONTEXTS,
            each(of.iter().map(|(_, talk)| talk)),
            each(of.iter().map(|(account, _)| account)),
            each((0_u32..).take(of.len())),
            SENTENCE_LINES_MAX,
            SpeakerRole::User
        );
        let rows: Vec<ContextRow> = self.rows("read what a line follows", find).await?;

        let mut contexts = vec![CareContext::default(); of.len()];
        for (item, stretch, is_story, text) in rows {
            let context = &mut contexts[item as usize];
            context.stretch = stretch;
            context.is_story = is_story;
            context.earlier.extend(text);
        }
        Ok(contexts)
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
