//! Parses a request's messages: the lines said, the system messages, and the tool calls with their
//! results.

use super::names::person_name;
use super::{call_id, invalid};
use crate::problem::{Problem, excerpt};
use parlor_model::generation::client::{Interlude, InterludeContent, ToolUse};
use parlor_services::completion::{HistoryLine, HistorySpeaker};
use serde::Deserialize;
use serde_json::Value;

/// Maximum number of messages in one chat, besides system messages.
pub(super) const MESSAGES_MAX: usize = 1_000;

/// A message as the client sends it.
#[derive(Default, Deserialize)]
pub(super) struct SentMessage {
    pub(super) role: String,
    pub(super) content: Option<Value>,
    pub(super) name: Option<String>,
    pub(super) tool_calls: Option<Vec<SentCall>>,
    pub(super) tool_call_id: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct SentCall {
    pub(super) id: String,
    pub(super) function: SentFunction,
}

#[derive(Deserialize)]
pub(super) struct SentFunction {
    pub(super) name: String,
    /// JSON in a string. Some clients send the object itself.
    pub(super) arguments: Option<Value>,
}

impl SentMessage {
    fn is_system_message(&self) -> bool {
        matches!(&*self.role, "system" | "developer")
    }
}

/// A talk as the client has sent it.
#[derive(Debug, Default, PartialEq)]
pub(super) struct SentTalk {
    pub(super) lines: Vec<HistoryLine>,
    /// The system messages that precede all other messages.
    pub(super) note: Option<String>,
    pub(super) interludes: Vec<Interlude>,
}

impl SentTalk {
    /// Only the latest [`MESSAGES_MAX`] messages are used, and all system messages; the others are not even
    /// validated. `field_name` is the request's field that holds the messages, for errors.
    pub(super) fn read(messages: Vec<SentMessage>, field_name: &str) -> Result<Self, Problem> {
        let non_system_count = messages
            .iter()
            .filter(|message| !message.is_system_message())
            .count();
        let mut to_skip = non_system_count.saturating_sub(MESSAGES_MAX);
        let mut reader = ClientTalkReader::default();
        for (index, message) in messages.into_iter().enumerate() {
            // Tool calls and results before the first line that is kept are skipped too, so that no result is left
            // without its call.
            let is_cut_off = reader.has_skipped
                && reader.talk.lines.is_empty()
                && (message.role == "tool" || message.tool_calls.is_some());
            if !message.is_system_message() && (to_skip > 0 || is_cut_off) {
                to_skip = to_skip.saturating_sub(1);
                reader.has_skipped = true;
                continue;
            }
            reader.add_message(message, &format!("{field_name}[{index}]"))?;
        }
        reader.check_results()?;
        Ok(reader.talk)
    }
}

/// Builds a talk from messages. A *round* is the tool calls of one answer, with their results.
#[derive(Default)]
struct ClientTalkReader {
    talk: SentTalk,
    /// True once an old message has been skipped because there are too many.
    has_skipped: bool,
    /// The calls that have no result yet. All of them belong to the latest round.
    awaited: Vec<AwaitedCall>,
}

struct AwaitedCall {
    /// As the client sent it.
    id: String,
    /// Its index in its round.
    index: usize,
    /// The path of its message in the request, for errors.
    param: String,
}

impl ClientTalkReader {
    /// Adds a message according to its role. `param` is its path in the request, for errors.
    fn add_message(&mut self, message: SentMessage, param: &str) -> Result<(), Problem> {
        let is_system_message = message.is_system_message();
        let text = message_text(message.content, param)?;
        let name = message.name.as_deref().and_then(person_name);
        match (message.role.as_str(), message.tool_calls) {
            _ if is_system_message => self.add_note(text, name),
            ("user", _) => self.add_line(HistorySpeaker::Person(name), text),
            ("assistant", Some(calls)) if !calls.is_empty() => {
                self.add_calls(text, calls, param)?
            }
            ("assistant", _) => self.add_line(HistorySpeaker::Character, text),
            ("tool", _) => self.add_result(message.tool_call_id.as_deref(), text, param)?,
            (other, _) => {
                let detail = format!(
                    "there is no role '{}': use system, developer, user, assistant or tool",
                    excerpt(other)
                );
                return Err(invalid(&format!("{param}.role"), detail));
            }
        }
        Ok(())
    }

    fn add_line(&mut self, speaker: HistorySpeaker, text: Option<String>) {
        let line = text.map(|text| HistoryLine { by: speaker, text });
        self.talk.lines.extend(line);
    }

    /// Adds a system message. Clients give it a name if it is a line of an example dialogue.
    fn add_note(&mut self, text: Option<String>, name: Option<String>) {
        let text = match (text, name) {
            (None, _) => return,
            (Some(text), None) => text,
            (Some(text), Some(name)) => format!("{name}: {text}"),
        };
        let talk = &mut self.talk;
        let has_talk_begun =
            self.has_skipped || !talk.lines.is_empty() || !talk.interludes.is_empty();
        if has_talk_begun {
            self.add_interlude(InterludeContent::Note(text));
        } else {
            add_paragraph(talk.note.get_or_insert_default(), &text);
        }
    }

