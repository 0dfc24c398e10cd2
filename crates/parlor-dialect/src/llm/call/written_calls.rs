//! Finds the tool calls that a model has written into its text, in whichever notation it was trained on. They must never
//! be spoken.

use crate::llm::clean::without_reasoning;
use parlor_model::client::ToolCall;
use parlor_model::plot::WorldAction;
use regex::Regex;
use serde_json::{Map, Value};
use std::sync::{Arc, LazyLock};

/// Text that begins like this is always a call.
const MARKERS: [&str; 13] = [
    "<tool",
    "<function",
    "<invoke",
    "<|tool",
    "<|python_tag",
    "<｜tool",
    "[TOOL_",
    "```tool",
    "tool_code",
    "print(default_api",
    "default_api.",
    "functions.",
    "functools[",
];
/// Text that begins like this is a call only if it goes on like one.
const BRACKETS: [&str; 3] = ["{", "[", "```"];
/// This much of a text shows whether it is a call.
const BEGINNING_BYTES: usize = 200;
const NAME_KEYS: [&str; 4] = ["name", "function", "tool", "action"];
const ARGUMENT_KEYS: [&str; 4] = ["arguments", "parameters", "args", "input"];

/// The name of the called tool in Python's notation, or in one of the XML notations.
static CALLED_NAME: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r#"(?x) (?: <function= | <invoke\ name=" ) ([\w-]+) | ([\w-]+) \("#;
    Regex::new(pattern).expect("the pattern is valid")
});

/// An argument in Python's notation, or in one of the XML notations.
static NAMED_ARGUMENT: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r#"(?x) <parameter (?: = | \ name=" ) (\w+) "? > ([^<]*)
        | [(,] \s* (\w+) \s* = \s* ( "[^"]*" | '[^']*' | [^,)]+ )"#;
    Regex::new(pattern).expect("the pattern is valid")
});

/// Recognises calls of a character's actions. Without actions, it finds none.
pub(super) struct WrittenCalls<'a> {
    actions: &'a [Arc<WorldAction>],
    /// Everything that a call may begin with.
    openers: Vec<String>,
    /// The end of the streamed text, from where a call may begin.
    held: String,
}

impl<'a> WrittenCalls<'a> {
    pub(super) fn new(actions: &'a [Arc<WorldAction>]) -> Self {
        let by_name = actions
            .iter()
            .flat_map(|action| ["(", "{\"", " {\""].map(|next| format!("{}{next}", action.name)));
        let general = MARKERS
            .iter()
            .chain(&BRACKETS)
            .filter(|_| !actions.is_empty());
        Self {
            actions,
            openers: by_name
                .chain(general.map(|text| (*text).to_owned()))
                .collect(),
            held: String::new(),
        }
    }

    pub(super) fn is_watching(&self) -> bool {
        !self.actions.is_empty()
    }

    pub(super) fn restart(&mut self) {
        self.held.clear();
    }

    /// Takes the next piece of a streamed reply, and returns the text that is now certain to be no call. Once a call may
    /// have begun, the rest waits until the reply is complete.
    pub(super) fn release(&mut self, piece: &str) -> String {
        self.held.push_str(piece);
        let may_open = |rest: &str| {
            let mut openers = self.openers.iter();
            openers.any(|opener| rest.starts_with(opener) || opener.starts_with(rest))
        };
        let mut starts = self.held.char_indices().map(|(at, _)| at);
        let end = starts.find(|at| may_open(&self.held[*at..]));
        self.held.drain(..end.unwrap_or(self.held.len())).collect()
    }

