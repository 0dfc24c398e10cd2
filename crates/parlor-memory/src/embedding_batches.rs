//! Embeds a batch of texts, and splits it if the model refuses it. That isolates a text which the model never accepts,
//! and finds out how many texts it takes at once.

use parking_lot::Mutex;
use parlor_model::AnswerState;
use parlor_ports::{PortError, PortResult};
use parlor_ranking::Embedding;
use parlor_services::dialect::Embedder;
use std::collections::HashMap;

/// Sent to check that the model works at all, after it has refused other texts.
const HARMLESS_TEXT: &str = "Good morning.";

/// For each model that has refused a batch only because of its size, the size that it accepts.
#[derive(Default)]
pub(crate) struct BatchLimits(Mutex<HashMap<String, usize>>);

impl BatchLimits {
    /// Returns one item for each text, which is `None` if the model refuses that text.
    pub(crate) async fn embed(
        &self,
        embedder: &dyn Embedder,
        texts: &[String],
    ) -> PortResult<Vec<Option<Embedding>>> {
        self.embed_part(embedder, texts, &mut false).await
    }

    /// Like [`Self::embed`], for one part of the batch. `is_known_to_work` is set once the model has been checked with
    /// [`HARMLESS_TEXT`].
    async fn embed_part(
        &self,
        embedder: &dyn Embedder,
        texts: &[String],
        is_known_to_work: &mut bool,
    ) -> PortResult<Vec<Option<Embedding>>> {
        if texts.is_empty() {
            return Ok(Vec::new());
        }

        // Send the texts as they are, unless the model is known not to take so many.
        let limit = self.0.lock().get(embedder.name()).copied();
        let is_within_limit = limit.is_none_or(|limit| texts.len() <= limit);
        let mut is_refused = false;
        if is_within_limit {
            let refusal = match embedder.embed(texts, None).await {
                Ok(embeddings) => return Ok(embeddings.into_iter().map(Some).collect()),
                Err(error) if asks_to_wait(&error) => return Err(error),
                Err(error) => error,
            };

            // Some servers fail on a certain text as if they were down, so each such failure needs a new check.
            is_refused = !refusal.is_retryable();
            let was_checked = *is_known_to_work;
            *is_known_to_work = true;
            // If the model fails even on a harmless text, the texts are not to blame, and the error is returned.
            if !was_checked || !is_refused {
                embedder.embed(&[HARMLESS_TEXT.to_owned()], None).await?;
            }
            if texts.len() == 1 {
                // The server may have been down until just before that check.
                if !is_refused && let Ok(embeddings) = embedder.embed(texts, None).await {
                    return Ok(embeddings.into_iter().map(Some).collect());
                }
                tracing::warn!(error = %refusal, "a line can't be embedded, and is found by its words only");
                return Ok(vec![None]);
            }
        }

        // The texts are too many, or one of them makes the model fail, so each half is tried separately.
        let half = texts.len().div_ceil(2);
        let mut embeddings = Vec::with_capacity(texts.len());
        for part in texts.chunks(half) {
            embeddings.extend(Box::pin(self.embed_part(embedder, part, is_known_to_work)).await?);
        }

        // If the model refused the batch but accepts every text in it, the batch was too large.
        if is_refused && embeddings.iter().all(Option::is_some) {
            self.lower_limit(embedder, half);
        }
        Ok(embeddings)
    }

    /// Remembers that this model takes at most `texts_max` texts at once, unless a lower limit is known.
    fn lower_limit(&self, embedder: &dyn Embedder, texts_max: usize) {
        let mut limits = self.0.lock();
        let limit = limits
            .entry(embedder.name().to_owned())
            .or_insert(texts_max);
        *limit = texts_max.min(*limit);
    }
}

/// True if the failure says nothing about the texts: a budget is spent, or the provider wants a pause.
fn asks_to_wait(error: &PortError) -> bool {
    error.is_retryable()
        && (error.state() != AnswerState::Unavailable || error.retry_after().is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use async_trait::async_trait;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use uuid::Uuid;

    /// Refuses the text "bad", and batches of more than `batch_max` texts. It crashes on the text "poison".
    struct PickyModel {
        batch_max: usize,
        requests: AtomicUsize,
    }

    #[async_trait]
    impl Embedder for PickyModel {
        fn name(&self) -> &'static str {
            "picky"
        }

        async fn embed(&self, texts: &[String], _: Option<Uuid>) -> PortResult<Vec<Embedding>> {
            self.requests.fetch_add(1, Ordering::Relaxed);
            if texts.len() > self.batch_max || texts.iter().any(|text| text == "bad") {
                return Err(PortError::terminal("picky", "no"));
            }
            if texts.iter().any(|text| text == "poison") {
                return Err(PortError::retryable("picky", "500"));
            }
            Ok(vec![Embedding::of(&[1.0]).unwrap(); texts.len()])
        }
    }

    /// Embeds 64 texts, of which those at `bad` are refused. Returns where embeddings are missing, and the number of
    /// requests.
    async fn embed(
        limits: &BatchLimits,
        batch_max: usize,
        bad: &[usize],
    ) -> PortResult<(Vec<usize>, usize)> {
        let text = |place| if bad.contains(&place) { "bad" } else { "good" };
        let texts: Vec<_> = (0..64).map(|place| text(place).to_owned()).collect();
        let requests = AtomicUsize::new(0);
        let model = PickyModel {
            batch_max,
            requests,
        };

        let embeddings = limits.embed(&model, &texts).await?;
        let missing = (0..64).filter(|place| embeddings[*place].is_none());
        Ok((missing.collect(), model.requests.into_inner()))
    }

    #[tokio::test]
    async fn one_refused_text_is_skipped_without_reducing_the_batch_size() {
        let limits = BatchLimits::default();
        assert_eq!(embed(&limits, 64, &[37]).await, Ok((vec![37], 14)));
        assert_eq!(embed(&limits, 64, &[]).await, Ok((vec![], 1)));
    }

    #[tokio::test]
    async fn a_text_on_which_the_embedding_server_always_fails_is_skipped() {
        let model = PickyModel {
            batch_max: 64,
            requests: AtomicUsize::new(0),
        };
        let texts = ["good", "poison", "good", "good"].map(str::to_owned);

        let embeddings = BatchLimits::default().embed(&model, &texts).await.unwrap();

        let is_embedded: Vec<_> = embeddings.iter().map(Option::is_some).collect();
        assert_eq!(is_embedded, [true, false, true, true]);
    }

    #[tokio::test]
    async fn the_size_of_a_batch_is_learned_once() {
        let limits = BatchLimits::default();
        assert_eq!(embed(&limits, 10, &[]).await, Ok((vec![], 12)));
        assert_eq!(embed(&limits, 10, &[]).await, Ok((vec![], 8)));
    }

    #[tokio::test]
    async fn a_model_that_refuses_everything_causes_an_error_and_no_text_is_skipped() {
        assert!(embed(&BatchLimits::default(), 0, &[]).await.is_err());
    }
}
