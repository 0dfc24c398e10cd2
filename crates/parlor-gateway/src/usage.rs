//! Language model usage and remaining budgets, for display: the API's response, and what `parlor usage` prints.

use crate::described::ToSchema;
use chrono::{DateTime, NaiveDate, NaiveTime, TimeDelta, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::usage::{
    BudgetKey, BudgetPart, DailyLimits, ModelFailure, UsageEntry, UsageStore,
};
use parlor_services::daily_limits::{limits_of, own_life_limits_of};
use parlor_world::World;
use serde::Serialize;
use std::collections::BTreeMap;

/// The usage of the last days, and today's budgets.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct UsageReport {
    /// By day (newest first), world and model.
    pub items: Vec<DayUsage>,
    /// What worlds may spend and have spent today.
    pub budgets: Vec<Budget>,
    /// What all worlds together may spend and have spent today; omitted if the server has no daily limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server_budget: Option<ServerBudget>,
    /// How often help was shown to people who speak of killing or harming themselves, by day (newest first)
    /// and world.
    pub crisis_help: Vec<CrisisHelpShown>,
    /// Why each model last failed in these days, in whichever world; newest first. Empty unless the caller is an
    /// operator or an administrator.
    pub latest_failures: Vec<LatestFailure>,
    /// Worlds are left out, because only operators and administrators may see their figures.
    pub hides_worlds: bool,
    /// `USD` if all prices come from the providers. Omitted if the operator has set some, in a currency of their choice.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub currency: Option<&'static str>,
}

/// The latest call to a model that failed. It holds no keys and no text of people.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LatestFailure {
    /// Provider and model.
    pub model: String,
    /// When it ended.
    pub at: DateTime<Utc>,
    /// The kind of failure, such as `rate_limited`.
    pub kind: String,
    /// What happened, and the remedy.
    pub message: String,
    /// The provider's own words; null if there were none.
    #[schema(required = true)]
    pub provider_said: Option<String>,
}

impl LatestFailure {
    fn of(failure: ModelFailure) -> Self {
        Self {
            model: failure.model,
            at: failure.at,
            kind: failure.kind,
            message: failure.message,
            provider_said: failure.provider_said,
        }
    }
}

/// How often help was shown in one world on one day. Who saw it is not recorded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct CrisisHelpShown {
    /// The day, in UTC.
    #[schema(value_type = String, format = Date, example = "2026-01-31")]
    pub day: NaiveDate,
    /// The world's slug.
    pub world: String,
    /// How many times.
    pub times: u64,
}

/// What one world asked of one model on one day.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DayUsage {
    /// The day, in UTC.
    #[schema(value_type = String, format = Date, example = "2026-01-31")]
    pub day: NaiveDate,
    /// The world's slug.
    pub world: String,
    /// Provider and model.
    pub model: String,
    /// Requests made, including retries.
    pub calls: u64,
    /// Replies that came.
    pub replies: u64,
    /// Tokens read, as the provider counts them, in failed requests too.
    pub tokens_in: u64,
    /// Tokens written.
    pub tokens_out: u64,
    /// Of the tokens read, those that came from the provider's cache.
    pub tokens_cached: u64,
    /// Of the tokens read, those that the provider put into its cache.
    pub tokens_cache_written: u64,
    /// Of the tokens written, those that were reasoning.
    pub tokens_reasoning: u64,
    /// What they cost, by the setting `prices`, or else in US dollars by the provider's list.
    pub cost: f64,
    /// Requests that `cost` leaves out, because the model had no price then.
    pub unpriced_calls: u64,
    /// Replies that could not be used.
    pub discarded: u64,
    /// Calls that were not made, because a budget was spent.
    pub over_budget: u64,
    /// Lines and decisions that a fallback made instead.
    pub fallbacks: u64,
    /// Requests that failed.
    pub failed: u64,
    /// The same by kind of failure.
    pub failures: BTreeMap<String, u64>,
    /// How long replies took.
    pub latency_ms: LatencyMs,
}

