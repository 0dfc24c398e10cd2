//! Requests and replies, independent of the API that carries them.

use parlor_llm::Provider;
use parlor_model::generation::client::ToolCall;
use serde_json::Value;

/// A raw request, and the fields parsed from it.
#[derive(Debug, Clone, PartialEq)]
pub struct RecordedRequest {
    /// The API that it came through.
    pub provider: Provider,
    /// Path and query.
    pub path: String,
    /// Names in lower case, and values.
    pub headers: Vec<(String, String)>,
    pub body: Value,
    /// The model asked for.
    pub model: String,
    pub system: String,
    /// The text of the last user turn.
    pub user: String,
    /// The requested reply schema; `null` if any JSON will do.
    pub schema: Option<Value>,
    /// True when the reply is to be streamed.
    pub streamed: bool,
}

impl RecordedRequest {
    pub fn header(&self, name: &str) -> Option<&str> {
        let named = |(key, _): &&(String, String)| key == name;
        self.headers
            .iter()
            .find(named)
            .map(|(_, value)| value.as_str())
    }
}

/// What a body asks for.
pub(crate) struct Question {
    pub(crate) model: String,
    pub(crate) system: String,
    pub(crate) user: String,
    pub(crate) schema: Option<Value>,
    pub(crate) streamed: bool,
}

/// The reply to a request.
pub(crate) struct FakeReply {
    pub(crate) model: String,
    pub(crate) text: String,
    /// Calls of tools, after the text.
    pub(crate) calls: Vec<ToolCall>,
    /// The content filter withheld the text.
    pub(crate) refused: bool,
    /// All tokens were used up.
    pub(crate) out_of_tokens: bool,
    pub(crate) tokens_in: usize,
    pub(crate) tokens_out: usize,
    /// Additional reasoning tokens.
    pub(crate) thought: usize,
}

impl FakeReply {
    /// The text in pieces: each word with the space after it.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = &str> {
        self.text
            .split_inclusive(' ')
            .filter(|piece| !piece.is_empty())
    }
}

/// One provider's API.
pub(crate) trait Wire: Sync {
    /// What a body asks for.
    fn question(&self, body: &Value) -> Question;

    /// A non-streamed reply.
    fn whole(&self, said: &FakeReply) -> Value;

    /// A reply as a stream, frame by frame, end marks included.
    fn frames(&self, said: &FakeReply) -> Vec<String>;

    /// One frame of a stream.
    fn frame(&self, data: &Value) -> String {
        event(data)
    }

    /// The `Content-Type` of a stream.
    fn stream_type(&self) -> &'static str {
        "text/event-stream"
    }

    /// The documented body of an error.
    fn error(&self, status: u16) -> Value;
}

/// One server-sent event.
pub(crate) fn event(data: &Value) -> String {
    format!("data: {data}\n\n")
}

/// The string at `pointer`, or an empty one.
pub(crate) fn text_at(body: &Value, pointer: &str) -> String {
    let text = body.pointer(pointer).and_then(Value::as_str);
    text.unwrap_or_default().to_owned()
}

/// The text of a message: a string, or all texts of its parts.
pub(crate) fn content(value: Option<&Value>) -> String {
    match value {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Array(parts)) => parts.iter().map(|part| text_at(part, "/text")).collect(),
        _ => String::new(),
    }
}

/// The text of the last message of `role` in a list of messages with `role` and `content`.
pub(crate) fn last_of(messages: Option<&Value>, role: &str) -> String {
    messages
        .and_then(Value::as_array)
        .and_then(|all| all.iter().rfind(|message| message["role"] == role))
        .map(|message| content(message.get("content")))
        .unwrap_or_default()
}
