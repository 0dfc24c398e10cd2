//! Cancels lines that nobody is waiting for any more. A language model is slow and costs money, so its call is
//! stopped if the conversation is closed in the meantime.

use super::StepRunner;
use parlor_model::{ConversationId, ConversationStatus};
use std::time::Duration;

/// The polling interval. A line that takes less time than this causes no query.
const POLL_EVERY: Duration = Duration::from_millis(500);

impl StepRunner {
    /// Resolves once a conversation is closed: nothing more can be said in it.
    pub(crate) async fn until_closed(&self, id: ConversationId) {
        loop {
            tokio::time::sleep(POLL_EVERY).await;
            // Keep waiting if the conversation is too new to be stored, or the store is unavailable.
            if let Ok(Some(found)) = self.store().conversation(id).await
                && found.status != ConversationStatus::Active
            {
                return;
            }
        }
    }
}
