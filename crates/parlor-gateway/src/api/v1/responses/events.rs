//! The documented formats of a response: whole, and as events.

use crate::api::v1::cut::FinishReason;
use crate::api::v1::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use crate::problem::Problem;
use axum::http::StatusCode;
use bytes::Bytes;
use serde_json::{Map, Value, json};

/// The request fields that a response echoes.
#[derive(Debug)]
pub(super) struct RequestEcho {
    pub(super) instructions: Option<String>,
    pub(super) metadata: Map<String, Value>,
    pub(super) temperature: Option<f64>,
    pub(super) tokens_max: Option<usize>,
}

/// Formats a response, and counts the events sent for it.
#[derive(Debug)]
pub(super) struct ResponseEvents {
    header: AnswerHeader,
    echo: RequestEcho,
    sent: usize,
}

impl ResponseEvents {
    pub(super) fn new(header: AnswerHeader, echo: RequestEcho) -> Self {
        Self {
            header,
            echo,
            sent: 0,
        }
    }

    fn response(&self, status: &str, output: Value) -> Value {
        json!({
            "id": format!("resp_{}", self.header.id.simple()),
            "object": "response",
            "created_at": self.header.created,
            "status": status,
            "error": null,
            "incomplete_details": null,
            "instructions": self.echo.instructions,
            "max_output_tokens": self.echo.tokens_max,
            "metadata": self.echo.metadata,
            "model": self.header.model,
            "output": output,
            "parallel_tool_calls": true,
            "previous_response_id": null,
            "reasoning": { "effort": null, "summary": null },
            "store": false,
            "temperature": self.echo.temperature,
            "text": { "format": { "type": "text" } },
            "tool_choice": "auto",
            "tools": [],
            "top_p": null,
            "truncation": "auto",
            "usage": null,
        })
    }

    fn message_id(&self) -> String {
        format!("msg_{}", self.header.id.simple())
    }

    /// The message, which is the only item in the response's output.
    fn message(&self, status: &str, text: Option<&str>) -> Value {
        let content: Vec<_> = text.into_iter().map(part).collect();
        json!({
            "id": self.message_id(),
            "type": "message",
            "status": status,
            "role": "assistant",
            "content": content,
        })
    }

    /// An event about a part of the message.
    fn of_part(&mut self, kind: &str, field: &str, value: Value) -> Bytes {
        let mut event = json!({
            "item_id": self.message_id(),
            "output_index": 0,
            "content_index": 0,
        });
        event[field] = value;
        if field != "part" {
            event["logprobs"] = json!([]);
        }
        self.event(kind, event)
    }

    fn event(&mut self, kind: &str, mut event: Value) -> Bytes {
        event["type"] = json!(kind);
        event["sequence_number"] = json!(self.sent);
        self.sent += 1;
        Bytes::from(format!("event: {kind}\ndata: {event}\n\n"))
    }

    fn of_item(&mut self, kind: &str, item: &Value) -> Bytes {
        self.event(kind, json!({ "output_index": 0, "item": item }))
    }
}

impl AnswerFormat for ResponseEvents {
    fn whole(&self, end: &FinalAnswer<'_>) -> Value {
        let status = status(end.finish);
        let mut response = self.response(status, json!([self.message(status, Some(end.text))]));
        if end.finish == FinishReason::Length {
            response["incomplete_details"] = json!({ "reason": "max_output_tokens" });
        }
        let tokens_out = end.tokens_out();
        response["usage"] = json!({
            "input_tokens": end.tokens_in,
            "input_tokens_details": { "cached_tokens": 0 },
            "output_tokens": tokens_out,
            "output_tokens_details": { "reasoning_tokens": 0 },
            "total_tokens": end.tokens_in + tokens_out,
        });
        if end.fallback {
            response["fallback"] = json!(true);
        }
        response
    }

    fn first(&mut self) -> Vec<Bytes> {
        let begun = json!({ "response": self.response("in_progress", json!([])) });
        let message = self.message("in_progress", None);
        vec![
            self.event("response.created", begun.clone()),
            self.event("response.in_progress", begun),
            self.of_item("response.output_item.added", &message),
            self.of_part("response.content_part.added", "part", part("")),
        ]
    }

    fn words(&mut self, text: &str) -> Bytes {
        self.of_part("response.output_text.delta", "delta", json!(text))
    }

    fn last(&mut self, end: &FinalAnswer<'_>) -> Vec<Bytes> {
        let status = status(end.finish);
        let message = self.message(status, Some(end.text));
        let response = json!({ "response": self.whole(end) });
        vec![
            self.of_part("response.output_text.done", "text", json!(end.text)),
            self.of_part("response.content_part.done", "part", part(end.text)),
            self.of_item("response.output_item.done", &message),
            self.event(&format!("response.{status}"), response),
        ]
    }

    fn failed(&mut self, shown: &str, problem: &Problem) -> Vec<Bytes> {
        let code = match problem.status() {
            StatusCode::TOO_MANY_REQUESTS => "rate_limit_exceeded",
            _ => "server_error",
        };
        let message = self.message("incomplete", Some(shown));
        let mut response = self.response("failed", json!([message]));
        response["error"] = json!({ "code": code, "message": problem.detail() });
        vec![self.event("response.failed", json!({ "response": response }))]
    }
}

fn status(finish: FinishReason) -> &'static str {
    match finish {
        FinishReason::Stop => "completed",
        FinishReason::Length => "incomplete",
    }
}

/// Wraps text as a content part of a message.
fn part(text: &str) -> Value {
    json!({ "type": "output_text", "text": text, "annotations": [], "logprobs": [] })
}
