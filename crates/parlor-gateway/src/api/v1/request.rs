//! Parses a talk from the parts of the documented request that apply to a character. Unknown fields are ignored, as
//! clients of this API expect.

use super::invalid;
use crate::problem::Problem;
use parlor_model::account::is_address;
use parlor_ports::completion::{HistoryLine, HistorySpeaker};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// Maximum number of messages in one chat.
const MESSAGES_MAX: usize = 1_000;
const STOPS_MAX: usize = 16;
const STOP_BYTES_MAX: usize = 200;
const NAME_CHARS_MAX: usize = 64;
/// A word with a digit counts as an id from this many characters on.
const ID_CHARS_MIN: usize = 20;
/// The lower minimum for a word whose digits are arranged as in a hash.
const HASH_CHARS_MIN: usize = 10;
/// How often letters and digits must alternate for a word to look like a hash.
const HASH_TURNS_MIN: usize = 4;
/// Common prefixes of user ids.
const ID_PREFIXES: [&str; 12] = [
    "user", "usr", "uid", "id", "account", "acct", "customer", "client", "session", "anon",
    "auth0", "guest",
];

/// The request body as the client sends it.
#[derive(Deserialize)]
struct ChatBody {
    model: Option<String>,
    messages: Option<Vec<SentMessage>>,
    stream: Option<bool>,
    stream_options: Option<StreamOptions>,
    n: Option<i64>,
    user: Option<Value>,
    max_tokens: Option<i64>,
    max_completion_tokens: Option<i64>,
    stop: Option<Value>,
    /// Only validated here: a language model's temperature is set by its world.
    temperature: Option<f64>,
    seed: Option<i64>,
}

#[derive(Deserialize)]
struct StreamOptions {
    include_usage: Option<bool>,
}

/// A message as the client sends it.
#[derive(Deserialize)]
pub(super) struct SentMessage {
    role: String,
    content: Option<Value>,
    name: Option<String>,
}

/// A request to continue a talk.
#[derive(Debug, PartialEq)]
pub(super) struct TalkRequest {
    pub(super) model: String,
    pub(super) lines: Vec<HistoryLine>,
    /// The text of the system messages.
    pub(super) note: Option<String>,
    pub(super) person: Option<String>,
    pub(super) stream: bool,
    pub(super) usage_in_stream: bool,
    /// Maximum number of tokens in the answer.
    pub(super) tokens_max: Option<usize>,
    pub(super) stops: Vec<String>,
    pub(super) seed: Option<u64>,
}

impl TalkRequest {
    /// Parses the body of a chat completion request.
    pub(super) fn of_chat(body: &[u8]) -> Result<Self, Problem> {
        let sent: ChatBody = read(body)?;
        let model = model(sent.model)?;
        if sent.n.is_some_and(|n| n != 1) {
            let detail = "a character gives one answer: leave 'n' out, or set it to 1";
            return Err(invalid("n", detail));
        }
        check_temperature(sent.temperature)?;
        let messages = sent.messages.filter(|messages| !messages.is_empty());
        let messages =
            messages.ok_or_else(|| missing("messages", "it needs at least one message"))?;
        let (lines, note) = talk(messages, "messages")?;
        let tokens_max = match sent.max_completion_tokens {
            None => tokens_max("max_tokens", sent.max_tokens)?,
            newer => tokens_max("max_completion_tokens", newer)?,
        };
        let with_usage = sent.stream_options.and_then(|o| o.include_usage);
        Ok(Self {
            model,
            lines,
            note,
            person: sent.user.as_ref().and_then(Value::as_str).and_then(name),
            stream: sent.stream.unwrap_or(false),
            usage_in_stream: with_usage.unwrap_or(false),
            tokens_max,
            stops: stops(sent.stop)?,
            seed: sent.seed.map(i64::cast_unsigned),
        })
    }
}

/// The requested model, which names a character and must not be empty.
pub(super) fn model(sent: Option<String>) -> Result<String, Problem> {
    let model = sent.filter(|model| !model.is_empty());
    model.ok_or_else(|| missing("model", "name a character, as GET /v1/models lists them"))
}

/// Validates the temperature, which is accepted but has no effect.
pub(super) fn check_temperature(temperature: Option<f64>) -> Result<(), Problem> {
    if temperature.is_some_and(|t| !(0.0..=2.0).contains(&t)) {
        let detail = "'temperature' must be between 0 and 2";
        return Err(invalid("temperature", detail));
    }
    Ok(())
}

/// Parses a request body. An error names the field that has the wrong type.
pub(super) fn read<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let value: Value = serde_json::from_slice(body)
        .map_err(|e| Problem::malformed("invalid_json", format!("the body is not JSON: {e}")))?;
    serde_path_to_error::deserialize(value).map_err(|e| {
        let path = e.path().to_string();
        let detail = format!("field '{path}': {}", e.inner());
        Problem::malformed("invalid_type", detail).with("param", path)
    })
}

