//! The usage port: language model usage by world, day and model, and how much of a world's daily budget is left.
//! Days are in UTC.
//!
//! A budget applies across all processes that share the store: a process reserves an amount
//! ([`UsageStore::reserve`]) *before* it calls a model, and returns what it didn't use. If a process dies, its
//! reservation stays spent for the day: its calls may have been made, and the limit must hold.

use crate::error::PortResult;
use crate::person_usage::{PersonUsageStore, summary_share};
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_macros::delegable;
use parlor_model::{Slug, TokenCount};
use std::collections::BTreeMap;
use std::time::Duration;

/// Upper bounds of the latency buckets, in milliseconds. One extra bucket holds anything slower.
pub const LATENCY_MS: [u64; 30] = [
    25, 50, 100, 150, 200, 300, 400, 500, 750, 1_000, 1_500, 2_000, 3_000, 5_000, 7_500, 10_000,
    15_000, 30_000, 60_000, 75_000, 90_000, 120_000, 150_000, 180_000, 240_000, 300_000, 450_000,
    600_000, 900_000, 1_800_000,
];
pub const LATENCY_BUCKETS: usize = LATENCY_MS.len() + 1;

/// A world and a day.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct BudgetDay {
    pub world: Slug,
    /// The day, in UTC.
    pub day: NaiveDate,
}

/// What a budget pays for. The parts are counted separately, so that one can't use up another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BudgetPart {
    /// All that characters say and decide.
    Lines,
    /// What they say and decide among themselves. It also counts as `Lines`.
    OwnLife,
    Summaries,
    Embeddings,
}

impl BudgetPart {
    /// The name under which it is stored.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Lines => "lines",
            Self::OwnLife => "own_life",
            Self::Summaries => "summaries",
            Self::Embeddings => "embeddings",
        }
    }
}

/// Identifies a budget for one day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BudgetKey {
    /// `None` for the budget that all worlds of the server share.
    pub world: Option<Slug>,
    pub part: BudgetPart,
    /// The day, in UTC.
    pub day: NaiveDate,
}

impl From<BudgetDay> for BudgetKey {
    /// The world's budget for lines.
    fn from(BudgetDay { world, day }: BudgetDay) -> Self {
        Self {
            world: Some(world),
            part: BudgetPart::Lines,
            day,
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct UsageAmount {
    /// Requests to a provider.
    pub calls: u64,
    /// Tokens read and written.
    pub tokens: u64,
}

/// The daily spending limits of a world or of the server. `None` means unlimited.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DailyLimits {
    /// Requests to a provider.
    pub calls_max: Option<u64>,
    /// Tokens read and written.
    pub tokens_max: Option<u64>,
}

impl DailyLimits {
    /// What a server's hosted models may spend unless its operator has set any daily limit.
    pub const OF_HOSTED_MODELS: Self = Self {
        calls_max: Some(2_000),
        tokens_max: None,
    };

    /// The share of these limits for a world's own life. The last quarter of the budget is reserved for people.
    #[must_use]
    pub fn for_own_life(self) -> Self {
        self.map(|max| max - max / 4)
    }

    /// The limits of one part. Embeddings get as much as lines, because each answer needs one and they cost little.
    #[must_use]
    pub fn for_part(self, part: BudgetPart) -> Self {
        match part {
            BudgetPart::Lines | BudgetPart::OwnLife | BudgetPart::Embeddings => self,
            BudgetPart::Summaries => self.map(summary_share),
        }
    }

    /// The lower of each pair of limits.
    #[must_use]
    pub fn min(self, other: Self) -> Self {
        Self {
            calls_max: self.calls_max.into_iter().chain(other.calls_max).min(),
            tokens_max: self.tokens_max.into_iter().chain(other.tokens_max).min(),
        }
    }

    fn map(self, share: impl Fn(u64) -> u64) -> Self {
        Self {
            calls_max: self.calls_max.map(&share),
            tokens_max: self.tokens_max.map(&share),
        }
    }

    /// True when nothing is limited.
    pub fn is_unlimited(self) -> bool {
        self == Self::default()
    }

    /// The calls and tokens left after `spent`; `None` where there is no limit.
    pub fn remaining(self, spent: UsageAmount) -> (Option<u64>, Option<u64>) {
        (
            self.calls_max.map(|max| max.saturating_sub(spent.calls)),
            self.tokens_max.map(|max| max.saturating_sub(spent.tokens)),
        )
    }
}

/// An adjustment to the amount spent, up or down.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct UsageCorrection {
    /// Requests to a provider.
    pub calls: i64,
    /// Tokens read and written.
    pub tokens: i64,
}

/// A histogram of reply times.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Latency {
    /// Replies per bucket. [`LATENCY_MS`] gives the upper bounds; the last bucket holds anything slower.
    pub buckets: [u64; LATENCY_BUCKETS],
    /// The sum of all reply times, in microseconds.
    pub sum_us: u64,
}

