//! Each person's language model usage.

use crate::codec;
use crate::decode::{decode_at, decode_fields};
use crate::query::query;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::NaiveDate;
use parlor_ports::PortResult;
use parlor_ports::person_usage::{PersonUsage, PersonUsageStore, Spending};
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

decode_fields! {
    Spending: calls, tokens_in, tokens_out, cost_micros;
}

#[async_trait]
impl PersonUsageStore for SqliteStore {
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
