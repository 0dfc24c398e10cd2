//! The data stored about a person, for their export.

use super::accounts::payment;
use crate::codec;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use parlor_model::AccountId;
use parlor_ports::PortResult;
use parlor_ports::accounts::Payment;
use parlor_ports::belongings::{Belongings, Home, KeptAttempt};
use parlor_ports::page::{Cursor, Page};
use rusqlite::Row;
use std::collections::BTreeMap;

/// CROSS JOIN puts the few worlds first, since the households index starts with the world.
const HOMES: &str = "SELECT w.id, w.name, h.made_at FROM worlds AS w \
     CROSS JOIN households AS h ON h.world = w.id AND h.owner = ?1 ORDER BY w.name";
const ARRIVALS: &str = "SELECT id, added_at FROM companions WHERE world = ?1 AND owner = ?2";
/// ?2 is the time of the previous page's last row; ?3 is how many rows with that time were already shown.
const ATTEMPTS: &str = "SELECT key, made, made_at FROM recovery_attempts \
     WHERE owner = ?1 AND made_at <= ?2 ORDER BY made_at DESC, key LIMIT ?4 OFFSET ?3";
const PAYMENTS: &str = "SELECT key, coins, made_at FROM payments \
     WHERE account = ?1 AND made_at <= ?2 ORDER BY made_at DESC, key LIMIT ?4 OFFSET ?3";

#[async_trait]
impl Belongings for SqliteStore {
    async fn homes(&self, owner: AccountId) -> PortResult<Vec<Home>> {
        self.read("list the worlds of somebody's companions", move |conn| {
            let mut homes = conn.prepare_cached(HOMES)?;
            let mut arrivals = conn.prepare_cached(ARRIVALS)?;
            let mut rows = homes.query(params![owner])?;
            let mut all = Vec::new();
            while let Some(row) = rows.next()? {
                let world: i64 = row.get(0)?;
                let came = arrivals.query_map(params![world, owner], |row| {
                    Ok((codec::uuid(row, 0)?, codec::time(row, 1)?))
                })?;
                all.push(Home {
                    world: codec::slug(row, 1)?,
                    since: codec::time(row, 2)?,
                    arrivals: came.collect::<rusqlite::Result<BTreeMap<_, _>>>()?,
                });
            }
            Ok(all)
        })
        .await
    }

    async fn attempts(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<KeptAttempt>> {
        let attempt = |row: &Row<'_>| {
            Ok(KeptAttempt {
                key: row.get(0)?,
                made: codec::json(row, 1)?,
                at: codec::time(row, 2)?,
            })
        };
        let from = after.unwrap_or(Cursor::NEWEST);
        let found = self.part(ATTEMPTS, owner, from, limit, attempt).await?;
        Ok(Page::of_times(found, limit, from, |attempt| attempt.at))
    }

    async fn all_payments(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Payment>> {
        let from = after.unwrap_or(Cursor::NEWEST);
        let found = self.part(PAYMENTS, owner, from, limit, payment).await?;
        Ok(Page::of_times(found, limit, from, |payment| {
            payment.made_at
        }))
    }
}

impl SqliteStore {
    /// Reads up to `limit` + 1 of a person's rows, starting at a cursor.
    async fn part<T: Send + 'static>(
        &self,
        list: &'static str,
        owner: AccountId,
        from: Cursor,
        limit: u32,
        read: impl Fn(&Row<'_>) -> rusqlite::Result<T> + Send + 'static,
    ) -> PortResult<Vec<T>> {
        self.read("list somebody's data", move |conn| {
            let limits = params![owner, from.major, from.minor, limit + 1];
            conn.rows(list, limits, &read)
        })
        .await
    }
}
