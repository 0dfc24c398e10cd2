//! The outbox and the dead letters.

use crate::bundle::{ClearingRows, PackedRow};
use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::parameter::{array, query};
use crate::row::{envelope_data, first, invalid_stored_value, message_columns};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_model::steps::envelope::SPEC_VERSION;
use parlor_model::{Envelope, EventId, Message, MessageId, OutboxRow, Slug};
use parlor_ports::PortResult;
use parlor_ports::bus::DeadLetter;
use parlor_ports::store::{AbandonedFilter, OutboxStore};
use serde::{Deserialize, Serialize};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Row};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use uuid::Uuid;

/// $1 worlds, $2 now, $4 limit. Rows held by a sender are included if taken before $3 and due before $5 (null: none
/// of them). Goes world by world, so that the rows of a paused world are never scanned. The chosen ids are passed as an
/// array because, with a join, a plan made while the table was empty would scan all its rows for each id.
const TAKE_SQL: &str = "
WITH parked AS MATERIALIZED (
    SELECT o.id, o.due_at FROM unnest($1::text[]) AS u (world), LATERAL (
        SELECT id, due_at FROM outbox
        WHERE world = u.world AND parked AND due_at <= $2
            AND NOT EXISTS (SELECT FROM worlds w WHERE w.slug = u.world AND w.paused)
        ORDER BY due_at LIMIT $4 FOR UPDATE SKIP LOCKED
    ) o
), stale AS MATERIALIZED (
    SELECT o.id, o.due_at FROM unnest($1::text[]) AS u (world), LATERAL (
        SELECT id, due_at FROM outbox
        WHERE $3::timestamptz IS NOT NULL AND world = u.world AND NOT parked AND due_at < $5
            AND taken_at < $3
        ORDER BY due_at LIMIT $4 FOR UPDATE SKIP LOCKED
    ) o
), chosen AS (
    SELECT id FROM (SELECT * FROM parked UNION ALL SELECT * FROM stale) AS both_kinds
    ORDER BY due_at LIMIT $4
)
UPDATE outbox o SET parked = false, taken_at = $2 WHERE o.id = ANY (ARRAY(SELECT id FROM chosen))
RETURNING o.inbox, o.due_at, o.id, o.world, o.kind, o.conversation_id, o.recipient, o.occurred_at,
    o.traceparent, o.data";

/// $1 worlds, $2 taken before, $3 due before, $4 limit.
const ABANDONED_BUNDLES_SQL: &str = "
SELECT id, world, taken_at, rows FROM outbox_bundles
WHERE world = ANY ($1::text[]) AND taken_at < $2 AND due_at < $3
ORDER BY due_at LIMIT $4 FOR UPDATE SKIP LOCKED";

const MESSAGES_SQL: &str = concat!(
    "SELECT ",
    message_columns!(),
    " FROM unnest($1::uuid[], $2::uuid[]) AS u (conversation_id, id)
    JOIN messages m ON m.conversation_id = u.conversation_id AND m.id = u.id"
);

/// $1 when the rows were taken, $2 their world. A row that was put back meanwhile is left unchanged.
const UNPACK_SQL: &str = "
INSERT INTO outbox (id, world, inbox, due_at, parked, taken_at, kind, conversation_id, recipient,
    occurred_at, traceparent, data)
SELECT u.id, $2, u.inbox, u.due_at, false, $1, u.kind, u.conversation_id, u.recipient,
    u.occurred_at, u.traceparent, u.data
FROM unnest($3::uuid[], $4::text[], $5::timestamptz[], $6::text[], $7::uuid[],
    $8::text[], $9::timestamptz[], $10::text[], $11::text[])
    AS u (id, inbox, due_at, kind, conversation_id, recipient, occurred_at, traceparent, data)
ON CONFLICT (id) DO NOTHING";

const DEPTH_SQL: &str = "
SELECT (SELECT count(*) FROM outbox WHERE world = ANY ($1::text[]))
    + (SELECT coalesce(sum(size), 0) FROM outbox_bundles WHERE world = ANY ($1::text[]))::bigint";

