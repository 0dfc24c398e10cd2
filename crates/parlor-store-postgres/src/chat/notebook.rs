//! What people have made of what is remembered, and what was recalled for answers.

use super::consequences::void_summaries;
use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, LineKey, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{AnswerRecall, NotebookMark, Notebooks, RECALLS_KEPT};
use uuid::Uuid;

const MARKS_SQL: &str = "
SELECT owner, key, talk, at, text, hides_line, is_pinned FROM notebook_marks
WHERE owner = ANY ($1) AND world = $2 AND character = $3 ORDER BY at, key";
const CHANGE_SQL: &str = concat!(
    "WITH removed AS (
    DELETE FROM notebook_marks WHERE owner = $1 AND world = $2 AND character = $3 AND key = ANY ($4)
), kept AS (
    INSERT INTO notebook_marks
    SELECT a.id, $2, $3, m.* FROM (SELECT id FROM accounts WHERE id = $1 FOR KEY SHARE) a,
        unnest($5::uuid[], $6::uuid[], $7::timestamptz[], $8::text[], $9::boolean[], $10::boolean[]) m
    ON CONFLICT (owner, world, character, key) DO UPDATE
    SET text = excluded.text, hides_line = excluded.hides_line, is_pinned = excluded.is_pinned
) ",
    void_summaries!("SELECT $1, $2, $3 WHERE true = ANY ($9)")
);
/// The statement doesn't see the row that it adds, so one fewer of the others is kept.
const KEEP_RECALL_SQL: &str = "
WITH old AS (
    DELETE FROM answer_recalls WHERE talk = $1 AND answer IN (
        SELECT answer FROM answer_recalls WHERE talk = $1 AND answer <> $2 ORDER BY at DESC OFFSET $8 - 1)
)
INSERT INTO answer_recalls SELECT $1, $2, id, $4, $5, $6, $7 FROM accounts
WHERE id = $3 AND (EXISTS (SELECT FROM sessions WHERE id = $1) OR EXISTS (SELECT FROM rooms WHERE id = $1)) FOR KEY SHARE
ON CONFLICT (talk, answer) DO UPDATE SET owner = $3, at = $6, keys = $7";
const RECALL_SQL: &str =
    "SELECT owner, world, character, keys FROM answer_recalls WHERE talk = $1 AND answer = $2";

decode_fields! {
    NotebookMark: key, talk, at, text, hides_line, is_pinned;
}

#[async_trait]
impl Notebooks for PostgresStore {
    async fn notebook_marks(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, NotebookMark)>> {
        let list = query!(MARKS_SQL, array(people), world, character);
        self.rows("can't read people's notebooks", list, decode)
            .await
    }

    async fn change_notebook(
        &self,
        of: &Acquaintance,
        keep: &[NotebookMark],
        remove: &[LineKey],
    ) -> PortResult<()> {
        let change = query!(
            CHANGE_SQL,
            of.owner,
            &of.world,
            &of.character,
            array(remove.iter().map(|key| key.0)),
            array(keep.iter().map(|mark| mark.key.0)),
            array(keep.iter().map(|mark| mark.talk)),
            array(keep.iter().map(|mark| mark.at)),
            array(keep.iter().map(|mark| mark.text.as_deref())),
            array(keep.iter().map(|mark| mark.hides_line)),
            array(keep.iter().map(|mark| mark.is_pinned)),
        );
        self.changed("can't change a notebook", change)
            .await
            .map(drop)
    }

    async fn keep_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
        at: DateTime<Utc>,
        recall: &AnswerRecall,
    ) -> PortResult<()> {
        let of = &recall.of;
        let keys = recall.packed_keys();
        let keep = query!(
            KEEP_RECALL_SQL,
            talk,
            answer,
            of.owner,
            &of.world,
            &of.character,
            at,
            keys.as_slice(),
            RECALLS_KEPT
        );
        self.changed("can't store what was recalled", keep)
            .await
            .map(drop)
    }

    async fn answer_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
    ) -> PortResult<Option<AnswerRecall>> {
        let find = query!(RECALL_SQL, talk, answer);
        let found: Option<(Acquaintance, Vec<u8>)> = self
            .row("can't read what was recalled", find, decode)
            .await?;
        Ok(found.map(|(of, keys)| AnswerRecall::unpack(of, &keys)))
    }
}
