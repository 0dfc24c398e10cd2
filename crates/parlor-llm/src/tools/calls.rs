//! Reads the tool calls in a reply, whether it is streamed or not.
//!
//! The client library is not used for this, because it loses or duplicates calls when a compatible server omits their
//! `index`, repeats it, or starts counting at 1.

use super::reasoning::CallReasoning;
use parlor_model::generation::client::{ReplyForm, ToolCall};
use serde_json::{Map, Value};

/// Every frame that concerns a call or its reasoning contains one of these strings.
const MARKS: [&str; 7] = [
    "\"reasoning_",
    "thinking\"",
    "\"signature\"",
    "\"tool_calls\"",
    "\"tool_use\"",
    "\"partial_json\"",
    "\"functionCall\"",
];
/// The bytes that a call counts for in addition to its texts, so that empty calls can't pile up without limit.
const CALL_BYTES: usize = 64;

/// Assembles tool calls from the frames of any provider.
#[derive(Debug, Default)]
pub(crate) struct CallReader {
    /// The calls so far, each with the index under which its further pieces arrive.
    calls: Vec<(Option<u64>, ToolCall)>,
    reasoning: CallReasoning,
    calls_max: usize,
    bytes: usize,
}

impl CallReader {
    pub(crate) fn new(form: &ReplyForm) -> Self {
        let calls_max = match form.parallel_calls {
            _ if !form.may_call_tools() => 0,
            // Gemini and Ollama can't be limited to one call, so the others are dropped. The model makes the next call
            // once it has the result of the first.
            Some(false) => 1,
            _ => usize::MAX,
        };
        Self {
            calls_max,
            ..Self::default()
        }
    }

    /// Reads a frame of a stream, if it concerns a call.
    pub(crate) fn read_frame(&mut self, frame: &str) {
        if self.calls_max > 0 && MARKS.iter().any(|mark| frame.contains(mark)) {
            // A frame that is not JSON is reported by the client library.
            self.read(&serde_json::from_str(frame).unwrap_or_default());
        }
    }

    /// Reads a whole reply, or a frame.
    pub(crate) fn read(&mut self, reply: &Value) {
        self.reasoning.read(reply);

        // OpenAI's format.
        let pieces = items_at(reply, "/choices/0/delta/tool_calls")
            .chain(items_at(reply, "/choices/0/message/tool_calls"));
        for piece in pieces {
            self.read_function(piece);
        }

        // Anthropic's format.
        for block in items_at(reply, "/content").chain(reply.get("content_block")) {
            if block["type"] == "tool_use" {
                // In a stream, the input is empty here and follows in pieces.
                let input =
                    Some(&block["input"]).filter(|input| **input != Value::Object(Map::new()));
                self.begin_call(reply["index"].as_u64(), block, &block["name"], input);
            }
        }
        if let Some(piece) = reply["delta"]["partial_json"].as_str() {
            self.append_arguments(reply["index"].as_u64(), piece);
        }

        // Gemini's format, in which a call always arrives whole.
        for part in items_at(reply, "/candidates/0/content/parts") {
            if let Some(called) = part.get("functionCall") {
                let call = self.begin_call(None, called, &called["name"], called.get("args"));
                call.signature = part["thoughtSignature"].as_str().map(str::to_owned);
            }
        }
    }

    /// Reads a call in OpenAI's or Ollama's format, or a piece of one.
    pub(crate) fn read_function(&mut self, piece: &Value) {
        let index = piece["index"].as_u64();
        let function = &piece["function"];
        let id = text(&piece["id"]);
        let name = text(&function["name"]);
        let starts_call = self.latest(index).is_none_or(|latest| match id {
            // Without an id, a piece continues the call with its index. If it has no index either, a name starts a call.
            "" => index.is_none() && !name.is_empty(),
            // An index can be used for several calls, and an id can be repeated in every piece of one.
            id => id != latest.id && !name.is_empty(),
        });

        if starts_call {
            self.begin_call(index, piece, &function["name"], None);
        } else if let Some(call) = self.latest(index).filter(|call| call.name.is_empty()) {
            name.clone_into(&mut call.name);
        }
        self.append_arguments(index, &json_text(&function["arguments"]));

        // Gemini's OpenAI-compatible endpoint expects to get a call's `extra_content` back with its result.
        if let Some(call) = self.latest(index) {
            let mut reasoning = CallReasoning::default();
            reasoning.extra = piece
                .get("extra_content")
                .filter(|extra| extra.is_object())
                .cloned();
            reasoning.store_in(call);
        }
    }

