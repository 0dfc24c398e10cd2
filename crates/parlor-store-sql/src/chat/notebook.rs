//! People's notebooks, in which they pin, correct or hide what a character remembers, and what was recalled for
//! answers.

use super::summaries::{VOID_OF_ACQUAINTANCE, VOID_OF_ANSWERS};
use crate::database::Database;
use crate::decode_fields;
use crate::parameter::each;
use crate::query::{Query, query};
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, LineKey, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{AnswerRecall, NotebookMark, Notebooks, RECALLS_KEPT};
use uuid::Uuid;

decode_fields! {
    NotebookMark: key, talk, at, text, hides_line, is_pinned, is_apart;
}

statements! {
    MARKS = "SELECT owner, key, talk, at, text, hides_line, is_pinned, is_apart FROM notebook_marks
        WHERE owner = ANY ($1) AND world = $2 AND character = $3 ORDER BY at, key";
    KEEP_MARKS = "INSERT INTO notebook_marks (owner, world, character, key, talk, at, text, hides_line, is_pinned, is_apart)
        SELECT a.id, $2, $3, m.*
        FROM accounts a, unnest($4, $5, $6, $7, $8, $9, $10) AS m (key, talk, at, text, hides_line, is_pinned, is_apart)
        WHERE a.id = $1 FOR KEY SHARE OF a
        ON CONFLICT (owner, world, character, key) DO UPDATE SET talk = excluded.talk, at = excluded.at,
            text = excluded.text, hides_line = excluded.hides_line, is_pinned = excluded.is_pinned,
            is_apart = excluded.is_apart";
    REMOVE_MARKS = "DELETE FROM notebook_marks WHERE owner = $1 AND world = $2 AND character = $3 AND key = ANY ($4)";

    KEEP_RECALL = "INSERT INTO answer_recalls (talk, answer, owner, world, character, at, keys)
        SELECT $1, $2, id, $4, $5, $6, $7 FROM accounts
        WHERE id = $3 AND (EXISTS (SELECT 1 FROM sessions WHERE id = $1) OR EXISTS (SELECT 1 FROM rooms WHERE id = $1))
        FOR KEY SHARE ON CONFLICT (talk, answer) DO UPDATE SET owner = $3, at = $6, keys = $7";
    /// Keeps the answer $2 and the latest $3 others.
    DROP_OLD_RECALLS = "DELETE FROM answer_recalls WHERE talk = $1 AND answer IN
        (SELECT answer FROM answer_recalls WHERE talk = $1 AND answer <> $2 ORDER BY at DESC LIMIT ALL OFFSET $3)";
    RECALL = "SELECT owner, world, character, keys FROM answer_recalls WHERE talk = $1 AND answer = $2";
}

#[async_trait]
impl Notebooks for dyn Database {
    async fn notebook_marks(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, NotebookMark)>> {
        let list = query!(MARKS, each(people), world, character);
        self.rows("read people's notebooks", list).await
    }

    async fn change_notebook(
        &self,
        acquaintance: &Acquaintance,
        marks_to_keep: &[NotebookMark],
        keys_to_remove: &[LineKey],
    ) -> PortResult<()> {
        let remove_marks = query!(
            REMOVE_MARKS,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character,
            each(keys_to_remove)
        );
        let mut queries = vec![
            remove_marks.erasing(),
            save_marks(acquaintance, marks_to_keep).erasing(),
        ];

        // Summaries that may contain what is now withheld or hidden are voided.
        let withheld = marks_to_keep.iter().filter(|mark| mark.is_withholding());
        if let Some(earliest) = withheld.map(|mark| mark.at).min() {
            queries.push(query!(
                VOID_OF_ANSWERS,
                acquaintance.owner,
                earliest,
                acquaintance.world,
                acquaintance.character
            ));
        }
        let hides_a_line = marks_to_keep
            .iter()
            .any(|mark| mark.hides_line && !mark.is_withholding());
        if hides_a_line {
            queries.push(query!(
                VOID_OF_ACQUAINTANCE,
                acquaintance.owner,
                acquaintance.world,
                acquaintance.character
            ));
        }

        self.atomically("change a notebook", queries)
            .await
            .map(drop)
    }

    async fn save_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
        at: DateTime<Utc>,
        recall: &AnswerRecall,
    ) -> PortResult<()> {
        let keep = query!(
            KEEP_RECALL,
            talk,
            answer,
            recall.acquaintance.owner,
            recall.acquaintance.world,
            recall.acquaintance.character,
            at,
            recall.packed_keys()
        );
        let drop_old = query!(DROP_OLD_RECALLS, talk, answer, RECALLS_KEPT - 1);
        self.execute_each("store what was recalled", vec![keep, drop_old])
            .await
    }

    async fn answer_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
    ) -> PortResult<Option<AnswerRecall>> {
        let find = query!(RECALL, talk, answer);
        let found: Option<(Acquaintance, Vec<u8>)> =
            self.row("read what was recalled", find).await?;
        Ok(found.map(|(acquaintance, keys)| AnswerRecall::unpack(acquaintance, &keys)))
    }
}

/// The query that inserts or overwrites marks. It voids no summary.
pub(super) fn save_marks(acquaintance: &Acquaintance, marks: &[NotebookMark]) -> Query {
    query!(
        KEEP_MARKS,
        acquaintance.owner,
        acquaintance.world,
        acquaintance.character,
        each(marks.iter().map(|mark| mark.key)),
        each(marks.iter().map(|mark| mark.talk)),
        each(marks.iter().map(|mark| mark.at)),
        each(marks.iter().map(|mark| &mark.text)),
        each(marks.iter().map(|mark| mark.hides_line)),
        each(marks.iter().map(|mark| mark.is_pinned)),
        each(marks.iter().map(|mark| mark.is_apart))
    )
}