    fn add_interlude(&mut self, content: InterludeContent) {
        self.talk.interludes.push(Interlude {
            after_lines: self.talk.lines.len(),
            content,
        });
    }

    /// Adds tool calls. One answer may arrive as several messages: its words, and each of its
    /// calls.
    fn add_calls(
        &mut self,
        words: Option<String>,
        calls: Vec<SentCall>,
        param: &str,
    ) -> Result<(), Problem> {
        // More calls may join the latest round as long as none of its calls has a result.
        let awaited_count = self.awaited.len();
        let is_round_open = self
            .latest_round()
            .is_some_and(|(_, uses)| uses.len() == awaited_count);
        if !is_round_open {
            self.check_results()?;
            let text = self.take_trailing_character_line();
            let uses = Vec::new();
            self.add_interlude(InterludeContent::ToolRound { text, uses });
        }

        // The list is moved out for now, because `latest_round` borrows all of `self`.
        let mut awaited = std::mem::take(&mut self.awaited);
        if let Some((text, uses)) = self.latest_round() {
            add_paragraph(text, words.as_deref().unwrap_or_default());
            for sent in calls {
                uses.push(tool_use(&sent));
                awaited.push(AwaitedCall {
                    id: sent.id,
                    index: uses.len() - 1,
                    param: param.to_owned(),
                });
            }
        }
        self.awaited = awaited;
        Ok(())
    }

    /// Removes and returns the last line if it is the character's, and nothing has followed it.
    fn take_trailing_character_line(&mut self) -> String {
        let SentTalk {
            lines, interludes, ..
        } = &mut self.talk;
        let is_last = interludes.last().map(|last| last.after_lines) != Some(lines.len());
        lines
            .pop_if(|line| is_last && line.by == HistorySpeaker::Character)
            .map(|line| line.text)
            .unwrap_or_default()
    }

    /// The words and the calls of the latest round.
    fn latest_round(&mut self) -> Option<(&mut String, &mut Vec<ToolUse>)> {
        self.talk
            .interludes
            .iter_mut()
            .rev()
            .find_map(|interlude| match &mut interlude.content {
                InterludeContent::ToolRound { text, uses } => Some((text, uses)),
                InterludeContent::Note(_) => None,
            })
    }

    fn add_result(
        &mut self,
        id: Option<&str>,
        text: Option<String>,
        param: &str,
    ) -> Result<(), Problem> {
        let Some(position) = self.awaited.iter().position(|call| Some(&*call.id) == id) else {
            let detail = "this result belongs to no call: send the assistant's call before it, \
                          with the same id";
            return Err(invalid(param, detail));
        };
        let index = self.awaited.remove(position).index;
        if let Some((_, uses)) = self.latest_round() {
            uses[index].result = text.unwrap_or_default();
        }
        Ok(())
    }

    /// Checks that every call has its result, which all providers require.
    fn check_results(&self) -> Result<(), Problem> {
        let Some(call) = self.awaited.first() else {
            return Ok(());
        };
        let id = excerpt(&call.id);
        let detail = format!("the call '{id}' has no result: send one after it, with that id");
        Err(invalid(&call.param, detail))
    }
}

fn tool_use(sent: &SentCall) -> ToolUse {
    let mut call = call_id::decode(&sent.id);
    call.name.clone_from(&sent.function.name);
    call.arguments = match &sent.function.arguments {
        Some(Value::String(json)) => json.clone(),
        Some(value) => value.to_string(),
        None => String::new(),
    };
    let result = String::new();
    ToolUse { call, result }
}

fn add_paragraph(text: &mut String, more: &str) {
    if !text.is_empty() && !more.is_empty() {
        text.push_str("\n\n");
    }
    text.push_str(more);
}

/// The text of a message; `None` if it has none.
fn message_text(content: Option<Value>, message_param: &str) -> Result<Option<String>, Problem> {
    let param = format!("{message_param}.content");
    let text = match content {
        None | Some(Value::Null) => return Ok(None),
        Some(Value::String(text)) => text,
        Some(Value::Array(parts)) => parts
            .iter()
            .map(|part| part_text(part, &param))
            .collect::<Result<Vec<_>, _>>()?
            .join("\n"),
        Some(_) => {
            let detail = format!("'{param}' must be a string or a list of parts");
            return Err(invalid(&param, detail));
        }
    };
    Ok(Some(text).filter(|text| !text.trim().is_empty()))
}

fn part_text<'a>(part: &'a Value, param: &str) -> Result<&'a str, Problem> {
    let detail = match (part["type"].as_str(), part["text"].as_str()) {
        (Some("text" | "input_text" | "output_text"), Some(text)) => return Ok(text),
        // A model's refusal is not part of the talk.
        (Some("refusal"), _) => return Ok(""),
        (Some("text" | "input_text" | "output_text") | None, _) => {
            format!("a part of '{param}' lacks its text: {{\"type\": \"text\", \"text\": \"..\"}}")
        }
        (Some(kind), _) => {
            let kind = excerpt(kind);
            format!("characters read text only: leave the part of type '{kind}' out")
        }
    };
    Err(invalid(param, detail))
}