const CLEAR_SQL: &str = "
WITH emptied AS (DELETE FROM outbox_bundles WHERE id = ANY ($2::bigint[]))
DELETE FROM outbox WHERE id = ANY ($1::uuid[]) AND NOT parked";

const DELETE_BUNDLES_SQL: &str = "DELETE FROM outbox_bundles WHERE id = ANY ($1::bigint[])";

/// Maximum number of bundles unpacked at a time.
const BUNDLES_MAX: i64 = 64;

const KEEP_LETTER_SQL: &str = "
WITH cleared AS (DELETE FROM outbox WHERE id = $9),
    emptied AS (DELETE FROM outbox_bundles WHERE id = ANY ($10::bigint[]))
INSERT INTO dead_letters (world, id, inbox, reason, put_at, headers, body, sendable)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
ON CONFLICT (world, id) DO UPDATE SET inbox = excluded.inbox, reason = excluded.reason,
    put_at = excluded.put_at, headers = excluded.headers, body = excluded.body,
    sendable = coalesce(excluded.sendable, dead_letters.sendable)";

const LETTERS_SQL: &str = "SELECT id, world, inbox, reason, put_at, headers, body FROM dead_letters
             WHERE world = $1 ORDER BY put_at, id LIMIT $2";

/// $3: only letters that can be sent again.
const TAKE_LETTERS_SQL: &str = "
DELETE FROM dead_letters
WHERE world = $1 AND (cardinality($2::text[]) = 0 OR id = ANY ($2))
    AND (NOT $3 OR sendable IS NOT NULL)
RETURNING sendable";

const PARK_SQL: &str = "
INSERT INTO outbox (id, world, inbox, due_at, parked, taken_at, kind, conversation_id, recipient,
    occurred_at, traceparent, data)
VALUES ($1, $2, $3, $4, true, $4, $5, $6, $7, $8, $9, $10)
ON CONFLICT (id) DO UPDATE SET due_at = excluded.due_at, parked = true";

/// An envelope as stored in a dead letter: CloudEvents attributes, and the data as text.
#[derive(Debug, Serialize, Deserialize)]
struct Sendable {
    inbox: String,
    attributes: BTreeMap<String, String>,
    data: String,
}

#[async_trait]
impl OutboxStore for PostgresStore {
    async fn take_outbox(
        &self,
        worlds: &[Slug],
        now: DateTime<Utc>,
        abandoned: Option<AbandonedFilter>,
        limit: u32,
    ) -> PortResult<Vec<OutboxRow>> {
        const WHAT: &str = "can't take rows from the outbox";
        if worlds.is_empty() || limit == 0 {
            return Ok(Vec::new());
        }
        if let Some(abandoned) = abandoned {
            self.unpack(worlds, abandoned).await?;
        }

        let take = query!(
            TAKE_SQL,
            array(worlds),
            now,
            abandoned.map(|rows| rows.taken_before),
            limit,
            abandoned.map(|rows| rows.due_before),
        );
        let mut taken = self.rows(WHAT, take, outbox_row).await?;
        taken.sort_by_key(|row| (row.due_at, row.envelope.id));
        Ok(taken)
    }

    async fn clear_outbox(&self, ids: &[EventId]) -> PortResult<()> {
        if ids.is_empty() {
            return Ok(());
        }
        let clearing = self
            .bundles
            .begin_clearing(ids.iter().copied(), std::iter::empty());
        // A row whose bundle has other rows left is only marked as done in memory.
        let cleared = if clearing.emptied.is_empty() && clearing.unbundled.is_empty() {
            Ok(())
        } else {
            let clear = query!(
                CLEAR_SQL,
                array(&clearing.unbundled),
                array(&clearing.emptied)
            );
            self.execute("can't clear the outbox", clear).await
        };
        self.end_clearing(clearing, cleared).await
    }

    async fn outbox_depth(&self, worlds: &[Slug]) -> PortResult<u64> {
        let depth = query!(DEPTH_SQL, array(worlds));
        let count: i64 = self.one_row("can't count the outbox", depth, first).await?;
        let done_rows = self.bundles.count_done_rows(worlds);
        Ok(count.unsigned_abs().saturating_sub(done_rows))
    }

