//! The data stored about a person, for their export.

use crate::companions::time_of;
use crate::decode::{DecodeRow, decode, decode_fields};
use crate::parameter::query;
use crate::row::slug;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_ports::PortResult;
use parlor_ports::accounts::Payment;
use parlor_ports::belongings::{Belongings, Home, KeptAttempt};
use parlor_ports::page::{Cursor, Page};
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

decode_fields! {
    KeptAttempt: key, made, at;
}

#[async_trait]
impl Belongings for PostgresStore {
    async fn homes(&self, owner: AccountId) -> PortResult<Vec<Home>> {
        const WHAT: &str = "can't list the worlds of somebody's companions";
        self.with_connection(WHAT, |mut connection| async move {
            let list = query!(HOMES_SQL, owner);
            let homes: Vec<(String, DateTime<Utc>)> = connection.rows(list, decode).await?;
            let list = query!(ARRIVALS_SQL, owner);
            let arrivals: Vec<(String, Uuid, DateTime<Utc>)> =
                connection.rows(list, decode).await?;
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
        self.newest_first(
            ATTEMPTS_SQL,
            owner,
            after,
            limit,
            |attempt: &KeptAttempt| attempt.at,
        )
        .await
    }

    async fn all_payments(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Payment>> {
        self.newest_first(PAYMENTS_SQL, owner, after, limit, |payment: &Payment| {
            payment.made_at
        })
        .await
    }
}

impl PostgresStore {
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
        let list = query!(sql, owner, time_of(from), from.minor, i64::from(limit) + 1);
        let found = self
            .rows("can't list somebody's data", list, decode)
            .await?;
        Ok(Page::of_times(found, limit, from, time))
    }
}
