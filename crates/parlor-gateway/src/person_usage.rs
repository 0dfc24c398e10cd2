//! Language model usage per person: the API's response, and what `parlor usage --people` prints.

use crate::described::ToSchema;
use crate::usage::money;
use chrono::NaiveDate;
use parlor_model::AccountId;
use parlor_ports::PortResult;
use parlor_ports::person_usage::{PersonLimits, PersonUsage};
use parlor_ports::store::Store;
use serde::Serialize;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use uuid::Uuid;

/// The usage of the last days, and what one person may spend in a day.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PersonUsageReport {
    /// By day (newest first), person and model.
    pub items: Vec<PersonDayUsage>,
    /// Tokens read and written; null for no limit.
    #[schema(required = true)]
    pub tokens_per_day_max: Option<u64>,
    /// Money; null for no limit.
    #[schema(required = true)]
    pub cost_per_day_max: Option<f64>,
}

/// What one model was asked for one person on one day.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PersonDayUsage {
    /// The day, in UTC.
    #[schema(value_type = String, format = Date, example = "2026-01-31")]
    pub day: NaiveDate,
    /// Id of their account.
    pub account: Uuid,
    /// The name they sign in with.
    pub username: String,
    /// Provider and model.
    pub model: String,
    /// Requests made, including failed ones and those for summaries.
    pub calls: u64,
    /// Tokens read.
    pub tokens_in: u64,
    /// Tokens written.
    pub tokens_out: u64,
    /// Of the tokens read, those that came from the provider's cache.
    pub tokens_cached: u64,
    /// Of the tokens read, those that the provider put into its cache.
    pub tokens_cache_written: u64,
    /// Of the tokens written, those that were reasoning.
    pub tokens_reasoning: u64,
    /// What they cost, by the setting `prices` as it was then, or else in US dollars by the provider's list.
    pub cost: f64,
    /// Of the tokens read and written, those for summaries and embeddings. They don't count against the daily limit.
    pub tokens_for_memory: u64,
    /// The same part of `cost`.
    pub cost_for_memory: f64,
}

impl PersonDayUsage {
    pub(crate) fn of(usage: PersonUsage, username: &str) -> Self {
        Self {
            day: usage.day,
            account: usage.account,
            username: username.to_owned(),
            model: usage.model,
            calls: usage.spent.calls,
            tokens_in: usage.spent.tokens.input,
            tokens_out: usage.spent.tokens.output,
            tokens_cached: usage.spent.tokens.cached,
            tokens_cache_written: usage.spent.tokens.cache_written,
            tokens_reasoning: usage.spent.tokens.reasoning,
            cost: money(usage.spent.cost_micros),
            tokens_for_memory: usage.for_memory.tokens,
            cost_for_memory: money(usage.for_memory.cost_micros),
        }
    }
}

/// Reads the usage since `from`, for one account or for all.
pub async fn report(
    store: &dyn Store,
    account: Option<Uuid>,
    from: NaiveDate,
    limits: PersonLimits,
) -> PortResult<PersonUsageReport> {
    let mut items = Vec::new();
    let mut usernames = HashMap::new();
    for usage in store.person_usage(account, from).await? {
        let username = match usernames.entry(usage.account) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let account = store.account(AccountId(usage.account)).await?;
                let username = account.map(|account| account.username.to_string());
                entry.insert(username.unwrap_or_default())
            }
        };
        items.push(PersonDayUsage::of(usage, username));
    }
    Ok(PersonUsageReport {
        items,
        tokens_per_day_max: limits.tokens_max,
        cost_per_day_max: limits.cost_micros_max.map(money),
    })
}
