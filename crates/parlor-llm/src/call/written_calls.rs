//! Finds the tool calls that a model has written into its text, in whichever notation it was trained on. They must never
//! be spoken.

use crate::clean::without_reasoning;
use parlor_model::generation::client::ToolCall;
use parlor_world::Prompt;
use regex::Regex;
use serde_json::{Map, Value};
use std::ops::Range;
use std::sync::LazyLock;

/// Text that begins like this is always a call.
const MARKERS: [&str; 14] = [
    "<tool",
    "<start_function",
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
/// Text that begins like this is a call only if what follows looks like one.
const BRACKETS: [&str; 3] = ["{", "[", "```"];
/// A call may also begin with the name of its tool, between one of these pairs of texts.
const AROUND_NAME: [(&str, &str); 18] = [
    ("", "("),
    ("", "{\""),
    ("", " {\""),
    ("", ": {\""),
    ("*", "("),
    ("**", "("),
    ("`", "("),
    ("<", ">"),
    ("<", " "),
    ("<", "/"),
    ("call:", ""),
    ("Action: ", ""),
    ("Tool: ", ""),
    ("Tool call: ", ""),
    ("Function: ", ""),
    ("Function call: ", ""),
    ("Calling tool ", ""),
    ("Calling function ", ""),
];
const CLOSING_QUOTES: [char; 6] = ['"', '\'', '”', '’', '“', '»'];
/// This much of a text shows whether it is a call.
const BEGINNING_BYTES: usize = 200;
const NAME_KEYS: [&str; 4] = ["name", "function", "tool", "action"];
const ARGUMENT_KEYS: [&str; 4] = ["arguments", "parameters", "args", "input"];

/// The name of the called tool in Python's notation, or in one of the XML notations.
static CALLED_NAME: LazyLock<Regex> = LazyLock::new(|| {
    let pattern =
        r#"(?x) (?: <function= | <invoke\ name=" ) ([\w-]+) | ([\w-]+) \( | ^< ([\w-]+) [^<>]* />"#;
    Regex::new(pattern).expect("the pattern is valid")
});

/// An argument in Python's notation, or in one of the XML notations.
static NAMED_ARGUMENT: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r#"(?x) <parameter (?: = | \ name=" ) (\w+) "? > ([^<]*)
        | [(,] \s* (\w+) \s* = \s* ( "[^"]*" | '[^']*' | [^,)]+ )"#;
    Regex::new(pattern).expect("the pattern is valid")
});

/// An argument in an XML element that is named after its tool, such as `<sell item="pie"/>`.
static ATTRIBUTE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"\s(\w+)=("[^"]*")"#).expect("the pattern is valid"));

/// Recognises calls of a character's actions, or of a client's tools. Without either, it finds none.
pub(super) struct WrittenCalls<'a> {
    names: Vec<&'a str>,
    /// A client's answers may well contain code and JSON, so only unmistakable calls count there.
    is_for_client: bool,
    /// Everything that a call may begin with.
    openers: Vec<String>,
    /// The streamed text that is held back, because a call may begin at its start.
    held: String,
}

impl<'a> WrittenCalls<'a> {
    /// Prepares to find calls of the client's tools, or else of the character's actions. The `openers` are the texts
    /// with which such a call can begin.
    pub(super) fn new(prompt: &'a Prompt) -> Self {
        let client_form = prompt.client().map(|client_form| &client_form.form);
        // The prompt also names the actions that are barred right now, so a model may write a call of one.
        let barred = prompt
            .plot
            .iter()
            .flat_map(|plot| &plot.barred_actions)
            .map(|(action, _)| action);
        let names: Vec<_> = match client_form {
            Some(form) if form.may_call_tools() => {
                form.tools.iter().map(|tool| tool.name.as_str()).collect()
            }
            Some(_) => Vec::new(),
            None => prompt
                .actions()
                .iter()
                .chain(barred)
                .map(|action| action.name.as_str())
                .collect(),
        };

        let mut openers: Vec<_> = MARKERS
            .iter()
            .chain(&BRACKETS)
            .map(|text| (*text).to_owned())
            .collect();
        if client_form.is_none() {
            for name in &names {
                openers.extend(AROUND_NAME.map(|(before, after)| format!("{before}{name}{after}")));
            }
        }

        Self {
            names,
            is_for_client: client_form.is_some(),
            openers,
            held: String::new(),
        }
    }