/// Splits messages into the lines said and the system messages' note about the scene. Only the latest
/// [`MESSAGES_MAX`] lines are used; earlier ones are not even validated. Errors name the request field `list`.
pub(super) fn talk(
    messages: Vec<SentMessage>,
    list: &str,
) -> Result<(Vec<HistoryLine>, Option<String>), Problem> {
    let is_note = |message: &SentMessage| matches!(&*message.role, "system" | "developer");
    let said = messages.iter().filter(|message| !is_note(message)).count();
    let mut unseen = said.saturating_sub(MESSAGES_MAX);
    let (mut lines, mut notes) = (Vec::new(), Vec::new());
    for (n, message) in messages.into_iter().enumerate() {
        let is_note = is_note(&message);
        if !is_note && unseen > 0 {
            unseen -= 1;
            continue;
        }
        let place = format!("{list}[{n}]");
        let text = text(message.content, &place)?;
        let by = match message.role.as_str() {
            _ if is_note => {
                notes.extend(text);
                continue;
            }
            "assistant" => HistorySpeaker::Character,
            "user" => HistorySpeaker::Person(message.name.and_then(|text| name(&text))),
            other => return Err(wrong_role(other, &place)),
        };
        lines.extend(text.map(|text| HistoryLine { by, text }));
    }
    let note = Some(notes.join("\n")).filter(|note| !note.is_empty());
    Ok((lines, note))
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
            let kind: String = kind.chars().take(40).collect();
            format!("characters read text only: leave the part of type '{kind}' out")
        }
    };
    Err(invalid(param, detail))
}

fn wrong_role(role: &str, place: &str) -> Problem {
    let role: String = role.chars().take(40).collect();
    let detail = match role.as_str() {
        "tool" | "function" => format!("characters use no tools: leave messages of '{role}' out"),
        _ => format!("there is no role '{role}': use system, developer, user or assistant"),
    };
    invalid(&format!("{place}.role"), detail)
}

/// Normalises a person's name to one trimmed line. Returns `None` if it is empty, or is one of the identifiers that
/// clients send in this field to tell their users apart.
pub(super) fn name(text: &str) -> Option<String> {
    let words: Vec<_> = text.split_whitespace().collect();
    let name = words.join(" ");
    let is_name = !name.is_empty()
        && name.chars().count() <= NAME_CHARS_MAX
        && !name.chars().any(char::is_control)
        && !is_address(&name)
        && !is_id(&name);
    is_name.then_some(name)
}

/// True if `name` looks like an id: a number, a UUID, a hash, `user_123`.
fn is_id(name: &str) -> bool {
    let is_sign = |c: char| "-_|:.=+/#@".contains(c);
    if name.contains(|c: char| !c.is_ascii_alphanumeric() && !is_sign(c)) {
        return false;
    }
    let digits = name.chars().filter(char::is_ascii_digit).count();
    let letters = name.chars().filter(char::is_ascii_alphabetic).count();
    let is_hex = name.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
    // Count the switches between letters and digits: people put their digits at the end.
    let kinds = name.chars().filter(|c| !is_sign(*c));
    let kinds: Vec<bool> = kinds.map(|c| c.is_ascii_digit()).collect();
    let turns = kinds.windows(2).filter(|pair| pair[0] != pair[1]).count();
    let owner = name.split(is_sign).next().unwrap_or_default();
    let is_owned = name.len() > owner.len() && ID_PREFIXES.contains(&&*owner.to_ascii_lowercase());
    digits > 0
        && (letters == 0
            || is_owned
            || name.len() >= ID_CHARS_MIN
            || name.len() >= HASH_CHARS_MIN && (is_hex || turns >= HASH_TURNS_MIN))
}

/// Parses a token limit. -1 means no limit, as it does to clients of servers that can generate without end.
pub(super) fn tokens_max(name: &str, wanted: Option<i64>) -> Result<Option<usize>, Problem> {
    if wanted == Some(0) {
        let detail = format!("'{name}' is 0: ask for 1 or more, or leave it out");
        return Err(invalid(name, detail));
    }
    Ok(wanted.and_then(|wanted| usize::try_from(wanted).ok()))
}

fn stops(sent: Option<Value>) -> Result<Vec<String>, Problem> {
    let all = match sent {
        None | Some(Value::Null) => return Ok(Vec::new()),
        Some(Value::String(one)) => vec![Value::String(one)],
        Some(Value::Array(several)) => several,
        Some(_) => {
            let detail = "'stop' must be a string or a list of strings";
            return Err(invalid("stop", detail));
        }
    };
    if all.len() > STOPS_MAX {
        let detail = format!("'stop' can have at most {STOPS_MAX} strings");
        return Err(invalid("stop", detail));
    }
    let mut stops = Vec::with_capacity(all.len());
    for stop in all {
        match stop {
            Value::String(text) if text.is_empty() => {}
            Value::String(text) if text.len() <= STOP_BYTES_MAX => stops.push(text),
            _ => {
                let detail =
                    format!("each 'stop' must be a string of at most {STOP_BYTES_MAX} bytes");
                return Err(invalid("stop", detail));
            }
        }
    }
    Ok(stops)
}

