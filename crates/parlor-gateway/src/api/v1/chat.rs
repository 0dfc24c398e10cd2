//! `POST /v1/chat/completions`: the next line of a chat, whole or in chunks.

use super::access::Caller;
use super::answer::answer;
use super::cut::FinishReason;
use super::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use super::request::TalkRequest;
use super::{OpenAiState, error};
use crate::extract::read_body;
use crate::problem::Problem;
use axum::extract::{Request, State};
use axum::response::Response;
use bytes::Bytes;
use serde_json::{Value, json};

/// Identifies this program to clients.
const FINGERPRINT: &str = concat!("parlor-", env!("CARGO_PKG_VERSION"));

pub(super) async fn complete(
    State(state): State<OpenAiState>,
    Caller(viewer): Caller,
    request: Request,
) -> Result<Response, Problem> {
    let body = read_body(request, state.app.limits.body_bytes_max).await?;
    let talk = TalkRequest::of_chat(&body)?;
    let with_usage = talk.usage_in_stream;
    let chunks = |header| Chunks { header, with_usage };
    answer(&state, &viewer, talk, chunks).await
}

/// Formats the chunks of one answer, with the fields they all share.
#[derive(Debug, Clone)]
struct Chunks {
    header: AnswerHeader,
    /// Every chunk has a `usage` field, which is null until the usage is known.
    with_usage: bool,
}

impl Chunks {
    fn object(&self, object: &str, choices: Value) -> Value {
        json!({
            "id": format!("chatcmpl-{}", self.header.id.simple()),
            "object": object,
            "created": self.header.created,
            "model": self.header.model,
            "system_fingerprint": FINGERPRINT,
            "choices": choices,
        })
    }

    fn chunk(&self, delta: Value, finish: Option<FinishReason>, fallback: bool) -> Bytes {
        let choices = json!([{
            "index": 0,
            "delta": delta,
            "logprobs": null,
            "finish_reason": finish.map(FinishReason::name),
        }]);
        let mut chunk = self.object("chat.completion.chunk", choices);
        if self.with_usage {
            chunk["usage"] = Value::Null;
        }
        if fallback {
            chunk["fallback"] = json!(true);
        }
        frame(&chunk)
    }
}

impl AnswerFormat for Chunks {
    /// `fallback` is our own extension, present only when true.
    fn whole(&self, end: &FinalAnswer<'_>) -> Value {
        let choices = json!([{
            "index": 0,
            "message": { "role": "assistant", "content": end.text, "refusal": null },
            "logprobs": null,
            "finish_reason": end.finish.name(),
        }]);
        let mut whole = self.object("chat.completion", choices);
        whole["usage"] = usage(end);
        if end.fallback {
            whole["fallback"] = json!(true);
        }
        whole
    }

    fn first(&mut self) -> Vec<Bytes> {
        let delta = json!({ "role": "assistant", "content": "", "refusal": null });
        vec![self.chunk(delta, None, false)]
    }

    fn words(&mut self, text: &str) -> Bytes {
        self.chunk(json!({ "content": text }), None, false)
    }

    fn last(&mut self, end: &FinalAnswer<'_>) -> Vec<Bytes> {
        let mut frames = vec![self.chunk(json!({}), Some(end.finish), end.fallback)];
        if self.with_usage {
            let mut chunk = self.object("chat.completion.chunk", json!([]));
            chunk["usage"] = usage(end);
            frames.push(frame(&chunk));
        }
        frames.push(done());
        frames
    }

    fn failed(&mut self, _: &str, problem: &Problem) -> Vec<Bytes> {
        vec![frame(&error(problem)), done()]
    }
}

/// The approximate token usage.
fn usage(end: &FinalAnswer<'_>) -> Value {
    let tokens_out = end.tokens_out();
    json!({
        "prompt_tokens": end.tokens_in,
        "completion_tokens": tokens_out,
        "total_tokens": end.tokens_in + tokens_out,
    })
}

fn done() -> Bytes {
    Bytes::from_static(b"data: [DONE]\n\n")
}

/// One server-sent event.
fn frame(data: &Value) -> Bytes {
    Bytes::from(format!("data: {data}\n\n"))
}