    /// False if there are no tools, so that no text has to be held back.
    pub(super) fn has_tools(&self) -> bool {
        !self.names.is_empty()
    }

    /// True if the call names a known tool, and its arguments could be read.
    pub(super) fn is_valid(&self, call: &ToolCall) -> bool {
        self.names.contains(&call.name.as_str()) && has_readable_arguments(call)
    }

    pub(super) fn restart(&mut self) {
        self.held.clear();
    }

    /// Takes the next piece of a streamed reply, and returns the text that is now certain to be no call. Once a call has
    /// begun, the rest waits until the reply is complete.
    pub(super) fn release(&mut self, piece: &str) -> String {
        self.held.push_str(piece);
        let call_start = self
            .held
            .char_indices()
            .map(|(at, _)| at)
            .find(|at| self.may_begin_call(&self.held[*at..]));
        self.held
            .drain(..call_start.unwrap_or(self.held.len()))
            .collect()
    }

    /// True if a call begins here, or if too little text has arrived to rule that out.
    fn may_begin_call(&self, text: &str) -> bool {
        let matches_opener = self
            .openers
            .iter()
            .any(|opener| text.starts_with(opener) || opener.starts_with(text));
        matches_opener && (text.len() < BEGINNING_BYTES || self.begins_call(text))
    }

