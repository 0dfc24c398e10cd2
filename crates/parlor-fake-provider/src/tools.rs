//! Calls of tools in a reply, as each provider documents them.

use crate::wire::FakeReply;
use parlor_model::generation::client::ToolCall;
use serde_json::{Value, json};

fn arguments(call: &ToolCall) -> Value {
    serde_json::from_str(&call.arguments).unwrap_or_default()
}

/// Arguments are streamed in pieces that are no JSON by themselves.
fn pieces(call: &ToolCall) -> impl Iterator<Item = &str> {
    call.arguments.split_inclusive(':')
}

fn openai_call(call: &ToolCall, arguments: &str) -> Value {
    json!({"id": call.id, "type": "function", "function": {"name": call.name, "arguments": arguments}})
}

pub(crate) fn openai_calls(said: &FakeReply) -> Option<Vec<Value>> {
    let calls = said
        .calls
        .iter()
        .map(|call| openai_call(call, &call.arguments));
    (!said.calls.is_empty()).then(|| calls.collect())
}

pub(crate) fn openai_deltas(said: &FakeReply) -> impl Iterator<Item = Value> {
    said.calls.iter().enumerate().flat_map(|(index, call)| {
        let rest = pieces(call).map(|piece| json!({"function": {"arguments": piece}}));
        let all = [openai_call(call, "")].into_iter().chain(rest);
        all.map(move |mut piece| {
            piece["index"] = json!(index);
            json!({"tool_calls": [piece]})
        })
    })
}

fn anthropic_block(call: &ToolCall, input: &Value) -> Value {
    json!({"type": "tool_use", "id": call.id, "name": call.name, "input": input})
}

pub(crate) fn anthropic_blocks(said: &FakeReply) -> impl Iterator<Item = Value> {
    let calls = said.calls.iter();
    calls.map(|call| anthropic_block(call, &arguments(call)))
}

/// The blocks that follow that of the text.
pub(crate) fn anthropic_events(said: &FakeReply) -> Vec<Value> {
    let mut events = Vec::new();
    for (index, call) in (1..).zip(&said.calls) {
        let block = anthropic_block(call, &json!({}));
        events.push(json!({"type": "content_block_start", "index": index, "content_block": block}));
        events.extend(pieces(call).map(|piece| {
            json!({"type": "content_block_delta", "index": index,
                "delta": {"type": "input_json_delta", "partial_json": piece}})
        }));
        events.push(json!({"type": "content_block_stop", "index": index}));
    }
    events
}

/// Gemini's calls have no ids.
pub(crate) fn gemini_parts(said: &FakeReply) -> impl Iterator<Item = Value> {
    said.calls.iter().map(|call| {
        let mut part = json!({"functionCall": {"name": call.name, "args": arguments(call)}});
        if let Some(signature) = &call.signature {
            part["thoughtSignature"] = json!(signature);
        }
        part
    })
}

/// Nor have Ollama's.
pub(crate) fn ollama_calls(said: &FakeReply) -> Value {
    let call =
        |call: &ToolCall| json!({"function": {"name": call.name, "arguments": arguments(call)}});
    said.calls.iter().map(call).collect()
}