impl Latency {
    /// Counts one reply.
    pub fn record(&mut self, duration: Duration) {
        let us = u64::try_from(duration.as_micros()).unwrap_or(u64::MAX);
        let bucket = LATENCY_MS.partition_point(|ms| ms * 1_000 < us);
        self.buckets[bucket] += 1;
        self.sum_us = self.sum_us.saturating_add(us);
    }

    /// The number of replies.
    pub fn count(&self) -> u64 {
        self.buckets.iter().sum()
    }

    /// The mean, in milliseconds; `None` without replies.
    pub fn mean_ms(&self) -> Option<u64> {
        (self.sum_us / 1_000).checked_div(self.count())
    }

    /// Estimates the `quantile` (0 to 1) of the reply times, in milliseconds, assuming an even spread within each
    /// bucket. `None` if there are no replies.
    pub fn quantile_ms(&self, quantile: f64) -> Option<u64> {
        let count = self.count();
        if count == 0 {
            return None;
        }
        #[expect(
            clippy::cast_precision_loss,
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a rank among far fewer than 2^52 replies"
        )]
        let rank = ((count as f64 * quantile.clamp(0.0, 1.0)).ceil() as u64).clamp(1, count);

        let mut faster_count = 0;
        for (bucket, in_bucket) in self.buckets.iter().enumerate() {
            if faster_count + in_bucket >= rank {
                let Some(high) = LATENCY_MS.get(bucket) else {
                    return Some(self.mean_of_slowest_ms());
                };
                let low = lower_bound_ms(bucket);
                return Some(low + (high - low) * (rank - faster_count) / in_bucket.max(&1));
            }
            faster_count += in_bucket;
        }
        None
    }

    /// Estimates the mean of the last bucket, which has no upper bound, from the part of the sum that the other buckets
    /// don't account for. That bucket also holds the replies of over a minute that earlier versions have counted.
    fn mean_of_slowest_ms(&self) -> u64 {
        let other_buckets_ms: u64 = LATENCY_MS
            .iter()
            .enumerate()
            .map(|(bucket, high)| self.buckets[bucket] * lower_bound_ms(bucket).midpoint(*high))
            .sum();
        (self.sum_us / 1_000).saturating_sub(other_buckets_ms)
            / self.buckets[LATENCY_MS.len()].max(1)
    }

    fn add(&mut self, other: &Self) {
        for (mine, others) in self.buckets.iter_mut().zip(other.buckets) {
            *mine += others;
        }
        self.sum_us = self.sum_us.saturating_add(other.sum_us);
    }
}

fn lower_bound_ms(bucket: usize) -> u64 {
    bucket.checked_sub(1).map_or(0, |below| LATENCY_MS[below])
}

/// Usage figures for a model.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Usage {
    /// Requests made, including retries.
    pub calls: u64,
    /// The tokens of all requests, including failed ones.
    pub tokens: TokenCount,
    /// Their cost, in millionths of the currency the prices are in.
    pub cost_micros: u64,
    /// Requests made while the model had a price.
    pub priced_calls: u64,
    /// Replies that were paid for and could not be used.
    pub discarded: u64,
    /// Calls that were not made, because a budget was spent.
    pub over_budget: u64,
    /// Lines and decisions that a fallback made instead.
    pub fallbacks: u64,
    /// Failed requests, by kind of failure (`timeout`, `rate_limited`, ..).
    pub failures: BTreeMap<String, u64>,
    /// How often a person who mentioned suicide or self-harm was shown where to get help. This is unrelated to any
    /// model, so its entry has no model name.
    pub crisis_help: u64,
    pub latency: Latency,
}

