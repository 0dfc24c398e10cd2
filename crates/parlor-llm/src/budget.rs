//! One process's view of a daily budget.
//!
//! Querying the store before every call would cost a round trip per line, so a process reserves a *lease*: a batch
//! of calls and tokens from which it pays for its own calls. A call returns its unused share to the lease, and a
//! lease that is no longer needed is returned to the store. However many processes share a store, their leases and
//! spending together stay within the limit.

use super::model::{CallKind, CallRank, ModelError, ModelFault, ModelRequest};
use chrono::{DateTime, NaiveDate, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::{Clock, Slug};
use parlor_ports::PortError;
use parlor_ports::usage::{
    BudgetKey, BudgetPart, DailyLimits, UsageAmount, UsageCorrection, UsageStore,
};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const LEASE_CALLS_MAX: u64 = 32;
/// A lease is at most the daily limit divided by this, because a process that dies loses its lease.
const LEASE_SHARE: u64 = 100;
/// A lease that is unused for this long is returned to the store.
const LEASE_IDLE: TimeDelta = TimeDelta::seconds(10);
/// After the store has refused a call, it is not asked about one of that size or larger for this long.
const SPENT_FOR: TimeDelta = TimeDelta::seconds(1);
/// Callers waiting on a spent budget retry after this long in case it was raised, or at midnight if that is sooner.
const RETRY_AFTER: Duration = Duration::from_secs(30);
/// Maximum number of leases that one call requests.
const LEASES_MAX: u32 = 16;
/// How many times an unavailable store is tried before the call fails.
const STORE_TRIES: u32 = 5;
const STORE_PAUSE: Duration = Duration::from_millis(200);

/// What a call is for, as far as budgets are concerned. A world's *own life* is what its characters say among
/// themselves, with no person waiting for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BudgetShare {
    /// Lines and decisions that a person waits for.
    People,
    /// Own life. It counts the same spending as `People`, but against lower limits, which leaves a reserve for people.
    OwnLife,
    Summaries,
    Embeddings,
    /// The calls of `OwnLife` once more, counted apart from those for people and against a limit of their own.
    OwnLifeAlone,
}

impl BudgetShare {
    pub(super) const ALL: [Self; 5] = [
        Self::People,
        Self::OwnLife,
        Self::Summaries,
        Self::Embeddings,
        Self::OwnLifeAlone,
    ];

    pub(super) fn of(request: &ModelRequest) -> Self {
        match request.rank {
            _ if request.wants_embeddings => Self::Embeddings,
            _ if request.kind == CallKind::Summary => Self::Summaries,
            CallRank::Person | CallRank::Upkeep => Self::People,
            CallRank::World => Self::OwnLife,
        }
    }

    pub(super) fn part(self) -> BudgetPart {
        match self {
            Self::People | Self::OwnLife => BudgetPart::Lines,
            Self::OwnLifeAlone => BudgetPart::OwnLife,
            Self::Summaries => BudgetPart::Summaries,
            Self::Embeddings => BudgetPart::Embeddings,
        }
    }

    /// This share of the limits that the operator has set.
    pub(super) fn of_limits(self, limits: DailyLimits) -> DailyLimits {
        match self {
            Self::OwnLife => limits.for_own_life(),
            _ => limits.for_part(self.part()),
        }
    }
}

/// Whether a flush is followed by further calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FlushScope {
    /// Leases that are in use are kept.
    Routine,
    /// The process is stopping, so every lease is returned.
    Final,
}

/// The budget reserved for one call.
#[derive(Debug)]
pub(super) struct Ticket {
    /// The day it is charged to.
    pub(super) day: NaiveDate,
    /// How many requests it may make, at least 1.
    pub(super) calls: u64,
    /// The amount reserved. Zero for any quantity that has no limit.
    pub(super) reserved: UsageAmount,
}

/// One share of a world's or the server's budget, with this process's lease on it.
pub(super) struct DailyBudget {
    /// `None` for the server's budget.
    world: Option<Slug>,
    share: BudgetShare,
    store: Arc<dyn UsageStore>,
    clock: Arc<dyn Clock>,
    state: Mutex<BudgetState>,
    /// Lets only one task at a time ask the store for a new lease, or write corrections.
    store_access: tokio::sync::Mutex<()>,
}

