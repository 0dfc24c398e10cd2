//! Lets concurrent requests share one write, because a transaction costs about the same for one row as for many.
//!
//! One batch is written at a time, and the next one takes whatever has arrived meanwhile. So a lone request waits for
//! nobody.

use crate::{PortError, PortResult};
use async_trait::async_trait;
use std::collections::VecDeque;
use std::slice;
use std::sync::Arc;
use tokio::sync::oneshot;

/// Maximum number of requests in one batch.
const BATCH_MAX: usize = 256;

/// Writes requests of the type `R` together.
#[async_trait]
pub trait BatchWriter<R>: Send + Sync + 'static {
    type Outcome: Send + 'static;

    /// Writes all requests or none, and returns the outcome of each, in order.
    async fn write_batch(&self, requests: &[R]) -> PortResult<Vec<Self::Outcome>>;
}

type OutcomeSender<O> = oneshot::Sender<PortResult<O>>;

/// The requests that wait for a [`BatchWriter`].
pub struct Batcher<R, O> {
    waiting: parking_lot::Mutex<VecDeque<(R, OutcomeSender<O>)>>,
    /// Held while a batch is written.
    writing: tokio::sync::Mutex<()>,
}

impl<R, O> Default for Batcher<R, O> {
    fn default() -> Self {
        Self {
            waiting: parking_lot::Mutex::default(),
            writing: tokio::sync::Mutex::default(),
        }
    }
}

impl<R: Send + Sync + 'static, O: Send + 'static> Batcher<R, O> {
    /// Writes a request in the next batch, which may be written by another caller's `writer`. A write that has begun
    /// is finished even if the caller is cancelled.
    pub async fn write(
        self: &Arc<Self>,
        writer: impl BatchWriter<R, Outcome = O>,
        request: R,
    ) -> PortResult<O> {
        let (reply, outcome) = oneshot::channel();
        self.waiting.lock().push_back((request, reply));

        // Every request spawns a task, so no request is left waiting. Most tasks find their request written already.
        let batcher = self.clone();
        tokio::spawn(async move { batcher.write_waiting(&writer).await });

        outcome
            .await
            .unwrap_or_else(|error| Err(PortError::terminal("a write to the store failed", error)))
    }

    async fn write_waiting(&self, writer: &impl BatchWriter<R, Outcome = O>) {
        let _writing = self.writing.lock().await;
        let (requests, replies) = self.take_batch();
        if requests.is_empty() {
            return;
        }

        let outcomes: Vec<_> = match writer.write_batch(&requests).await {
            Ok(outcomes) => outcomes.into_iter().map(Ok).collect(),
            // One request that can never be written must not make the others fail.
            Err(error) if !error.is_retryable() && requests.len() > 1 => {
                write_one_by_one(writer, &requests).await
            }
            Err(error) => requests.iter().map(|_| Err(error.clone())).collect(),
        };

        for (reply, outcome) in replies.into_iter().zip(outcomes) {
            // A caller that is gone doesn't need the outcome.
            let _ = reply.send(outcome);
        }
    }

    /// Takes the next batch of requests, with the senders for their outcomes. Drops the requests of callers that are
    /// gone, so that they don't pile up while the store is unavailable.
    fn take_batch(&self) -> (Vec<R>, Vec<OutcomeSender<O>>) {
        let mut waiting = self.waiting.lock();
        std::iter::from_fn(|| waiting.pop_front())
            .filter(|(_, reply)| !reply.is_closed())
            .take(BATCH_MAX)
            .unzip()
    }
}

