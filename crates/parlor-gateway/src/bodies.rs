//! Receives request bodies into a bounded amount of memory. Nothing is written to a disk, which a gateway may not have.

use crate::problem::Problem;
use axum::body::{Body, HttpBody};
use axum::extract::Request;
use axum::http::StatusCode;
use futures::StreamExt;
use parlor_model::text::byte_size;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout_at};

/// Bodies are held in blocks of this size. The first block is not counted, so a short request never waits.
pub(crate) const BLOCK_BYTES: usize = 64 << 10;
/// While the memory is used up, a body that holds some of it must fill each block within this time.
const BLOCK_TIME_MAX: Duration = Duration::from_secs(10);

/// Memory that bodies share while they arrive. A body takes only as much as has arrived, so declaring a size costs others
/// nothing. Clones share the memory.
#[derive(Clone)]
pub(crate) struct BodyMemory {
    bytes: Arc<Semaphore>,
    /// Lets one body finish when the memory is used up. Otherwise incomplete bodies would wait for each other forever.
    overdraft: Arc<Semaphore>,
}

/// A whole body, with the permits for its memory.
#[derive(Default)]
pub(crate) struct ReceivedBody {
    pub(crate) blocks: Vec<Vec<u8>>,
    pub(crate) bytes: usize,
    pub(crate) permits: Vec<OwnedSemaphorePermit>,
    has_overdraft: bool,
}

/// The largest body that a route takes.
#[derive(Clone, Copy)]
pub(crate) struct BodyLimit {
    /// The subject of the refusal, such as "the card".
    pub(crate) subject: &'static str,
    pub(crate) bytes_max: usize,
    pub(crate) remedy: &'static str,
}

impl BodyLimit {
    pub(crate) fn check(self, bytes: u64) -> Result<(), Problem> {
        if bytes <= self.bytes_max as u64 {
            return Ok(());
        }
        let detail = format!(
            "{} is larger than {}: {}",
            self.subject,
            byte_size(self.bytes_max),
            self.remedy
        );
        Err(
            Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "body_too_large", detail)
                .with("limit", self.bytes_max),
        )
    }
}

impl BodyMemory {
    pub(crate) fn new(bytes: usize) -> Self {
        Self {
            bytes: Arc::new(Semaphore::new(bytes)),
            overdraft: Arc::new(Semaphore::new(1)),
        }
    }

    /// Reads a body, and pauses whenever there is no memory for more of it.
    pub(crate) async fn receive(
        &self,
        body: Body,
        limit: BodyLimit,
    ) -> Result<ReceivedBody, Problem> {
        limit.check(body.size_hint().lower())?;

        // The body is kept in blocks. Each block must arrive in time while other bodies wait for memory.
        let mut received = ReceivedBody::default();
        let mut block = Vec::new();
        let mut stream = body.into_data_stream();
        let mut block_deadline = Instant::now() + BLOCK_TIME_MAX;
        loop {
            let chunk = match timeout_at(block_deadline, stream.next()).await {
                Ok(Some(chunk)) => chunk,
                Ok(None) => break,
                Err(_) if self.is_used_up() && !received.permits.is_empty() => {
                    return Err(too_slow());
                }
                // A slow body is tolerated as long as it keeps no other body waiting.
                Err(_) => {
                    block_deadline += BLOCK_TIME_MAX;
                    continue;
                }
            };
            let mut chunk = chunk.map_err(|_| {
                Problem::malformed("broken_body", "the body ended before it was complete")
            })?;
            received.bytes += chunk.len();
            limit.check(received.bytes as u64)?;

            // Fill and store whole blocks, and reserve memory for the next block before starting it.
            while block.len() + chunk.len() > BLOCK_BYTES {
                block.extend_from_slice(&chunk.split_to(BLOCK_BYTES - block.len()));
                received.blocks.push(block);
                self.reserve_block(&mut received).await;
                block = Vec::with_capacity(BLOCK_BYTES);
                block_deadline = Instant::now() + BLOCK_TIME_MAX;
            }
            block.extend_from_slice(&chunk);
        }
        received.blocks.push(block);
        Ok(received)
    }