struct BudgetState {
    limits: DailyLimits,
    day: NaiveDate,
    /// The remainder of the lease. Negative for a quantity that has no limit, or when a reply was longer than
    /// estimated.
    lease: UsageCorrection,
    /// When a call was last paid from the lease.
    used_at: DateTime<Utc>,
    /// Until when the store's last refusal holds. It is in the past if there was none.
    spent_until: DateTime<Utc>,
    /// The tokens of the call that was refused last, or zero if no calls are left.
    refused_tokens: u64,
    /// Corrections not yet written to the store, by day.
    corrections: BTreeMap<NaiveDate, UsageCorrection>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LeaseState {
    InUse,
    Ended,
}

impl DailyBudget {
    /// Creates a budget without limits.
    pub(super) fn new(
        world: Option<Slug>,
        share: BudgetShare,
        store: Arc<dyn UsageStore>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let now = clock.now();
        Self {
            world,
            share,
            store,
            clock,
            state: Mutex::new(BudgetState {
                limits: DailyLimits::default(),
                day: now.date_naive(),
                lease: UsageCorrection::default(),
                used_at: now,
                spent_until: DateTime::UNIX_EPOCH,
                refused_tokens: 0,
                corrections: BTreeMap::new(),
            }),
            store_access: tokio::sync::Mutex::new(()),
        }
    }

    /// Applies this budget's share of `limits` from the next call on.
    pub(super) fn set_limits(&self, limits: DailyLimits) {
        let limits = self.share.of_limits(limits);
        let mut state = self.state.lock();
        if state.limits != limits {
            state.limits = limits;
            state.spent_until = DateTime::UNIX_EPOCH;
            state.return_lease();
        }
    }

    fn limits(&self) -> DailyLimits {
        self.state.lock().limits
    }

    /// Reserves up to `calls` requests, at least one, and `tokens` for all of them together.
    ///
    /// # Errors
    /// [`ModelFault::BudgetSpent`], or [`ModelFault::Unreachable`] if the store is unavailable.
    pub(super) async fn admit(&self, calls: u64, tokens: u64) -> Result<Ticket, ModelError> {
        if let Some(ticket) = self.take_ticket(calls, tokens) {
            return Ok(ticket);
        }

        let _one_at_a_time = self.store_access.lock().await;
        // The task that held the lock before may have renewed the lease.
        if let Some(ticket) = self.take_ticket(calls, tokens) {
            return Ok(ticket);
        }

        // A lease that was given up, as when the limits changed, counts as spent until the store knows of it.
        self.write_corrections().await.map_err(|error| {
            let message = format!("{} can't return calls: {error}", self.name());
            ModelError::new(ModelFault::Unreachable, message)
        })?;

        // Other calls may use up the new lease first. Try a few rounds, then treat it as a refusal.
        for _ in 0..LEASES_MAX {
            let now = self.clock.now();
            let is_spent = self.state.lock().has_just_refused(tokens, now);
            if is_spent || !self.extend_lease(calls, tokens, now.date_naive()).await? {
                break;
            }
            if let Some(ticket) = self.take_ticket(calls, tokens) {
                return Ok(ticket);
            }
        }
        Err(self.spent_error(self.clock.now()))
    }

    /// Refunds a call's unused reservation, or charges the excess.
    pub(super) fn settle(&self, ticket: &Ticket, calls: u64, tokens: u64) {
        let calls_back = signed(ticket.reserved.calls) - signed(calls);
        let tokens_back = signed(ticket.reserved.tokens) - signed(tokens);
        self.state
            .lock()
            .credit(ticket.day, calls_back, tokens_back);
    }

    /// Writes pending corrections to the store: an ended lease (in a final flush, or if it is idle or from a past day),
    /// tokens used beyond the lease, and calls that needed no lease. A failed correction is not retried, because the
    /// store may have applied it.
    pub(super) async fn flush(&self, scope: FlushScope) -> Result<(), PortError> {
        // A lease that is taken while a correction is on its way would not count that spending.
        let _no_new_lease = self.store_access.lock().await;
        {
            let now = self.clock.now();
            let mut state = self.state.lock();
            let is_stale = now - state.used_at >= LEASE_IDLE || now.date_naive() != state.day;
            state.queue_correction(if scope == FlushScope::Final || is_stale {
                LeaseState::Ended
            } else {
                LeaseState::InUse
            });
        }
        self.write_corrections().await
    }

    /// The caller holds `store_access`.
    async fn write_corrections(&self) -> Result<(), PortError> {
        let corrections = std::mem::take(&mut self.state.lock().corrections);
        for (day, correction) in corrections {
            if correction != UsageCorrection::default() {
                self.store.correct(&self.key_for(day), correction).await?;
            }
        }
        Ok(())
    }

