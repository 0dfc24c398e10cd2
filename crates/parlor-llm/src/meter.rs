//! Usage accounting for language models: every call is counted, and made only if its budgets can pay for it.
//!
//! Each process has one [`UsageMeter`], and [`UsageMeter::metered`] wraps a model with it for one world. The counts
//! are written to the store in one batch about once a second.

use super::budget::FlushScope;
use super::budget_shares::BudgetShares;
use super::model::{ModelError, ModelFault};
use super::people::{PersonLedger, SpendingRules};
use parking_lot::Mutex;
use parlor_model::{Clock, Slug};
use parlor_ports::PortError;
use parlor_ports::usage::{BudgetDay, DailyLimits, ModelFailure, Usage, UsageEntry, UsageStore};
use parlor_services::daily_limits::{limits_of, own_life_limits_of};
use parlor_world::World;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How often the counts are written to the store.
const FLUSH_EVERY: Duration = Duration::from_secs(1);
/// Maximum number of usage entries waiting to be written. Further entries are dropped.
const COUNTS_MAX: usize = 10_000;

/// Usage by world and day, and by the model's name.
type UsageCounts = HashMap<(BudgetDay, String), Usage>;

/// Counts a process's model calls, and holds the budgets that admit them.
pub struct UsageMeter {
    store: Arc<dyn UsageStore>,
    pub(super) clock: Arc<dyn Clock>,
    budgets: Mutex<BTreeMap<Slug, Arc<BudgetShares>>>,
    server_budget: BudgetShares,
    /// True while the server's budget has only the limit for hosted models.
    has_default_limit: AtomicBool,
    counts: Mutex<UsageCounts>,
    /// The latest failure of each model, until it is written to the store.
    failures: Mutex<BTreeMap<String, ModelFailure>>,
    pub(super) people: Arc<PersonLedger>,
}

impl UsageMeter {
    pub fn new(store: Arc<dyn UsageStore>, clock: Arc<dyn Clock>) -> Arc<Self> {
        Self::with_rules(store, clock, SpendingRules::default())
    }

    /// Like `new`, with prices and a budget for each person.
    pub fn with_rules(
        store: Arc<dyn UsageStore>,
        clock: Arc<dyn Clock>,
        rules: SpendingRules,
    ) -> Arc<Self> {
        Arc::new(Self {
            people: PersonLedger::new(store.clone(), clock.clone(), rules),
            server_budget: BudgetShares::new(None, &store, &clock),
            has_default_limit: AtomicBool::new(false),
            store,
            clock,
            budgets: Mutex::default(),
            counts: Mutex::default(),
            failures: Mutex::default(),
        })
    }

    /// Sets what all worlds together may spend in a day. What they have already spent today counts.
    pub fn limit_server(&self, limits: DailyLimits) {
        self.has_default_limit.store(false, Ordering::Relaxed);
        self.server_budget
            .set_limits(limits, DailyLimits::default());
    }

    /// Applies [`DailyLimits::OF_HOSTED_MODELS`] instead of limits that the operator has set.
    pub fn limit_hosted_models(&self) {
        self.has_default_limit.store(true, Ordering::Relaxed);
        self.server_budget
            .set_limits(DailyLimits::OF_HOSTED_MODELS, DailyLimits::default());
    }

    /// The server's budget, unless it has only the default limit and the call needs none.
    pub(super) fn server_budget(&self, needs_default_limit: bool) -> Option<&BudgetShares> {
        let applies = needs_default_limit || !self.has_default_limit.load(Ordering::Relaxed);
        applies.then_some(&self.server_budget)
    }

    /// The budget of `world`, which all its models share.
    pub(super) fn budget_of(&self, world: &World) -> Arc<BudgetShares> {
        let mut budgets = self.budgets.lock();
        let budget = budgets.entry(world.name.clone()).or_insert_with(|| {
            Arc::new(BudgetShares::new(
                Some(&world.name),
                &self.store,
                &self.clock,
            ))
        });
        budget.set_limits(limits_of(world), own_life_limits_of(world));
        budget.clone()
    }

    /// Flushes to the store about once a second. When cancelled, flushes once more and returns the reserved budget.
    pub async fn run(self: Arc<Self>, cancel: CancellationToken) {
        while !cancel.is_cancelled() {
            tokio::select! {
                () = cancel.cancelled() => {}
                () = tokio::time::sleep(FLUSH_EVERY) => self.flush_or_warn(FlushScope::Routine).await,
            }
        }
        self.close().await;
    }

    /// Writes all counts to the store and returns the reserved budget.
    pub async fn close(&self) {
        self.flush_or_warn(FlushScope::Final).await;
    }

    async fn flush_or_warn(&self, scope: FlushScope) {
        if let Err(error) = self.flush(scope).await {
            tracing::warn!(%error, "the usage of language models can't be written, trying again");
        }
    }

    async fn flush(&self, scope: FlushScope) -> Result<(), PortError> {
        let budgets: Vec<_> = self.budgets.lock().values().cloned().collect();
        for budget in budgets {
            budget.flush(scope).await?;
        }
        self.server_budget.flush(scope).await?;
        self.flush_counts().await?;

        let failures = std::mem::take(&mut *self.failures.lock());
        for failure in failures.values() {
            self.store.note_failure(failure).await?;
        }
        Ok(())
    }

    /// Writes the usage that has been counted since the last flush to the store.
    async fn flush_counts(&self) -> Result<(), PortError> {
        let counts = std::mem::take(&mut *self.counts.lock());
        if counts.is_empty() {
            return Ok(());
        }

        let entries: Vec<_> = counts
            .into_iter()
            .map(|((budget_day, model), usage)| UsageEntry {
                budget_day,
                model,
                usage,
            })
            .collect();
        let result = self.store.add_usage(&entries).await;
        if result.is_err() {
            // Put the counts back, so that the next flush writes them.
            for entry in entries {
                self.count(entry.budget_day, &entry.model, |usage| {
                    usage.add(&entry.usage)
                });
            }
        }
        result
    }

    /// Records why a call failed, for the operator. An open breaker is not recorded, because that would overwrite the
    /// failure that opened it.
    pub(super) fn note_failure(&self, model: &str, error: &ModelError) {
        let is_refused_by_parlor = error.requests == 0 || error.kind == ModelFault::BreakerOpen;
        if is_refused_by_parlor && error.provider_said.is_none() {
            return;
        }

        let failure = ModelFailure {
            model: model.to_owned(),
            at: self.clock.now(),
            kind: error.kind.as_str().to_owned(),
            message: error.message.clone(),
            provider_said: error.provider_said.clone(),
        };
        self.failures.lock().insert(model.to_owned(), failure);
    }

    /// Applies `change` to the usage that is waiting to be written. Past [`COUNTS_MAX`] entries, new ones are dropped.
    pub(super) fn count(
        &self,
        budget_day: BudgetDay,
        model: &str,
        change: impl FnOnce(&mut Usage),
    ) {
        let mut counts = self.counts.lock();
        let key = (budget_day, model.to_owned());
        if counts.len() < COUNTS_MAX || counts.contains_key(&key) {
            change(counts.entry(key).or_default());
        }
    }
}
