//! Earlier calls and their results in a request.

use super::reasoning::CallReasoning;
use crate::model::{ModelError, ModelRequest, PromptTurn, TurnRole};
use crate::spec::Provider;
use genai::chat::{ChatMessage, ContentPart, MessageContent, ToolResponse};
use parlor_model::generation::client::{ToolCall, ToolUse};
use serde_json::{Value, json};

/// Converts a turn with tool calls, and their results, to the library's types.
pub(crate) fn library_messages(turn: &PromptTurn, provider: Provider) -> [ChatMessage; 2] {
    let calls = turn.uses.iter().map(|ToolUse { call, .. }| {
        // Only Gemini's own signature is passed on, and not the reasoning that Parlor has packed into that field.
        let is_gemini_signature = provider == Provider::Gemini && CallReasoning::of(call).is_none();
        let signature = if is_gemini_signature {
            call.signature.clone()
        } else {
            None
        };
        ContentPart::ToolCall(genai::chat::ToolCall {
            call_id: call_id(call, provider),
            fn_name: call.name.clone(),
            fn_arguments: arguments(call),
            thought_signatures: signature.map(|signature| vec![signature]),
        })
    });
    let results = turn.uses.iter().map(|ToolUse { call, result }| {
        let result = ToolResponse::new(call_id(call, provider), result);
        ContentPart::ToolResponse(result.with_fn_name(&call.name))
    });

    let parts: Vec<_> = words(turn)
        .map(|text| ContentPart::Text(text.to_owned()))
        .into_iter()
        .chain(calls)
        .collect();
    [
        ChatMessage::assistant(MessageContent::from_parts(parts)),
        ChatMessage::tool(MessageContent::from_parts(Vec::from_iter(results))),
    ]
}

/// True if a call carries reasoning, which the library would drop.
pub(crate) fn has_reasoning(turns: &[PromptTurn]) -> bool {
    turns.iter().flat_map(reasoning_of).next().is_some()
}

/// Removes the signed reasoning of the calls before the latest line. Their prompt has changed since, because Parlor's
/// note has moved to that line, and the provider doesn't need the reasoning of a finished turn.
pub(crate) fn remove_finished_reasoning(turns: &mut [PromptTurn]) {
    let latest_line = turns.iter().rposition(|turn| turn.role == TurnRole::User);
    remove_signed(&mut turns[..latest_line.unwrap_or(0)]);
}

/// Returns the request without any signed reasoning, if `error` rejects a signature that it has. The prompt can change
/// even between a call and its result, as when a long result pushes old lines out.
pub(crate) fn without_rejected_reasoning(
    failed: &ModelRequest,
    error: &ModelError,
) -> Option<ModelRequest> {
    let message = error.provider_said.as_deref()?;
    if !message.to_lowercase().contains("signature") {
        return None;
    }

    let mut request = failed.clone();
    remove_signed(&mut request.turns);
    (request.turns != failed.turns).then_some(request)
}

fn remove_signed(turns: &mut [PromptTurn]) {
    for tool_use in turns.iter_mut().flat_map(|turn| &mut turn.uses) {
        CallReasoning::remove_signed(&mut tool_use.call);
    }
}

fn reasoning_of(turn: &PromptTurn) -> impl Iterator<Item = CallReasoning> {
    turn.uses
        .iter()
        .filter_map(|tool_use| CallReasoning::of(&tool_use.call))
}

/// A turn with calls, and its results, for requests whose messages the library can't write.
pub(crate) fn raw_messages(turn: &PromptTurn, provider: Provider) -> Vec<Value> {
    if provider == Provider::Anthropic {
        return anthropic_messages(turn);
    }

    let is_ollama = provider == Provider::Ollama;
    let calls = turn.uses.iter().map(|ToolUse { call, .. }| {
        let mut function = json!({ "name": call.name, "arguments": arguments(call) });
        // Ollama takes the arguments as an object, and OpenAI as JSON in a string.
        if !is_ollama {
            function["arguments"] = function["arguments"].to_string().into();
        }
        let mut entry = json!({ "id": call.id, "type": "function", "function": function });
        if let Some(extra) = CallReasoning::of(call).and_then(|reasoning| reasoning.extra) {
            entry["extra_content"] = extra;
        }
        entry
    });

    let calls = Vec::from_iter(calls);
    let mut assistant_message =
        json!({ "role": "assistant", "content": turn.text, "tool_calls": calls });
    for reasoning in reasoning_of(turn) {
        reasoning.add_to(&mut assistant_message);
    }

    let results = turn.uses.iter().map(|ToolUse { call, result }| {
        let mut message = json!({ "role": "tool", "tool_call_id": call.id, "content": result });
        if is_ollama {
            message["tool_name"] = json!(call.name);
        }
        message
    });
    [assistant_message].into_iter().chain(results).collect()
}

fn anthropic_messages(turn: &PromptTurn) -> Vec<Value> {
    let calls = turn.uses.iter().map(|ToolUse { call, .. }| {
        let id = call_id(call, Provider::Anthropic);
        json!({ "type": "tool_use", "id": id, "name": call.name, "input": arguments(call) })
    });
    let results = turn.uses.iter().map(|ToolUse { call, result }| {
        let id = call_id(call, Provider::Anthropic);
        json!({ "type": "tool_result", "tool_use_id": id, "content": result })
    });
    let text_block = words(turn).map(|text| json!({ "type": "text", "text": text }));
    let thoughts = reasoning_of(turn).flat_map(CallReasoning::into_blocks);
    vec![
        json!({ "role": "assistant", "content": Vec::from_iter(thoughts.chain(text_block).chain(calls)) }),
        json!({ "role": "user", "content": Vec::from_iter(results) }),
    ]
}

/// Returns the turn's text unless it is blank, because providers reject an empty text part.
fn words(turn: &PromptTurn) -> Option<&str> {
    Some(turn.text.as_str()).filter(|text| !text.trim().is_empty())
}

/// The call's id as the provider accepts it. Anthropic allows few characters, and the id may come from another
/// provider.
fn call_id(call: &ToolCall, provider: Provider) -> String {
    match provider {
        Provider::Anthropic => call
            .id
            .replace(|c: char| !c.is_ascii_alphanumeric() && c != '-', "_"),
        _ => call.id.clone(),
    }
}

/// Providers accept only an object as arguments. Anything else that a model has written is wrapped in one.
fn arguments(call: &ToolCall) -> Value {
    match serde_json::from_str(&call.arguments) {
        Ok(object @ Value::Object(_)) => object,
        _ if call.arguments.trim().is_empty() => json!({}),
        _ => json!({ "invalid_json": call.arguments }),
    }
}