    fn key_for(&self, day: NaiveDate) -> BudgetKey {
        BudgetKey {
            world: self.world.clone(),
            part: self.share.part(),
            day,
        }
    }

    /// Takes a ticket for a request of up to `calls` attempts and `tokens` tokens from the lease. Returns `None` if the
    /// lease has too little left.
    fn take_ticket(&self, calls: u64, tokens: u64) -> Option<Ticket> {
        let now = self.clock.now();
        let mut state = self.state.lock();
        // A lease holds for one day only.
        if state.day != now.date_naive() {
            state.queue_correction(LeaseState::Ended);
            state.day = now.date_naive();
            state.spent_until = DateTime::UNIX_EPOCH;
        }

        if state.shortfall(calls, tokens) != UsageAmount::default() {
            return None;
        }

        // Only what has a limit is reserved. The ticket may allow fewer attempts than were asked for.
        let mut ticket = Ticket {
            day: state.day,
            calls,
            reserved: UsageAmount::default(),
        };
        if state.limits.calls_max.is_some() {
            ticket.calls = calls.min(state.lease.calls.unsigned_abs());
            ticket.reserved.calls = ticket.calls;
        }
        if state.limits.tokens_max.is_some() {
            ticket.reserved.tokens = tokens;
        }

        state.lease.calls -= signed(ticket.reserved.calls);
        state.lease.tokens -= signed(ticket.reserved.tokens);
        state.used_at = now;
        Some(ticket)
    }

    /// Reserves more from the store: a full lease or, failing that, only what is needed now. Returns false if the store
    /// refuses both.
    async fn extend_lease(
        &self,
        calls: u64,
        tokens: u64,
        day: NaiveDate,
    ) -> Result<bool, ModelError> {
        let key = self.key_for(day);
        let missing = self.state.lock().shortfall(calls, tokens);
        if self.reserve(&key, self.full_lease(missing, tokens)).await? {
            return Ok(true);
        }

        // The budget is nearly spent. A call can still be made with fewer retries than it asked for, but not with fewer
        // tokens.
        let spent = self
            .with_retries("read what is spent", || self.store.spent(&key))
            .await?;
        let (calls_left, _) = self.limits().remaining(spent);
        let needed_now = UsageAmount {
            calls: missing.calls.min(calls_left.unwrap_or(u64::MAX)),
            tokens: missing.tokens,
        };
        let has_a_call_left = needed_now.calls > 0 || missing.calls == 0;
        if has_a_call_left && self.reserve(&key, needed_now).await? {
            return Ok(true);
        }

        let mut state = self.state.lock();
        state.spent_until = self.clock.now() + SPENT_FOR;
        // A smaller call may still fit, unless the calls are what ran out. Zero tokens refuse a call of any size.
        state.refused_tokens = if has_a_call_left { tokens } else { 0 };
        Ok(false)
    }

    /// The shortfall, rounded up to cover several calls.
    fn full_lease(&self, missing: UsageAmount, tokens: u64) -> UsageAmount {
        let limits = self.limits();
        let calls_share = limits.calls_max.unwrap_or(u64::MAX) / LEASE_SHARE;
        let tokens_share = limits.tokens_max.unwrap_or(u64::MAX) / LEASE_SHARE;
        let lease_calls = calls_share.clamp(1, LEASE_CALLS_MAX);
        let lease_tokens = tokens.saturating_mul(LEASE_CALLS_MAX).min(tokens_share);
        UsageAmount {
            calls: rounded_up(missing.calls, lease_calls),
            tokens: rounded_up(missing.tokens, lease_tokens),
        }
    }

    /// Moves `amount` from the store into the lease. Returns false if the limits don't allow it.
    async fn reserve(&self, key: &BudgetKey, amount: UsageAmount) -> Result<bool, ModelError> {
        let reserved = self
            .with_retries("reserve calls", || {
                self.store.reserve(key, amount, self.limits())
            })
            .await?;
        if reserved {
            let calls = signed(amount.calls);
            let tokens = signed(amount.tokens);
            self.state.lock().credit(key.day, calls, tokens);
        }
        Ok(reserved)
    }

