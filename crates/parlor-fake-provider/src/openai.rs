//! OpenAI's chat completions.

use serde_json::{Value, json};

use crate::tools;
use crate::wire::{FakeReply, Question, Wire, event, last_of, text_at};

pub(crate) struct OpenAi;

impl Wire for OpenAi {
    fn question(&self, body: &Value) -> Question {
        let messages = body.get("messages");
        Question {
            model: text_at(body, "/model"),
            system: last_of(messages, "system"),
            user: last_of(messages, "user"),
            schema: body.pointer("/response_format/json_schema/schema").cloned(),
            streamed: body["stream"] == true,
        }
    }

    fn whole(&self, said: &FakeReply) -> Value {
        let (content, refusal) = if said.refused {
            (Value::Null, json!("I can't help with that."))
        } else {
            (json!(said.text), Value::Null)
        };
        json!({
            "id": "chatcmpl-fake", "object": "chat.completion", "created": 0, "model": said.model,
            "choices": [{
                "index": 0,
                "message": {"role": "assistant", "content": content, "refusal": refusal,
                    "tool_calls": tools::openai_calls(said)},
                "logprobs": null,
                "finish_reason": stop(said),
            }],
            "usage": usage(said),
        })
    }

    fn frames(&self, said: &FakeReply) -> Vec<String> {
        let chunk = |delta: Value, finish: Value| {
            event(&json!({
                "id": "chatcmpl-fake", "object": "chat.completion.chunk", "created": 0,
                "model": said.model,
                "choices": [{"index": 0, "delta": delta, "finish_reason": finish}],
            }))
        };
        let mut frames = vec![chunk(
            json!({"role": "assistant", "content": ""}),
            Value::Null,
        )];
        frames.extend(
            said.pieces()
                .map(|piece| chunk(json!({"content": piece}), Value::Null)),
        );
        frames.extend(tools::openai_deltas(said).map(|delta| chunk(delta, Value::Null)));
        frames.push(chunk(json!({}), json!(stop(said))));
        frames.push(event(&json!({
            "id": "chatcmpl-fake", "object": "chat.completion.chunk", "created": 0,
            "model": said.model, "choices": [], "usage": usage(said),
        })));
        frames.push("data: [DONE]\n\n".to_owned());
        frames
    }

    fn error(&self, status: u16) -> Value {
        let (kind, code) = match status {
            401 => ("invalid_request_error", json!("invalid_api_key")),
            404 => ("invalid_request_error", json!("model_not_found")),
            429 => ("requests", json!("rate_limit_exceeded")),
            400 => ("invalid_request_error", json!("context_length_exceeded")),
            _ => ("server_error", Value::Null),
        };
        json!({"error": {
            "message": format!("Incorrect request, key ({}) or time", super::FAKE_KEY),
            "type": kind, "param": null, "code": code,
        }})
    }
}

fn stop(said: &FakeReply) -> &'static str {
    match (said.refused, said.out_of_tokens) {
        (true, _) => "content_filter",
        (false, true) => "length",
        (false, false) if said.calls.is_empty() => "stop",
        (false, false) => "tool_calls",
    }
}

fn usage(said: &FakeReply) -> Value {
    json!({
        "prompt_tokens": said.tokens_in, "completion_tokens": said.tokens_out + said.thought,
        "completion_tokens_details": {"reasoning_tokens": said.thought},
        "total_tokens": said.tokens_in + said.tokens_out + said.thought,
    })
}
