//! The outbox and the dead letters.

use crate::codec::{self, to_json};
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::{Tx, find_world};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::steps::trace::SpanContext;
use parlor_model::{Envelope, EventId, OutboxRow, Slug};
use parlor_ports::PortResult;
use parlor_ports::bus::DeadLetter;
use parlor_ports::store::{AbandonedFilter, OutboxStore};
use rusqlite::{Connection, Row};
use std::sync::Arc;

/// The columns that [`read_row`] reads, of `outbox AS o JOIN worlds AS w`.
const ROW: &str = "o.seq, o.id, w.name, o.due_at, o.inbox, o.conversation, o.recipient, \
     o.sent_at, o.traceparent, o.kind, o.data";

const INSERT_LETTER: &str = "INSERT OR REPLACE INTO dead_letters (world, id, inbox, reason, at, \
     headers, body, event, row_inbox, conversation, recipient, sent_at, traceparent, kind, data) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)";

/// Deletes a row only if it is taken. A row that was put back (parked) meanwhile must survive when its sender clears
/// it.
pub(crate) const CLEAR: &str = "DELETE FROM outbox WHERE id = ?1 AND taken_at IS NOT NULL";

/// Selects the letters of world ?1 whose id is in the JSON list ?2, or all if the list is empty.
const CHOSEN: &str =
    "world = ?1 AND (json_array_length(?2) = 0 OR id IN (SELECT value FROM json_each(?2)))";

/// An outbox row with its envelope's JSON, encoded by the caller.
pub(crate) struct EncodedRow {
    pub(crate) row: OutboxRow,
    pub(crate) data: String,
}

impl EncodedRow {
    pub(crate) fn encode(row: &OutboxRow) -> Self {
        let data = String::from_utf8(row.envelope.full_data()).expect("JSON is UTF-8");
        let row = row.clone();
        Self { row, data }
    }
}

/// A world's parked rows that are due, oldest first, unless the world is paused.
pub(crate) fn parked_query() -> String {
    format!(
        "SELECT {ROW} FROM outbox AS o JOIN worlds AS w ON w.id = o.world
         WHERE o.world = ?1 AND o.taken_at IS NULL AND o.due_at <= ?2 AND w.paused = 0
         ORDER BY o.due_at LIMIT ?3"
    )
}

/// A world's rows that were taken by a process that is gone. Scans the whole outbox: an index would slow every row
/// on the hot path, for a query that runs only occasionally.
fn stale_query() -> String {
    format!(
        "SELECT {ROW} FROM outbox AS o JOIN worlds AS w ON w.id = o.world
         WHERE o.world = ?1 AND o.taken_at < ?2 AND o.due_at < ?4 ORDER BY o.due_at LIMIT ?3"
    )
}

/// An outbox row and its `seq`.
fn read_row(row: &Row<'_>) -> rusqlite::Result<(i64, OutboxRow)> {
    let id = EventId(codec::uuid(row, 1)?);
    let conversation = codec::uuid(row, 5)?;
    let traceparent = SpanContext::parse(row.get_ref(8)?.as_str()?);
    let envelope = Envelope {
        id,
        world: codec::slug(row, 2)?,
        conversation: conversation.into(),
        recipient: codec::slug(row, 6)?,
        time: codec::time(row, 7)?,
        traceparent: traceparent.unwrap_or_else(|| SpanContext::of_event(conversation, id)),
        body: codec::body(row, 9, 10)?,
    };
    let outbox_row = OutboxRow {
        inbox: row.get(4)?,
        envelope: Arc::new(envelope),
        due_at: codec::time(row, 3)?,
        is_parked: false,
    };
    let seq = row.get(0)?;
    Ok((seq, outbox_row))
}

#[async_trait]
impl OutboxStore for SqliteStore {
    async fn take_outbox(
        &self,
        worlds: &[Slug],
        now: DateTime<Utc>,
        abandoned: Option<AbandonedFilter>,
        limit: u32,
    ) -> PortResult<Vec<OutboxRow>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.take_outbox(worlds, now, abandoned, limit));
        }
        let worlds = worlds.to_vec();
        self.write("take rows of the outbox", move |tx| {
            take_due_rows(tx.conn, &worlds, now, abandoned, limit)
        })
        .await
    }

    async fn clear_outbox(&self, ids: &[EventId]) -> PortResult<()> {
        if let Some(ephemeral) = &self.ephemeral {
            ephemeral.clear_outbox(ids);
            return Ok(());
        }
        if ids.is_empty() {
            return Ok(());
        }
        let ids = ids.to_vec();
        self.write("clear rows of the outbox", move |tx| {
            let mut clear = tx.conn.prepare_cached(CLEAR)?;
            for id in &ids {
                clear.execute(params![id])?;
            }
            Ok(())
        })
        .await
    }

    async fn outbox_depth(&self, worlds: &[Slug]) -> PortResult<u64> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.outbox_depth(worlds));
        }
        let names = to_json(&worlds);
        let count = "SELECT count(*) FROM outbox WHERE world IN
             (SELECT id FROM worlds WHERE name IN (SELECT value FROM json_each(?1)))";
        self.read("count the outbox", move |conn| {
            conn.one_row(count, params![names], decode)
        })
        .await
    }

    async fn save_dead_letter(&self, letter: DeadLetter, row: Option<OutboxRow>) -> PortResult<()> {
        if let Some(ephemeral) = &self.ephemeral {
            ephemeral.save_dead_letter(letter, row);
            return Ok(());
        }
        let sending = row.as_ref().map(EncodedRow::encode);
        self.write("store a dead letter", move |tx| {
            store_dead_letter(tx, &letter, sending.as_ref())
        })
        .await
    }

    async fn dead_letters(&self, world: &Slug, limit: u32) -> PortResult<Vec<DeadLetter>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.dead_letters(world, limit));
        }
        let world = world.clone();
        self.read("list dead letters", move |conn| {
            list_dead_letters(conn, &world, limit)
        })
        .await
    }

    async fn take_dead_letters(
        &self,
        world: &Slug,
        ids: &[String],
        replay: bool,
        now: DateTime<Utc>,
    ) -> PortResult<u64> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.take_dead_letters(world, ids, replay, now));
        }
        let world = world.clone();
        let ids = to_json(&ids);
        self.write("remove dead letters", move |tx| {
            take_letters(tx.conn, &world, &ids, replay, now)
        })
        .await
    }
}

