//! `POST /v1/chat/completions`: the next line of a chat, whole or in chunks.

use std::sync::OnceLock;

use super::access::Caller;
use super::answer::answer;
use super::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use super::request::TalkRequest;
use super::{OpenAiState, body_of, call_id, error_json};
use crate::problem::Problem;
use axum::extract::{Request, State};
use axum::response::Response;
use bytes::Bytes;
use parlor_services::completion::AnswerEnding;
use serde_json::{Value, json};

/// Identifies this program to clients.
const FINGERPRINT: &str = concat!("parlor-", env!("CARGO_PKG_VERSION"));

pub(super) async fn complete(
    State(state): State<OpenAiState>,
    caller: Caller,
    request: Request,
) -> Result<Response, Problem> {
    let body = body_of(request, &state).await?;
    let talk = TalkRequest::of_chat(&body)?;
    let with_usage = talk.usage_in_stream;
    answer(&state, &caller, talk, |header| Chunks {
        header,
        with_usage,
        around_words: OnceLock::new(),
    })
    .await
}

/// Formats the chunks of one answer, with the fields they all share.
#[derive(Debug, Clone)]
struct Chunks {
    header: AnswerHeader,
    /// Every chunk has a `usage` field, which is null until the usage is known.
    with_usage: bool,
    /// What stands before and after the words in a chunk, which is the same for all of an answer.
    around_words: OnceLock<(String, String)>,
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

    fn chunk(&self, delta: Value, finish_reason: Option<&str>) -> Value {
        let mut choice = json!({ "index": 0, "logprobs": null, "finish_reason": finish_reason });
        choice["delta"] = delta;
        let mut chunk = self.object("chat.completion.chunk", Value::Array(vec![choice]));
        if self.with_usage {
            chunk["usage"] = Value::Null;
        }
        chunk
    }

    fn calls(&self, end: &FinalAnswer<'_>) -> Vec<Value> {
        let calls = end.answer.calls.iter().enumerate().map(|(index, call)| {
            json!({
                "id": call_id::encode(call, self.header.id, index),
                "type": "function",
                "function": { "name": call.name, "arguments": call.arguments },
            })
        });
        calls.collect()
    }
}

impl AnswerFormat for Chunks {
    fn whole(&self, end: &FinalAnswer<'_>) -> Value {
        let calls = self.calls(end);
        // An answer that consists only of tool calls has `null` as its content.
        let is_only_calls = end.text.is_empty() && !calls.is_empty();
        let content = if is_only_calls { None } else { Some(end.text) };
        let mut message = json!({ "role": "assistant", "content": content, "refusal": null });
        if !calls.is_empty() {
            message["tool_calls"] = calls.into();
        }
        let choices = json!([{
            "index": 0,
            "message": message,
            "logprobs": null,
            "finish_reason": finish_reason(end),
        }]);
        let mut whole = self.object("chat.completion", choices);
        whole["usage"] = usage(end);
        end.add_own_fields(&mut whole);
        whole
    }

    fn first(&mut self) -> Vec<Bytes> {
        let delta = json!({ "role": "assistant", "content": "", "refusal": null });
        vec![frame(&self.chunk(delta, None))]
    }

    fn words(&mut self, text: &str) -> Vec<Bytes> {
        // A chunk with empty words is serialized once, and each piece of text is spliced into it.
        let (before, after) = self.around_words.get_or_init(|| {
            let mut before = self.chunk(json!({ "content": "" }), None).to_string();
            // Only fields without text follow the words, so these are the last empty string.
            let quotes_at = before.rfind("\"\"").expect("the chunk has empty words");
            let after = before.split_off(quotes_at + 2);
            before.truncate(quotes_at);
            (before, after)
        });
        vec![format!("data: {before}{}{after}\n\n", Value::from(text)).into()]
    }

    fn last(&mut self, end: &FinalAnswer<'_>) -> Vec<Bytes> {
        let mut frames = Vec::new();
        for (index, mut call) in self.calls(end).into_iter().enumerate() {
            call["index"] = json!(index);
            frames.push(frame(&self.chunk(json!({ "tool_calls": [call] }), None)));
        }
        let mut finish = self.chunk(json!({}), Some(finish_reason(end)));
        end.add_own_fields(&mut finish);
        frames.push(frame(&finish));
        if self.with_usage {
            let mut chunk = self.object("chat.completion.chunk", json!([]));
            chunk["usage"] = usage(end);
            frames.push(frame(&chunk));
        }
        frames.push(done_frame());
        frames
    }

    fn failed(&mut self, _: &str, problem: &Problem) -> Vec<Bytes> {
        vec![frame(&error_json(problem)), done_frame()]
    }
}

fn finish_reason(end: &FinalAnswer<'_>) -> &'static str {
    match end.ending() {
        AnswerEnding::Complete if end.answer.calls.is_empty() => "stop",
        AnswerEnding::Complete => "tool_calls",
        AnswerEnding::Cut => "length",
        AnswerEnding::Filtered => "content_filter",
    }
}

fn usage(end: &FinalAnswer<'_>) -> Value {
    let tokens = end.tokens();
    json!({
        "prompt_tokens": tokens.input,
        "completion_tokens": tokens.output,
        "total_tokens": tokens.total(),
        "prompt_tokens_details": { "cached_tokens": tokens.cached },
        "completion_tokens_details": { "reasoning_tokens": tokens.reasoning },
    })
}

fn done_frame() -> Bytes {
    Bytes::from_static(b"data: [DONE]\n\n")
}

/// One server-sent event.
fn frame(data: &Value) -> Bytes {
    Bytes::from(format!("data: {data}\n\n"))
}
