//! Parses a request's messages: the lines said, the system messages, and the tool calls with their
//! results.

use super::names::name;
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
    fn is_note(&self) -> bool {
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
    /// validated. Errors name the request field `list`.
    pub(super) fn read(messages: Vec<SentMessage>, list: &str) -> Result<Self, Problem> {
        let said = messages.iter().filter(|message| !message.is_note()).count();
        let mut to_skip = said.saturating_sub(MESSAGES_MAX);
        let mut reader = ClientTalkReader::default();
        for (n, message) in messages.into_iter().enumerate() {
            // If a call is skipped, its result is skipped too.
            let is_cut_off = reader.has_skipped
                && reader.talk.lines.is_empty()
                && (message.role == "tool" || message.tool_calls.is_some());
            if !message.is_note() && (to_skip > 0 || is_cut_off) {
                to_skip = to_skip.saturating_sub(1);
                reader.has_skipped = true;
                continue;
            }
            reader.take(message, &format!("{list}[{n}]"))?;
        }
        reader.check_results()?;
        Ok(reader.talk)
    }
}

#[derive(Default)]
struct ClientTalkReader {
    talk: SentTalk,
    has_skipped: bool,
    /// The calls that have no result yet. All of them belong to the latest round.
    awaited: Vec<AwaitedCall>,
}

struct AwaitedCall {
    /// As the client sent it.
    id: String,
    /// Its index in its round.
    index: usize,
    place: String,
}

impl ClientTalkReader {
    fn take(&mut self, message: SentMessage, place: &str) -> Result<(), Problem> {
        let is_note = message.is_note();
        let text = text(message.content, place)?;
        let name = message.name.as_deref().and_then(name);
        match (message.role.as_str(), message.tool_calls) {
            _ if is_note => self.note(text, name),
            ("user", _) => self.line(HistorySpeaker::Person(name), text),
            ("assistant", Some(calls)) if !calls.is_empty() => self.calls(text, calls, place)?,
            ("assistant", _) => self.line(HistorySpeaker::Character, text),
            ("tool", _) => self.result(message.tool_call_id.as_deref(), text, place)?,
            (other, _) => {
                let detail = format!(
                    "there is no role '{}': use system, developer, user, assistant or tool",
                    excerpt(other)
                );
                return Err(invalid(&format!("{place}.role"), detail));
            }
        }
        Ok(())
    }

    fn line(&mut self, by: HistorySpeaker, text: Option<String>) {
        let line = text.map(|text| HistoryLine { by, text });
        self.talk.lines.extend(line);
    }

    /// Adds a system message. Clients give it a name if it is a line of an example dialogue.
    fn note(&mut self, text: Option<String>, name: Option<String>) {
        let text = match (text, name) {
            (None, _) => return,
            (Some(text), None) => text,
            (Some(text), Some(name)) => format!("{name}: {text}"),
        };
        let talk = &mut self.talk;
        if self.has_skipped || !talk.lines.is_empty() || !talk.interludes.is_empty() {
            return self.interlude(InterludeContent::Note(text));
        }
        add_paragraph(talk.note.get_or_insert_default(), &text);
    }

    fn interlude(&mut self, content: InterludeContent) {
        self.talk.interludes.push(Interlude {
            after_lines: self.talk.lines.len(),
            content,
        });
    }

    /// Adds tool calls. One answer may arrive as several messages: its words, and each of its
    /// calls.
    fn calls(
        &mut self,
        said: Option<String>,
        calls: Vec<SentCall>,
        place: &str,
    ) -> Result<(), Problem> {
        let awaited = self.awaited.len();
        let is_open = self.round().is_some_and(|(_, uses)| uses.len() == awaited);
        if !is_open {
            self.check_results()?;
            let text = self.own_last_words();
            let uses = Vec::new();
            self.interlude(InterludeContent::ToolRound { text, uses });
        }

        let mut awaited = std::mem::take(&mut self.awaited);
        if let Some((text, uses)) = self.round() {
            add_paragraph(text, said.as_deref().unwrap_or_default());
            for sent in calls {
                uses.push(tool_use(&sent));
                awaited.push(AwaitedCall {
                    id: sent.id,
                    index: uses.len() - 1,
                    place: place.to_owned(),
                });
            }
        }
        self.awaited = awaited;
        Ok(())
    }

    /// Removes and returns the last line if it is the character's, and nothing has followed it.
    fn own_last_words(&mut self) -> String {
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
    fn round(&mut self) -> Option<(&mut String, &mut Vec<ToolUse>)> {
        self.talk
            .interludes
            .iter_mut()
            .rev()
            .find_map(|interlude| match &mut interlude.content {
                InterludeContent::ToolRound { text, uses } => Some((text, uses)),
                InterludeContent::Note(_) => None,
            })
    }

    fn result(
        &mut self,
        id: Option<&str>,
        text: Option<String>,
        place: &str,
    ) -> Result<(), Problem> {
        let Some(at) = self.awaited.iter().position(|call| Some(&*call.id) == id) else {
            let detail = "this result belongs to no call: send the assistant's call before it, \
                          with the same id";
            return Err(invalid(place, detail));
        };
        let index = self.awaited.remove(at).index;
        if let Some((_, uses)) = self.round() {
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
        Err(invalid(&call.place, detail))
    }
}

fn tool_use(sent: &SentCall) -> ToolUse {
    let mut call = call_id::read(&sent.id);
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
fn text(content: Option<Value>, place: &str) -> Result<Option<String>, Problem> {
    let param = format!("{place}.content");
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