    /// Splits a complete reply into its speech and its calls, or returns `None` if it has no call. A call that can't be
    /// read is returned with invalid arguments, so that it is sent back to the model.
    pub(super) fn split<'t>(&self, reply: &'t str) -> Option<(&'t str, Vec<ToolCall>)> {
        let first_name = self.names.first()?;

        // Reasoning may mention calls that the model doesn't make.
        let untrimmed_answer = without_reasoning(reply);
        let answer = untrimmed_answer.trim();
        let answer_start = match answer {
            "" => 0,
            _ => reply.rfind(answer).unwrap_or(0),
        };

        // A call can begin anywhere in the answer, except where a call is only mentioned.
        let mentions = self.mentions_in(reply, answer_start);
        let unmentioned_chars = reply.char_indices().filter(|(at, _)| {
            *at >= answer_start && !mentions.iter().any(|mention| mention.contains(at))
        });
        // A reply that holds nothing but a call can look empty, because some calls begin with a marker that ends the
        // turn. In that case the call counts only if it comes after the reasoning.
        let (start, _) = unmentioned_chars.clone().find(|(at, _)| {
            self.begins_call(&reply[*at..])
                && (!answer.is_empty() || answer_would_follow(&reply[..*at]))
        })?;

        let (speech, rest) = reply.split_at(start);
        if is_quoted(speech, rest) || (self.is_for_client && may_be_example(speech, rest)) {
            return None;
        }

        let call_text: String = unmentioned_chars
            .skip_while(|(at, _)| *at < start)
            .map(|(_, c)| c)
            .collect();
        let mut calls = self.calls_in_json(&call_text);
        if calls.is_empty() {
            // Arguments are read only for an action that is really called. Otherwise a call of a tool that the model
            // has invented could set off one of the world's actions. Any name will do for a call without arguments,
            // because it only goes back to the model as unreadable.
            let called = self.called_name_in(&call_text);
            let name = called.or_else(|| self.last_name_in(&call_text));
            calls.push(ToolCall {
                name: name.unwrap_or(first_name).to_owned(),
                arguments: called
                    .and_then(|_| named_arguments(&call_text))
                    .unwrap_or_default(),
                ..ToolCall::default()
            });
        }
        Some((speech, calls))
    }

    /// The byte ranges, from `at` on, in which the reply only mentions a call. A mention is in plain text, and speech
    /// follows it on the same line.
    fn mentions_in(&self, reply: &str, mut at: usize) -> Vec<Range<usize>> {
        let mut mentions = Vec::new();
        while let Some(first) = reply[at..].chars().next() {
            let text = &reply[at..];
            let is_call = self.begins_call(text);
            // Markup is never a mention, and everything after it belongs to the call.
            if is_call && (first == '<' || is_markup(text)) {
                break;
            }

            let length = if is_call {
                bracketed_length(text)
            } else {
                None
            };
            if let Some(length) = length
                && self.begins_with_speech(&text[length..])
            {
                mentions.push(at..at + length);
            }
            at += length.unwrap_or(first.len_utf8());
        }
        mentions
    }

    /// True if the first line of the text has a word or a quotation mark before any call.
    fn begins_with_speech(&self, text: &str) -> bool {
        text.char_indices()
            .take_while(|(at, c)| *c != '\n' && !self.begins_call(&text[*at..]) && *c != '<')
            .any(|(_, c)| c.is_alphanumeric() || CLOSING_QUOTES.contains(&c))
    }

    /// True if `text` begins with a call. For a client, the call must also be unmistakable or name one of its tools.
    fn begins_call(&self, text: &str) -> bool {
        let text = &text[..text.floor_char_boundary(BEGINNING_BYTES)];
        self.has_call_notation(text)
            && (!self.is_for_client
                || text.starts_with("<tool_call")
                || self.last_name_in(text).is_some())
    }

    /// True if `text` begins in one of the notations for calls, whichever tool it names.
    fn has_call_notation(&self, text: &str) -> bool {
        if !BRACKETS.iter().any(|bracket| text.starts_with(bracket)) {
            let rest = self
                .openers
                .iter()
                .find_map(|opener| text.strip_prefix(opener));
            // These two openers can also end a sentence, as in "It has many functions. They all work", so a name must
            // follow.
            let may_be_prose = text.starts_with("functions.") || text.starts_with("default_api.");
            return rest.is_some_and(|rest| !may_be_prose || rest.starts_with(char::is_alphabetic));
        }
        if is_markup(text) {
            return true;
        }

        // Look past a code fence or the bracket of a list. What follows must be an object whose first key belongs to a
        // call, or a call in another notation.
        let inside = text
            .strip_prefix("```")
            .map_or(text, |rest| rest.trim_start_matches(char::is_alphabetic))
            .trim_start_matches(|c: char| c == '[' || c.is_whitespace());
        match inside.strip_prefix('{') {
            Some(object) => {
                let Some(object) = object.trim_start().strip_prefix(['"', '\'']) else {
                    return false;
                };
                NAME_KEYS
                    .iter()
                    .chain(&ARGUMENT_KEYS)
                    .chain(&["type"])
                    .chain(&self.names)
                    .any(|key| object.starts_with(key))
            }
            None => !inside.starts_with("```") && self.has_call_notation(inside),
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
                Some(name) => calls.push(tool_call(name, &object)),
                None => self.add_calls(&object, &mut calls),
            }
            text = &rest[values.byte_offset()..];
        }
        calls
    }

    /// Adds `value` if it is a call, or else the calls that are nested in it.
    fn add_calls(&self, value: &Value, calls: &mut Vec<ToolCall>) {
        if let Some(name) = NAME_KEYS.iter().find_map(|key| value[key].as_str()) {
            let arguments = ARGUMENT_KEYS.iter().find_map(|key| value.get(key));
            calls.push(tool_call(name, arguments.unwrap_or(&Map::new().into())));
            return;
        }

        for (key, inner) in value.as_object().into_iter().flatten() {
            match inner.as_array() {
                Some(list) => list.iter().for_each(|item| self.add_calls(item, calls)),
                None if self.names.contains(&key.as_str()) => {
                    calls.push(tool_call(key, inner));
                }
                None => self.add_calls(inner, calls),
            }
        }
    }

    /// The action that a text in Python's or an XML notation calls.
    fn called_name_in(&self, text: &str) -> Option<&'a str> {
        // Gemini wraps its calls in `print(..)`.
        let text = text.replace("print(", "");
        // Each notation has a group of its own, and only one of them has matched.
        let called = CALLED_NAME
            .captures(&text)?
            .iter()
            .skip(1)
            .flatten()
            .next()?
            .as_str();
        self.names.iter().copied().find(|name| *name == called)
    }

    fn last_name_in(&self, text: &str) -> Option<&'a str> {
        text.rsplit(|c: char| !c.is_alphanumeric() && c != '_' && c != '-')
            .find_map(|word| self.names.iter().copied().find(|name| *name == word))
    }
}

