//! Lets only a few reading requests run at once, for all callers together. The others wait, and hold no memory meanwhile.

use super::held::HeldResponses;
use super::permit_queue::{PermitQueue, QueuePermit};
use crate::admission::LimitedRead;
use crate::problem::Problem;
use axum::extract::{FromRequestParts, Request};
use axum::http::request::Parts;
use axum::middleware::Next;
use axum::response::Response;
use parking_lot::Mutex;
use parlor_model::process::cached::DataCache;
use std::sync::Arc;

/// The number of reads that run at once. It is more than one account may have in progress, and fewer than a store has
/// connections.
const READS_MAX: usize = 6;

/// What bounds the memory of a server's responses.
pub(crate) struct ResponseMemory {
    pub(super) reads: Arc<PermitQueue>,
    /// For reads of many megabytes. They have a permit of their own, so that a rush of downloads delays no list.
    pub(super) large_reads: Arc<PermitQueue>,
    pub(super) held: HeldResponses,
}

impl ResponseMemory {
    pub(crate) fn new(cache: &DataCache) -> Self {
        Self {
            reads: PermitQueue::new(READS_MAX),
            large_reads: PermitQueue::new(1),
            held: HeldResponses::new(cache),
        }
    }

    /// Runs a request's handler, with a permit if it needs one.
    pub(super) async fn run(self: Arc<Self>, mut request: Request, next: Next) -> Response {
        let permit = match request.extensions().get::<LimitedRead>() {
            Some(LimitedRead) => Some(self.reads.take().await),
            None => None,
        };
        // This copy keeps the permit until the handler is done.
        let permit = ReadPermit {
            memory: self,
            permit: Arc::new(Mutex::new(permit)),
        };
        request.extensions_mut().insert(permit.clone());
        next.run(request).await
    }
}

/// The permit with which the current request is running.
#[derive(Clone)]
pub(crate) struct ReadPermit {
    memory: Arc<ResponseMemory>,
    permit: Arc<Mutex<Option<QueuePermit>>>,
}

impl ReadPermit {
    /// Gives the permit back, and waits for the one with which many megabytes may be loaded.
    pub(crate) async fn exchange_for_large(&self) {
        let large = self.release().large_reads.take().await;
        *self.permit.lock() = Some(large);
    }

    pub(super) fn release(&self) -> &Arc<ResponseMemory> {
        *self.permit.lock() = None;
        &self.memory
    }
}

impl<S: Sync> FromRequestParts<S> for ReadPermit {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        parts
            .extensions
            .get()
            .cloned()
            .ok_or_else(Problem::internal)
    }
}

/// An extractor for handlers that load a whole card or picture. It lets one of them run at a time.
pub(crate) struct LargeRead;

impl<S: Sync> FromRequestParts<S> for LargeRead {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let permit = ReadPermit::from_request_parts(parts, state).await?;
        permit.exchange_for_large().await;
        Ok(Self)
    }
}

/// An extractor for handlers that search a character's memory. They may wait for seconds while that is indexed, which has
/// limits of its own, so they give their permit back.
pub(crate) struct RecallingRead;

impl<S: Sync> FromRequestParts<S> for RecallingRead {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        ReadPermit::from_request_parts(parts, state)
            .await?
            .release();
        Ok(Self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::body::Body;
    use axum::middleware::from_fn;
    use axum::routing::get;
    use futures::future::join_all;
    use std::time::Duration;
    use tokio::time::{Instant, sleep};
    use tower::ServiceExt;

    /// Sends reads to these paths at once. Each takes a second. Returns the second in which each has ended.
    async fn end_times(paths: &[&str]) -> Vec<u64> {
        let memory = Arc::new(ResponseMemory::new(&DataCache::default()));
        let router = Router::new()
            .route("/list", get(|| sleep(Duration::from_secs(1))))
            .route("/file", get(|_: LargeRead| sleep(Duration::from_secs(1))))
            .route(
                "/memory",
                get(|_: RecallingRead| sleep(Duration::from_secs(1))),
            )
            .layer(from_fn(move |request, next| {
                memory.clone().run(request, next)
            }));

        let sent = Instant::now();
        join_all(paths.iter().map(async |path| {
            let request = Request::get(*path)
                .extension(LimitedRead)
                .body(Body::empty());
            router.clone().oneshot(request.unwrap()).await.unwrap();
            sent.elapsed().as_secs()
        }))
        .await
    }

    #[tokio::test(start_paused = true)]
    async fn reads_beyond_the_cap_wait() {
        assert_eq!(end_times(&["/list"; 7]).await, [1, 1, 1, 1, 1, 1, 2]);
    }

    #[tokio::test(start_paused = true)]
    async fn memory_searches_do_not_count_towards_the_cap_on_reads() {
        let ended = end_times(&[&["/memory"; 10][..], &["/list"]].concat()).await;
        assert_eq!(ended.last(), Some(&1));
    }

    #[tokio::test(start_paused = true)]
    async fn large_reads_run_one_at_a_time_and_delay_no_other_read() {
        let ended = end_times(&[&["/file"; 10][..], &["/list"]].concat()).await;
        assert_eq!(ended.iter().max(), Some(&10));
        assert_eq!(ended.last(), Some(&1));
    }
}
