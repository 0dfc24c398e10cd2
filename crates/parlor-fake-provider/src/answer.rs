//! Successful and faulty replies as HTTP responses.

use std::io;
use std::pin::Pin;
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures::{Stream, StreamExt, stream};
use serde_json::{Value, json};

use crate::fault::Fault;
use crate::wire::{FakeReply, RecordedRequest, Wire};

/// The size of an "endless" reply that is not streamed, in bytes.
const ENDLESS_BYTES: usize = 2 * 1024 * 1024;

/// How long the first half of a reply gets to be flushed before the connection is cut.
const FLUSHED_WITHIN: Duration = Duration::from_millis(30);

const PAGE: &str = "<!doctype html><html><body><h1>502 Bad Gateway</h1></body></html>";

type BodyStream = Pin<Box<dyn Stream<Item = Result<Bytes, io::Error>> + Send>>;

/// How a partial body ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Proper,
    Cut,
    Stall,
}

/// The response to `asked`: `said`, or the fault instead.
pub(crate) fn answer(
    wire: &'static dyn Wire,
    asked: &RecordedRequest,
    mut said: FakeReply,
    fault: Option<&Fault>,
) -> Response {
    match fault {
        None => good(wire, asked, &said),
        Some(Fault::RateLimited(wait)) => {
            let mut response = failed(wire, 429);
            let wait = wait.as_deref().and_then(|w| HeaderValue::from_str(w).ok());
            if let Some(wait) = wait {
                response.headers_mut().insert(header::RETRY_AFTER, wait);
            }
            response
        }
        Some(Fault::Status(status)) => failed(wire, *status),
        Some(Fault::Says(status, body)) => with_status(*status, body),
        Some(Fault::Streams(events, pause)) => paced(wire, events, *pause),
        Some(Fault::OutOfTokens) => {
            said.out_of_tokens = true;
            said.text.clear();
            good(wire, asked, &said)
        }
        Some(Fault::CutOff) => {
            said.out_of_tokens = true;
            good(wire, asked, &said)
        }
        Some(Fault::Unstreamed) => typed("application/json", whole(wire.whole(&said).to_string())),
        Some(Fault::Html) => typed("text/html", whole(PAGE.to_owned())),
        Some(Fault::Empty) => {
            said.text.clear();
            good(wire, asked, &said)
        }
        Some(Fault::Refused) => {
            said.refused = true;
            said.text.clear();
            good(wire, asked, &said)
        }
        Some(Fault::WrongType) => {
            let mut response = good(wire, asked, &said);
            let plain = HeaderValue::from_static("text/plain");
            response.headers_mut().insert(header::CONTENT_TYPE, plain);
            response
        }
        Some(Fault::Truncated) => half(wire, asked, &said, End::Proper),
        Some(Fault::Reset) => half(wire, asked, &said, End::Cut),
        Some(Fault::Stall | Fault::Silence) => half(wire, asked, &said, End::Stall),
        Some(Fault::Endless) => endless(wire, asked, said),
    }
}

/// An error response in the provider's format.
pub(crate) fn failed(wire: &'static dyn Wire, status: u16) -> Response {
    let body = wire.error(status);
    // Gemini answers a wrong key with 400 and says so in the body.
    let status = match body.pointer("/error/code").and_then(Value::as_u64) {
        Some(code) => u16::try_from(code).unwrap_or(status),
        None => status,
    };
    with_status(status, &body)
}

pub(crate) fn with_status(status: u16, body: &Value) -> Response {
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let mut response = typed("application/json", whole(body.to_string()));
    *response.status_mut() = status;
    response
}

fn good(wire: &'static dyn Wire, asked: &RecordedRequest, said: &FakeReply) -> Response {
    if !asked.streamed {
        return typed("application/json", whole(wire.whole(said).to_string()));
    }
    if is_array(asked) {
        return typed("application/json", whole(array(wire, said)));
    }
    let chunks = wire
        .frames(said)
        .into_iter()
        .map(|frame| Ok::<_, io::Error>(Bytes::from(frame)));
    typed(wire.stream_type(), Body::from_stream(stream::iter(chunks)))
}

