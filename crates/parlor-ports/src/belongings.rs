//! Data about a person that only their export needs. Part of the store.

use crate::accounts::Payment;
use crate::companions::RecoveryRecord;
use crate::error::PortResult;
use crate::page::{Cursor, Page};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::{AccountId, Slug};

/// A world in which a person has companions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Home {
    pub world: Slug,
    /// When they got the first companion.
    pub since: DateTime<Utc>,
}

/// An attempt to win a runaway back, as stored for repeated requests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredRecoveryAttempt {
    /// The key of the request.
    pub key: String,
    pub outcome: RecoveryRecord,
    pub at: DateTime<Utc>,
}

/// Reads the data about a person that only their export needs.
#[async_trait]
#[delegable]
pub trait PersonExportStore: Send + Sync {
    /// The worlds in which somebody has companions, by name, including those that no server runs now.
    async fn homes(&self, owner: AccountId) -> PortResult<Vec<Home>>;

    /// Somebody's attempts to win runaways back, newest first.
    async fn attempts(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<StoredRecoveryAttempt>>;

    /// All of a person's payments, newest first.
    async fn all_payments(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Payment>>;
}
