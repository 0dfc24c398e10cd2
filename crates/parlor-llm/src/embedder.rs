//! An embedding model, which uses the same client, retries and budgets as a chat model.

use super::model::{CallRank, Model, ModelError, ModelFault, ModelRequest, PromptTurn, TurnRole};
use async_trait::async_trait;
use parlor_model::AnswerState;
use parlor_ports::{PortError, PortResult};
use parlor_ranking::Embedding;
use parlor_services::dialect::Embedder;
use std::sync::Arc;
use uuid::Uuid;

pub(super) struct ModelEmbedder(pub(super) Arc<dyn Model>);

#[async_trait]
impl Embedder for ModelEmbedder {
    fn name(&self) -> &str {
        self.0.name()
    }

    async fn embed(&self, texts: &[String], payer: Option<Uuid>) -> PortResult<Vec<Embedding>> {
        let request = ModelRequest {
            turns: texts
                .iter()
                .map(|text| PromptTurn::new(TurnRole::User, text))
                .collect(),
            // A person should not have to wait for a retry. Recall by keywords is used in the meantime.
            attempts_max: payer.map(|_| 1),
            payer,
            // A person pays only for embedding the line that is waiting for an answer.
            rank: payer.map_or(CallRank::Upkeep, |_| CallRank::Person),
            wants_embeddings: true,
            is_optional: true,
            ..ModelRequest::default()
        };
        Ok(self
            .0
            .complete(&request, None)
            .await
            .map_err(failed)?
            .embeddings)
    }
}

fn failed(error: ModelError) -> PortError {
    const WHAT: &str = "embedding model";
    match error.kind {
        ModelFault::BadRequest
        | ModelFault::TooLong
        | ModelFault::Refused
        | ModelFault::Garbage => PortError::terminal(WHAT, error),
        ModelFault::BudgetSpent => {
            PortError::retryable(WHAT, error).with_state(AnswerState::OutOfBudget)
        }
        ModelFault::RateLimited => PortError::retryable(WHAT, &error)
            .with_retry_after(error.retry_after)
            .with_state(AnswerState::RateLimited),
        ModelFault::BadKey => PortError::retryable(WHAT, error).with_state(AnswerState::BadKey),
        ModelFault::UnknownModel => {
            PortError::retryable(WHAT, error).with_state(AnswerState::UnknownModel)
        }
        _ => PortError::retryable(WHAT, &error).with_retry_after(error.retry_after),
    }
}
