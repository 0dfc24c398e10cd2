//! Anthropic's Messages API.

use serde_json::{Value, json};

use crate::tools;
use crate::wire::{FakeReply, Question, Wire, content, last_of, text_at};

pub(crate) struct Anthropic;

impl Wire for Anthropic {
    fn question(&self, body: &Value) -> Question {
        Question {
            model: text_at(body, "/model"),
            system: content(body.get("system")),
            user: last_of(body.get("messages"), "user"),
            schema: body.pointer("/output_config/format/schema").cloned(),
            streamed: body["stream"] == true,
        }
    }

    fn whole(&self, said: &FakeReply) -> Value {
        let has_text = !said.refused && !said.text.is_empty();
        let text = has_text.then(|| json!({"type": "text", "text": said.text}));
        let blocks = Vec::from_iter(text.into_iter().chain(tools::anthropic_blocks(said)));
        json!({
            "id": "msg_fake", "type": "message", "role": "assistant", "model": said.model,
            "content": blocks, "stop_reason": stop(said), "stop_sequence": null,
            "usage": usage(said),
        })
    }

    fn frames(&self, said: &FakeReply) -> Vec<String> {
        let mut frames = vec![
            named(&json!({"type": "message_start", "message": {
                "id": "msg_fake", "type": "message", "role": "assistant", "model": said.model,
                "content": [], "stop_reason": null, "stop_sequence": null,
                "usage": {"input_tokens": said.tokens_in, "output_tokens": 1},
            }})),
            named(&json!({"type": "content_block_start", "index": 0,
                "content_block": {"type": "text", "text": ""}})),
            named(&json!({"type": "ping"})),
        ];
        if !said.refused {
            frames.extend(said.pieces().map(|piece| {
                named(&json!({"type": "content_block_delta", "index": 0,
                    "delta": {"type": "text_delta", "text": piece}}))
            }));
        }
        frames.push(named(&json!({"type": "content_block_stop", "index": 0})));
        frames.extend(tools::anthropic_events(said).iter().map(named));
        frames.push(named(&json!({"type": "message_delta",
            "delta": {"stop_reason": stop(said), "stop_sequence": null},
            "usage": usage(said)})));
        frames.push(named(&json!({"type": "message_stop"})));
        frames
    }

    fn frame(&self, data: &Value) -> String {
        named(data)
    }

    fn error(&self, status: u16) -> Value {
        let kind = match status {
            400 => "invalid_request_error",
            401 => "authentication_error",
            404 => "not_found_error",
            413 => "request_too_large",
            429 => "rate_limit_error",
            529 => "overloaded_error",
            _ => "api_error",
        };
        json!({"type": "error", "error": {"type": kind, "message": "It failed."}})
    }
}

fn stop(said: &FakeReply) -> &'static str {
    match (said.refused, said.out_of_tokens) {
        (true, _) => "refusal",
        (false, true) => "max_tokens",
        (false, false) if said.calls.is_empty() => "end_turn",
        (false, false) => "tool_use",
    }
}

fn usage(said: &FakeReply) -> Value {
    json!({
        "input_tokens": said.tokens_in, "output_tokens": said.tokens_out + said.thought,
        "output_tokens_details": {"thinking_tokens": said.thought},
    })
}

/// An event named after its data's `type`.
fn named(data: &Value) -> String {
    format!("event: {}\ndata: {data}\n\n", text_at(data, "/type"))
}
