//! Ends a request that makes no progress. The time that a client takes to send its body doesn't count, as long as bytes
//! keep arriving.

use crate::problem::Problem;
use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use hyper::body::{Frame, SizeHint};
use parking_lot::Mutex;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::time::{Instant, timeout_at};

/// How long a client may send or receive nothing in the middle of a body.
pub(crate) const STALL_MAX: Duration = Duration::from_secs(30);
/// How long the server may keep an upload waiting, for a permit or for its answer.
const UPLOAD_WAIT_MAX: Duration = Duration::from_secs(600);
/// A longer body is given the time of an upload, also in a role that only forwards it.
const UPLOAD_BYTES_MIN: usize = 64 << 10;

/// The progress of one request. It is among the extensions of every request that has a body.
#[derive(Clone)]
pub(crate) struct RequestProgress(Arc<Mutex<ProgressState>>);

struct ProgressState {
    /// When the latest bytes arrived, or when the server began to wait for more.
    since: Instant,
    waits_for_client: bool,
    body_bytes: usize,
    answer_time_max: Duration,
    stall_max: Duration,
}

impl ProgressState {
    fn allow_upload_time(&mut self) {
        self.answer_time_max = self.answer_time_max.max(UPLOAD_WAIT_MAX);
    }
}

impl RequestProgress {
    /// Lets the request wait as long as an upload may.
    pub(crate) fn treat_as_upload(&self) {
        self.0.lock().allow_upload_time();
    }

    /// How much of the body has been read.
    pub(crate) fn body_bytes(&self) -> usize {
        self.0.lock().body_bytes
    }

    /// Returns when to check again, or the problem if the time is up.
    fn check(&self) -> Result<Instant, Problem> {
        let state = self.0.lock();
        let allowed = if state.waits_for_client {
            state.stall_max
        } else {
            state.answer_time_max
        };
        let now = Instant::now();
        if now < state.since + allowed {
            // The next check is at most `stall_max` away, because the request may begin to wait for its client
            // meanwhile.
            return Ok((state.since + allowed).min(now + state.stall_max));
        }

        Err(if state.waits_for_client {
            let seconds = allowed.as_secs();
            Problem::unavailable(format!(
                "nothing of the request has arrived for {seconds} seconds: check the connection, and send it again"
            ))
        } else {
            Problem::unavailable("the answer took too long: try again in a moment")
        })
    }
}

/// Middleware that answers with a problem if the request's body stalls, or if its handler takes longer than
/// `answer_time_max`.
pub(crate) async fn deadline(
    State(answer_time_max): State<Duration>,
    mut request: Request,
    next: Next,
) -> Response {
    let stall_max = STALL_MAX.min(answer_time_max);
    let since = Instant::now();
    let progress = RequestProgress(Arc::new(Mutex::new(ProgressState {
        since,
        waits_for_client: false,
        body_bytes: 0,
        answer_time_max,
        stall_max,
    })));
    // Watch the body, so that its arrival counts as progress.
    if !request.body().is_end_stream() {
        request.extensions_mut().insert(progress.clone());
        let progress = progress.clone();
        request = request.map(|body| Body::new(WatchedBody { body, progress }));
    }

    let mut answering = pin!(next.run(request));
    let mut check_at = since + stall_max;
    loop {
        if let Ok(response) = timeout_at(check_at, &mut answering).await {
            return response;
        }
        // The check either gives the time of the next one, or ends the request.
        match progress.check() {
            Ok(later) => check_at = later,
            Err(problem) => return problem.into_response(),
        }
    }
}

/// A body that reports whether its reader is waiting for the client.
struct WatchedBody {
    body: Body,
    progress: RequestProgress,
}

impl HttpBody for WatchedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        let mut state = self.progress.0.lock();
        if let Poll::Ready(Some(Ok(frame))) = &polled {
            state.body_bytes += frame.data_ref().map_or(0, Bytes::len);
            if state.body_bytes > UPLOAD_BYTES_MIN {
                state.allow_upload_time();
            }
        }

        // Polling again while still waiting for the client is no progress.
        if polled.is_ready() || !state.waits_for_client {
            state.since = Instant::now();
        }
        state.waits_for_client = polled.is_pending();
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::middleware::from_fn_with_state;
    use futures::{StreamExt, stream};
    use tokio::time::sleep;
    use tower::ServiceExt;

    /// Sends ten bytes with pauses between them to a handler that then works for a while. All times are in seconds.
    async fn answer(pause: u64, work: u64, answer_time_max: u64) -> String {
        let handler = move |_: Bytes| async move {
            sleep(Duration::from_secs(work)).await;
            "done"
        };
        let router = Router::new().fallback(handler).layer(from_fn_with_state(
            Duration::from_secs(answer_time_max),
            deadline,
        ));
        let body = stream::iter(0..10).then(move |_| async move {
            sleep(Duration::from_secs(pause)).await;
            Ok::<_, std::io::Error>("x")
        });

        let response = router
            .oneshot(Request::new(Body::from_stream(body)))
            .await
            .unwrap();
        let bytes = axum::body::to_bytes(response.into_body(), 1_000)
            .await
            .unwrap();
        String::from_utf8(bytes.into()).unwrap()
    }

    #[tokio::test(start_paused = true)]
    async fn the_time_for_an_answer_begins_when_the_body_has_arrived() {
        assert_eq!(answer(29, 29, 30).await, "done");
        assert!(answer(29, 31, 30).await.contains("took too long"));
    }

    #[tokio::test(start_paused = true)]
    async fn a_stalled_body_times_out_even_where_the_answer_may_take_long() {
        assert!(
            answer(31, 0, 3_600)
                .await
                .contains("arrived for 30 seconds")
        );
    }
}
