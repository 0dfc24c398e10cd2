//! The reasoning that led to a tool call. Many providers reject the call's result unless this reasoning is sent back
//! unchanged and in their own fields. It travels to the client and back as the call's signature.

use parlor_model::generation::client::ToolCall;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Message fields that hold plain reasoning: the one of `DeepSeek` and llama.cpp, and the one of Ollama.
const TEXT_FIELDS: [&str; 2] = ["reasoning_content", "thinking"];
/// Fields of a block that a stream sends in pieces.
const GROWING_FIELDS: [&str; 4] = ["text", "summary", "thinking", "signature"];

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct CallReasoning {
    #[serde(skip_serializing_if = "Map::is_empty")]
    texts: Map<String, Value>,
    /// `OpenRouter`'s `reasoning_details`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    details: Vec<Map<String, Value>>,
    /// Anthropic's blocks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    blocks: Vec<Map<String, Value>>,
    /// The `extra_content` of one call, from Gemini's OpenAI-compatible endpoint.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) extra: Option<Value>,
}

impl CallReasoning {
    /// Returns `None` if the call has no signature, or if the signature is Gemini's own.
    pub(super) fn of(call: &ToolCall) -> Option<Self> {
        serde_json::from_str(call.signature.as_ref()?).ok()
    }

    /// Stores this reasoning in the call's signature, unless it is empty.
    pub(super) fn store_in(&self, call: &mut ToolCall) {
        if *self != Self::default() {
            call.signature = serde_json::to_string(self).ok();
        }
    }

    /// Removes the reasoning that a provider has signed together with the prompt before it. The provider rejects such
    /// reasoning if the prompt has changed.
    pub(super) fn remove_signed(call: &mut ToolCall) {
        if let Some(mut reasoning) = Self::of(call) {
            reasoning.blocks.clear();
            reasoning.details.clear();
            call.signature = None;
            reasoning.store_in(call);
        }
    }

    /// Reads a whole reply, or a frame.
    pub(super) fn read(&mut self, reply: &Value) {
        let choice = &reply["choices"][0];
        let message = choice.get("delta").unwrap_or(&choice["message"]);
        for field in TEXT_FIELDS {
            if let Some(piece) = message[field].as_str() {
                self.add_text(field, piece);
            }
        }

        // OpenRouter streams each of its details in pieces.
        let is_streamed = choice.get("delta").is_some();
        for piece in objects(&message["reasoning_details"]) {
            match self.details.last_mut() {
                Some(last) if is_streamed && continues(last, piece) => merge(last, piece),
                _ => self.details.push(piece.clone()),
            }
        }

        // Anthropic opens a block, and then sends its text and signature as deltas.
        let blocks = objects(&reply["content"]).chain(reply["content_block"].as_object());
        self.blocks
            .extend(blocks.filter(|block| is_thinking(block)).cloned());
        for field in ["thinking", "signature"] {
            if let (Some(last), Some(piece)) =
                (self.blocks.last_mut(), reply["delta"][field].as_str())
            {
                append(last, field, piece);
            }
        }
    }

    pub(super) fn add_text(&mut self, field: &str, piece: &str) {
        append(&mut self.texts, field, piece);
    }

    /// Adds the reasoning to a message in OpenAI's or Ollama's format. A client can send any signature, so only known
    /// fields are set.
    pub(super) fn add_to(mut self, message: &mut Value) {
        for field in TEXT_FIELDS {
            if let Some(text) = self.texts.remove(field) {
                message[field] = text;
            }
        }
        if !self.details.is_empty() {
            message["reasoning_details"] = self.details.into();
        }
    }

    pub(super) fn into_blocks(self) -> impl Iterator<Item = Value> {
        self.blocks
            .into_iter()
            .filter(is_thinking)
            .map(Value::Object)
    }
}

fn objects(list: &Value) -> impl Iterator<Item = &Map<String, Value>> {
    list.as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_object)
}

fn is_thinking(block: &Map<String, Value>) -> bool {
    let kind = block.get("type").and_then(Value::as_str);
    matches!(kind, Some("thinking" | "redacted_thinking"))
}

/// True if `piece` continues `block`. An encrypted block always arrives whole.
fn continues(block: &Map<String, Value>, piece: &Map<String, Value>) -> bool {
    block.get("type") == piece.get("type")
        && block.get("index") == piece.get("index")
        && !piece.contains_key("data")
}

fn merge(block: &mut Map<String, Value>, piece: &Map<String, Value>) {
    for (field, value) in piece {
        match value {
            Value::String(text) if GROWING_FIELDS.contains(&field.as_str()) => {
                append(block, field, text)
            }
            Value::Null => {}
            _ => {
                block.insert(field.clone(), value.clone());
            }
        }
    }
}

fn append(block: &mut Map<String, Value>, field: &str, piece: &str) {
    match block.entry(field).or_insert(Value::Null) {
        Value::String(text) => text.push_str(piece),
        other => *other = piece.into(),
    }
}
