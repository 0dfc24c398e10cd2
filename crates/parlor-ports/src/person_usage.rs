//! Each person's language model usage, by UTC day. Deleted with the account.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_macros::delegable;
use parlor_model::{ConversationId, TokenCount};
use uuid::Uuid;

/// An amount of language model usage.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Spending {
    /// Requests to a provider.
    pub calls: u64,
    pub tokens: TokenCount,
    /// Their cost at the time of the request, in millionths of the prices' currency.
    pub cost_micros: u64,
}

impl std::ops::Add for Spending {
    type Output = Self;

    fn add(mut self, other: Self) -> Self {
        self.calls += other.calls;
        self.tokens += other.tokens;
        self.cost_micros = self.cost_micros.saturating_add(other.cost_micros);
        self
    }
}

/// What summaries may spend in addition to a limit of `max`: a tenth of it.
pub(crate) fn summary_share(max: u64) -> u64 {
    max.div_ceil(10)
}

/// What was spent on summaries and embeddings. It does not count against the limits for a person's answers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MemorySpending {
    /// Tokens read and written.
    pub tokens: u64,
    pub cost_micros: u64,
}

impl From<Spending> for MemorySpending {
    fn from(spent: Spending) -> Self {
        Self {
            tokens: spent.tokens.total(),
            cost_micros: spent.cost_micros,
        }
    }
}

/// What one person may spend in a day, across all worlds. `None`: no limit.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PersonLimits {
    /// Tokens read and written.
    pub tokens_max: Option<u64>,
    /// Money, as in [`Spending::cost_micros`].
    pub cost_micros_max: Option<u64>,
}

impl PersonLimits {
    /// Why no further call may begin, if `spent` is spent and `reserved` is held for calls under way.
    pub fn refusal(self, spent: Spending, reserved: Spending) -> Option<ReserveResult> {
        if self.are_reached(spent) {
            return Some(ReserveResult::Spent);
        }
        self.are_reached(spent + reserved)
            .then_some(ReserveResult::HeldByOthers)
    }

    /// True if the day's `usage` leaves something for summaries and embeddings, which together get an extra tenth.
    pub fn allow_memory_calls(self, usage: &[PersonUsage]) -> bool {
        let tokens: u64 = usage.iter().map(|used| used.for_memory.tokens).sum();
        let cost: u64 = usage.iter().map(|used| used.for_memory.cost_micros).sum();
        self.tokens_max
            .is_none_or(|max| tokens < summary_share(max))
            && self
                .cost_micros_max
                .is_none_or(|max| cost < summary_share(max))
    }

    /// True if `spent` has reached a limit, so that no further call may begin.
    pub fn are_reached(self, spent: Spending) -> bool {
        let tokens = spent.tokens.total();
        self.tokens_max.is_some_and(|max| tokens >= max)
            || self
                .cost_micros_max
                .is_some_and(|max| spent.cost_micros >= max)
    }
}

/// One person's usage of one model on one day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PersonUsage {
    pub account: Uuid,
    pub day: NaiveDate,
    /// Provider and model.
    pub model: String,
    pub spent: Spending,
    /// The part of `spent` that went into summaries and embeddings.
    pub for_memory: MemorySpending,
}

/// The part of a person's budget that is held for one call while it is under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PersonReservation {
    pub account: Uuid,
    pub day: NaiveDate,
    /// The most that the call can cost.
    pub amount: Spending,
    /// When it expires unless it is renewed, for example because its process was killed.
    pub expires_at: DateTime<Utc>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReserveResult {
    /// The call may begin.
    Reserved {
        id: Uuid,
        /// What had already been spent or reserved for other calls. Only the total of the tokens and the cost are set.
        already_committed: Spending,
    },
    /// Calls under way may need all that is left.
    HeldByOthers,
    /// Nothing is left for the day.
    Spent,
}

/// Stores people's usage.
#[async_trait]
#[delegable]
pub trait PersonUsageStore: Send + Sync {
    /// Makes a reservation, unless [`PersonLimits::refusal`] refuses it given the day's usage, without that for
    /// memory, and the reservations that are valid at `now`. Atomic across processes. A deleted account has no budget left. After an error the amount may
    /// have been reserved; that reservation then expires.
    async fn reserve_for_person(
        &self,
        wanted: PersonReservation,
        limits: PersonLimits,
        now: DateTime<Utc>,
    ) -> PortResult<ReserveResult>;

    /// Changes the expiry time of a reservation; does nothing if it is gone. Idempotent.
    async fn renew_reservation(&self, id: Uuid, expires_at: DateTime<Utc>) -> PortResult<()>;

    /// Ends a reservation, after its call's usage was added. Idempotent.
    async fn release_reservation(&self, id: Uuid) -> PortResult<()>;

    /// Adds to the stored figures; does nothing if the account is gone. Not idempotent.
    async fn add_person_usage(&self, usage: &PersonUsage) -> PortResult<()>;

    /// The figures from the day `from` on, of one person or of all, newest day first, then by account and model.
    async fn person_usage(
        &self,
        account: Option<Uuid>,
        from: NaiveDate,
    ) -> PortResult<Vec<PersonUsage>>;

    /// Records who pays for a conversation among characters, which need not exist yet. Does nothing if it has a
    /// payer, or if the account is gone.
    async fn set_payer(&self, conversation: ConversationId, account: Uuid) -> PortResult<()>;

    /// Who pays for a conversation among characters, if anybody does.
    async fn payer(&self, conversation: ConversationId) -> PortResult<Option<Uuid>>;
}
