//! Reads a server's stream of live events on the client side.

use futures::{Stream, StreamExt, TryStreamExt, future};
use sse_stream::SseByteStream;
use std::io;

/// Longest line of an event stream that is read.
const LINE_BYTES_MAX: usize = 4 << 20;

#[derive(Debug, Default, PartialEq, Eq)]
pub struct SseEvent {
    pub id: Option<String>,
    pub kind: String,
    pub data: String,
}

/// The events of a response, except those without data.
pub fn events(response: reqwest::Response) -> impl Stream<Item = anyhow::Result<SseEvent>> + Unpin {
    let mut line_bytes = 0;
    let chunks = response.bytes_stream().map(move |chunk| {
        let chunk = chunk.map_err(io::Error::other)?;
        line_bytes = if chunk.contains(&b'\n') {
            0
        } else {
            line_bytes + chunk.len()
        };
        if line_bytes > LINE_BYTES_MAX {
            let why = format!("the server sends a line of over {LINE_BYTES_MAX} bytes");
            return Err(io::Error::other(why));
        }
        Ok(chunk)
    });

    SseByteStream::new(chunks.boxed())
        .err_into()
        .try_filter_map(|event| {
            future::ok(event.data.map(|data| SseEvent {
                id: event.id,
                kind: event.event.unwrap_or_default(),
                data,
            }))
        })
}