impl Usage {
    pub fn add(&mut self, other: &Self) {
        self.calls += other.calls;
        self.tokens += other.tokens;
        self.cost_micros += other.cost_micros;
        self.priced_calls += other.priced_calls;
        self.discarded += other.discarded;
        self.over_budget += other.over_budget;
        self.fallbacks += other.fallbacks;
        self.crisis_help += other.crisis_help;
        for (kind, count) in &other.failures {
            *self.failures.entry(kind.clone()).or_default() += count;
        }
        self.latency.add(&other.latency);
    }

    /// Requests whose cost is unknown. Figures stored by earlier releases have a cost, but no count of priced requests.
    pub fn unpriced_calls(&self) -> u64 {
        if self.priced_calls == 0 && self.cost_micros > 0 {
            return 0;
        }
        self.calls.saturating_sub(self.priced_calls)
    }

    /// Total number of failed requests.
    pub fn failed(&self) -> u64 {
        self.failures.values().sum()
    }

    /// The non-zero figures as named counters. Stores use this form, so a new figure needs no new column.
    pub fn counters(&self) -> Vec<(String, u64)> {
        let mut counters = vec![
            ("calls".to_owned(), self.calls),
            ("tokens_in".to_owned(), self.tokens.input),
            ("tokens_out".to_owned(), self.tokens.output),
            ("tokens_cached".to_owned(), self.tokens.cached),
            ("tokens_cache_written".to_owned(), self.tokens.cache_written),
            ("tokens_reasoning".to_owned(), self.tokens.reasoning),
            ("cost_micros".to_owned(), self.cost_micros),
            ("priced_calls".to_owned(), self.priced_calls),
            ("discarded".to_owned(), self.discarded),
            ("over_budget".to_owned(), self.over_budget),
            ("fallbacks".to_owned(), self.fallbacks),
            ("crisis_help".to_owned(), self.crisis_help),
            ("latency_us".to_owned(), self.latency.sum_us),
        ];

        let failures = self.failures.iter();
        counters.extend(failures.map(|(kind, count)| (format!("failed.{kind}"), *count)));
        let buckets = self.latency.buckets.iter().enumerate();
        counters.extend(buckets.map(|(bucket, count)| (bucket_name(bucket), *count)));

        counters.retain(|(_, value)| *value > 0);
        counters
    }

    /// Restores a figure from a named counter. Ignores names this version doesn't know.
    pub fn set_counter(&mut self, name: &str, value: u64) {
        match name {
            "calls" => self.calls = value,
            "tokens_in" => self.tokens.input = value,
            "tokens_out" => self.tokens.output = value,
            "tokens_cached" => self.tokens.cached = value,
            "tokens_cache_written" => self.tokens.cache_written = value,
            "tokens_reasoning" => self.tokens.reasoning = value,
            "cost_micros" => self.cost_micros = value,
            "priced_calls" => self.priced_calls = value,
            "discarded" => self.discarded = value,
            "over_budget" => self.over_budget = value,
            "fallbacks" => self.fallbacks = value,
            "crisis_help" => self.crisis_help = value,
            "latency_us" => self.latency.sum_us = value,
            other => {
                if let Some(kind) = other.strip_prefix("failed.") {
                    self.failures.insert(kind.to_owned(), value);
                }
                if let Some(bucket) =
                    (0..LATENCY_BUCKETS).find(|bucket| bucket_name(*bucket) == other)
                {
                    self.latency.buckets[bucket] = value;
                }
            }
        }
    }
}

fn bucket_name(bucket: usize) -> String {
    LATENCY_MS.get(bucket).map_or_else(
        || "latency_ms.more".to_owned(),
        |ms| format!("latency_ms.{ms}"),
    )
}

/// The usage of one model by one world on one day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsageEntry {
    pub budget_day: BudgetDay,
    /// Provider and model: `gemini:gemini-3.5-flash-lite`.
    pub model: String,
    pub usage: Usage,
}

/// Why a call to a model failed. It is shown only to the operator, and contains no keys and nothing that people wrote.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ModelFailure {
    /// Provider and model.
    pub model: String,
    pub at: DateTime<Utc>,
    /// As in [`Usage::failures`].
    pub kind: String,
    /// What happened, and the remedy.
    pub message: String,
    /// The provider's own words.
    pub provider_said: Option<String>,
}

