//! A reply as the events of OpenAI's API, each in an HTTP chunk of its own.

use axum::body::Body;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use futures::stream::{self, StreamExt};
use serde_json::Value;
use std::convert::Infallible;
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

/// Streams `text`, which must be ASCII. Piece `n` is due `n` pauses from now, even if earlier
/// pieces were late.
pub(super) fn streamed(text: String, piece_chars: usize, pause: Duration) -> Response {
    let began = Instant::now();
    let starts = (0..text.len()).step_by(piece_chars);
    let tokens = text.len().div_ceil(4);
    let pieces = stream::iter(starts.zip(0_u32..)).then(move |(start, n)| {
        let piece = Value::from(&text[start..text.len().min(start + piece_chars)]);
        async move {
            if !pause.is_zero() {
                sleep_until(began + pause * n).await;
            }
            event(&format!(
                r#"[{{"index":0,"delta":{{"content":{piece}}},"finish_reason":null}}]"#
            ))
        }
    });

    let usage = format!(
        r#"[],"usage":{{"prompt_tokens":100,"completion_tokens":{tokens},"total_tokens":{}}}"#,
        100 + tokens
    );
    let end = [
        event(r#"[{"index":0,"delta":{},"finish_reason":"stop"}]"#),
        event(&usage),
        "data: [DONE]\n\n".to_owned(),
    ];

    let body = pieces.chain(stream::iter(end)).map(Ok::<_, Infallible>);
    (
        [(CONTENT_TYPE, "text/event-stream")],
        Body::from_stream(body),
    )
        .into_response()
}

fn event(choices: &str) -> String {
    const HEAD: &str = r#""id":"stub","object":"chat.completion.chunk","created":0,"model":"stub""#;
    format!("data: {{{HEAD},\"choices\":{choices}}}\n\n")
}