    async fn save_dead_letter(&self, letter: DeadLetter, row: Option<OutboxRow>) -> PortResult<()> {
        let id = row.as_ref().map(|row| row.envelope.id);
        let clearing = self
            .bundles
            .begin_clearing(std::iter::empty(), id.into_iter());
        let keep = query!(
            KEEP_LETTER_SQL,
            &letter.world,
            &letter.id,
            &letter.inbox,
            // A foreign message may contain NULs, which PostgreSQL rejects. It is only kept for people to read.
            letter.reason.replace('\0', "\u{fffd}"),
            letter.at,
            Json(&letter.headers),
            letter.body.replace('\0', "\u{fffd}"),
            row.as_ref().map(|row| Json(sendable(row))),
            id,
            array(&clearing.emptied),
        );
        let stored = self.execute("can't store a dead letter", keep).await;
        self.end_clearing(clearing, stored).await
    }

    async fn dead_letters(&self, world: &Slug, limit: u32) -> PortResult<Vec<DeadLetter>> {
        let list = query!(LETTERS_SQL, world, limit);
        self.rows("can't list dead letters", list, decode).await
    }

    async fn take_dead_letters(
        &self,
        world: &Slug,
        ids: &[String],
        replay: bool,
        now: DateTime<Utc>,
    ) -> PortResult<u64> {
        const WHAT: &str = "can't remove dead letters";
        self.with_transaction(WHAT, |mut transaction| async move {
            let list = query!(TAKE_LETTERS_SQL, world, array(ids), replay);
            let taken: Vec<Option<Json<Sendable>>> = transaction.rows(list, first).await?;
            if replay {
                for Json(sendable) in taken.iter().flatten() {
                    park(&mut transaction, sendable, now).await?;
                }
            }
            transaction.commit().await?;
            Ok(taken.len() as u64)
        })
        .await
    }
}

impl PostgresStore {
    /// Updates the bundles once the statement that cleared these rows has ended.
    async fn end_clearing(
        &self,
        clearing: ClearingRows,
        cleared: PortResult<()>,
    ) -> PortResult<()> {
        if cleared.is_err() {
            self.bundles.restore(clearing);
            return cleared;
        }
        let left_over = self.bundles.confirm(clearing);
        if left_over.is_empty() {
            return Ok(());
        }
        self.delete_bundles(&left_over).await
    }

    /// Deletes bundles that are empty.
    pub(crate) async fn delete_bundles(&self, ids: &[i64]) -> PortResult<()> {
        let delete = query!(DELETE_BUNDLES_SQL, array(ids));
        self.execute("can't delete what was sent", delete).await
    }

    /// Moves the rows of bundles whose process is gone into the outbox, still marked as taken.
    async fn unpack(&self, worlds: &[Slug], abandoned: AbandonedFilter) -> PortResult<()> {
        const WHAT: &str = "can't unpack another process's outbox rows";
        self.with_transaction(WHAT, |mut transaction| async move {
            let list = query!(
                ABANDONED_BUNDLES_SQL,
                array(worlds),
                abandoned.taken_before,
                abandoned.due_before,
                BUNDLES_MAX,
            );
            let bundles: Vec<(i64, String, DateTime<Utc>, String)> =
                transaction.rows(list, decode).await?;
            if bundles.is_empty() {
                return transaction.rollback().await;
            }

            let ids: Vec<_> = bundles.iter().map(|(id, ..)| *id).collect();
            for (id, world, taken_at, rows) in &bundles {
                let mut packed: Vec<PackedRow> = serde_json::from_str(rows)
                    .map_err(|error| invalid_stored_value("bundle", &error.to_string()))?;
                packed.retain(|row| !self.bundles.is_done(*id, row.id));
                put_in_outbox(&mut transaction, world, *taken_at, &packed).await?;
            }

            let delete = query!(DELETE_BUNDLES_SQL, array(&ids));
            transaction.run(delete).await?;
            transaction.commit().await?;
            self.bundles.forget(&ids);
            Ok(())
        })
        .await
    }
}