pub(super) fn has_readable_arguments(call: &ToolCall) -> bool {
    serde_json::from_str::<Map<_, _>>(&call.arguments).is_ok()
}

/// True if the text begins with one of the markers of a chat template.
fn is_markup(text: &str) -> bool {
    MARKERS.iter().any(|marker| text.starts_with(marker))
}

/// The length of a call, up to the end of the brackets that open on its first line. `None` if there are none, or if they
/// don't close.
fn bracketed_length(call: &str) -> Option<usize> {
    let mut depth = 0_usize;
    let mut is_in_string = false;
    let mut chars = call.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '\n' if depth == 0 => return None,
            '"' => is_in_string = !is_in_string,
            // Skip the escaped character.
            '\\' if is_in_string => drop(chars.next()),
            _ if is_in_string => {}
            '(' | '{' | '[' => depth += 1,
            ')' | '}' | ']' if depth == 1 => return Some(at + 1),
            ')' | '}' | ']' => depth = depth.checked_sub(1)?,
            _ => {}
        }
    }
    None
}

/// True if the call stands in quotation marks or backticks inside a sentence, where the model only talks about it.
fn is_quoted(speech: &str, call_text: &str) -> bool {
    let is_code = call_text.starts_with('`') && !call_text.starts_with("```");
    let sentence_before = speech
        .strip_suffix(['"', '\'', '`', '“', '‘', '„', '«'])
        .or(is_code.then_some(speech))
        .and_then(|sentence| sentence.strip_suffix(' '));
    sentence_before.is_some_and(|sentence| {
        sentence.ends_with(|last: char| last.is_alphanumeric() || last == ',')
    })
}

/// True if the model may only be showing a call as an example. A client runs whatever it gets, so plain JSON counts as
/// a call only if it is the whole answer, and a template's markup only if it ends the answer.
fn may_be_example(speech: &str, call_text: &str) -> bool {
    let is_markup = is_markup(call_text);
    let answer = without_reasoning(speech);
    let before = answer.trim();
    let has_text_before = if is_markup {
        before.ends_with('`')
    } else {
        !before.is_empty()
    };

    let json = call_text.find('{').map(|start| &call_text[start..]);
    let is_complete = json.is_some_and(|json| {
        let mut values = serde_json::Deserializer::from_str(json).into_iter::<Value>();
        matches!(values.next(), Some(Ok(_)))
    });
    let after = call_text.rsplit(['}', '>']).next().unwrap_or_default();
    let has_text_after =
        after.contains(char::is_alphabetic) && (is_complete || call_text.contains("</"));

    // JSON that breaks off counts as a call even after other text. It can't be run, and this keeps it from being
    // spoken.
    has_text_after || (has_text_before && (is_complete || is_markup))
}

/// Whether the word after this part of a reply would be the first word of the answer.
fn answer_would_follow(before: &str) -> bool {
    without_reasoning(&format!("{before}word")).trim() == "word"
}

fn tool_call(name: &str, arguments: &Value) -> ToolCall {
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
    let python_calls = text.replace("print(", "").matches('(').count();
    let xml_calls = text.matches("</function>").count()
        + text.matches("</invoke>").count()
        + text.matches("/>").count();
    let is_one_call = xml_calls == 1 || (xml_calls == 0 && python_calls == 1 && text.contains(')'));
    // Nested objects are not supported in these notations.
    if !is_one_call || text.contains('{') {
        return None;
    }

    let pattern = if text.contains("/>") {
        &ATTRIBUTE
    } else {
        &NAMED_ARGUMENT
    };
    let arguments = pattern.captures_iter(text).filter_map(|captures| {
        // Only the two groups of one notation have matched.
        let mut groups = captures.iter().skip(1).flatten();
        let name = groups.next()?.as_str();
        let literal = groups.next()?.as_str().trim();
        let value = match literal {
            "True" | "False" => Value::Bool(literal == "True"),
            _ => {
                serde_json::from_str(literal).unwrap_or_else(|_| literal.trim_matches('\'').into())
            }
        };
        Some((name.to_owned(), value))
    });
    Some(Value::Object(arguments.collect()).to_string())
}
