//! What people have made of what is remembered, and what was recalled for answers.

use super::summaries;
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, LineKey, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{AnswerRecall, NotebookMark, Notebooks, RECALLS_KEPT};
use uuid::Uuid;

const MARKS: &str = "SELECT owner, key, talk, at, text, hides_line, is_pinned FROM notebook_marks
     WHERE owner = ?1 AND world = ?2 AND character = ?3 ORDER BY at, key";
const KEEP_MARK: &str = "INSERT OR REPLACE INTO notebook_marks
     SELECT id, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9 FROM accounts WHERE id = ?1";
const REMOVE_MARK: &str =
    "DELETE FROM notebook_marks WHERE owner = ?1 AND world = ?2 AND character = ?3 AND key = ?4";
const KEEP_RECALL: &str = "INSERT OR REPLACE INTO answer_recalls SELECT ?1, ?2, id, ?4, ?5, ?6, ?7 FROM accounts
     WHERE id = ?3 AND (EXISTS (SELECT 1 FROM sessions WHERE id = ?1) OR EXISTS (SELECT 1 FROM rooms WHERE id = ?1))";
const DROP_OLD_RECALLS: &str = "DELETE FROM answer_recalls
     WHERE rowid IN (SELECT rowid FROM answer_recalls WHERE talk = ?1 ORDER BY at DESC LIMIT -1 OFFSET ?2)";
const RECALL: &str =
    "SELECT owner, world, character, keys FROM answer_recalls WHERE talk = ?1 AND answer = ?2";

decode_fields! {
    NotebookMark: key, talk, at, text, hides_line, is_pinned;
}

#[async_trait]
impl Notebooks for SqliteStore {
    async fn notebook_marks(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, NotebookMark)>> {
        let world = world.clone();
        let character = character.clone();
        let people = people.to_vec();
        self.read("read people's notebooks", move |conn| {
            let mut marks = Vec::new();
            for person in &people {
                marks.extend(conn.rows(
                    MARKS,
                    params![person, world, character],
                    decode::<(Uuid, NotebookMark)>,
                )?);
            }
            Ok(marks)
        })
        .await
    }

    async fn change_notebook(
        &self,
        of: &Acquaintance,
        keep: &[NotebookMark],
        remove: &[LineKey],
    ) -> PortResult<()> {
        let of = of.clone();
        let keep = keep.to_vec();
        let remove = remove.to_vec();
        self.write("change a notebook", move |tx| {
            for key in &remove {
                tx.run(
                    REMOVE_MARK,
                    params![of.owner, of.world, of.character, key.0],
                )?;
            }
            for mark in &keep {
                let values = params![
                    of.owner,
                    of.world,
                    of.character,
                    mark.key.0,
                    mark.talk,
                    mark.at,
                    mark.text,
                    mark.hides_line,
                    mark.is_pinned,
                ];
                tx.run(KEEP_MARK, values)?;
            }
            if keep.iter().any(|mark| mark.hides_line) {
                tx.run(
                    summaries::VOID_OF_ACQUAINTANCE,
                    params![of.owner, of.world, of.character],
                )?;
            }
            tx.erase();
            Ok(())
        })
        .await
    }

    async fn keep_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
        at: DateTime<Utc>,
        recall: &AnswerRecall,
    ) -> PortResult<()> {
        let of = recall.of.clone();
        let keys = recall.packed_keys();
        self.write("store what was recalled", move |tx| {
            tx.run(
                KEEP_RECALL,
                params![talk, answer, of.owner, of.world, of.character, at, keys],
            )?;
            tx.run(DROP_OLD_RECALLS, params![talk, RECALLS_KEPT])
                .map(drop)
        })
        .await
    }

    async fn answer_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
    ) -> PortResult<Option<AnswerRecall>> {
        let find = query!(RECALL, talk, answer);
        let found: Option<(Acquaintance, Vec<u8>)> =
            self.row("read what was recalled", find, decode).await?;
        Ok(found.map(|(of, keys)| AnswerRecall::unpack(of, &keys)))
    }
}
