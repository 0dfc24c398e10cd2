//! The port that limits how often a person may make a costly request.

use crate::talk::error::TalkError;
use async_trait::async_trait;
use uuid::Uuid;

/// Counts people's requests, across all processes that share a cache.
#[async_trait]
pub trait RequestQuota: Send + Sync {
    /// Counts one more request of this `kind`. Each kind has a count of its own.
    ///
    /// # Errors
    /// [`TalkError::TooFast`].
    async fn count_request(&self, account: Uuid, kind: &str) -> Result<(), TalkError>;
}
