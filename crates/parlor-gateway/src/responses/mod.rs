//! Sends responses within a bounded amount of memory, however many readers there are and however slowly they read.
//!
//! - [`reads`]: reading requests run a few at a time.
//! - [`held`]: a large response waits for its readers in the server's cache, and is made again if the cache has dropped it.
//! - [`parts`]: a response that has no bound on its size is made and sent one part at a time.
//! - [`stall`]: a connection ends when its reader takes nothing.

mod held;
pub(crate) mod parts;
mod permit_queue;
mod reads;
pub(crate) mod stall;

pub(crate) use self::reads::{LargeRead, ReadPermit, RecallingRead, ResponseMemory};

use self::held::SMALL_BYTES_MAX;
use axum::Extension;
use axum::body::{Body, Bytes, HttpBody, to_bytes};
use axum::extract::Request;
use axum::http::{Method, header};
use axum::middleware::Next;
use axum::response::Response;
use futures::future::{BoxFuture, ready};
use futures::{FutureExt, StreamExt, TryStreamExt, stream};
use std::io;
use std::sync::Arc;

/// Middleware that keeps large responses, and the large frames of streamed ones, in the cache while they are read.
pub(crate) async fn send_in_pieces(
    Extension(memory): Extension<Arc<ResponseMemory>>,
    request: Request,
    next: Next,
) -> Response {
    let (head, body) = request.into_parts();
    // Only a GET can be repeated without an effect.
    let repeat_with =
        (head.method == Method::GET).then(|| (memory.clone(), head.clone(), next.clone()));
    let mut response = memory
        .clone()
        .run(Request::from_parts(head, body), next)
        .await;

    // A response of unknown length is streamed.
    let Some(length) = response.body().size_hint().exact() else {
        return response.map(|body| with_large_frames_held(body, memory));
    };
    if length <= SMALL_BYTES_MAX as u64 {
        return response;
    }

    let bytes = collect_body(std::mem::take(response.body_mut())).await;
    let frames = memory.held.hold(bytes.unwrap_or_default()).into_frames(
        move || -> BoxFuture<'static, Option<Bytes>> {
            // This closure makes the response again if the cache has dropped its bytes.
            let Some((memory, head, next)) = repeat_with.clone() else {
                return ready(None).boxed();
            };
            let repeated = memory.run(Request::from_parts(head, Body::empty()), next);
            repeated
                .then(|response| collect_body(response.into_body()))
                .boxed()
        },
    );
    response
        .headers_mut()
        .insert(header::CONTENT_LENGTH, length.into());
    response.map(|_| Body::from_stream(frames))
}

/// The bytes of a body that is in memory.
async fn collect_body(body: Body) -> Option<Bytes> {
    to_bytes(body, usize::MAX).await.ok()
}

fn with_large_frames_held(body: Body, memory: Arc<ResponseMemory>) -> Body {
    let frames =
        body.into_data_stream()
            .map_err(io::Error::other)
            .flat_map(move |frame| match frame {
                Ok(bytes) if bytes.len() > SMALL_BYTES_MAX => {
                    let pieces = memory.held.hold(bytes).into_frames(|| ready(None));
                    pieces.boxed().left_stream()
                }
                frame => stream::iter([frame]).right_stream(),
            });
    Body::from_stream(frames)
}
