//! The documented formats of a response: whole, and as events.

use crate::api::v1::call_id;
use crate::api::v1::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use crate::problem::Problem;
use axum::http::StatusCode;
use bytes::Bytes;
use parlor_model::Sampling;
use parlor_services::completion::AnswerEnding;
use serde_json::{Map, Value, json};

/// The request fields that a response echoes.
#[derive(Debug)]
pub(super) struct RequestEcho {
    pub(super) instructions: Option<String>,
    pub(super) metadata: Map<String, Value>,
    pub(super) sampling: Sampling,
    pub(super) tools: Vec<Value>,
    pub(super) tool_choice: Option<Value>,
    pub(super) parallel_calls: Option<bool>,
    pub(super) format: Option<Value>,
}

/// Formats a response, and counts the events sent for it.
#[derive(Debug)]
pub(super) struct ResponseEvents {
    header: AnswerHeader,
    echo: RequestEcho,
    events_sent: usize,
    /// Whether the events that begin the message have been sent. An answer that has only tool calls
    /// has no message.
    has_message: bool,
}

impl ResponseEvents {
    pub(super) fn new(header: AnswerHeader, echo: RequestEcho) -> Self {
        Self {
            header,
            echo,
            events_sent: 0,
            has_message: false,
        }
    }

    /// The response object with this status and output. Most fields echo the request, or have the value of an unused
    /// feature.
    fn response(&self, status: &str, output: Value) -> Value {
        json!({
            "id": format!("resp_{}", self.header.id.simple()),
            "object": "response",
            "created_at": self.header.created,
            "status": status,
            "error": null,
            "incomplete_details": null,
            "instructions": self.echo.instructions,
            "max_output_tokens": self.echo.sampling.reply_tokens_max,
            "metadata": self.echo.metadata,
            "model": self.header.model,
            "output": output,
            "parallel_tool_calls": self.echo.parallel_calls.unwrap_or(true),
            "previous_response_id": null,
            "reasoning": { "effort": null, "summary": null },
            "store": false,
            "temperature": self.echo.sampling.temperature,
            "text": { "format": self.echo.format.as_ref().unwrap_or(&json!({ "type": "text" })) },
            "tool_choice": self.echo.tool_choice.as_ref().unwrap_or(&json!("auto")),
            "tools": self.echo.tools,
            "top_p": self.echo.sampling.top_p,
            "truncation": "auto",
            "usage": null,
        })
    }

    fn message_id(&self) -> String {
        format!("msg_{}", self.header.id.simple())
    }

    /// The message, which is the first item of the response's output.
    fn message(&self, status: &str, text: Option<&str>) -> Value {
        let content: Vec<_> = text.into_iter().map(text_part).collect();
        json!({
            "id": self.message_id(),
            "type": "message",
            "status": status,
            "role": "assistant",
            "content": content,
        })
    }

    /// An event about a part of the message.
    fn part_event(&mut self, kind: &str, field: &str, value: Value) -> Bytes {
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
        event["sequence_number"] = json!(self.events_sent);
        self.events_sent += 1;
        Bytes::from(format!("event: {kind}\ndata: {event}\n\n"))
    }

    fn item_event(&mut self, kind: &str, index: usize, item: &Value) -> Bytes {
        self.event(kind, json!({ "output_index": index, "item": item }))
    }

    /// The events that begin the message, unless they have been sent.
    fn begin_message(&mut self) -> Vec<Bytes> {
        if self.has_message {
            return Vec::new();
        }
        self.has_message = true;

        let message = self.message("in_progress", None);
        vec![
            self.item_event("response.output_item.added", 0, &message),
            self.part_event("response.content_part.added", "part", text_part("")),
        ]
    }