/// Gemini streams a JSON array unless it is asked for events.
fn is_array(asked: &RecordedRequest) -> bool {
    asked.path.contains(":streamGenerateContent") && !asked.path.contains("alt=sse")
}

fn array(wire: &'static dyn Wire, said: &FakeReply) -> String {
    let frames = wire.frames(said);
    let parts: Vec<&str> = frames
        .iter()
        .map(|frame| frame.trim_start_matches("data: ").trim_end())
        .collect();
    format!("[{}]", parts.join(",\n"))
}

/// Sends the first half of a reply, then ends as `end` specifies.
fn half(wire: &'static dyn Wire, asked: &RecordedRequest, said: &FakeReply, end: End) -> Response {
    let (kind, text) = if asked.streamed {
        (wire.stream_type(), wire.frames(said).concat())
    } else {
        ("application/json", wire.whole(said).to_string())
    };
    let middle = (text.len() / 2..text.len())
        .find(|at| text.is_char_boundary(*at))
        .unwrap_or_default();
    let first: BodyStream = Box::pin(stream::iter([Ok(Bytes::from(text[..middle].to_owned()))]));
    // The pause lets the first half be flushed.
    let cut = stream::once(async {
        tokio::time::sleep(FLUSHED_WITHIN).await;
        Err(io::Error::new(io::ErrorKind::ConnectionReset, "cut"))
    });
    let body: BodyStream = match end {
        End::Proper => first,
        End::Cut => Box::pin(first.chain(cut)),
        End::Stall => Box::pin(first.chain(stream::pending())),
    };
    typed(kind, Body::from_stream(body))
}

fn paced(wire: &'static dyn Wire, events: &[Value], pause: Duration) -> Response {
    let frames: Vec<_> = events.iter().map(|event| wire.frame(event)).collect();
    let chunks = stream::iter(frames).then(move |frame| async move {
        if !pause.is_zero() {
            tokio::time::sleep(pause).await;
        }
        Ok::<_, io::Error>(Bytes::from(frame))
    });
    typed(wire.stream_type(), Body::from_stream(chunks))
}

fn endless(wire: &'static dyn Wire, asked: &RecordedRequest, mut said: FakeReply) -> Response {
    if !asked.streamed {
        said.text = "and ".repeat(ENDLESS_BYTES / 4);
        return good(wire, asked, &said);
    }
    said.text = "and on ".repeat(64);
    // Repeat the middle frames forever, and never send the end markers.
    let frames = wire.frames(&said);
    let first = frames.len() / 3;
    let last = frames.len() * 2 / 3;
    let middle: String = frames[first..last].concat();
    let opening: String = frames[..first].concat();
    let chunks = stream::iter([Ok::<_, io::Error>(Bytes::from(opening))])
        .chain(stream::repeat_with(move || Ok(Bytes::from(middle.clone()))));
    typed(wire.stream_type(), Body::from_stream(chunks))
}

fn whole(text: String) -> Body {
    Body::from(text)
}

fn typed(kind: &'static str, body: Body) -> Response {
    ([(header::CONTENT_TYPE, kind)], body).into_response()
}

/// A list of models, in Gemini's format.
pub(crate) fn gemini_models(names: &[String]) -> Value {
    let models = names.iter().map(|name| {
        json!({"name": format!("models/{name}"), "supportedGenerationMethods": ["generateContent"]})
    });
    json!({"models": models.collect::<Vec<_>>()})
}

/// The list of models, in Ollama's format.
pub(crate) fn ollama_models() -> Value {
    json!({"models": [{"name": "fake:latest", "model": "fake:latest"}]})
}

/// The list of models, in OpenAI's format.
pub(crate) fn models() -> Value {
    json!({"object": "list", "data": [
        {"id": "fake", "object": "model", "created": 0, "owned_by": "parlor"},
    ]})
}