/// Inserts a bundle's rows into the outbox, as taken at `taken_at`. A row whose message is gone is left out.
async fn put_in_outbox(
    connection: &mut TimedConnection,
    world: &str,
    taken_at: DateTime<Utc>,
    packed: &[PackedRow],
) -> Result<(), Error> {
    let messages = messages_of(connection, packed).await?;
    let rows: Vec<(&PackedRow, String)> = packed
        .iter()
        .filter_map(|row| Some((row, row.data(&messages)?)))
        .collect();
    let packed = rows.iter().map(|(row, _)| row);
    let unpack = query!(
        UNPACK_SQL,
        taken_at,
        world,
        array(packed.clone().map(|row| row.id)),
        array(packed.clone().map(|row| &row.inbox)),
        array(packed.clone().map(|row| row.due_at)),
        array(packed.clone().map(|row| &row.kind)),
        array(packed.clone().map(|row| row.conversation)),
        array(packed.clone().map(|row| &row.recipient)),
        array(packed.clone().map(|row| row.time)),
        array(packed.map(|row| &row.traceparent)),
        array(rows.iter().map(|(_, data)| data)),
    );
    connection.run(unpack).await.map(drop)
}

/// Loads the messages that a bundle's rows refer to.
async fn messages_of(
    connection: &mut TimedConnection,
    packed: &[PackedRow],
) -> Result<HashMap<MessageId, Message>, Error> {
    let (conversations, ids): (Vec<_>, Vec<_>) = packed
        .iter()
        .filter_map(|row| Some((row.conversation, row.message?)))
        .unzip();
    let list = query!(MESSAGES_SQL, array(conversations), array(ids));
    let found: Vec<Message> = connection.rows(list, decode).await?;
    Ok(found.into_iter().map(|m| (m.id, m)).collect())
}

/// Puts a dead letter's envelope back into the outbox, due at `now`.
async fn park(
    connection: &mut TimedConnection,
    sendable: &Sendable,
    now: DateTime<Utc>,
) -> Result<(), Error> {
    let envelope = Envelope::decode(
        |name| sendable.attributes.get(name).map(String::as_str),
        sendable.data.as_bytes(),
    )
    .map_err(|error| Error::Decode(Box::new(error)))?;
    let park = query!(
        PARK_SQL,
        envelope.id,
        &envelope.world,
        &sendable.inbox,
        now,
        envelope.kind(),
        envelope.conversation,
        &envelope.recipient,
        envelope.time,
        envelope.traceparent.to_string(),
        &sendable.data,
    );
    connection.run(park).await.map(drop)
}

fn sendable(row: &OutboxRow) -> Sendable {
    let envelope = &row.envelope;
    let mut attributes: BTreeMap<_, _> = envelope
        .attributes()
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value))
        .collect();
    attributes.insert("traceparent".to_owned(), envelope.traceparent.to_string());
    Sendable {
        inbox: row.inbox.clone(),
        attributes,
        data: envelope_data(envelope),
    }
}

/// Reads a row of [`TAKE_SQL`].
fn outbox_row(row: &PgRow) -> Result<OutboxRow, Error> {
    let id = row.try_get::<Uuid, _>(2)?.to_string();
    let source = format!("/worlds/{}", row.try_get::<&str, _>(3)?);
    let kind: &str = row.try_get(4)?;
    let subject = row.try_get::<Uuid, _>(5)?.to_string();
    let recipient: &str = row.try_get(6)?;
    let time = row
        .try_get::<DateTime<Utc>, _>(7)?
        .to_rfc3339_opts(SecondsFormat::Micros, true);
    let traceparent: &str = row.try_get(8)?;

    let attribute = |name: &'static str| {
        Some(match name {
            "specversion" => SPEC_VERSION,
            "id" => id.as_str(),
            "source" => source.as_str(),
            "type" => kind,
            "subject" => subject.as_str(),
            "recipient" => recipient,
            "time" => time.as_str(),
            "traceparent" => traceparent,
            _ => return None,
        })
    };

    let envelope = Envelope::decode(attribute, row.try_get::<&str, _>(9)?.as_bytes())
        .map_err(|error| invalid_stored_value("envelope", &error.to_string()))?;
    Ok(OutboxRow {
        inbox: row.try_get(0)?,
        envelope: Arc::new(envelope),
        due_at: row.try_get(1)?,
        is_parked: false,
    })
}
