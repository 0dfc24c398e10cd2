//! Each person's language model usage.

use crate::codec;
use crate::decode::{decode, decode_at, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_ports::PortResult;
use parlor_ports::person_usage::{
    PersonLimits, PersonReservation, PersonUsage, PersonUsageStore, ReserveResult, Spending,
};
use rusqlite::Row;
use uuid::Uuid;

const ADD: &str =
    "INSERT INTO person_usage SELECT id, ?2, ?3, ?4, ?5, ?6, ?7 FROM accounts WHERE id = ?1
     ON CONFLICT (account, day, model) DO UPDATE SET calls = calls + ?4, tokens_in = tokens_in + ?5,
     tokens_out = tokens_out + ?6, cost_micros = cost_micros + ?7";
const OF_ONE: &str =
    "SELECT * FROM person_usage WHERE account = ?1 AND day >= ?2 ORDER BY day DESC, model";
const OF_ALL: &str =
    "SELECT * FROM person_usage WHERE ?1 IS NULL AND day >= ?2 ORDER BY day DESC, account, model";
const LAPSE: &str = "DELETE FROM person_reservations WHERE account = ?1 AND expires_at <= ?2";
const SPENT: &str =
    "SELECT 0, coalesce(sum(tokens_in), 0), coalesce(sum(tokens_out), 0), coalesce(sum(cost_micros), 0)
     FROM person_usage WHERE account = ?1 AND day = ?2";
const RESERVED: &str =
    "SELECT 0, coalesce(sum(tokens_in), 0), coalesce(sum(tokens_out), 0), coalesce(sum(cost_micros), 0)
     FROM person_reservations WHERE account = ?1 AND day = ?2";
const RESERVE: &str =
    "INSERT INTO person_reservations SELECT randomblob(16), id, ?2, ?3, ?4, ?5, ?6 FROM accounts WHERE id = ?1
     RETURNING id";
const RENEW: &str = "UPDATE person_reservations SET expires_at = ?2 WHERE id = ?1";
const RELEASE: &str = "DELETE FROM person_reservations WHERE id = ?1";

decode_fields! {
    Spending: calls, tokens_in, tokens_out, cost_micros;
}

#[async_trait]
impl PersonUsageStore for SqliteStore {
    async fn reserve_for_person(
        &self,
        wanted: PersonReservation,
        limits: PersonLimits,
        now: DateTime<Utc>,
    ) -> PortResult<ReserveResult> {
        self.write("reserve a person's budget", move |tx| {
            let (account, day) = (wanted.account, wanted.day.to_string());
            tx.run(LAPSE, params![account, now])?;
            let spent = tx.one_row(SPENT, params![account, day], decode)?;
            let reserved = tx.one_row(RESERVED, params![account, day], decode)?;
            if let Some(refusal) = limits.refusal(spent, reserved) {
                return Ok(refusal);
            }
            let values = params![
                account,
                day,
                wanted.amount.tokens_in.cast_signed(),
                wanted.amount.tokens_out.cast_signed(),
                wanted.amount.cost_micros.cast_signed(),
                wanted.expires_at
            ];
            let id = tx.row(RESERVE, values, |row| codec::uuid(row, 0))?;
            Ok(id.map_or(ReserveResult::Spent, ReserveResult::Reserved))
        })
        .await
    }

    async fn renew_reservation(&self, id: Uuid, expires_at: DateTime<Utc>) -> PortResult<()> {
        let renew = query!(RENEW, id, expires_at);
        self.execute("renew a reservation", renew).await
    }

    async fn release_reservation(&self, id: Uuid) -> PortResult<()> {
        self.execute("end a reservation", query!(RELEASE, id)).await
    }

    async fn add_person_usage(&self, usage: &PersonUsage) -> PortResult<()> {
        let add = query!(
            ADD,
            usage.account,
            usage.day.to_string(),
            usage.model,
            usage.spent.calls.cast_signed(),
            usage.spent.tokens_in.cast_signed(),
            usage.spent.tokens_out.cast_signed(),
            usage.spent.cost_micros.cast_signed()
        );
        self.execute("record a person's model usage", add).await
    }

    async fn person_usage(
        &self,
        account: Option<Uuid>,
        from: NaiveDate,
    ) -> PortResult<Vec<PersonUsage>> {
        let sql = account.map_or(OF_ALL, |_| OF_ONE);
        let list = query!(sql, account, from.to_string());
        self.rows("read people's model usage", list, usage).await
    }
}

fn usage(row: &Row<'_>) -> rusqlite::Result<PersonUsage> {
    Ok(PersonUsage {
        account: codec::uuid(row, 0)?,
        day: codec::parsed(row, 1)?,
        model: row.get(2)?,
        spent: decode_at(row, 3)?,
    })
}
