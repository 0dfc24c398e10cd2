//! What calls cost, and what each person may spend.
//!
//! Before a call, the most that it can cost is reserved in the store; afterwards its real cost is written and the
//! reservation ends. A call may begin while usage and reservations together are under the budget, so calls at once, in
//! any number of processes, get no further than calls in a row: only the last one can exceed it.

use super::model::{ModelError, ModelFault};
use chrono::{NaiveDate, TimeDelta};
use parlor_model::Clock;
use parlor_ports::person_usage::{
    PersonLimits, PersonReservation, PersonUsage, ReserveResult, Spending,
};
use parlor_ports::usage::UsageStore;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

/// How long a reservation outlasts its process, and how often a call under way renews it.
const RESERVED_FOR: TimeDelta = TimeDelta::seconds(20);
const RENEW_EVERY: Duration = Duration::from_secs(5);
/// How long a call waits for the person's other calls, which mostly cost less than they reserved, and how often it
/// asks.
const WAIT_MAX: Duration = Duration::from_secs(5);
const ASK_EVERY: Duration = Duration::from_millis(200);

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

/// Admits people's calls, and writes what they cost.
pub(super) struct PersonLedger {
    store: Arc<dyn UsageStore>,
    clock: Arc<dyn Clock>,
    pub(super) rules: SpendingRules,
}

/// A person's call. Dropping it ends its reservation.
pub(super) struct PersonCall {
    ledger: Arc<PersonLedger>,
    account: Uuid,
    day: NaiveDate,
    /// `None` where people have no budget.
    reservation: Option<Uuid>,
}

impl PersonLedger {
    pub(super) fn new(
        store: Arc<dyn UsageStore>,
        clock: Arc<dyn Clock>,
        rules: SpendingRules,
    ) -> Arc<Self> {
        Arc::new(Self {
            store,
            clock,
            rules,
        })
    }

    /// Admits a call that costs at most `amount`.
    ///
    /// # Errors
    /// [`ModelFault::BudgetSpent`], or [`ModelFault::Unreachable`] if the store is unavailable.
    pub(super) async fn admit(
        self: &Arc<Self>,
        account: Uuid,
        day: NaiveDate,
        amount: Spending,
    ) -> Result<PersonCall, ModelError> {
        let mut call = PersonCall {
            ledger: self.clone(),
            account,
            day,
            reservation: None,
        };
        if self.rules.limits == PersonLimits::default() {
            return Ok(call);
        }
        // In a task of its own, so that a caller who gives up meanwhile leaves no reservation behind.
        let reserving = tokio::spawn(async move { call.reserve(amount).await.map(|()| call) });
        let reserved = reserving.await;
        reserved.map_err(|error| ModelError::new(ModelFault::Unreachable, error))?
    }
}

impl PersonCall {
    async fn reserve(&mut self, amount: Spending) -> Result<(), ModelError> {
        let ledger = &self.ledger;
        let began = Instant::now();
        let why = loop {
            let now = ledger.clock.now();
            let wanted = PersonReservation {
                account: self.account,
                day: self.day,
                amount,
                expires_at: now + RESERVED_FOR,
            };
            let result = ledger
                .store
                .reserve_for_person(wanted, ledger.rules.limits, now)
                .await;
            match result.map_err(|error| ModelError::new(ModelFault::Unreachable, error))? {
                ReserveResult::Reserved(id) => {
                    self.reservation = Some(id);
                    return Ok(());
                }
                ReserveResult::HeldByOthers if began.elapsed() < WAIT_MAX => sleep(ASK_EVERY).await,
                ReserveResult::HeldByOthers => break "is held for their other calls",
                ReserveResult::Spent => break "is spent for today (UTC)",
            }
        };
        let why = format!(
            "this person's budget {why}: see limits.tokens_per_person_day and limits.cost_per_person_day"
        );
        Err(ModelError::new(ModelFault::BudgetSpent, why))
    }

    /// Renews the reservation for as long as this is polled.
    pub(super) async fn keep_reserved(&self) -> Infallible {
        let Some(id) = self.reservation else {
            return std::future::pending().await;
        };
        loop {
            sleep(RENEW_EVERY).await;
            let expires_at = self.ledger.clock.now() + RESERVED_FOR;
            if let Err(error) = self.ledger.store.renew_reservation(id, expires_at).await {
                tracing::debug!(%error, "a person's reservation was not renewed");
            }
        }
    }

    /// Writes the call's cost to the store, and then ends its reservation.
    pub(super) async fn count(mut self, model: String, spent: Spending) {
        let usage = PersonUsage {
            account: self.account,
            day: self.day,
            model,
            spent,
        };
        if let Err(error) = self.ledger.store.add_person_usage(&usage).await {
            tracing::warn!(%error, "a call of a language model was not counted for its person");
        }
        if let Some(id) = self.reservation.take() {
            release(self.ledger.store.clone(), id).await;
        }
    }
}

impl Drop for PersonCall {
    fn drop(&mut self) {
        if let (Some(id), Ok(runtime)) = (self.reservation, Handle::try_current()) {
            runtime.spawn(release(self.ledger.store.clone(), id));
        }
    }
}

async fn release(store: Arc<dyn UsageStore>, id: Uuid) {
    if let Err(error) = store.release_reservation(id).await {
        tracing::debug!(%error, "a person's reservation is left to lapse");
    }
}
