//! Budgets and usage figures for language models.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::{WorldKey, each};
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::usage::{
    BudgetDay, BudgetKey, DailyLimits, ModelFailure, UsageAmount, UsageCorrection, UsageEntry,
    UsageStore, entries_of,
};
use std::collections::BTreeMap;

/// The day $2. In `llm_usage`, SQLite counts days since 1970.
const DAY: &str = "{$2|unixepoch($2) / 86400}";

decode_fields! {
    ModelFailure: model, at, kind, message, provider_said;
    UsageAmount: calls, tokens;
    BudgetDay: world, day;
}

statements! {
    /// $3 calls and $4 tokens to reserve, $5 and $6 the limits. Changes no row if a limit would be exceeded.
    RESERVE = "INSERT INTO llm_budget_parts AS b (world, day, calls, tokens, part)
        SELECT $1, $2, $3, $4, $7 WHERE $3 <= $5 AND $4 <= $6
        ON CONFLICT (world, part, day) DO UPDATE SET calls = b.calls + $3, tokens = b.tokens + $4
        WHERE b.calls + $3 <= $5 AND b.tokens + $4 <= $6";
    CORRECT = "INSERT INTO llm_budget_parts AS b (world, day, calls, tokens, part)
        VALUES ($1, $2, greatest(0, $3), greatest(0, $4), $5)
        ON CONFLICT (world, part, day) DO UPDATE SET calls = greatest(0, b.calls + $3), tokens = greatest(0, b.tokens + $4)";
    SPENT = "SELECT calls, tokens FROM llm_budget_parts WHERE world = $1 AND day = $2 AND part = $3";
    /// Inserts in key order, so that two processes can't deadlock.
    ADD = "INSERT INTO llm_usage AS u (world, day, model, counter, value)
        SELECT world, {day|unixepoch(day) / 86400}, model, counter, value
        FROM unnest($1, $2, $3, $4, $5) AS n (world, day, model, counter, value) ORDER BY 1, 2, 3, 4
        ON CONFLICT (world, day, model, counter) DO UPDATE SET value = u.value + excluded.value";
    LIST = "SELECT {world|w.name}, day, model, counter, value FROM llm_usage {|JOIN worlds w ON w.id = world}
        WHERE day >= ", DAY, "AND ($1 IS NULL OR {world|w.name} = $1) ORDER BY day DESC, 1, model";
    NOTE_FAILURE = "INSERT INTO llm_failures AS f (model, failed_at, kind, message, provider_said)
        VALUES ($1, $2, $3, $4, $5)
        ON CONFLICT (model) DO UPDATE SET failed_at = $2, kind = $3, message = $4, provider_said = $5
        WHERE f.failed_at <= $2";
    FAILURES = "SELECT model, failed_at, kind, message, provider_said FROM llm_failures
        WHERE failed_at >= $1 ORDER BY failed_at DESC, model";
}

/// The columns `world` and `part` of `llm_budget_parts`. The server's budgets have an empty world.
fn part_key(key: &BudgetKey) -> (String, String) {
    let world = key.world.as_ref().map(ToString::to_string);
    (world.unwrap_or_default(), key.part.as_str().to_owned())
}

#[async_trait]
impl UsageStore for dyn Database {
    async fn reserve(
        &self,
        key: &BudgetKey,
        amount: UsageAmount,
        limits: DailyLimits,
    ) -> PortResult<bool> {
        let UsageAmount { calls, tokens } = amount;
        let calls_max = limits.calls_max.unwrap_or(u64::MAX);
        let tokens_max = limits.tokens_max.unwrap_or(u64::MAX);
        let (world, part) = part_key(key);
        let reserve = query!(
            RESERVE, world, key.day, calls, tokens, calls_max, tokens_max, part
        );
        self.changed_any_row("reserve part of a budget", reserve)
            .await
    }

    async fn correct(&self, key: &BudgetKey, correction: UsageCorrection) -> PortResult<()> {
        let (world, part) = part_key(key);
        let correct = query!(
            CORRECT,
            world,
            key.day,
            correction.calls,
            correction.tokens,
            part
        );
        self.execute("correct what is spent of a budget", correct)
            .await
    }

    async fn spent(&self, key: &BudgetKey) -> PortResult<UsageAmount> {
        let (world, part) = part_key(key);
        let find = query!(SPENT, world, key.day, part);
        let spent = self.row("read what is spent of a budget", find).await?;
        Ok(spent.unwrap_or_default())
    }

    async fn add_usage(&self, entries: &[UsageEntry]) -> PortResult<()> {
        // Entries with the same key are summed up first, because one statement can't update a row twice.
        let mut sums = BTreeMap::<_, u64>::new();
        for UsageEntry {
            budget_day,
            model,
            usage,
        } in entries
        {
            for (counter, value) in usage.counters() {
                let sum = sums
                    .entry((&budget_day.world, budget_day.day, model, counter))
                    .or_default();
                *sum = sum.saturating_add(value);
            }
        }
        let add = query!(
            ADD,
            each(sums.keys().map(|(world, ..)| WorldKey(world))),
            each(sums.keys().map(|(_, day, ..)| day)),
            each(sums.keys().map(|(.., model, _)| model)),
            each(sums.keys().map(|(.., counter)| counter)),
            each(sums.values())
        );
        self.execute("add to the usage of models", add).await
    }

    async fn usage(&self, world: Option<&Slug>, from: NaiveDate) -> PortResult<Vec<UsageEntry>> {
        let list = query!(LIST, world, from.max(DateTime::UNIX_EPOCH.date_naive()));
        let counters = self.rows("list the usage of models", list).await?;
        Ok(entries_of(counters))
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
        self.rows("list the failures of models", list).await
    }
}
