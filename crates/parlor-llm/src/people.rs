//! What calls cost, and what each person may spend.
//!
//! Before a call, its maximum cost is reserved in the store. Afterwards its actual cost is written and the reservation
//! is released. A call may begin as long as usage and reservations together are under the budget. So concurrent calls,
//! in any number of processes, can spend no more than sequential ones: only the last call can exceed the budget, and
//! its reply is limited to what is left.
//!
//! Summaries and embeddings have an extra share, and reserve nothing, so that they never keep an answer waiting.

use super::model::{ModelError, ModelFault};
use chrono::{NaiveDate, TimeDelta};
use parlor_model::{Clock, TokenCount, TokenPrice};
use parlor_ports::person_usage::{
    MemorySpending, PersonLimits, PersonReservation, PersonUsage, ReserveResult, Spending,
};
use parlor_ports::usage::UsageStore;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

/// How long a reservation outlives its process. A call in progress renews it at intervals of [`RENEW_EVERY`].
const RESERVED_FOR: TimeDelta = TimeDelta::seconds(20);
const RENEW_EVERY: Duration = Duration::from_secs(5);
/// How long a call waits for the person's other calls to finish, since they usually cost less than they reserved. It
/// checks again at intervals of [`ASK_EVERY`].
const WAIT_MAX: Duration = Duration::from_secs(5);
const ASK_EVERY: Duration = Duration::from_millis(200);
/// The day's last reply may have this many tokens even if fewer are left, because its prompt is paid for anyway and a
/// shorter reply would be useless.
const REPLY_TOKENS_MIN: u32 = 200;

/// The operator's prices and spending limits.
#[derive(Debug, Clone, Default)]
pub struct SpendingRules {
    /// Keyed by provider and model. Other models have their provider's price, if it publishes one. A limit in money
    /// doesn't rely on that, because the provider's list may be unavailable.
    pub prices: BTreeMap<String, TokenPrice>,
    /// What one person may spend in a day.
    pub limits: PersonLimits,
}

impl SpendingRules {
    /// The most that a request for these tokens can cost.
    pub(super) fn spending_max(&self, model: &str, tokens: TokenCount) -> Spending {
        priced(
            self.prices.get(model).map(TokenPrice::worst_case),
            1,
            tokens,
        )
    }

    /// The longest reply that a person can pay for, after what is `taken` of their budget and a prompt of `tokens_in`.
    /// Never less than [`REPLY_TOKENS_MIN`].
    pub(super) fn reply_tokens_max(&self, model: &str, taken: Spending, tokens_in: u64) -> u32 {
        let with_prompt = taken + self.spending_max(model, TokenCount::new(tokens_in, 0));
        let by_tokens = self
            .limits
            .tokens_max
            .map(|max| max.saturating_sub(with_prompt.tokens.total()));

        // A price per million tokens is also the price of one token in millionths, the unit of the limit.
        let price = self.prices.get(model).filter(|price| price.written > 0.0);
        let by_cost = self.limits.cost_micros_max.zip(price).map(|(max, price)| {
            (max.saturating_sub(with_prompt.cost_micros) as f64 / price.written) as u64
        });

        by_tokens
            .into_iter()
            .chain(by_cost)
            .min()
            .and_then(|left| u32::try_from(left).ok())
            .unwrap_or(u32::MAX)
            .max(REPLY_TOKENS_MIN)
    }
}

