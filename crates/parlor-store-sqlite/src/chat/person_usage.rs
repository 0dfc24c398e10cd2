//! Each person's language model usage.

use crate::codec;
use crate::parameter::params;
use crate::statements::Statements;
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

#[async_trait]
impl PersonUsageStore for SqliteStore {
    async fn add_person_usage(&self, usage: &PersonUsage) -> PortResult<()> {
        let usage = usage.clone();
        self.write("count what somebody asked of a model", move |tx| {
            let values = params![
                usage.account,
                usage.day.to_string(),
                usage.model,
                usage.spent.calls.cast_signed(),
                usage.spent.tokens_in.cast_signed(),
                usage.spent.tokens_out.cast_signed(),
                usage.spent.cost_micros.cast_signed(),
            ];
            tx.run(ADD, values)?;
            Ok(())
        })
        .await
    }

    async fn person_usage(
        &self,
        account: Option<Uuid>,
        from: NaiveDate,
    ) -> PortResult<Vec<PersonUsage>> {
        self.read("read what people asked of models", move |conn| {
            let values = params![account, from.to_string()];
            conn.rows(account.map_or(OF_ALL, |_| OF_ONE), values, usage)
        })
        .await
    }
}

fn usage(row: &Row<'_>) -> rusqlite::Result<PersonUsage> {
    let count = |column| row.get(column).map(i64::unsigned_abs);
    let day = codec::text(row, 1)?.parse::<NaiveDate>();
    Ok(PersonUsage {
        account: codec::uuid(row, 0)?,
        day: day.map_err(|error| codec::unreadable(1, error))?,
        model: row.get(2)?,
        spent: Spending {
            calls: count(3)?,
            tokens_in: count(4)?,
            tokens_out: count(5)?,
            cost_micros: count(6)?,
        },
    })
}
