//! The port that limits how often a caller may make a costly request.

use crate::talk::error::TalkError;
use async_trait::async_trait;
use parlor_ports::cache::CounterValue;
use uuid::Uuid;

/// Counts people's requests, across all processes that share a cache.
#[async_trait]
pub trait RequestQuota: Send + Sync {
    /// Counts one more request of this `kind`. Each kind has a count of its own.
    ///
    /// # Errors
    /// [`TalkError::TooFast`].
    async fn count_request(&self, account: Uuid, kind: &str) -> Result<(), TalkError>;

    /// Adds to what a caller has used of this `kind` in the 24 hours since its first use, and returns the sum. `None` if
    /// the cache is unavailable.
    async fn add_for_day(&self, caller: Uuid, kind: &str, amount: u64) -> Option<CounterValue>;
}
