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
    /// Reads the care context for each item of the lists: the talk $1, the account $2 and the item's index $3. There is
    /// a row for each of the account's lines among the talk's latest $4, newest first, and one row if there is no such
    /// line. Every row repeats the account's stretch, and whether the chat is a story. $5 is the role of a person's
    /// lines.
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

/// A row of `CONTEXTS`: the item's index, the stretch, whether the chat is a story, and the text of a line.
type ContextRow = (u32, Option<CareStretch>, Option<bool>, Option<String>);

#[async_trait]
impl CareStore for dyn Database {
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext> {
        let mut contexts = self.care_contexts(&[(account, talk)]).await?;
        Ok(contexts.pop().unwrap_or_default())
    }

    async fn care_contexts(
        &self,
        accounts_and_talks: &[(Uuid, ConversationId)],
    ) -> PortResult<Vec<CareContext>> {
        let find = query!(
            CONTEXTS,
            each(accounts_and_talks.iter().map(|(_, talk)| talk)),
            each(accounts_and_talks.iter().map(|(account, _)| account)),
            each((0_u32..).take(accounts_and_talks.len())),
            SENTENCE_LINES_MAX,
            SpeakerRole::User
        );
        let rows: Vec<ContextRow> = self.rows("read what a line follows", find).await?;

        let mut contexts = vec![CareContext::default(); accounts_and_talks.len()];
        for (item, stretch, is_story, text) in rows {
            let context = &mut contexts[item as usize];
            context.stretch = stretch;
            context.is_story = is_story;
            context.earlier_lines.extend(text);
        }
        Ok(contexts)
    }

    async fn save_stretch(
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
