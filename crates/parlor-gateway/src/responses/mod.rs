//! Sends responses within a bounded amount of memory, however many readers there are and however slowly they read.
//!
//! - [`turns`]: routes that load much of a person's data run a few at a time.
//! - [`held`]: a large response waits for its readers in the process's cache, and is made again if the cache has dropped it.
//! - [`parts`]: a response that has no bound on its size is made and sent one part at a time.
//! - [`stall`]: a connection ends when its reader takes nothing.

mod held;
pub(crate) mod parts;
pub(crate) mod stall;
mod turn_queue;
pub(crate) mod turns;

use self::held::{HeldBytes, SMALL_BYTES_MAX};
use axum::body::{Body, Bytes, HttpBody, to_bytes};
use axum::extract::Request;
use axum::http::{Method, header};
use axum::middleware::Next;
use axum::response::Response;
use futures::future::{BoxFuture, ready};
use futures::{FutureExt, StreamExt, TryStreamExt, stream};
use std::io;

/// Middleware that keeps large responses, and the large frames of streamed ones, in the cache while they are read.
pub(crate) async fn send_in_pieces(request: Request, next: Next) -> Response {
    let (head, body) = request.into_parts();
    // Only a GET can be repeated without an effect.
    let repeatable = (head.method == Method::GET).then(|| (head.clone(), next.clone()));
    let mut response = turns::run(Request::from_parts(head, body), next).await;

    let Some(length) = response.body().size_hint().exact() else {
        return response.map(with_large_frames_held);
    };
    if length <= SMALL_BYTES_MAX as u64 {
        return response;
    }

    let remake = move || -> BoxFuture<'static, Option<Bytes>> {
        let Some((head, next)) = repeatable.clone() else {
            return ready(None).boxed();
        };
        let again = turns::run(Request::from_parts(head, Body::empty()), next);
        again.then(|response| whole(response.into_body())).boxed()
    };

    let bytes = whole(std::mem::take(response.body_mut())).await;
    let frames = HeldBytes::new(bytes.unwrap_or_default()).into_frames(remake);
    response
        .headers_mut()
        .insert(header::CONTENT_LENGTH, length.into());
    response.map(|_| Body::from_stream(frames))
}

/// The bytes of a body that is in memory.
async fn whole(body: Body) -> Option<Bytes> {
    to_bytes(body, usize::MAX).await.ok()
}

fn with_large_frames_held(body: Body) -> Body {
    let frames = body.into_data_stream().map_err(io::Error::other);
    let frames = frames.flat_map(|frame| match frame {
        Ok(bytes) if bytes.len() > SMALL_BYTES_MAX => {
            let pieces = HeldBytes::new(bytes).into_frames(|| ready(None));
            pieces.boxed().left_stream()
        }
        frame => stream::iter([frame]).right_stream(),
    });
    Body::from_stream(frames)
}
