//! Which characters may write first to whom. Part of the store; deleted with the account.

use crate::error::PortResult;
use crate::memories::Acquaintance;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::Slug;
use parlor_model::people::check_in::CheckIn;
use uuid::Uuid;

/// A check-in that a person allows, and when it is next due.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptCheckIn {
    pub acquaintance: Acquaintance,
    pub check_in: CheckIn,
    /// When the character next writes.
    pub due_at: DateTime<Utc>,
}

/// Stores check-ins. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait CheckIns: Send + Sync {
    /// Stores a check-in. With `due_before`, only replaces one that is due at that time, so that a concurrent end or
    /// change is not undone. Returns false if nothing was stored, including when the account is gone.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; the check-in may still have been stored.
    async fn save_check_in(
        &self,
        check_in: &KeptCheckIn,
        due_before: Option<DateTime<Utc>>,
    ) -> PortResult<bool>;

    /// Ends a check-in, if it exists.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; the check-in may still have been ended.
    async fn end_check_in(&self, of: &Acquaintance) -> PortResult<()>;

    async fn check_ins(&self, owner: Uuid) -> PortResult<Vec<KeptCheckIn>>;

    /// Up to `limit` of a world's check-ins that are due at `now`, oldest first.
    async fn due_check_ins(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<KeptCheckIn>>;
}
