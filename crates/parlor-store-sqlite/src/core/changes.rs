//! The log of changes: messages and happenings in one sequence.

use crate::codec::{
    self, CONTEXT, CONTEXT_COLUMNS, CONVERSATION, CONVERSATION_COLUMNS, MESSAGE, MESSAGE_COLUMNS,
};
use crate::core::happenings::{CLOSED, MOVED, OPENED, PAUSED};
use crate::core::pacing;
use crate::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::{FIRST_BULK, latest_change};
use async_trait::async_trait;
use parlor_model::{ConversationStatus, Move, Slug};
use parlor_ports::PortResult;
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Changes, Happening};
use rusqlite::types::ValueRef;
use rusqlite::{Connection, Error, Row};
use tokio::sync::watch;

/// Messages after a position. CROSS JOIN makes messages the outer table, read in order.
pub(crate) fn messages_query() -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT}, w.name FROM messages AS m
         CROSS JOIN conversations AS c ON c.seq = m.conversation
         CROSS JOIN worlds AS w ON w.id = m.world
         WHERE m.seq > ?1 AND m.seq < {FIRST_BULK} ORDER BY m.seq LIMIT ?2"
    )
}

/// Happenings between two positions, except those whose conversation or move has been removed. The world's name is in its
/// usual column even if there is no conversation.
pub(crate) fn happenings_query() -> String {
    format!(
        "SELECT {CONVERSATION}, h.seq, h.kind, h.exchanges, h.pace, ifnull(h.moved, v.data),
            iif(h.is_arrival, h.at, NULL)
         FROM happenings AS h
         CROSS JOIN worlds AS w ON w.id = h.world
         LEFT JOIN conversations AS c ON c.seq = h.conversation
         LEFT JOIN moves AS v ON v.id = h.move
         WHERE h.seq > ?1 AND h.seq < ?3 AND c.seq IS h.conversation
            AND (h.kind <> {MOVED} OR ifnull(h.moved, v.data) IS NOT NULL)
         ORDER BY h.seq LIMIT ?2"
    )
}

#[async_trait]
impl Changes for SqliteStore {
    async fn changes(&self, after: Cursor, limit: u32) -> PortResult<Vec<Change>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.changes(after, limit));
        }
        self.read("read changes", move |conn| {
            changes(conn, after.major, limit)
        })
        .await
    }

    async fn latest_change(&self) -> PortResult<Cursor> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.latest_change());
        }
        self.read("read the latest change", |conn| {
            Ok(cursor(latest_change(conn)?))
        })
        .await
    }

    fn commits(&self) -> watch::Receiver<u64> {
        match &self.ephemeral {
            Some(ephemeral) => ephemeral.commits(),
            None => self.writer.commits(),
        }
    }
}

/// Merges the messages and the happenings after a position. Both queries run in one snapshot, so they see the same log.
fn changes(conn: &Connection, after: i64, limit: u32) -> Result<Vec<Change>> {
    let page_size = usize::try_from(limit).unwrap_or(usize::MAX);
    let mut changes = conn.rows(
        &messages_query(),
        params![after, limit],
        read_message_change,
    )?;

    // If messages fill the page, a happening after the last of them would be decoded only to be cut off.
    let before = match changes.last() {
        Some(last) if changes.len() == page_size => last.cursor.major,
        _ => i64::MAX,
    };
    changes.extend(conn.rows(
        &happenings_query(),
        params![after, limit, before],
        read_happening_change,
    )?);

    changes.sort_unstable_by_key(|change| change.cursor);
    changes.truncate(page_size);
    Ok(changes)
}

fn cursor(seq: i64) -> Cursor {
    Cursor {
        major: seq,
        minor: 0,
    }
}

fn read_message_change(row: &Row<'_>) -> rusqlite::Result<Change> {
    Ok(Change {
        cursor: cursor(row.get(codec::MESSAGE_SEQ)?),
        world: codec::slug(row, MESSAGE_COLUMNS + CONTEXT_COLUMNS)?,
        happening: Happening::Message(codec::message_with_context(row)?),
    })
}

/// Reads a row of [`happenings_query`].
fn read_happening_change(row: &Row<'_>) -> rusqlite::Result<Change> {
    const CONVERSATION_SEQ: usize = 0;
    const WORLD: usize = 2;
    const SEQ: usize = CONVERSATION_COLUMNS;
    const KIND: usize = CONVERSATION_COLUMNS + 1;
    const EXCHANGES: usize = CONVERSATION_COLUMNS + 2;
    const PACE: usize = CONVERSATION_COLUMNS + 3;
    const MOVE_JSON: usize = CONVERSATION_COLUMNS + 4;
    const ARRIVED_AT: usize = CONVERSATION_COLUMNS + 5;

    let kind: i64 = row.get(KIND)?;
    let world: Slug = codec::slug(row, WORLD)?;
    let what = if kind == MOVED {
        let stored_move: Move = codec::json(row, MOVE_JSON)?;
        let arrived_at = decode::decode_at(row, ARRIVED_AT)?;
        Happening::Moved(Box::new(stored_move.with_arrival(arrived_at)))
    } else if matches!(row.get_ref(CONVERSATION_SEQ)?, ValueRef::Null) {
        match pacing::pace(row, PACE)? {
            Some(pace) => Happening::Paced(pace),
            None => Happening::Paused(kind == PAUSED),
        }
    } else {
        // The row has the conversation as it is now, which is set back to how it was at the happening.
        let mut conversation = decode::conversation(row)?;
        conversation.exchanges = row.get(EXCHANGES)?;
        match kind {
            OPENED => {
                conversation.status = ConversationStatus::Active;
                conversation.ended_at = None;
                Happening::Opened(conversation)
            }
            CLOSED => Happening::Closed(conversation),
            other => return Err(Error::IntegralValueOutOfRange(KIND, other)),
        }
    };
    Ok(Change {
        cursor: cursor(row.get(SEQ)?),
        world,
        happening: what,
    })
}
