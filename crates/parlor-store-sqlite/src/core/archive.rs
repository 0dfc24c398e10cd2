//! Archiving months.

use crate::codec::{self, CLOSED, first};
use crate::decode::decode_at;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::archive::{Archive, ArchivedRow, Month};
use parlor_ports::{PortError, PortResult};
use rusqlite::Row;

/// ?1: only messages before this time.
const MONTHS: &str =
    "SELECT strftime('%Y-%m', m.created_at / 1000000, 'unixepoch') AS month, count(*)
    FROM messages m JOIN conversations c ON c.seq = m.conversation
    WHERE m.created_at < ?1 AND c.status = ?2 GROUP BY month ORDER BY month";
/// The real number is exported as text so that it keeps full precision.
const ROWS: &str = "SELECT m.seq, json_object(
        'seq', m.seq, 'conversation', lower(hex(c.id)), 'world', w.name, 'id', lower(hex(m.id)),
        'kind', m.kind, 'ord', m.ord, 'role', m.role, 'fallback', m.fallback,
        'sentiment', printf('%!.17g', m.sentiment), 'created_at', m.created_at,
        'speaker', m.speaker, 'addressees', m.addressees, 'audience', m.audience,
        'heard_from', m.heard_from, 'text', m.text)
    FROM messages m JOIN conversations c ON c.seq = m.conversation JOIN worlds w ON w.id = m.world
    WHERE m.seq > ?1 AND m.created_at >= ?2 AND m.created_at < ?3 AND c.status = ?4
    ORDER BY m.seq LIMIT ?5";
const COUNT: &str = "SELECT count(*) FROM messages WHERE created_at >= ?1 AND created_at < ?2
    AND conversation IN (SELECT seq FROM conversations WHERE status = ?3)";
const REMOVE: &str = "DELETE FROM messages WHERE created_at >= ?1 AND created_at < ?2
    AND conversation IN (SELECT seq FROM conversations WHERE status = ?3)";
const PUT: &str = "INSERT INTO messages (seq, conversation, world, id, kind, ord, role, fallback,
        sentiment, created_at, speaker, addressees, audience, heard_from, text)
    SELECT ?1 ->> 'seq', c.seq, c.world, unhex(?1 ->> 'id'), ?1 ->> 'kind', ?1 ->> 'ord', ?1 ->> 'role',
        ?1 ->> 'fallback', CAST(?1 ->> 'sentiment' AS REAL), ?1 ->> 'created_at', ?1 ->> 'speaker',
        ?1 ->> 'addressees', ?1 ->> 'audience', ?1 ->> 'heard_from', ?1 ->> 'text'
    FROM conversations c WHERE c.id = unhex(?1 ->> 'conversation')
    ON CONFLICT DO NOTHING";
/// Whether the message stored at this `seq` is the expected one.
const THERE: &str = "SELECT m.id = unhex(?1 ->> 'id') FROM messages m WHERE m.seq = ?1 ->> 'seq'";

#[async_trait]
impl Archive for SqliteStore {
    async fn months_before(&self, before: DateTime<Utc>) -> PortResult<Vec<(Month, u64)>> {
        let month = |row: &Row<'_>| Ok((codec::parsed(row, 0)?, decode_at(row, 1)?));
        let list = query!(MONTHS, Month::of(before).begins(), CLOSED);
        self.rows("look for months that are over", list, month)
            .await
    }

    async fn month_rows(
        &self,
        month: Month,
        after: Option<&str>,
        limit: u32,
    ) -> PortResult<Vec<ArchivedRow>> {
        const WHAT: &str = "read a month";
        let after: i64 = match after {
            Some(place) => place.parse().map_err(|_| {
                PortError::terminal(WHAT, format_args!("'{place}' is not a valid cursor"))
            })?,
            None => 0,
        };
        let read = |row: &Row<'_>| {
            let (place, json) = (row.get::<_, i64>(0)?.to_string(), row.get(1)?);
            Ok(ArchivedRow { place, json })
        };
        let list = query!(ROWS, after, month.begins(), month.ends(), CLOSED, limit);
        self.rows(WHAT, list, read).await
    }

    async fn drop_month(&self, month: Month, rows: u64) -> PortResult<bool> {
        let (from, to) = (month.begins(), month.ends());
        self.write("remove a month", move |tx| {
            // There are no concurrent writers.
            let there: i64 = tx.one_row(COUNT, params![from, to, CLOSED], first)?;
            if there.unsigned_abs() != rows {
                return Ok(false);
            }
            tx.run(REMOVE, params![from, to, CLOSED])?;
            Ok(true)
        })
        .await
    }

    async fn put_rows(&self, _: Month, rows: &[String]) -> PortResult<u64> {
        let rows = rows.to_vec();
        self.write("restore a month", move |tx| put(tx, &rows))
            .await
    }
}

fn put(tx: &mut Tx<'_>, rows: &[String]) -> Result<u64> {
    let mut count = 0;
    for row in rows {
        let put = tx.run(PUT, params![row])?;
        count += put as u64;
        if put > 0 {
            continue;
        }
        let there: Option<Option<bool>> = tx.row(THERE, params![row], first)?;
        if there.flatten() != Some(true) {
            return Err(Fault::Refused(
                "a line is not a message from this store: its conversation is missing, or another \
                 message has its position"
                    .to_owned(),
            ));
        }
    }
    Ok(count)
}
