//! Writes a request's messages where the client library can't: when they have cache marks, or when they carry the
//! reasoning that led to a tool call.

use super::caches::{self, MarkStyle};
use super::model::ModelRequest;
use super::spec::{NamedModel, Provider};
use super::tools;
use serde_json::{Value, json};

/// Writes the system text and the turns into `body` as raw messages, which replace the library's.
///
/// The messages are left to the library unless they have cache marks or reasoning. Marks are set only if `has_marks`.
pub(super) fn add(body: &mut Value, request: &ModelRequest, model: &NamedModel, has_marks: bool) {
    let provider = model.provider();
    let style = if has_marks {
        MarkStyle::of(model)
    } else {
        None
    };
    if let Some(style) = style {
        style.add_options(body);
    }

    let marks = style.zip(request.cache_mark);
    let needs_raw_messages = marks.is_some() || tools::has_reasoning(&request.turns);
    if provider == Provider::Gemini || !needs_raw_messages {
        return;
    }

    // A mark refers to a turn by its index, so marked turns must not be merged. They begin with a user turn already.
    let mut turns = match marks {
        Some(_) => request.turns.clone(),
        None => request.alternating(),
    };
    tools::remove_finished_reasoning(&mut turns);
    let (system, contents) = match marks {
        Some((style, mark)) => {
            let system = caches::marked_system(&request.system, mark, style);
            let contents = caches::marked_contents(&turns, mark, style, system.len());
            (json!(system), contents)
        }
        None => {
            let contents = turns.iter().map(|turn| json!(turn.text));
            (json!(request.system), contents.collect())
        }
    };

    let mut messages = Vec::new();
    if !request.system.is_empty() {
        match provider {
            Provider::Anthropic => body["system"] = system,
            _ => messages.push(json!({ "role": "system", "content": system })),
        }
    }

    for (turn, content) in turns.iter().zip(contents) {
        if turn.uses.is_empty() {
            messages.push(json!({ "role": turn.role, "content": content }));
        } else {
            messages.extend(tools::raw_messages(turn, provider));
        }
    }
    body["messages"] = messages.into();
}
