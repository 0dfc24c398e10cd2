//! Requests the embedding of what was just said. An answer waits only briefly for it, and doesn't
//! wait at all if the embedding model has just failed.

use parking_lot::Mutex;
use parlor_model::{AnswerState, Name};
use parlor_ports::PortError;
use parlor_ranking::{Embedding, passages, text_to_embed};
use parlor_services::dialect::Embedder;
use std::time::{Duration, Instant};
use uuid::Uuid;

const WAIT_MAX: Duration = Duration::from_secs(2);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(crate) struct CueEmbedder {
    failed_at: Mutex<Option<Instant>>,
}

impl CueEmbedder {
    /// Embeds the last passage of `said`, because a long post usually ends with what it wants
    /// answered. If this returns `None`, recall uses words alone.
    pub(crate) async fn embed(
        &self,
        embedder: &dyn Embedder,
        said: &str,
        present: &[Name],
        payer: Option<Uuid>,
    ) -> Option<Embedding> {
        let has_just_failed = self
            .failed_at
            .lock()
            .is_some_and(|at| at.elapsed() < PAUSE_AFTER_FAILURE);
        if has_just_failed {
            return None;
        }

        let texts = [text_to_embed(passages(said).last()?, present)];
        let embedded = tokio::time::timeout(WAIT_MAX, embedder.embed(&texts, payer))
            .await
            .unwrap_or_else(|_| Err(PortError::retryable("embedding model", "it takes too long")));
        match embedded {
            Ok(mut embeddings) => embeddings.pop(),
            // The answer itself reports a spent budget, which is no fault of the embedding model.
            Err(error) if error.state() == AnswerState::OutOfBudget => None,
            Err(error) => {
                if error.is_retryable() {
                    *self.failed_at.lock() = Some(Instant::now());
                }
                tracing::warn!(%error, model = embedder.name(), "characters recall by words alone until the embedding model answers");
                None
            }
        }
    }
}
