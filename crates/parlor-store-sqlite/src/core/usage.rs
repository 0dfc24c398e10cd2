//! Budgets and usage figures for language models.

use crate::codec;
use crate::decode::{decode, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::{Tx, find_world};
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::usage::{
    BudgetDay, DailyLimits, ModelFailure, UsageAmount, UsageCorrection, UsageEntry, UsageStore,
    entries_of,
};
use rusqlite::{Connection, Error};

/// ?3 calls and ?4 tokens to reserve, ?5 and ?6 the limits.
pub(crate) const RESERVE: &str = "INSERT INTO llm_budgets AS b (world, day, calls, tokens)
     SELECT ?1, ?2, ?3, ?4 WHERE ?3 <= ?5 AND ?4 <= ?6
     ON CONFLICT (world, day) DO UPDATE SET calls = calls + ?3, tokens = tokens + ?4
     WHERE calls + ?3 <= ?5 AND tokens + ?4 <= ?6";
const CORRECT: &str = "INSERT INTO llm_budgets (world, day, calls, tokens)
     VALUES (?1, ?2, max(0, ?3), max(0, ?4))
     ON CONFLICT (world, day) DO UPDATE
     SET calls = max(0, calls + ?3), tokens = max(0, tokens + ?4)";
pub(crate) const SPENT: &str =
    "SELECT calls, tokens FROM llm_budgets WHERE world = ?1 AND day = ?2";
const ADD: &str = "INSERT INTO llm_usage (world, day, model, counter, value)
     VALUES (?1, ?2, ?3, ?4, ?5)
     ON CONFLICT (world, day, model, counter) DO UPDATE SET value = value + ?5";
const LIST: &str = "SELECT w.name, u.day, u.model, u.counter, u.value
     FROM llm_usage AS u JOIN worlds AS w ON w.id = u.world
     WHERE u.day >= ?1 AND (?2 IS NULL OR w.name = ?2) ORDER BY u.day DESC, w.name, u.model";
const NOTE_FAILURE: &str =
    "INSERT INTO llm_failures (model, failed_at, kind, message, provider_said)
     VALUES (?1, ?2, ?3, ?4, ?5)
     ON CONFLICT (model) DO UPDATE SET failed_at = ?2, kind = ?3, message = ?4, provider_said = ?5
     WHERE failed_at <= ?2";
const FAILURES: &str = "SELECT model, failed_at, kind, message, provider_said FROM llm_failures
     WHERE failed_at >= ?1 ORDER BY failed_at DESC, model";

decode_fields! {
    ModelFailure: model, at, kind, message, provider_said;
    UsageAmount: calls, tokens;
}

#[async_trait]
impl UsageStore for SqliteStore {
    async fn reserve(
        &self,
        of: &BudgetDay,
        want: UsageAmount,
        limits: DailyLimits,
    ) -> PortResult<bool> {
        let of = of.clone();
        self.write("reserve part of a budget", move |tx| {
            let world = tx.world(of.world.as_str())?;
            let values = params![
                world,
                number(of.day),
                codec::integer(want.calls),
                codec::integer(want.tokens),
                limits.calls_max.map_or(i64::MAX, codec::integer),
                limits.tokens_max.map_or(i64::MAX, codec::integer),
            ];
            Ok(tx.run(RESERVE, values)? > 0)
        })
        .await
    }

    async fn correct(&self, of: &BudgetDay, by: UsageCorrection) -> PortResult<()> {
        let of = of.clone();
        self.write("correct what is spent of a budget", move |tx| {
            let world = tx.world(of.world.as_str())?;
            tx.run(CORRECT, params![world, number(of.day), by.calls, by.tokens])?;
            Ok(())
        })
        .await
    }

    async fn spent(&self, of: &BudgetDay) -> PortResult<UsageAmount> {
        let of = of.clone();
        self.read("read what is spent of a budget", move |conn| {
            spent(conn, &of)
        })
        .await
    }

    async fn add_usage(&self, entries: &[UsageEntry]) -> PortResult<()> {
        if entries.is_empty() {
            return Ok(());
        }
        let entries = entries.to_vec();
        let add = move |tx: &mut Tx<'_>| entries.iter().try_for_each(|entry| add(tx, entry));
        self.write("add to the usage of models", add).await
    }

    async fn usage(&self, world: Option<&Slug>, from: NaiveDate) -> PortResult<Vec<UsageEntry>> {
        let world = world.map(Slug::to_string);
        self.read("list the usage of models", move |conn| {
            let rows = conn.rows(LIST, params![number(from), world], |row| {
                let of = BudgetDay {
                    world: codec::slug(row, 0)?,
                    day: day(1, row.get(1)?)?,
                };
                let value: i64 = row.get(4)?;
                Ok((of, row.get(2)?, row.get(3)?, value.unsigned_abs()))
            })?;
            Ok(entries_of(rows))
        })
        .await
    }

    async fn note_failure(&self, failure: &ModelFailure) -> PortResult<()> {
        let note = query!(
            NOTE_FAILURE,
            failure.model,
            failure.at,
            failure.kind,
            failure.message,
            failure.provider_said
        );
        self.execute("note a model's failure", note).await
    }

    async fn latest_failures(&self, since: DateTime<Utc>) -> PortResult<Vec<ModelFailure>> {
        let list = query!(FAILURES, since);
        self.rows("list the failures of models", list, decode).await
    }
}

fn spent(conn: &Connection, of: &BudgetDay) -> Result<UsageAmount> {
    let Some(world) = find_world(conn, of.world.as_str())? else {
        return Ok(UsageAmount::default());
    };
    let spent = conn.row(SPENT, params![world, number(of.day)], decode)?;
    Ok(spent.unwrap_or_default())
}

fn add(tx: &mut Tx<'_>, entry: &UsageEntry) -> Result<()> {
    let world = tx.world(entry.of.world.as_str())?;
    let day = number(entry.of.day);
    let mut add = tx.conn.prepare_cached(ADD)?;
    for (counter, value) in entry.usage.counters() {
        let value = codec::integer(value);
        add.execute(params![world, day, entry.model, counter, value])?;
    }
    Ok(())
}

/// Days since 1970.
fn number(day: NaiveDate) -> i64 {
    i64::from(day.to_epoch_days())
}

fn day(column: usize, number: i64) -> rusqlite::Result<NaiveDate> {
    i32::try_from(number)
        .ok()
        .and_then(NaiveDate::from_epoch_days)
        .ok_or(Error::IntegralValueOutOfRange(column, number))
}
