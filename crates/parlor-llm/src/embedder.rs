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
            // A call has a payer only if a person is waiting for it. It is not retried, because recall can use keywords
            // instead.
            attempts_max: payer.is_some().then_some(1),
            payer,
            rank: if payer.is_some() {
                CallRank::Person
            } else {
                CallRank::Upkeep
            },
            wants_embeddings: true,
            is_optional: true,
            ..ModelRequest::default()
        };
        Ok(self
            .0
            .complete(&request, None)
            .await
            .map_err(to_port_error)?
            .embeddings)
    }
}

/// An error that is due to the text is terminal. All others may pass, or be mended by the operator.
fn to_port_error(error: ModelError) -> PortError {
    const SERVICE: &str = "embedding model";
    match error.kind {
        ModelFault::BadRequest
        | ModelFault::TooLong
        | ModelFault::Refused
        | ModelFault::Garbage => PortError::terminal(SERVICE, error),
        ModelFault::BudgetSpent => {
            PortError::retryable(SERVICE, error).with_state(AnswerState::OutOfBudget)
        }
        ModelFault::RateLimited => PortError::retryable(SERVICE, &error)
            .with_retry_after(error.retry_after)
            .with_state(AnswerState::RateLimited),
        ModelFault::BadKey => PortError::retryable(SERVICE, error).with_state(AnswerState::BadKey),
        ModelFault::UnknownModel => {
            PortError::retryable(SERVICE, error).with_state(AnswerState::UnknownModel)
        }
        _ => PortError::retryable(SERVICE, &error).with_retry_after(error.retry_after),
    }
}