    /// Splits a complete reply into its speech and its calls, or returns `None` if it has no call. A call that can't be
    /// read is returned with invalid arguments, so that it is sent back to the model.
    pub(super) fn split<'t>(&self, reply: &'t str) -> Option<(&'t str, Vec<ToolCall>)> {
        let first_action = self.actions.first()?;

        // Reasoning may mention calls that the model doesn't make.
        let answer = without_reasoning(reply);
        let answer = answer.trim();
        let from = match answer {
            "" => 0,
            _ => reply.rfind(answer).unwrap_or(0),
        };
        let mut starts = reply[from..].char_indices().map(|(at, _)| from + at);
        let start = starts.find(|at| {
            // Some calls begin with a marker that ends the turn, so a reply with nothing but a call has no answer.
            self.is_call(&reply[*at..])
                && (!answer.is_empty() || answer_would_follow(&reply[..*at]))
        })?;

        let (speech, written) = reply.split_at(start);
        let mut calls = self.calls_in_json(written);
        if calls.is_empty() {
            // Arguments are read only for an action that is really called. Otherwise a call of a tool that the model has
            // invented could set off one of the world's actions.
            let called = self.called_in(written);
            let name = called.or_else(|| self.last_name_in(written));
            calls.push(ToolCall {
                name: name.unwrap_or(&first_action.name).to_owned(),
                arguments: called
                    .and_then(|_| named_arguments(written))
                    .unwrap_or_default(),
                ..ToolCall::default()
            });
        }
        Some((speech, calls))
    }

    fn is_call(&self, text: &str) -> bool {
        let text = &text[..text.floor_char_boundary(BEGINNING_BYTES)];
        let begins = |opener: &str| text.starts_with(opener);
        if !BRACKETS.into_iter().any(begins) {
            // "It has many functions. They all work" is prose.
            let rest = self
                .openers
                .iter()
                .find_map(|opener| text.strip_prefix(opener));
            let is_word = text.starts_with("functions.") || text.starts_with("default_api.");
            return rest.is_some_and(|rest| !is_word || rest.starts_with(char::is_alphabetic));
        }
        if MARKERS.into_iter().any(begins) {
            return true;
        }

        let fenced = text.strip_prefix("```");
        let inside = fenced.map_or(text, |rest| rest.trim_start_matches(char::is_alphabetic));
        let inside = inside.trim_start_matches(|c: char| c == '[' || c.is_whitespace());
        match inside.strip_prefix('{') {
            Some(object) => {
                let Some(object) = object.trim_start().strip_prefix(['"', '\'']) else {
                    return false;
                };
                let keys = NAME_KEYS.iter().chain(&ARGUMENT_KEYS).chain(&["type"]);
                let names = self.actions.iter().map(|action| action.name.as_str());
                keys.copied()
                    .chain(names)
                    .any(|key| object.starts_with(key))
            }
            None => !inside.starts_with("```") && self.is_call(inside),
        }
    }

    /// The calls in the JSON objects of a text. An object without a name holds the arguments of the action that is named
    /// before it.
    fn calls_in_json(&self, mut text: &str) -> Vec<ToolCall> {
        let mut calls = Vec::new();
        while let Some(start) = text.find('{') {
            let (before, rest) = text.split_at(start);
            let mut values = serde_json::Deserializer::from_str(rest).into_iter::<Value>();
            let Some(Ok(object)) = values.next() else {
                break;
            };

            match self.last_name_in(before) {
                Some(name) => calls.push(call(name, &object)),
                None => self.add_calls(&object, &mut calls),
            }
            text = &rest[values.byte_offset()..];
        }
        calls
    }

    fn add_calls(&self, value: &Value, calls: &mut Vec<ToolCall>) {
        if let Some(name) = NAME_KEYS.iter().find_map(|key| value[key].as_str()) {
            let arguments = ARGUMENT_KEYS.iter().find_map(|key| value.get(key));
            return calls.push(call(name, arguments.unwrap_or(&Map::new().into())));
        }

        for (key, inner) in value.as_object().into_iter().flatten() {
            match inner.as_array() {
                Some(list) => list.iter().for_each(|item| self.add_calls(item, calls)),
                None if self.actions.iter().any(|action| action.name == *key) => {
                    calls.push(call(key, inner));
                }
                None => self.add_calls(inner, calls),
            }
        }
    }

    /// The action that a text in Python's or an XML notation calls.
    fn called_in(&self, text: &str) -> Option<&'a str> {
        let text = text.replace("print(", "");
        let called = CALLED_NAME.captures(&text)?;
        let called = called.iter().skip(1).flatten().next()?.as_str();
        let mut names = self.actions.iter().map(|action| action.name.as_str());
        names.find(|name| *name == called)
    }

    fn last_name_in(&self, text: &str) -> Option<&'a str> {
        let names = || self.actions.iter().map(|action| action.name.as_str());
        let mut words = text.rsplit(|c: char| !c.is_alphanumeric() && c != '_' && c != '-');
        words.find_map(|word| names().find(|name| *name == word))
    }
}

/// Whether the word after this part of a reply would be the first word of the answer.
fn answer_would_follow(before: &str) -> bool {
    without_reasoning(&format!("{before}word")).trim() == "word"
}

fn call(name: &str, arguments: &Value) -> ToolCall {
    ToolCall {
        name: name.to_owned(),
        // OpenAI's notation has the arguments as JSON inside a string.
        arguments: arguments
            .as_str()
            .map_or_else(|| arguments.to_string(), str::to_owned),
        ..ToolCall::default()
    }
}

/// The arguments of a single call in Python's or an XML notation, as JSON. Returns `None` if the call is incomplete, or
/// if there are several.
fn named_arguments(text: &str) -> Option<String> {
    let in_python = text.replace("print(", "").matches('(').count();
    let in_xml = text.matches("</function>").count() + text.matches("</invoke>").count();
    let is_one_call = in_xml == 1 || in_xml == 0 && in_python == 1 && text.contains(')');
    if !is_one_call || text.contains('{') {
        return None;
    }

    let arguments = NAMED_ARGUMENT.captures_iter(text).filter_map(|found| {
        let mut parts = found.iter().skip(1).flatten();
        let (name, written) = (parts.next()?.as_str(), parts.next()?.as_str().trim());
        let value = match written {
            "True" | "False" => Value::Bool(written == "True"),
            _ => {
                serde_json::from_str(written).unwrap_or_else(|_| written.trim_matches('\'').into())
            }
        };
        Some((name.to_owned(), value))
    });
    Some(Value::Object(arguments.collect()).to_string())
}