/// The error for a missing field, with a hint on what to send.
pub(super) fn missing(param: &str, remedy: &str) -> Problem {
    let detail = format!("the field '{param}' is missing: {remedy}");
    Problem::malformed("missing_required_parameter", detail).with("param", param)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chat(body: &str) -> TalkRequest {
        TalkRequest::of_chat(body.as_bytes()).unwrap()
    }

    #[test]
    fn system_messages_are_notes_and_parts_are_put_together() {
        let chat = chat(
            r#"{"model": "friends/ross", "messages": [
                {"role": "system", "content": "It rains."},
                {"role": "user", "name": "Ann", "content": [
                    {"type": "text", "text": "Hi"}, {"type": "text", "text": "you"}]},
                {"role": "assistant", "content": "Hello."},
                {"role": "assistant", "content": null},
                {"role": "developer", "content": "At night."},
                {"role": "user", "content": "Well?"}],
              "user": " Bea  B ", "stop": ["\n", ""], "max_tokens": 9, "unheard_of": [1]}"#,
        );
        let line = |by, text: &str| HistoryLine {
            by,
            text: text.to_owned(),
        };
        let expected = [
            line(HistorySpeaker::Person(Some("Ann".to_owned())), "Hi\nyou"),
            line(HistorySpeaker::Character, "Hello."),
            line(HistorySpeaker::Person(None), "Well?"),
        ];
        assert_eq!(chat.lines, expected);
        assert_eq!(chat.note.as_deref(), Some("It rains.\nAt night."));
        assert_eq!(chat.person.as_deref(), Some("Bea B"));
        assert_eq!(
            (chat.stops, chat.tokens_max),
            (vec!["\n".to_owned()], Some(9))
        );
    }

    #[test]
    fn ids_are_no_names() {
        for id in [
            "marla@mail.example",
            "3e25960a-79db-4a6b-8f9c-2d5e7b1c0f44",
            "65f1c2ab9d3e4f0012a4b7c8",
            "user_123",
            "auth0|5f7c8ec7c33c6c004bbafe82",
            "4711",
            "k3j9x2p1qz7a",
            "sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
            &"Ann ".repeat(40),
            " ",
        ] {
            assert_eq!(name(id), None, "{id}");
        }
        for known in [
            "Ann",
            "Mary-Jane",
            "Bea B",
            "R2D2",
            "Slayer99",
            "xX_Slayer99_Xx",
            "Zoé Marín",
            "李白",
            "Иван 2",
            "🦊",
            "Maximilian-Alexander",
        ] {
            assert_eq!(name(known).as_deref(), Some(known));
        }
    }

    #[test]
    fn of_a_long_talk_the_latest_messages_count() {
        let mut messages = vec![r#"{"role": "system", "content": "It rains."}"#.to_owned()];
        messages.push(r#"{"role": "tool", "content": "Nobody reads this."}"#.to_owned());
        messages
            .extend((0..MESSAGES_MAX).map(|n| format!(r#"{{"role": "user", "content": "{n}"}}"#)));
        let body = format!(
            r#"{{"model": "a/b", "max_tokens": -1, "messages": [{}]}}"#,
            messages.join(",")
        );

        let chat = chat(&body);

        assert_eq!((chat.lines.len(), chat.tokens_max), (MESSAGES_MAX, None));
        assert_eq!(chat.lines[0].text, "0");
        assert_eq!(chat.note.as_deref(), Some("It rains."));
    }

    #[test]
    fn what_no_character_can_do_is_refused_by_its_name() {
        for (fields, param) in [
            (r#""n": 2"#, "n"),
            (r#""max_tokens": 0"#, "max_tokens"),
            (r#""max_completion_tokens": 0"#, "max_completion_tokens"),
            (r#""temperature": 3"#, "temperature"),
            (r#""stop": 7"#, "stop"),
            (r#""stream": "yes""#, "stream"),
            (r#""messages": []"#, "messages"),
            (
                r#""messages": [{"role": "tool", "content": "x"}]"#,
                "messages[0].role",
            ),
            (
                r#""messages": [{"role": "user", "content": [{"type": "image_url"}]}]"#,
                "messages[0].content",
            ),
        ] {
            let rest = if fields.contains("messages") {
                ""
            } else {
                r#", "messages": [{"role": "user", "content": "x"}]"#
            };
            let body = format!(r#"{{"model": "a/b", {fields}{rest}}}"#);
            let problem = TalkRequest::of_chat(body.as_bytes()).unwrap_err();
            assert_eq!(problem.fact("param"), Some(&param.into()), "{fields}");
            assert_eq!(problem.status(), 400);
        }
    }
}