/// How long replies took, in milliseconds; null without replies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct LatencyMs {
    /// The mean.
    #[schema(required = true)]
    pub mean: Option<u64>,
    /// The median, approximately.
    #[schema(required = true)]
    pub p50: Option<u64>,
    /// The 99th percentile, approximately.
    #[schema(required = true)]
    pub p99: Option<u64>,
}

/// What a world may spend and has spent today.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Budget {
    /// The world's slug.
    pub world: String,
    /// The day, in UTC.
    #[schema(value_type = String, format = Date, example = "2026-01-31")]
    pub day: NaiveDate,
    /// Requests.
    pub calls: Share,
    /// Tokens read and written.
    pub tokens: Share,
    /// Requests for the world's own life, if it has a limit for them alone.
    #[serde(rename = "ownLifeCalls")]
    #[schema(required = true)]
    pub own_life_calls: Option<Share>,
}

/// What all worlds together may spend and have spent today.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ServerBudget {
    /// Requests.
    pub calls: Share,
    /// Tokens read and written.
    pub tokens: Share,
}

/// A part of a budget. What a running server has set aside for its next calls counts as spent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Share {
    /// Spent today.
    pub spent: u64,
    /// The limit; null for none.
    #[schema(required = true)]
    pub max: Option<u64>,
    /// What is left; null for no limit.
    #[schema(required = true)]
    pub left: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
pub struct UsageFilter<'a> {
    pub world: Option<&'a Slug>,
    /// The number of days, including today; at least 1.
    pub days: u32,
    /// Today, in UTC.
    pub today: NaiveDate,
}

/// The daily limits that a world's file sets.
#[derive(Debug, Clone)]
pub struct WorldLimits {
    pub name: Slug,
    all: DailyLimits,
    own_life: DailyLimits,
}

impl WorldLimits {
    /// A world whose file is unknown has no limits.
    pub fn of(name: Slug, file: Option<&World>) -> Self {
        Self {
            name,
            all: file.map(limits_of).unwrap_or_default(),
            own_life: file.map(own_life_limits_of).unwrap_or_default(),
        }
    }
}

/// The first day of a period of `days` days that ends today.
pub fn first_day(today: NaiveDate, days: u32) -> NaiveDate {
    let back = TimeDelta::days(i64::from(days.saturating_sub(1)));
    today.checked_sub_signed(back).unwrap_or_default()
}

/// Converts millionths to units of the prices' currency.
#[expect(
    clippy::cast_precision_loss,
    reason = "exact up to nine billion of any currency"
)]
pub(crate) fn money(micros: u64) -> f64 {
    micros as f64 / 1e6
}

