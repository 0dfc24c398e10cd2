//! The data stored about a person, for their export.

use crate::decode::{DecodeRow, decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{AccountId, Slug};
use parlor_ports::PortResult;
use parlor_ports::accounts::Payment;
use parlor_ports::belongings::{Belongings, Home, KeptAttempt};
use parlor_ports::page::{Cursor, Page};
use uuid::Uuid;

/// CROSS JOIN puts the few worlds first, since the households index starts with the world.
const HOMES: &str = "SELECT w.id, w.name, h.made_at FROM worlds AS w \
     CROSS JOIN households AS h ON h.world = w.id AND h.owner = ?1 ORDER BY w.name";
const ARRIVALS: &str = "SELECT id, added_at FROM companions WHERE world = ?1 AND owner = ?2";
/// ?2 is the time of the previous page's last row; ?3 is how many rows with that time were already shown.
const ATTEMPTS: &str = "SELECT key, made, made_at FROM recovery_attempts \
     WHERE owner = ?1 AND made_at <= ?2 ORDER BY made_at DESC, key LIMIT ?4 OFFSET ?3";
const PAYMENTS: &str = "SELECT key, coins, made_at FROM payments \
     WHERE account = ?1 AND made_at <= ?2 ORDER BY made_at DESC, key LIMIT ?4 OFFSET ?3";

decode_fields! {
    KeptAttempt: key, made, at;
}

#[async_trait]
impl Belongings for SqliteStore {
    async fn homes(&self, owner: AccountId) -> PortResult<Vec<Home>> {
        self.read("list the worlds of somebody's companions", move |conn| {
            let homes: Vec<(i64, Slug, DateTime<Utc>)> =
                conn.rows(HOMES, params![owner], decode)?;
            let home = |(number, world, since): (i64, _, _)| {
                let arrivals: Vec<(Uuid, DateTime<Utc>)> =
                    conn.rows(ARRIVALS, params![number, owner], decode)?;
                Ok(Home {
                    world,
                    since,
                    arrivals: arrivals.into_iter().collect(),
                })
            };
            homes.into_iter().map(home).collect()
        })
        .await
    }

    async fn attempts(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<KeptAttempt>> {
        self.newest_first(ATTEMPTS, owner, after, limit, |attempt: &KeptAttempt| {
            attempt.at
        })
        .await
    }

    async fn all_payments(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Payment>> {
        self.newest_first(PAYMENTS, owner, after, limit, |payment: &Payment| {
            payment.made_at
        })
        .await
    }
}

impl SqliteStore {
    /// A page of a person's rows, ordered by `time`.
    async fn newest_first<T: DecodeRow + Send + 'static>(
        &self,
        sql: &'static str,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
        time: fn(&T) -> DateTime<Utc>,
    ) -> PortResult<Page<T>> {
        let from = after.unwrap_or(Cursor::NEWEST);
        let list = query!(sql, owner, from.major, from.minor, limit + 1);
        let found = self.rows("list somebody's data", list, decode).await?;
        Ok(Page::of_times(found, limit, from, time))
    }
}