async fn write_one_by_one<R, W: BatchWriter<R>>(
    writer: &W,
    requests: &[R],
) -> Vec<PortResult<W::Outcome>> {
    let mut outcomes = Vec::with_capacity(requests.len());
    for request in requests {
        match writer.write_batch(slice::from_ref(request)).await {
            Ok(outcome) => outcomes.extend(outcome.into_iter().map(Ok)),
            Err(error) => outcomes.push(Err(error)),
        }
    }
    outcomes
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::Semaphore;
    use tokio::task::{JoinHandle, yield_now};

    const REFUSED: u32 = 13;
    const UNAVAILABLE: u32 = 503;

    /// Doubles numbers, and holds each batch until the test releases it.
    struct Doubler {
        batches: parking_lot::Mutex<Vec<Vec<u32>>>,
        released: Semaphore,
    }

    #[async_trait]
    impl BatchWriter<u32> for Arc<Doubler> {
        type Outcome = u32;

        async fn write_batch(&self, requests: &[u32]) -> PortResult<Vec<u32>> {
            self.released.acquire().await.unwrap().forget();
            self.batches.lock().push(requests.to_vec());
            if requests.contains(&REFUSED) {
                Err(PortError::terminal("can't double", "refused"))
            } else if requests.contains(&UNAVAILABLE) {
                Err(PortError::retryable("can't double", "unavailable"))
            } else {
                Ok(requests.iter().map(|number| number * 2).collect())
            }
        }
    }

    /// Submits the first number alone, and the others while it is being written.
    async fn submit(numbers: &[u32]) -> (Arc<Doubler>, Vec<JoinHandle<PortResult<u32>>>) {
        let batcher = Arc::new(Batcher::default());
        let doubler = Arc::new(Doubler {
            batches: parking_lot::Mutex::default(),
            released: Semaphore::new(0),
        });

        let mut callers = Vec::new();
        for &number in numbers {
            let batcher = batcher.clone();
            let doubler = doubler.clone();
            callers.push(tokio::spawn(
                async move { batcher.write(doubler, number).await },
            ));
            // Lets the caller run, and then the task that it has spawned.
            yield_now().await;
            yield_now().await;
        }
        (doubler, callers)
    }

    async fn outcomes(
        doubler: &Doubler,
        callers: Vec<JoinHandle<PortResult<u32>>>,
    ) -> Vec<Option<u32>> {
        doubler.released.add_permits(1_000);
        let mut outcomes = Vec::new();
        for caller in callers {
            outcomes.push(caller.await.ok().and_then(Result::ok));
        }
        outcomes
    }

    #[tokio::test]
    async fn requests_that_arrive_during_a_write_share_batches_of_a_limited_size() {
        let numbers = Vec::from_iter(1_000..1_300);
        let (doubler, callers) = submit(&numbers).await;

        let doubled = Vec::from_iter(numbers.iter().map(|number| Some(number * 2)));
        assert_eq!(outcomes(&doubler, callers).await, doubled);
        let sizes = Vec::from_iter(doubler.batches.lock().iter().map(Vec::len));
        assert_eq!(sizes, [1, BATCH_MAX, 299 - BATCH_MAX]);
    }

    #[tokio::test]
    async fn a_request_that_is_refused_fails_alone() {
        let (doubler, callers) = submit(&[1, 2, REFUSED, 3]).await;
        assert_eq!(
            outcomes(&doubler, callers).await,
            [Some(2), Some(4), None, Some(6)]
        );
    }

    #[tokio::test]
    async fn an_unavailable_store_is_asked_once_for_a_batch() {
        let (doubler, callers) = submit(&[1, 2, UNAVAILABLE]).await;
        assert_eq!(outcomes(&doubler, callers).await, [Some(2), None, None]);
        assert_eq!(doubler.batches.lock().len(), 2);
    }

    #[tokio::test]
    async fn a_cancelled_request_is_finished_only_if_its_write_has_begun() {
        let (doubler, callers) = submit(&[1, 2, 3]).await;
        callers[0].abort();
        callers[1].abort();
        yield_now().await;

        assert_eq!(outcomes(&doubler, callers).await, [None, None, Some(6)]);
        assert_eq!(*doubler.batches.lock(), [[1], [3]]);
    }
}