/// When a world's own life may call its model again, if one of its daily limits on calls is reached at the time `now`.
pub async fn own_life_spent_until(
    store: &(dyn UsageStore + '_),
    world: &World,
    server_limits: DailyLimits,
    now: DateTime<Utc>,
) -> PortResult<Option<DateTime<Utc>>> {
    let today = now.date_naive();
    let name = Some(&world.name);
    for (budget_world, part, limits) in [
        (name, BudgetPart::OwnLife, own_life_limits_of(world)),
        (name, BudgetPart::Lines, limits_of(world).for_own_life()),
        (None, BudgetPart::Lines, server_limits.for_own_life()),
    ] {
        // Skip a budget without a limit, and one with a limit of zero, which has no calls on the next day either.
        if limits.calls_max > Some(0) {
            let (calls, _) = read_budget(store, budget_world, part, today, limits).await?;
            if calls.left == Some(0) {
                return Ok(today
                    .succ_opt()
                    .map(|day| day.and_time(NaiveTime::MIN).and_utc()));
            }
        }
    }
    Ok(None)
}

/// Reads the calls and the tokens of a day's budget: a world's, or else the server's.
async fn read_budget(
    store: &(dyn UsageStore + '_),
    world: Option<&Slug>,
    part: BudgetPart,
    day: NaiveDate,
    limits: DailyLimits,
) -> PortResult<(Share, Share)> {
    let key = BudgetKey {
        world: world.cloned(),
        part,
        day,
    };
    let spent = store.spent(&key).await?;
    let (calls_left, tokens_left) = limits.remaining(spent);
    let calls = Share {
        spent: spent.calls,
        max: limits.calls_max,
        left: calls_left,
    };
    let tokens = Share {
        spent: spent.tokens,
        max: limits.tokens_max,
        left: tokens_left,
    };
    Ok((calls, tokens))
}

/// Reads all of the usage, and today's budgets for `worlds` and for the server.
pub async fn report(
    store: &(dyn UsageStore + '_),
    worlds: &[WorldLimits],
    server_limits: DailyLimits,
    filter: UsageFilter<'_>,
) -> PortResult<UsageReport> {
    let from = first_day(filter.today, filter.days);
    let entries = store.usage(filter.world, from).await?;

    let mut budgets = Vec::new();
    for world in worlds {
        if filter.world.is_none_or(|only| *only == world.name) {
            budgets.push(world_budget(store, world, filter.today).await?);
        }
    }

    let mut server_budget = None;
    if !server_limits.is_unlimited() {
        let all_worlds = None;
        let (calls, tokens) = read_budget(
            store,
            all_worlds,
            BudgetPart::Lines,
            filter.today,
            server_limits,
        )
        .await?;
        server_budget = Some(ServerBudget { calls, tokens });
    }

    // The entries without a model count how often crisis help was shown.
    let (model_entries, crisis_entries): (Vec<_>, Vec<_>) = entries
        .into_iter()
        .partition(|entry| !entry.model.is_empty());
    let crisis_help = crisis_entries.iter().map(|entry| CrisisHelpShown {
        day: entry.budget_day.day,
        world: entry.budget_day.world.to_string(),
        times: entry.usage.crisis_help,
    });

    let since = from.and_time(NaiveTime::MIN).and_utc();
    let mut failures = store.latest_failures(since).await?;
    // Failures are recorded per model, not per world, so only those of the models in this report are kept.
    failures.retain(|failure| {
        model_entries
            .iter()
            .any(|entry| entry.model == failure.model)
    });
    Ok(UsageReport {
        items: model_entries.into_iter().map(DayUsage::of).collect(),
        budgets,
        server_budget,
        crisis_help: crisis_help.collect(),
        latest_failures: failures.into_iter().map(LatestFailure::of).collect(),
        hides_worlds: false,
        currency: None,
    })
}

/// A world's budgets for one day. The calls of its own life are included only if they have a limit.
async fn world_budget(
    store: &(dyn UsageStore + '_),
    world: &WorldLimits,
    day: NaiveDate,
) -> PortResult<Budget> {
    let name = Some(&world.name);
    let (calls, tokens) = read_budget(store, name, BudgetPart::Lines, day, world.all).await?;
    let (own_life_calls, _) =
        read_budget(store, name, BudgetPart::OwnLife, day, world.own_life).await?;
    Ok(Budget {
        world: world.name.to_string(),
        day,
        calls,
        tokens,
        own_life_calls: own_life_calls.max.is_some().then_some(own_life_calls),
    })
}

impl DayUsage {
    fn of(entry: UsageEntry) -> Self {
        let usage = entry.usage;
        Self {
            day: entry.budget_day.day,
            world: entry.budget_day.world.to_string(),
            model: entry.model,
            calls: usage.calls,
            replies: usage.latency.count(),
            tokens_in: usage.tokens.input,
            tokens_out: usage.tokens.output,
            tokens_cached: usage.tokens.cached,
            tokens_cache_written: usage.tokens.cache_written,
            tokens_reasoning: usage.tokens.reasoning,
            cost: money(usage.cost_micros),
            unpriced_calls: usage.unpriced_calls(),
            discarded: usage.discarded,
            over_budget: usage.over_budget,
            fallbacks: usage.fallbacks,
            failed: usage.failed(),
            latency_ms: LatencyMs {
                mean: usage.latency.mean_ms(),
                p50: usage.latency.quantile_ms(0.5),
                p99: usage.latency.quantile_ms(0.99),
            },
            failures: usage.failures,
        }
    }
}
