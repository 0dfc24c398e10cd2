//! What calls cost, and what each person may spend.
//!
//! A call is admitted while its person is under budget, counting the calls that this process has in flight. So a
//! person overdraws the budget by at most one call per process.

use super::model::{ModelError, ModelFault};
use chrono::NaiveDate;
use parking_lot::Mutex;
use parlor_ports::person_usage::{PersonLimits, PersonUsage, Spending};
use parlor_ports::usage::UsageStore;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use uuid::Uuid;

/// A model's price per million tokens.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenPrice {
    /// For input tokens.
    #[serde(rename = "in")]
    pub read: f64,
    /// For output tokens.
    #[serde(rename = "out")]
    pub written: f64,
}

/// The operator's prices and spending limits.
#[derive(Debug, Clone, Default)]
pub struct SpendingRules {
    /// Keyed by provider and model. Unlisted models are free.
    pub prices: BTreeMap<String, TokenPrice>,
    /// What one person may spend in a day.
    pub limits: PersonLimits,
}

impl SpendingRules {
    /// The usage and cost of these calls.
    pub(super) fn spending(
        &self,
        model: &str,
        calls: u64,
        tokens_in: u64,
        tokens_out: u64,
    ) -> Spending {
        // The casts are safe: tokens are far below 2^52, and prices are checked not to be negative.
        let cost = |price: &TokenPrice| {
            (tokens_in as f64 * price.read + tokens_out as f64 * price.written).round() as u64
        };
        Spending {
            calls,
            tokens_in,
            tokens_out,
            cost_micros: self.prices.get(model).map_or(0, cost),
        }
    }
}

/// One process's per-person usage accounting.
pub(super) struct PersonLedger {
    store: Arc<dyn UsageStore>,
    pub(super) rules: SpendingRules,
    /// The estimated cost of the calls in flight.
    in_flight: Mutex<HashMap<Uuid, Vec<Spending>>>,
}

/// A person's call, which counts as in flight until this is dropped.
pub(super) struct PersonCall {
    ledger: Arc<PersonLedger>,
    account: Uuid,
    day: NaiveDate,
    estimate: Spending,
}

impl PersonLedger {
    pub(super) fn new(store: Arc<dyn UsageStore>, rules: SpendingRules) -> Arc<Self> {
        Arc::new(Self {
            store,
            rules,
            in_flight: Mutex::default(),
        })
    }

    /// Admits a call whose estimated cost is `estimate`.
    ///
    /// # Errors
    /// [`ModelFault::BudgetSpent`], or [`ModelFault::Unreachable`] if the store is unavailable.
    pub(super) async fn admit(
        self: &Arc<Self>,
        account: Uuid,
        day: NaiveDate,
        estimate: Spending,
    ) -> Result<PersonCall, ModelError> {
        let mut spent = {
            let mut in_flight = self.in_flight.lock();
            let theirs = in_flight.entry(account).or_default();
            let before = theirs
                .iter()
                .fold(Spending::default(), |all, one| all + *one);
            theirs.push(estimate);
            before
        };
        let call = PersonCall {
            ledger: self.clone(),
            account,
            day,
            estimate,
        };
        let limits = self.rules.limits;
        if limits != PersonLimits::default() {
            let kept = self.store.person_usage(Some(account), day).await;
            let kept = kept.map_err(|error| ModelError::new(ModelFault::Unreachable, error))?;
            spent = kept.iter().fold(spent, |all, one| all + one.spent);
        }
        if limits.are_reached(spent) {
            let why = "this person's budget is spent for today (UTC): see limits.tokens_per_person_day and \
                       limits.cost_per_person_day";
            return Err(ModelError::new(ModelFault::BudgetSpent, why));
        }
        Ok(call)
    }
}

impl PersonCall {
    /// Writes the call's cost to the store.
    pub(super) async fn count(self, model: String, spent: Spending) {
        let usage = PersonUsage {
            account: self.account,
            day: self.day,
            model,
            spent,
        };
        if let Err(error) = self.ledger.store.add_person_usage(&usage).await {
            tracing::warn!(%error, "a call of a language model was not counted for its person");
        }
    }
}

impl Drop for PersonCall {
    fn drop(&mut self) {
        let mut in_flight = self.ledger.in_flight.lock();
        let Some(theirs) = in_flight.get_mut(&self.account) else {
            return;
        };
        if let Some(at) = theirs.iter().position(|one| *one == self.estimate) {
            theirs.swap_remove(at);
        }
        if theirs.is_empty() {
            in_flight.remove(&self.account);
        }
    }
}