    fn is_used_up(&self) -> bool {
        self.bytes.available_permits() < BLOCK_BYTES && self.overdraft.available_permits() == 0
    }

    async fn reserve_block(&self, body: &mut ReceivedBody) {
        // The body that holds the overdraft may grow without further permits.
        if body.has_overdraft {
            return;
        }
        // `biased` takes the overdraft only if the shared memory has no block free.
        let permit = tokio::select! {
            biased;
            permit = self.bytes.clone().acquire_many_owned(BLOCK_BYTES as u32) => permit,
            permit = self.overdraft.clone().acquire_owned() => {
                body.has_overdraft = true;
                permit
            }
        };
        body.permits
            .push(permit.expect("the semaphores are never closed"));
    }
}

fn too_slow() -> Problem {
    Problem::unavailable(format!(
        "the server is busy with uploads, and less than {} of this request arrived in {} seconds: check the connection, \
         or send it again later",
        byte_size(BLOCK_BYTES),
        BLOCK_TIME_MAX.as_secs()
    ))
}

/// Reads a body that is not an upload, failing if it is too large.
pub(crate) async fn read_body(request: Request, bytes_max: usize) -> Result<Vec<u8>, Problem> {
    let limit = BodyLimit {
        subject: "the body",
        bytes_max,
        remedy: "send less text in one request",
    };
    let (mut head, body) = request.into_parts();
    // The middleware `share_memory` has put it there.
    let memory: BodyMemory = head.extensions.remove().ok_or_else(Problem::internal)?;
    Ok(memory.receive(body, limit).await?.blocks.concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::join_all;
    use futures::{FutureExt, stream};

    const LIMIT: BodyLimit = BodyLimit {
        subject: "the file",
        bytes_max: 1 << 20,
        remedy: "split it",
    };

    #[tokio::test]
    async fn bodies_that_exceed_the_memory_together_all_arrive_whole() {
        let memory = BodyMemory::new(3 * BLOCK_BYTES);
        let chunks: Vec<_> = (0..10).map(|byte| vec![byte; 50_001]).collect();
        let bodies = (0..5).map(|_| async {
            let slowly = stream::iter(chunks.clone()).then(|chunk| async {
                tokio::task::yield_now().await;
                Ok::<_, std::io::Error>(chunk)
            });
            let received = memory.receive(Body::from_stream(slowly), LIMIT).await;
            received.unwrap().blocks.concat()
        });
        assert!(
            join_all(bodies)
                .await
                .iter()
                .all(|bytes| *bytes == chunks.concat())
        );
    }

    #[tokio::test]
    async fn only_a_long_body_waits_while_the_memory_is_used_up() {
        let memory = BodyMemory::new(BLOCK_BYTES);
        let receive = |bytes| memory.receive(vec![0; bytes].into(), LIMIT);
        let holder = receive(3 * BLOCK_BYTES).await.unwrap();
        assert!(receive(BLOCK_BYTES).now_or_never().is_some());
        assert!(receive(BLOCK_BYTES + 1).now_or_never().is_none());
        drop(holder);
        assert!(receive(BLOCK_BYTES + 1).now_or_never().is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn a_trickling_body_is_ended_only_if_the_memory_is_used_up() {
        let memory = BodyMemory::new(2 * BLOCK_BYTES);
        for (blocks, arrives) in [(1, true), (3, false)] {
            let sizes = stream::iter([blocks * BLOCK_BYTES, 1, 1, 1, 1, 1]);
            let trickle = sizes.then(|bytes| async move {
                tokio::time::sleep(Duration::from_secs(4)).await;
                Ok::<_, std::io::Error>(vec![0; bytes])
            });
            assert_eq!(
                memory
                    .receive(Body::from_stream(trickle), LIMIT)
                    .await
                    .is_ok(),
                arrives
            );
        }
    }
}
