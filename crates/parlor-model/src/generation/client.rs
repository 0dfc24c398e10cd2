//! What a program that keeps its own talk sends along with the lines: notes between them, its tools, and the format
//! that it wants. Parlor passes all this on to the model, and never runs a tool itself.

use crate::ReasoningEffort;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The parts of a client's request that are not lines.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClientParts {
    /// In the order in which they were sent.
    pub interludes: Vec<Interlude>,
    pub form: ReplyForm,
    /// The answer ends before any of these.
    pub stops: Vec<String>,
    /// How much the model should reason.
    pub reasoning_effort: Option<ReasoningEffort>,
    /// The seed for the model's sampling.
    pub seed: Option<i64>,
    /// True if the person has said that the alarms for the already answered lines were false.
    pub is_false_alarm: bool,
    /// Whether the talk is a story, if the client says.
    pub is_story: Option<bool>,
}

/// A message between the lines of a talk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Interlude {
    /// How many lines come before it.
    pub after_lines: usize,
    pub content: InterludeContent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InterludeContent {
    /// A system message.
    Note(String),
    /// The character said `text`, which may be empty, and called tools.
    ToolRound { text: String, uses: Vec<ToolUse> },
}

/// What an answer may or must contain other than speech.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplyForm {
    pub tools: Vec<OfferedTool>,
    /// `None` leaves it to the provider.
    pub tool_choice: Option<ToolChoice>,
    /// Whether one answer may call several tools. `None` leaves it to the provider.
    pub parallel_calls: Option<bool>,
    pub json: Option<WantedJson>,
}

impl ReplyForm {
    /// True if nothing but speech is asked for.
    pub fn is_plain(&self) -> bool {
        self.tools.is_empty() && self.json.is_none()
    }

    pub fn may_call_tools(&self) -> bool {
        !self.tools.is_empty() && self.tool_choice != Some(ToolChoice::Never)
    }

    pub fn must_call_tool(&self) -> bool {
        matches!(
            self.tool_choice,
            Some(ToolChoice::Any | ToolChoice::Named(_))
        )
    }

    /// True if a scripted line can't satisfy the request.
    pub fn needs_model(&self) -> bool {
        self.must_call_tool() || self.json.is_some()
    }
}

/// A function that the client runs if the model asks for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfferedTool {
    pub name: String,
    pub description: Option<String>,
    /// A JSON Schema of its arguments.
    pub parameters: Option<Value>,
    /// Whether the provider is to enforce that schema.
    pub strict: Option<bool>,
}

/// Which tools an answer calls.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToolChoice {
    /// As the model sees fit.
    Auto,
    Never,
    /// At least one.
    Any,
    Named(String),
}

/// The JSON that an answer must be.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum WantedJson {
    /// Any object.
    Object,
    Schema(NamedSchema),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedSchema {
    pub name: String,
    pub description: Option<String>,
    pub schema: Value,
    /// Whether the provider is to enforce it.
    pub strict: Option<bool>,
}

/// A model's request that the client run a tool.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolCall {
    /// Empty if the provider gave it none.
    pub id: String,
    pub name: String,
    /// The arguments as the model wrote them. They should be a JSON object, but may be malformed.
    pub arguments: String,
    /// The sealed reasoning that led to the call, if the provider wants it back with the result.
    pub signature: Option<String>,
}

/// A call, and the result that the client reports for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolUse {
    pub call: ToolCall,
    pub result: String,
}