    async fn with_retries<T, F: Future<Output = Result<T, PortError>>>(
        &self,
        action: &str,
        mut operation: impl FnMut() -> F,
    ) -> Result<T, ModelError> {
        let mut tries = 1;
        loop {
            match operation().await {
                Ok(answer) => return Ok(answer),
                Err(error) if tries >= STORE_TRIES || !error.is_retryable() => {
                    let message = format!("{} can't {action}: {error}", self.name());
                    return Err(ModelError::new(ModelFault::Unreachable, message));
                }
                Err(_) => tokio::time::sleep(STORE_PAUSE).await,
            }
            tries += 1;
        }
    }

    fn name(&self) -> String {
        match &self.world {
            Some(world) => format!("the budget of '{world}'"),
            None => "the server's budget".to_owned(),
        }
    }

    /// The error for a call that this budget can't pay for. It names the setting to raise, and when to try again.
    fn spent_error(&self, now: DateTime<Utc>) -> ModelError {
        let midnight = (now.date_naive() + TimeDelta::days(1))
            .and_time(chrono::NaiveTime::MIN)
            .and_utc();
        let until_midnight = (midnight - now).to_std().unwrap_or_default();

        let extent = match self.share {
            BudgetShare::People => "",
            BudgetShare::OwnLife => ", but for the people's share",
            BudgetShare::OwnLifeAlone => " as far as its own life goes",
            BudgetShare::Summaries => " as far as summaries go",
            BudgetShare::Embeddings => " as far as embeddings go",
        };
        let remedy = match self.world {
            _ if self.share == BudgetShare::OwnLifeAlone => {
                "raise own_life_calls_per_day_max under [llm]"
            }
            Some(_) => "raise calls_per_day_max or tokens_per_day_max under [llm]",
            None => "raise llm_calls_per_day_max or llm_tokens_per_day_max",
        };
        let message = format!("{} is spent for today (UTC){extent}: {remedy}", self.name());
        ModelError::new(ModelFault::BudgetSpent, message)
            .with_retry_after(Some(until_midnight.min(RETRY_AFTER)))
    }
}

/// Raises a shortfall to the size of a lease. Where nothing is missing, nothing is leased.
fn rounded_up(missing: u64, lease: u64) -> u64 {
    if missing == 0 { 0 } else { missing.max(lease) }
}

impl BudgetState {
    /// Whether the store has just refused a call of this size or a smaller one, so that asking again is pointless.
    fn has_just_refused(&self, tokens: u64, now: DateTime<Utc>) -> bool {
        now < self.spent_until && tokens >= self.refused_tokens
    }

    /// The lease's shortfall: all of `calls` if it has no request left, and the missing tokens.
    fn shortfall(&self, calls: u64, tokens: u64) -> UsageAmount {
        let lacks_calls = self.limits.calls_max.is_some() && self.lease.calls < 1;
        let missing_tokens = signed(tokens).saturating_sub(self.lease.tokens).max(0);
        UsageAmount {
            calls: if lacks_calls { calls } else { 0 },
            tokens: self
                .limits
                .tokens_max
                .map_or(0, |_| missing_tokens.unsigned_abs()),
        }
    }

    /// Adds to the lease or, if `day` has passed in the meantime, queues the amount to be returned to the store.
    fn credit(&mut self, day: NaiveDate, calls: i64, tokens: i64) {
        if day == self.day {
            self.lease.calls += calls;
            self.lease.tokens += tokens;
        } else {
            let correction = self.corrections.entry(day).or_default();
            correction.calls -= calls;
            correction.tokens -= tokens;
        }
    }

    /// Queues the return of what is left of the lease. Any spending beyond it stays, so that the next lease has to cover it.
    fn return_lease(&mut self) {
        let correction = self.corrections.entry(self.day).or_default();
        correction.calls -= self.lease.calls.max(0);
        correction.tokens -= self.lease.tokens.max(0);
        self.lease.calls = self.lease.calls.min(0);
        self.lease.tokens = self.lease.tokens.min(0);
    }

    /// Queues a correction for any spending beyond the lease. An ended lease also returns its remainder.
    fn queue_correction(&mut self, lease_state: LeaseState) {
        let correction = self.corrections.entry(self.day).or_default();
        for (lease, pending) in [
            (&mut self.lease.calls, &mut correction.calls),
            (&mut self.lease.tokens, &mut correction.tokens),
        ] {
            if lease_state == LeaseState::Ended || *lease < 0 {
                *pending -= std::mem::take(lease);
            }
        }
    }
}

/// Clamps to 2^53: real counts are far below that, whatever a provider reports.
fn signed(count: u64) -> i64 {
    i64::try_from(count.min(1 << 53)).unwrap_or(i64::MAX)
}
