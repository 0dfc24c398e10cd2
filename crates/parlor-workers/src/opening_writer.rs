//! Commits the openings of conversations that are started at the same time, and sends their first events together.

use crate::relay::RelayHandle;
use crate::step::StepRunner;
use async_trait::async_trait;
use parlor_model::Effects;
use parlor_ports::PortResult;
use parlor_ports::batcher::BatchWriter;
use parlor_ports::store::CommitOutcome;
use std::sync::Arc;

pub(crate) struct OpeningWriter {
    pub(crate) runner: Arc<StepRunner>,
    pub(crate) relay: RelayHandle,
}

#[async_trait]
impl BatchWriter<Effects> for OpeningWriter {
    type Outcome = CommitOutcome;

    async fn write_batch(&self, openings: &[Effects]) -> PortResult<Vec<CommitOutcome>> {
        let outcomes = self.runner.store().commit(openings).await?;
        let rows = openings
            .iter()
            .zip(&outcomes)
            .filter(|(_, outcome)| **outcome == CommitOutcome::Applied)
            .flat_map(|(opening, _)| opening.sends.iter().cloned())
            .collect();

        // The rows are in the outbox, so a start doesn't have to wait for the bus.
        let relay = self.relay.clone();
        tokio::spawn(async move { relay.send(rows).await });
        Ok(outcomes)
    }
}
