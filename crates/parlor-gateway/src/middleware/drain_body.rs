//! Drains request bodies. A client that is cut off while sending sees a broken connection instead of the response,
//! so any unread part of the body is read and discarded before the response is sent.

use axum::body::{Body, HttpBody};
use axum::extract::Request;
use axum::http::header;
use axum::middleware::Next;
use axum::response::Response;
use bytes::Bytes;
use futures::StreamExt;
use hyper::body::{Frame, SizeHint};
use std::mem;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// Maximum number of bytes to discard.
const BYTES_MAX: usize = 128 << 20;
/// A client that pauses for this long may be waiting for the response.
const PAUSE_MAX: Duration = Duration::from_secs(5);

pub(crate) async fn drain_body(request: Request, next: Next) -> Response {
    if request.body().is_end_stream() {
        return next.run(request).await;
    }
    let (return_sender, mut returned_body) = oneshot::channel();
    let is_sending = !request.headers().contains_key(header::EXPECT);
    let request = request.map(|body| {
        Body::new(ReclaimableBody {
            body,
            is_sending,
            return_sender: Some(return_sender),
        })
    });
    let response = next.run(request).await;
    if let Ok(body) = returned_body.try_recv() {
        discard(body).await;
    }
    response
}

async fn discard(body: Body) {
    let mut stream = body.into_data_stream();
    let mut discarded_bytes = 0;
    while let Ok(Some(Ok(chunk))) = timeout(PAUSE_MAX, stream.next()).await {
        discarded_bytes += chunk.len();
        if discarded_bytes > BYTES_MAX {
            return;
        }
    }
}

/// A body that hands its unread remainder back when it is dropped.
struct ReclaimableBody {
    body: Body,
    /// The client is sending the body, rather than waiting for `100 Continue`.
    is_sending: bool,
    return_sender: Option<oneshot::Sender<Body>>,
}

impl HttpBody for ReclaimableBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        // Reading the body makes the server send `100 Continue`, if the client waits for that.
        self.is_sending = true;
        Pin::new(&mut self.body).poll_frame(context)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl Drop for ReclaimableBody {
    fn drop(&mut self) {
        if let Some(return_sender) = self.return_sender.take()
            && self.is_sending
            && !self.body.is_end_stream()
        {
            // The receiver may be gone.
            let _ = return_sender.send(mem::take(&mut self.body));
        }
    }
}
