//! Budgets and usage figures for language models.

use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::row::{bigint, first};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::usage::{
    BudgetDay, DailyLimits, ModelFailure, UsageAmount, UsageCorrection, UsageEntry, UsageStore,
    entries_of,
};

/// $3 calls and $4 tokens to reserve, $5 and $6 the limits. Returns no row if a limit would be exceeded.
const RESERVE_SQL: &str = "
INSERT INTO llm_budgets AS b (world, day, calls, tokens)
SELECT $1, $2, $3, $4 WHERE $3 <= $5::bigint AND $4 <= $6::bigint
ON CONFLICT (world, day) DO UPDATE SET calls = b.calls + $3, tokens = b.tokens + $4
WHERE b.calls + $3 <= $5 AND b.tokens + $4 <= $6
RETURNING true";
const CORRECT_SQL: &str = "
INSERT INTO llm_budgets AS b (world, day, calls, tokens)
VALUES ($1, $2, greatest(0, $3), greatest(0, $4))
ON CONFLICT (world, day) DO UPDATE
SET calls = greatest(0, b.calls + $3), tokens = greatest(0, b.tokens + $4)";
const SPENT_SQL: &str = "SELECT calls, tokens FROM llm_budgets WHERE world = $1 AND day = $2";
/// Inserts in key order, so that two processes can't deadlock.
const ADD_SQL: &str = "
INSERT INTO llm_usage AS u (world, day, model, counter, value)
SELECT * FROM unnest($1::text[], $2::date[], $3::text[], $4::text[], $5::bigint[])
    AS n (world, day, model, counter, value)
ORDER BY world, day, model, counter
ON CONFLICT (world, day, model, counter) DO UPDATE SET value = u.value + excluded.value";
const LIST_SQL: &str = "
SELECT world, day, model, counter, value FROM llm_usage
WHERE day >= $1 AND ($2::text IS NULL OR world = $2)
ORDER BY day DESC, world, model";
const NOTE_FAILURE_SQL: &str = "
INSERT INTO llm_failures AS f (model, failed_at, kind, message, provider_said) VALUES ($1, $2, $3, $4, $5)
ON CONFLICT (model) DO UPDATE SET failed_at = $2, kind = $3, message = $4, provider_said = $5
WHERE f.failed_at <= $2";
const FAILURES_SQL: &str = "
SELECT model, failed_at, kind, message, provider_said FROM llm_failures
WHERE failed_at >= $1 ORDER BY failed_at DESC, model";

decode_fields! {
    ModelFailure: model, at, kind, message, provider_said;
    UsageAmount: calls, tokens;
    BudgetDay: world, day;
}

#[async_trait]
impl UsageStore for PostgresStore {
    async fn reserve(
        &self,
        of: &BudgetDay,
        want: UsageAmount,
        limits: DailyLimits,
    ) -> PortResult<bool> {
        let reserve = query!(
            RESERVE_SQL,
            &of.world,
            of.day,
            bigint(want.calls),
            bigint(want.tokens),
            limits.calls_max.map_or(i64::MAX, bigint),
            limits.tokens_max.map_or(i64::MAX, bigint),
        );
        let taken = self.row("can't reserve part of a budget", reserve, first);
        Ok(taken.await?.unwrap_or(false))
    }

    async fn correct(&self, of: &BudgetDay, by: UsageCorrection) -> PortResult<()> {
        let correct = query!(CORRECT_SQL, &of.world, of.day, by.calls, by.tokens);
        self.execute("can't correct what is spent of a budget", correct)
            .await
    }

    async fn spent(&self, of: &BudgetDay) -> PortResult<UsageAmount> {
        let find = query!(SPENT_SQL, &of.world, of.day);
        let spent = self.row("can't read what is spent of a budget", find, decode);
        Ok(spent.await?.unwrap_or_default())
    }

    async fn add_usage(&self, entries: &[UsageEntry]) -> PortResult<()> {
        let entries = merged(entries);
        let mut rows = Vec::new();
        for entry in &entries {
            let counters = entry.usage.counters().into_iter();
            rows.extend(counters.map(|(counter, value)| (entry, counter, value)));
        }
        if rows.is_empty() {
            return Ok(());
        }
        let add = query!(
            ADD_SQL,
            array(rows.iter().map(|(entry, ..)| &entry.of.world)),
            array(rows.iter().map(|(entry, ..)| entry.of.day)),
            array(rows.iter().map(|(entry, ..)| &entry.model)),
            array(rows.iter().map(|(_, counter, _)| counter)),
            array(rows.iter().map(|(.., value)| bigint(*value))),
        );
        self.execute("can't add to the usage of models", add).await
    }

    async fn usage(&self, world: Option<&Slug>, from: NaiveDate) -> PortResult<Vec<UsageEntry>> {
        let list = query!(LIST_SQL, from, world);
        let counters = self.rows("can't list the usage of models", list, decode);
        Ok(entries_of(counters.await?))
    }

    async fn note_failure(&self, failure: &ModelFailure) -> PortResult<()> {
        let note = query!(
            NOTE_FAILURE_SQL,
            &failure.model,
            failure.at,
            &failure.kind,
            &failure.message,
            failure.provider_said.as_ref(),
        );
        self.execute("can't note a model's failure", note).await
    }

    async fn latest_failures(&self, since: DateTime<Utc>) -> PortResult<Vec<ModelFailure>> {
        let list = query!(FAILURES_SQL, since);
        self.rows("can't list the failures of models", list, decode)
            .await
    }
}

/// Merges entries with the same world, day and model: one statement can't update a row twice.
fn merged(entries: &[UsageEntry]) -> Vec<UsageEntry> {
    let mut merged: Vec<UsageEntry> = Vec::with_capacity(entries.len());
    for entry in entries {
        let same = merged
            .iter_mut()
            .find(|m| m.of == entry.of && m.model == entry.model);
        match same {
            Some(same) => same.usage.add(&entry.usage),
            None => merged.push(entry.clone()),
        }
    }
    merged
}