/// The usage and cost of these calls.
pub(super) fn priced(price: Option<TokenPrice>, calls: u64, tokens: TokenCount) -> Spending {
    Spending {
        calls,
        tokens: TokenCount {
            // What the provider has reported is now part of `cost_micros`.
            reported_nanos: None,
            ..tokens
        },
        // The cast loses no sign, because negative prices are refused.
        cost_micros: TokenPrice::charged_micros(price, tokens)
            .map_or(0, |micros| micros.round() as u64),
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
    /// `None` if no per-person budget is configured.
    reservation: Option<Uuid>,
    /// What was spent or reserved when it was admitted.
    pub(super) taken: Spending,
    /// The call is a summary or an embedding.
    is_for_memory: bool,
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
        let mut call = self.new_call(account, day);
        // Without limits there is nothing to reserve.
        if self.rules.limits == PersonLimits::default() {
            return Ok(call);
        }

        // Reserve in a separate task, so that a caller that is cancelled in the meantime leaves no reservation behind.
        tokio::spawn(async move { call.reserve(amount).await.map(|()| call) })
            .await
            .map_err(|error| ModelError::new(ModelFault::Unreachable, error))?
    }

    /// Admits a summary or an embedding.
    ///
    /// # Errors
    /// As for [`Self::admit`].
    pub(super) async fn admit_for_memory(
        self: &Arc<Self>,
        account: Uuid,
        day: NaiveDate,
    ) -> Result<PersonCall, ModelError> {
        let limits = self.rules.limits;
        if limits != PersonLimits::default() {
            let usage = self
                .store
                .person_usage(Some(account), day)
                .await
                .map_err(|error| ModelError::new(ModelFault::Unreachable, error))?;
            if !limits.allow_memory_calls(&usage) {
                return Err(refusal(
                    "is spent for today (UTC) as far as summaries and embeddings go",
                ));
            }
        }
        let mut call = self.new_call(account, day);
        call.is_for_memory = true;
        Ok(call)
    }

    fn new_call(self: &Arc<Self>, account: Uuid, day: NaiveDate) -> PersonCall {
        PersonCall {
            ledger: self.clone(),
            account,
            day,
            reservation: None,
            taken: Spending::default(),
            is_for_memory: false,
        }
    }
}

/// The error for a call that a person's budget refuses. `problem` completes the sentence "this person's budget ...".
fn refusal(problem: &str) -> ModelError {
    let message = format!(
        "this person's budget {problem}: see limits.tokens_per_person_day and limits.cost_per_person_day"
    );
    ModelError {
        is_payers_budget: true,
        ..ModelError::new(ModelFault::BudgetSpent, message)
    }
}

impl PersonCall {
    /// Reserves `amount` of the person's budget in the store. If their other calls hold what is left, it waits a while
    /// for those to end. Fails if the budget is spent or stays held.
    async fn reserve(&mut self, amount: Spending) -> Result<(), ModelError> {
        let ledger = &self.ledger;
        let began = Instant::now();
        let problem = loop {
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
                ReserveResult::Reserved {
                    id,
                    already_committed: taken,
                } => {
                    self.taken = taken;
                    self.reservation = Some(id);
                    return Ok(());
                }
                ReserveResult::HeldByOthers if began.elapsed() < WAIT_MAX => sleep(ASK_EVERY).await,
                ReserveResult::HeldByOthers => break "is held for their other calls",
                ReserveResult::Spent => break "is spent for today (UTC)",
            }
        };
        Err(refusal(problem))
    }

    /// Renews the reservation for as long as this is polled.
    pub(super) async fn keep_reserved(&self) -> ! {
        // There is nothing to renew, but the caller races this against its call, so it must never return.
        let Some(id) = self.reservation else {
            std::future::pending::<!>().await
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
    pub(super) async fn record_spending(mut self, model: String, spent: Spending) {
        let usage = PersonUsage {
            account: self.account,
            day: self.day,
            model,
            spent,
            for_memory: if self.is_for_memory {
                spent.into()
            } else {
                MemorySpending::default()
            },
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
        // Outside a runtime the reservation can't be released, and expires by itself.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_is_limited_by_the_tighter_of_the_two_budgets() {
        let price = TokenPrice {
            read: 1.0,
            written: 4.0,
            cache_read: None,
            cache_write: Some(2.0),
        };
        let reply_max = |tokens_max, cost_micros_max| {
            let rules = SpendingRules {
                prices: BTreeMap::from([("m".to_owned(), price)]),
                limits: PersonLimits {
                    tokens_max,
                    cost_micros_max,
                },
            };
            let taken = priced(Some(price), 1, TokenCount::new(600, 100));
            rules.reply_tokens_max("m", taken, 500)
        };

        assert_eq!(reply_max(None, None), u32::MAX);
        assert_eq!(reply_max(Some(2_000), Some(10_000)), 800);
        assert_eq!(reply_max(Some(2_000), Some(4_000)), 500);
        assert_eq!(reply_max(Some(701), None), REPLY_TOKENS_MIN);
    }
}