    /// Reads a piece of Ollama's reasoning.
    pub(crate) fn read_thinking(&mut self, piece: &str) {
        if self.calls_max > 0 && !piece.is_empty() {
            self.reasoning.add_text("thinking", piece);
        }
    }

    /// How much has been read so far.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// The calls that have been read, as many as are allowed.
    pub(crate) fn calls(&self) -> impl Iterator<Item = &ToolCall> {
        self.calls
            .iter()
            .map(|(_, call)| call)
            .filter(|call| !call.name.is_empty())
            .take(self.calls_max)
    }

    /// Returns the calls in the form for the client. The first call carries the reasoning for all of them.
    pub(crate) fn finished(&self) -> Vec<ToolCall> {
        let mut calls: Vec<_> = self.calls().cloned().collect();
        for call in calls
            .iter_mut()
            .filter(|call| call.arguments.trim().is_empty())
        {
            "{}".clone_into(&mut call.arguments);
        }

        if let Some(first) = calls.first_mut() {
            let mut reasoning = self.reasoning.clone();
            reasoning.extra = CallReasoning::of(first).and_then(|own| own.extra);
            reasoning.store_in(first);
        }
        calls
    }

    /// Adds a new call, whose id is a field of `holder`.
    fn begin_call(
        &mut self,
        index: Option<u64>,
        holder: &Value,
        name: &Value,
        arguments: Option<&Value>,
    ) -> &mut ToolCall {
        let call = ToolCall {
            id: text(&holder["id"]).to_owned(),
            name: text(name).to_owned(),
            arguments: arguments.map(json_text).unwrap_or_default(),
            signature: None,
        };
        self.bytes += CALL_BYTES + call.id.len() + call.name.len() + call.arguments.len();
        let (_, call) = self.calls.push_mut((index, call));
        call
    }

    fn append_arguments(&mut self, index: Option<u64>, piece: &str) {
        self.bytes += piece.len();
        if let Some(call) = self.latest(index) {
            call.arguments.push_str(piece);
        }
    }

    /// The latest call with this index, or the latest of all if there is no index.
    fn latest(&mut self, index: Option<u64>) -> Option<&mut ToolCall> {
        let mut calls = self.calls.iter_mut();
        calls
            .rfind(|(call_index, _)| index.is_none() || *call_index == index)
            .map(|(_, call)| call)
    }
}

/// The items of the array at a JSON pointer, or none if there is no such array.
fn items_at<'v>(value: &'v Value, pointer: &str) -> impl Iterator<Item = &'v Value> + use<'v> {
    value
        .pointer(pointer)
        .and_then(Value::as_array)
        .into_iter()
        .flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Arguments come as JSON in a string, or as the object itself.
fn json_text(arguments: &Value) -> String {
    match arguments {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        object => object.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn calls_are_assembled_however_a_server_numbers_their_pieces() {
        let piece = |index: Option<u64>, id: &str, name: &str, arguments: &str| json!({ "index": index, "id": id, "function": { "name": name, "arguments": arguments } });
        let in_turn = |first, second| {
            [
                piece(first, "a", "roll", "{\"d\":"),
                piece(first, "", "", "6}"),
                piece(second, "b", "rest", ""),
                piece(second, "b", "", ""),
            ]
        };
        let form = ReplyForm {
            tools: vec![serde_json::from_value(json!({ "name": "roll" })).unwrap()],
            ..ReplyForm::default()
        };
        let mut interleaved = in_turn(Some(0), Some(1));
        interleaved.swap(1, 2);
        for pieces in [
            in_turn(Some(0), Some(1)),
            in_turn(Some(1), Some(2)),
            in_turn(Some(0), Some(0)),
            in_turn(None, None),
            interleaved,
        ] {
            let mut reader = CallReader::new(&form);
            for piece in &pieces {
                let frame = json!({ "choices": [{ "delta": { "tool_calls": [piece] } }] });
                reader.read_frame(&frame.to_string());
            }
            let told = |call: ToolCall| format!("{} {} {}", call.id, call.name, call.arguments);
            let calls: Vec<_> = reader.finished().into_iter().map(told).collect();
            assert_eq!(calls, ["a roll {\"d\":6}", "b rest {}"], "{pieces:?}");
        }
    }
}
