//! The log of changes: messages and happenings in one sequence.

use crate::codec::{self, CONTEXT, CONVERSATION, CONVERSATION_COLUMNS, MESSAGE, MESSAGE_COLUMNS};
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

/// Both queries run in one snapshot, so neither returns anything later than the other could see.
fn changes(conn: &Connection, after: i64, limit: u32) -> Result<Vec<Change>> {
    let page_size = usize::try_from(limit).unwrap_or(usize::MAX);
    let mut changes = conn.rows(&messages_query(), params![after, limit], message)?;

    // If messages fill the page, a happening after the last of them would be decoded only to be cut off.
    let before = match changes.last() {
        Some(last) if changes.len() == page_size => last.cursor.major,
        _ => i64::MAX,
    };
    changes.extend(conn.rows(
        &happenings_query(),
        params![after, limit, before],
        happening,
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

fn message(row: &Row<'_>) -> rusqlite::Result<Change> {
    Ok(Change {
        cursor: cursor(row.get(codec::MESSAGE_SEQ)?),
        world: codec::slug(row, MESSAGE_COLUMNS + 3)?,
        what: Happening::Message(codec::message_with_context(row)?),
    })
}

fn happening(row: &Row<'_>) -> rusqlite::Result<Change> {
    const KIND: usize = CONVERSATION_COLUMNS + 1;
    let kind: i64 = row.get(KIND)?;
    let world: Slug = codec::slug(row, 2)?;
    let what = if kind == MOVED {
        let made: Move = codec::json(row, CONVERSATION_COLUMNS + 4)?;
        let arrived_at = decode::decode_at(row, CONVERSATION_COLUMNS + 5)?;
        Happening::Moved(Box::new(made.with_arrival(arrived_at)))
    } else if matches!(row.get_ref(0)?, ValueRef::Null) {
        match pacing::pace(row, CONVERSATION_COLUMNS + 3)? {
            Some(pace) => Happening::Paced(pace),
            None => Happening::Paused(kind == PAUSED),
        }
    } else {
        let mut conversation = decode::conversation(row)?;
        conversation.exchanges = row.get(CONVERSATION_COLUMNS + 2)?;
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
        cursor: cursor(row.get(CONVERSATION_COLUMNS)?),
        world,
        what,
    })
}