/// Marks up to `limit` rows as taken and returns them, earliest due first: parked rows that are due, and abandoned
/// ones.
fn take_due_rows(
    conn: &Connection,
    worlds: &[Slug],
    now: DateTime<Utc>,
    abandoned: Option<AbandonedFilter>,
    limit: u32,
) -> Result<Vec<OutboxRow>> {
    let mut due = Vec::new();
    for world in worlds {
        let Some(world) = find_world(conn, world.as_str())? else {
            continue;
        };
        due.extend(conn.rows(&parked_query(), params![world, now, limit], read_row)?);
        if let Some(filter) = abandoned {
            let values = params![world, filter.taken_before, limit, filter.due_before];
            due.extend(conn.rows(&stale_query(), values, read_row)?);
        }
    }

    due.sort_by_key(|(seq, row)| (row.due_at, *seq));
    // A world may have been named twice.
    due.dedup_by_key(|(seq, _)| *seq);
    due.truncate(usize::try_from(limit).unwrap_or(usize::MAX));

    let mut mark_taken = conn.prepare_cached("UPDATE outbox SET taken_at = ?2 WHERE seq = ?1")?;
    for (seq, _) in &due {
        mark_taken.execute(params![seq, now])?;
    }
    Ok(due.into_iter().map(|(_, row)| row).collect())
}

/// Stores a dead letter and clears its row of the outbox. `sending` is the row with which it can be replayed, if any.
fn store_dead_letter(
    tx: &mut Tx<'_>,
    letter: &DeadLetter,
    sending: Option<&EncodedRow>,
) -> Result<()> {
    let world = tx.world(letter.world.as_str())?;
    let row = sending.map(|sending| &sending.row);
    let envelope = row.map(|row| &row.envelope);
    let values = params![
        world,
        letter.id,
        letter.inbox,
        letter.reason,
        letter.at,
        to_json(&letter.headers),
        letter.body,
        envelope.map(|envelope| envelope.id),
        row.map(|row| row.inbox.as_str()),
        envelope.map(|envelope| envelope.conversation),
        envelope.map(|envelope| envelope.recipient.as_str()),
        envelope.map(|envelope| envelope.time),
        envelope.map(|envelope| envelope.traceparent.to_string()),
        envelope.map(|envelope| codec::body_kind(&envelope.body)),
        sending.map(|sending| sending.data.as_str()),
    ];
    tx.run(INSERT_LETTER, values)?;

    // A letter's id need not be that of an event, in which case it names no row.
    if let Ok(id) = letter.id.parse::<EventId>() {
        tx.run(CLEAR, params![id])?;
    }
    if let Some(envelope) = envelope {
        tx.run(CLEAR, params![envelope.id])?;
    }
    Ok(())
}

fn list_dead_letters(conn: &Connection, world: &Slug, limit: u32) -> Result<Vec<DeadLetter>> {
    let list = "SELECT id, inbox, reason, at, headers, body FROM dead_letters
         WHERE world = (SELECT id FROM worlds WHERE name = ?1) ORDER BY at, rowid LIMIT ?2";
    conn.rows(list, params![world, limit], |row| {
        Ok(DeadLetter {
            id: row.get(0)?,
            world: world.clone(),
            inbox: row.get(1)?,
            reason: row.get(2)?,
            at: codec::time(row, 3)?,
            headers: codec::json(row, 4)?,
            body: row.get(5)?,
        })
    })
}

/// Deletes the letters whose ids are in the JSON list `ids`, and returns how many. With `replay` they are parked in the
/// outbox again, and those that have no event to replay stay.
fn take_letters(
    conn: &Connection,
    world: &Slug,
    ids: &str,
    replay: bool,
    now: DateTime<Utc>,
) -> Result<u64> {
    let Some(world) = find_world(conn, world.as_str())? else {
        return Ok(0);
    };
    if !replay {
        let delete = format!("DELETE FROM dead_letters WHERE {CHOSEN}");
        return Ok(conn.run(&delete, params![world, ids])? as u64);
    }

    let park = format!(
        "INSERT OR REPLACE INTO outbox (id, world, due_at, taken_at, inbox, conversation, \
             recipient, sent_at, traceparent, kind, data)
         SELECT event, world, ?3, NULL, row_inbox, conversation, recipient, sent_at, traceparent, \
             kind, data
         FROM dead_letters WHERE {CHOSEN} AND event IS NOT NULL ORDER BY at, rowid"
    );
    conn.run(&park, params![world, ids, now])?;
    let forget = format!("DELETE FROM dead_letters WHERE {CHOSEN} AND event IS NOT NULL");
    Ok(conn.run(&forget, params![world, ids])? as u64)
}
