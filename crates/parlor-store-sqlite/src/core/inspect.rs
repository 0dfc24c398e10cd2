//! Queries for operators: one message with its timings, and overall counts.

use crate::codec::{
    self, CONTEXT, CONTEXT_COLUMNS, MESSAGE, MESSAGE_AUDIENCE, MESSAGE_COLUMNS, MESSAGE_SEQ, first,
};
use crate::decode::{decode, decode_at};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use parlor_model::{ConversationId, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::inspect::{
    COUNTED_MAX, Inspection, InspectionResult, NEWEST_SEARCHED, StoreCounts,
};
use rusqlite::Connection;

/// A message by its `seq`, followed by its latency legs and its conversation's `seq`.
pub(crate) fn one_query() -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT}, m.legs, m.conversation FROM messages AS m
         JOIN conversations AS c ON c.seq = m.conversation WHERE m.seq = ?1"
    )
}
const LATENCY: usize = MESSAGE_COLUMNS + CONTEXT_COLUMNS;
const CONVERSATION_SEQ: usize = LATENCY + 1;

/// Finds a message's `seq` by searching the newest ?2 messages. The long number is `FIRST_BULK`.
pub(crate) const AMONG_NEWEST: &str = "SELECT seq FROM
     (SELECT seq, id FROM messages WHERE seq < 4611686018427387904 ORDER BY seq DESC LIMIT ?2) WHERE id = ?1";
/// Finds a message's `seq` within its conversation.
pub(crate) const IN_CONVERSATION: &str = crate::core::conversations::SEQ_OF_MESSAGE;
/// The next line after a position in a conversation.
pub(crate) const NEXT: &str = "SELECT created_at, legs FROM messages
     WHERE conversation = ?1 AND seq > ?2 AND kind = 0 ORDER BY seq LIMIT 1";
/// This and the next count a world's conversations up to ?2. They use an index, and then subtract the few feeds (kind
/// 4).
pub(crate) const COUNT_ACTIVE: &str = "WITH
     here AS (SELECT id FROM worlds WHERE name = ?1),
     feeds AS (SELECT count(*) AS n FROM conversations
         WHERE world = (SELECT id FROM here) AND kind = 4 AND status = 0)
     SELECT count(*) - (SELECT n FROM feeds) FROM (SELECT 1 FROM conversations
         WHERE world = (SELECT id FROM here) AND status = 0 LIMIT ?2 + (SELECT n FROM feeds))";
pub(crate) const COUNT_ALL: &str = "WITH
     here AS (SELECT id FROM worlds WHERE name = ?1),
     feeds AS (SELECT count(*) AS n FROM conversations
         WHERE world = (SELECT id FROM here) AND kind = 4)
     SELECT count(*) - (SELECT n FROM feeds) FROM (SELECT 1 FROM conversations
         WHERE world = (SELECT id FROM here) LIMIT ?2 + (SELECT n FROM feeds))";
/// Worlds that have a numeric id are in `worlds`; the other tables refer to a world by name.
const WORLDS: &str = "SELECT name FROM worlds UNION SELECT world FROM catalogue_versions
     UNION SELECT world FROM directory_versions UNION SELECT world FROM sessions ORDER BY 1";

#[async_trait]
impl Inspection for SqliteStore {
    async fn inspect(
        &self,
        id: MessageId,
        within: Option<ConversationId>,
    ) -> PortResult<Option<InspectionResult>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.inspect(id, within));
        }
        self.read("inspect a message", move |conn| inspect(conn, id, within))
            .await
    }

    async fn tally(&self, worlds: &[Slug]) -> PortResult<StoreCounts> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.tally(worlds));
        }
        let worlds = worlds.to_vec();
        self.read("count conversations", move |conn| tally(conn, &worlds))
            .await
    }

    async fn worlds(&self) -> PortResult<Vec<Slug>> {
        self.read("list the worlds", move |conn| conn.rows(WORLDS, [], decode))
            .await
    }
}

/// Reads a message with its audience and timings. Without `within`, only the newest messages are searched.
fn inspect(
    conn: &Connection,
    id: MessageId,
    within: Option<ConversationId>,
) -> Result<Option<InspectionResult>> {
    let seq: Option<i64> = match within {
        Some(conversation) => conn.row(IN_CONVERSATION, params![conversation, id], first)?,
        None => conn.row(AMONG_NEWEST, params![id, NEWEST_SEARCHED], first)?,
    };
    let Some(seq) = seq else { return Ok(None) };
    let found = conn.row(&one_query(), params![seq], |row| {
        let inspected = InspectionResult {
            message: codec::message_with_context(row)?,
            audience: codec::names(row, MESSAGE_AUDIENCE)?,
            latency: decode_at(row, LATENCY)?,
            next: None,
        };
        let conversation_seq: i64 = row.get(CONVERSATION_SEQ)?;
        let message_seq: i64 = row.get(MESSAGE_SEQ)?;
        Ok((inspected, conversation_seq, message_seq))
    })?;
    let Some((mut inspected, conversation_seq, message_seq)) = found else {
        return Ok(None);
    };
    inspected.next = conn.row(NEXT, (conversation_seq, message_seq), decode)?;
    Ok(Some(inspected))
}

fn tally(conn: &Connection, worlds: &[Slug]) -> Result<StoreCounts> {
    let mut tally = StoreCounts::default();
    for world in worlds {
        tally.active += count_up_to(conn, COUNT_ACTIVE, world, COUNTED_MAX - tally.active)?;
        tally.conversations +=
            count_up_to(conn, COUNT_ALL, world, COUNTED_MAX - tally.conversations)?;
    }
    Ok(tally)
}

fn count_up_to(conn: &Connection, sql: &str, world: &Slug, max: u32) -> Result<u32> {
    let count: Option<u32> = conn.row(sql, params![world, max], first)?;
    Ok(count.unwrap_or(0))
}
