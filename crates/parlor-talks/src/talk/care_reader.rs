//! Reads the care contexts of people's new lines in batches. Every line waits for its context, and a database answers
//! many such questions about as quickly as one.

use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_ports::care::CareContext;
use parlor_ports::care::CareStore;
use std::collections::VecDeque;
use tokio::sync::{Semaphore, oneshot};
use uuid::Uuid;

/// Maximum number of concurrent queries. The lines that arrive meanwhile form the next batch.
const READING_MAX: usize = 2;
const BATCH_MAX: usize = 256;

type CareRequest = (
    (Uuid, ConversationId),
    oneshot::Sender<PortResult<CareContext>>,
);

pub(crate) struct CareReader {
    waiting: Mutex<VecDeque<CareRequest>>,
    reading: Semaphore,
}

impl Default for CareReader {
    fn default() -> Self {
        Self {
            waiting: Mutex::default(),
            reading: Semaphore::new(READING_MAX),
        }
    }
}

impl CareReader {
    /// Returns the context from a query that began after this call. Whoever gets a permit reads for all who wait.
    pub(crate) async fn read(
        &self,
        store: &dyn CareStore,
        account: Uuid,
        talk: ConversationId,
    ) -> PortResult<CareContext> {
        let (reply, mut answer) = oneshot::channel();
        self.waiting.lock().push_back(((account, talk), reply));

        let answered = loop {
            tokio::select! {
                biased;
                answered = &mut answer => break answered,
                permit = self.reading.acquire() => {
                    let has_read = self.read_batch(store).await;
                    drop(permit);
                    if !has_read {
                        // Another caller has taken this request, and is reading it.
                        break answer.await;
                    }
                }
            }
        };
        match answered {
            Ok(context) => context,
            // The caller who was reading for this one has been cancelled.
            Err(_) => store.care_context(account, talk).await,
        }
    }

    /// Answers the oldest requests. Returns false if none is waiting.
    async fn read_batch(&self, store: &dyn CareStore) -> bool {
        let (keys, replies): (Vec<_>, Vec<_>) = {
            let mut waiting = self.waiting.lock();
            let count = waiting.len().min(BATCH_MAX);
            waiting.drain(..count).unzip()
        };
        if keys.is_empty() {
            return false;
        }

        let results = match store.care_contexts(&keys).await {
            Ok(contexts) => contexts.into_iter().map(Ok).collect(),
            Err(error) => vec![Err(error); keys.len()],
        };
        for (reply, result) in replies.into_iter().zip(results) {
            // The caller may have been cancelled.
            let _ = reply.send(result);
        }
        true
    }
}