    fn calls(&self, end: &FinalAnswer<'_>) -> Vec<Value> {
        let calls = end.answer.calls.iter().enumerate().map(|(index, call)| {
            json!({
                "id": format!("fc_{}_{index}", self.header.id.simple()),
                "type": "function_call",
                "status": status(end),
                "call_id": call_id::encode(call, self.header.id, index),
                "name": call.name,
                "arguments": call.arguments,
            })
        });
        calls.collect()
    }

    /// The events of the call that is item `index` of the output.
    fn call_events(&mut self, index: usize, call: &Value) -> [Bytes; 4] {
        let mut begun = call.clone();
        begun["status"] = json!("in_progress");
        begun["arguments"] = json!("");
        let id = &call["id"];
        let arguments = &call["arguments"];
        let delta = json!({ "item_id": id, "output_index": index, "delta": arguments });
        let done = json!({
            "item_id": id, "output_index": index, "name": call["name"], "arguments": arguments,
        });
        [
            self.item_event("response.output_item.added", index, &begun),
            self.event("response.function_call_arguments.delta", delta),
            self.event("response.function_call_arguments.done", done),
            self.item_event("response.output_item.done", index, call),
        ]
    }
}

impl AnswerFormat for ResponseEvents {
    fn whole(&self, end: &FinalAnswer<'_>) -> Value {
        let status = status(end);
        let message = has_message(end).then(|| self.message(status, Some(end.text)));
        let output = message.into_iter().chain(self.calls(end));
        let mut response = self.response(status, output.collect());
        response["incomplete_details"] = match end.ending() {
            AnswerEnding::Complete => Value::Null,
            AnswerEnding::Cut => json!({ "reason": "max_output_tokens" }),
            AnswerEnding::Filtered => json!({ "reason": "content_filter" }),
        };
        let tokens = end.tokens();
        response["usage"] = json!({
            "input_tokens": tokens.input,
            "input_tokens_details": {
                "cached_tokens": tokens.cached,
                "cache_write_tokens": tokens.cache_written,
            },
            "output_tokens": tokens.output,
            "output_tokens_details": { "reasoning_tokens": tokens.reasoning },
            "total_tokens": tokens.total(),
        });
        end.add_own_fields(&mut response);
        response
    }

    fn first(&mut self) -> Vec<Bytes> {
        let begun = json!({ "response": self.response("in_progress", json!([])) });
        vec![
            self.event("response.created", begun.clone()),
            self.event("response.in_progress", begun),
        ]
    }

    fn words(&mut self, text: &str) -> Vec<Bytes> {
        let mut frames = self.begin_message();
        frames.push(self.part_event("response.output_text.delta", "delta", json!(text)));
        frames
    }

    fn last(&mut self, end: &FinalAnswer<'_>) -> Vec<Bytes> {
        let status = status(end);
        let mut frames = Vec::new();
        if has_message(end) {
            let message = self.message(status, Some(end.text));
            frames = self.begin_message();
            frames.extend([
                self.part_event("response.output_text.done", "text", json!(end.text)),
                self.part_event("response.content_part.done", "part", text_part(end.text)),
                self.item_event("response.output_item.done", 0, &message),
            ]);
        }
        // The calls follow the message in the output, if there is one.
        let first_call_index = usize::from(self.has_message);
        for (index, call) in (first_call_index..).zip(self.calls(end)) {
            frames.extend(self.call_events(index, &call));
        }
        let response = json!({ "response": self.whole(end) });
        frames.push(self.event(&format!("response.{status}"), response));
        frames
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

fn status(end: &FinalAnswer<'_>) -> &'static str {
    match end.ending() {
        AnswerEnding::Complete => "completed",
        AnswerEnding::Cut | AnswerEnding::Filtered => "incomplete",
    }
}

fn has_message(end: &FinalAnswer<'_>) -> bool {
    !end.text.is_empty() || end.answer.calls.is_empty()
}

/// Wraps text as a content part of a message.
fn text_part(text: &str) -> Value {
    json!({ "type": "output_text", "text": text, "annotations": [], "logprobs": [] })
}
