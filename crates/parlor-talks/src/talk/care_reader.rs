//! Reads the care contexts of people's new lines in batches. Every line waits for its context, and a database answers
//! many such questions about as quickly as one.

use super::pace::BatchSpacing;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_ports::batcher::{BatchWriter, Batcher};
use parlor_ports::care::CareContext;
use parlor_ports::store::TalkStore;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// An account, and the talk in which it says a line.
type CareRequest = (Uuid, ConversationId);

#[derive(Default)]
pub(crate) struct CareReader(Arc<Batcher<CareRequest, CareContext>>);

impl CareReader {
    /// Returns the context from a query that began after this call.
    pub(crate) async fn read(
        &self,
        store: &Arc<dyn TalkStore>,
        account: Uuid,
        talk: ConversationId,
    ) -> PortResult<CareContext> {
        self.0
            .write(CareQuery(store.clone()), (account, talk))
            .await
    }
}

struct CareQuery(Arc<dyn TalkStore>);

#[async_trait]
impl BatchWriter<CareRequest> for CareQuery {
    type Outcome = CareContext;

    async fn write_batch(&self, requests: &[CareRequest]) -> PortResult<Vec<CareContext>> {
        self.0.care_contexts(requests).await
    }

    fn spacing(&self, lines: usize) -> Duration {
        if self.0.is_shared() {
            BatchSpacing::LINES.after(lines)
        } else {
            Duration::ZERO
        }
    }
}
