//! What calls cost, and what each person may spend.
//!
//! A call begins while its person's budget is not reached, counting the calls that this process has under way. So
//! a person overdraws it by one call in each process at most.

use super::model::{ModelError, ModelFault};
use chrono::NaiveDate;
use parking_lot::Mutex;
use parlor_ports::person_usage::{PersonLimits, PersonUsage, Spending};
use parlor_ports::usage::UsageStore;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use uuid::Uuid;

/// What a million tokens of a model cost.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenPrice {
    /// That it reads.
    #[serde(rename = "in")]
    pub read: f64,
    /// That it writes.
    #[serde(rename = "out")]
    pub written: f64,
}

/// What the operator says of money.
#[derive(Debug, Clone, Default)]
pub struct SpendingRules {
    /// By provider and model. One that is not here costs nothing.
    pub prices: BTreeMap<String, TokenPrice>,
    /// What one person may spend in a day.
    pub limits: PersonLimits,
}

impl SpendingRules {
    /// What these calls come to.
    pub(super) fn spending(
        &self,
        model: &str,
        calls: u64,
        tokens_in: u64,
        tokens_out: u64,
    ) -> Spending {
        #[expect(
            clippy::cast_precision_loss,
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "tokens are far below 2^52, and prices are checked not to be negative"
        )]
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

/// The books of people, as one process keeps them.
pub(super) struct PersonBooks {
    store: Arc<dyn UsageStore>,
    pub(super) rules: SpendingRules,
    /// What the calls that are under way are thought to cost.
    under_way: Mutex<HashMap<Uuid, Vec<Spending>>>,
}

/// A call of somebody's that is under way until this is dropped.
pub(super) struct PersonCall {
    books: Arc<PersonBooks>,
    account: Uuid,
    day: NaiveDate,
    thought: Spending,
}

impl PersonBooks {
    pub(super) fn new(store: Arc<dyn UsageStore>, rules: SpendingRules) -> Arc<Self> {
        Arc::new(Self {
            store,
            rules,
            under_way: Mutex::default(),
        })
    }

    /// Lets a call begin that is thought to cost so much.
    ///
    /// # Errors
    /// [`ModelFault::BudgetSpent`]; [`ModelFault::Unreachable`] when the store can't be asked.
    pub(super) async fn admit(
        self: &Arc<Self>,
        account: Uuid,
        day: NaiveDate,
        thought: Spending,
    ) -> Result<PersonCall, ModelError> {
        let mut spent = {
            let mut under_way = self.under_way.lock();
            let theirs = under_way.entry(account).or_default();
            let before = theirs
                .iter()
                .fold(Spending::default(), |all, one| all + *one);
            theirs.push(thought);
            before
        };
        let call = PersonCall {
            books: self.clone(),
            account,
            day,
            thought,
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
    /// Tells the store what it has cost.
    pub(super) async fn count(self, model: String, spent: Spending) {
        let usage = PersonUsage {
            account: self.account,
            day: self.day,
            model,
            spent,
        };
        if let Err(error) = self.books.store.add_person_usage(&usage).await {
            tracing::warn!(%error, "a call of a language model was not counted for its person");
        }
    }
}

impl Drop for PersonCall {
    fn drop(&mut self) {
        let mut under_way = self.books.under_way.lock();
        let Some(theirs) = under_way.get_mut(&self.account) else {
            return;
        };
        if let Some(at) = theirs.iter().position(|one| *one == self.thought) {
            theirs.swap_remove(at);
        }
        if theirs.is_empty() {
            under_way.remove(&self.account);
        }
    }
}