/// The maximum number of days that [`UsageStore::usage`] looks back.
pub const DAYS_MAX: u32 = 366;

/// Budgets and figures.
#[async_trait]
#[delegable]
pub trait UsageStore: PersonUsageStore {
    /// Reserves `want` from a day's budget if everything spent and reserved, including `want`, stays within
    /// `limits`; otherwise does nothing. Atomic across processes, and on disk when it returns true. Not idempotent:
    /// after an error the amount may have been reserved, and then stays spent.
    async fn reserve(
        &self,
        of: &BudgetKey,
        want: UsageAmount,
        limits: DailyLimits,
    ) -> PortResult<bool>;

    /// Adjusts the amount spent, ignoring limits: down for an unused reservation, up for usage beyond the
    /// reservation. Never goes below zero. Not idempotent: don't retry after an error (the amount then counts as
    /// spent).
    async fn correct(&self, of: &BudgetKey, by: UsageCorrection) -> PortResult<()>;

    /// The amount spent from a day's budget, including reservations.
    async fn spent(&self, of: &BudgetKey) -> PortResult<UsageAmount>;

    /// Adds to the stored figures, in one transaction. Not idempotent: after an error they may have been added. The
    /// figures are informational; no decision depends on them.
    async fn add_usage(&self, entries: &[UsageEntry]) -> PortResult<()>;

    /// The figures since the day `from`, for one world or for all. Newest day first, then by world and model.
    async fn usage(&self, world: Option<&Slug>, from: NaiveDate) -> PortResult<Vec<UsageEntry>>;

    /// Stores `failure` as its model's latest, unless a later one is stored. Idempotent.
    async fn note_failure(&self, failure: &ModelFailure) -> PortResult<()>;

    /// Each model's latest failure, if it was at `since` or later. Newest first.
    async fn latest_failures(&self, since: DateTime<Utc>) -> PortResult<Vec<ModelFailure>>;
}

/// Reassembles entries from counters ordered by day, world and model. Each item is a day, a model, a counter's name
/// and its value.
pub fn entries_of(
    counters: impl IntoIterator<Item = (BudgetDay, String, String, u64)>,
) -> Vec<UsageEntry> {
    let mut entries: Vec<UsageEntry> = Vec::new();
    for (budget_day, model, counter, value) in counters {
        let is_same_entry = entries
            .last()
            .is_some_and(|last| last.budget_day == budget_day && last.model == model);
        if !is_same_entry {
            entries.push(UsageEntry {
                budget_day,
                model,
                usage: Usage::default(),
            });
        }
        if let Some(last) = entries.last_mut() {
            last.usage.set_counter(&counter, value);
        }
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_are_estimated_within_their_buckets() {
        let mut latency = Latency::default();
        assert_eq!(latency.quantile_ms(0.5), None);
        for ms in 1..=100 {
            latency.record(Duration::from_millis(ms));
        }
        assert_eq!(latency.quantile_ms(0.5), Some(50));
        assert_eq!(latency.quantile_ms(0.99), Some(99));
        latency.record(Duration::from_secs(3_600));
        assert_eq!(latency.quantile_ms(1.0), Some(3_600_075));
    }

    #[test]
    fn quantiles_follow_replies_that_take_minutes() {
        let mut latency = Latency::default();
        latency.record(Duration::from_secs(113));
        latency.record(Duration::from_secs(235));
        assert_eq!(latency.quantile_ms(0.5), Some(120_000));
        assert_eq!(latency.quantile_ms(0.99), Some(240_000));
    }

    #[test]
    fn usage_round_trips_through_counters() {
        let mut usage = Usage {
            calls: 3,
            tokens: TokenCount {
                cached: 150,
                cache_written: 30,
                reasoning: 25,
                ..TokenCount::new(200, 40)
            },
            priced_calls: 12,
            discarded: 9,
            over_budget: 11,
            fallbacks: 1,
            crisis_help: 2,
            failures: BTreeMap::from([("timeout".to_owned(), 2)]),
            latency: Latency::default(),
            cost_micros: 0,
        };
        usage.latency.record(Duration::from_millis(240));
        usage.latency.record(Duration::from_secs(100));

        let mut back = Usage::default();
        for (name, value) in usage.counters() {
            back.set_counter(&name, value);
        }
        back.set_counter("of a later version", 7);

        assert_eq!(back, usage);
    }
}
