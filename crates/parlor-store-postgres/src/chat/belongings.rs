//! The data stored about a person, for their export.

use super::accounts::payment;
use crate::companions::time_of;
use crate::parameter::query;
use crate::row::{slug, tuple};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_ports::PortResult;
use parlor_ports::accounts::Payment;
use parlor_ports::belongings::{Belongings, Home, KeptAttempt};
use parlor_ports::page::{Cursor, Page};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Row};
use uuid::Uuid;

const HOMES_SQL: &str = "SELECT world, made_at FROM households WHERE owner = $1 ORDER BY world";
const ARRIVALS_SQL: &str = "SELECT world, id, added_at FROM companions WHERE owner = $1";
/// $2 is the time of the previous page's last row; $3 is how many rows with that time were already shown.
const ATTEMPTS_SQL: &str = "
SELECT key, made, made_at FROM recovery_attempts
WHERE owner = $1 AND made_at <= $2 ORDER BY made_at DESC, key LIMIT $4 OFFSET $3";
const PAYMENTS_SQL: &str = "
SELECT key, coins, made_at FROM payments
WHERE account = $1 AND made_at <= $2 ORDER BY made_at DESC, key LIMIT $4 OFFSET $3";

#[async_trait]
impl Belongings for PostgresStore {
    async fn homes(&self, owner: AccountId) -> PortResult<Vec<Home>> {
        const WHAT: &str = "can't list the worlds of somebody's companions";
        self.with_connection(WHAT, |mut connection| async move {
            let list = query!(HOMES_SQL, owner);
            let homes: Vec<(String, DateTime<Utc>)> = connection.rows(list, tuple).await?;
            let list = query!(ARRIVALS_SQL, owner);
            let arrivals: Vec<(String, Uuid, DateTime<Utc>)> = connection.rows(list, tuple).await?;
            let home = |(world, since): (String, DateTime<Utc>)| {
                let here = arrivals.iter().filter(|(of, ..)| *of == world);
                Ok(Home {
                    arrivals: here.map(|(_, id, came)| (*id, *came)).collect(),
                    world: slug(&world)?,
                    since,
                })
            };
            let homes = homes.into_iter().map(home);
            homes.collect()
        })
        .await
    }

    async fn attempts(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<KeptAttempt>> {
        let attempt = |row: &PgRow| {
            let Json(made) = row.try_get(1)?;
            Ok(KeptAttempt {
                key: row.try_get(0)?,
                made,
                at: row.try_get(2)?,
            })
        };
        let from = after.unwrap_or(Cursor::NEWEST);
        let found = self.part(ATTEMPTS_SQL, owner, from, limit, attempt).await?;
        Ok(Page::of_times(found, limit, from, |attempt| attempt.at))
    }

    async fn all_payments(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Payment>> {
        let from = after.unwrap_or(Cursor::NEWEST);
        let found = self.part(PAYMENTS_SQL, owner, from, limit, payment).await?;
        Ok(Page::of_times(found, limit, from, |payment| {
            payment.made_at
        }))
    }
}

impl PostgresStore {
    /// Reads up to `limit` + 1 of a person's rows, starting at a cursor.
    async fn part<T>(
        &self,
        list: &'static str,
        owner: AccountId,
        from: Cursor,
        limit: u32,
        read: impl Fn(&PgRow) -> Result<T, Error> + Send,
    ) -> PortResult<Vec<T>> {
        let list = query!(list, owner, time_of(from), from.minor, i64::from(limit) + 1);
        self.rows("can't list somebody's data", list, read).await
    }
}
