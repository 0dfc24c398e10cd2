//! Parses a talk from the parts of the documented request that apply to a character. Unknown fields are ignored, as
//! clients of this API expect.

use super::form::{FormFields, SentForm};
use super::invalid;
use super::messages::{SentMessage, SentTalk};
use super::names::person_name;
use crate::extract::{describe_mismatch, parse_json};
use crate::problem::Problem;
use parlor_model::generation::client::ReplyForm;
use parlor_model::{ReasoningEffort, Sampling};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

const EFFORT_BYTES_MAX: usize = 16;
const STOPS_MAX: usize = 16;
const STOP_BYTES_MAX: usize = 200;

const FIELDS: FormFields = FormFields {
    messages: "messages",
    format: "response_format",
};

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
    temperature: Option<f64>,
    top_p: Option<f64>,
    frequency_penalty: Option<f64>,
    presence_penalty: Option<f64>,
    seed: Option<i64>,
    reasoning_effort: Option<String>,
    false_alarm: Option<bool>,
    story: Option<bool>,
    tools: Option<Vec<Value>>,
    tool_choice: Option<Value>,
    parallel_tool_calls: Option<bool>,
    response_format: Option<Value>,
    /// The deprecated predecessor of `tools`.
    functions: Option<Vec<Value>>,
}

#[derive(Deserialize)]
struct StreamOptions {
    include_usage: Option<bool>,
}

/// A request to continue a talk.
#[derive(Debug, PartialEq)]
pub(super) struct TalkRequest {
    pub(super) model: String,
    pub(super) talk: SentTalk,
    pub(super) person: Option<String>,
    pub(super) is_streamed: bool,
    pub(super) usage_in_stream: bool,
    pub(super) sampling: Sampling,
    pub(super) form: ReplyForm,
    pub(super) stops: Vec<String>,
    pub(super) reasoning_effort: Option<ReasoningEffort>,
    pub(super) is_false_alarm: bool,
    pub(super) is_story: Option<bool>,
    pub(super) seed: Option<u64>,
    pub(super) fields: FormFields,
}

impl TalkRequest {
    /// Parses the body of a chat completion request.
    pub(super) fn of_chat(body: &[u8]) -> Result<Self, Problem> {
        let sent: ChatBody = parse_body(body)?;
        let sampling = sent.sampling()?;
        let model = required_model(sent.model)?;

        if sent.n.is_some_and(|n| n != 1) {
            let detail = "a character gives one answer: leave 'n' out, or set it to 1";
            return Err(invalid("n", detail));
        }
        if sent.functions.is_some_and(|all| !all.is_empty()) {
            let detail = "'functions' is outdated: send them as 'tools'";
            return Err(invalid("functions", detail));
        }

        let messages = sent
            .messages
            .filter(|messages| !messages.is_empty())
            .ok_or_else(|| missing("messages", "it needs at least one message"))?;
        let form = SentForm {
            tools: sent.tools.as_deref().unwrap_or_default(),
            tool_choice: sent.tool_choice.as_ref(),
            parallel_calls: sent.parallel_tool_calls,
            format: sent.response_format.as_ref(),
        };
        let with_usage = sent
            .stream_options
            .and_then(|options| options.include_usage);

        Ok(Self {
            model,
            talk: SentTalk::read(messages, FIELDS.messages)?,
            person: sent
                .user
                .as_ref()
                .and_then(Value::as_str)
                .and_then(person_name),
            is_streamed: sent.stream.unwrap_or(false),
            usage_in_stream: with_usage.unwrap_or(false),
            sampling,
            form: form.read(FIELDS)?,
            stops: parse_stops(sent.stop)?,
            reasoning_effort: parse_effort("reasoning_effort", sent.reasoning_effort)?,
            is_false_alarm: sent.false_alarm.unwrap_or(false),
            is_story: sent.story,
            seed: sent.seed.map(i64::cast_unsigned),
            fields: FIELDS,
        })
    }
}

impl ChatBody {
    fn sampling(&self) -> Result<Sampling, Problem> {
        checked_sampling(Sampling {
            temperature: self.temperature,
            top_p: self.top_p,
            frequency_penalty: self.frequency_penalty,
            presence_penalty: self.presence_penalty,
            reply_tokens_max: match self.max_completion_tokens {
                None => tokens_max("max_tokens", self.max_tokens)?,
                newer => tokens_max("max_completion_tokens", newer)?,
            },
        })
    }
}

/// The requested model, which names a character and must not be empty.
pub(super) fn required_model(sent: Option<String>) -> Result<String, Problem> {
    sent.filter(|model| !model.is_empty())
        .ok_or_else(|| missing("model", "name a character, as GET /v1/models lists them"))
}

/// Checks only the length of a reasoning effort, because the levels depend on the provider.
pub(super) fn parse_effort(
    param: &str,
    sent: Option<String>,
) -> Result<Option<ReasoningEffort>, Problem> {
    if sent
        .as_ref()
        .is_some_and(|level| level.len() > EFFORT_BYTES_MAX)
    {
        return Err(invalid(
            param,
            format!("'{param}' must be a level, such as 'low'"),
        ));
    }
    // Clients also send words of their own, such as "auto", which leave the choice to Parlor.
    Ok(sent.and_then(|level| serde_json::from_value(level.to_lowercase().into()).ok()))
}

/// Checks each setting against its documented range.
pub(super) fn checked_sampling(sampling: Sampling) -> Result<Sampling, Problem> {
    for (name, value, min, max) in [
        ("temperature", sampling.temperature, 0.0, 2.0),
        ("top_p", sampling.top_p, 0.0, 1.0),
        ("frequency_penalty", sampling.frequency_penalty, -2.0, 2.0),
        ("presence_penalty", sampling.presence_penalty, -2.0, 2.0),
    ] {
        if value.is_some_and(|value| !(min..=max).contains(&value)) {
            let detail = format!("'{name}' must be between {min} and {max}");
            return Err(invalid(name, detail));
        }
    }
    Ok(sampling)
}

/// Parses a request body. An error names the field that has the wrong type.
pub(super) fn parse_body<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let value = parse_json(body)?;
    serde_path_to_error::deserialize(value).map_err(|e| {
        let path = e.path().to_string();
        let detail = describe_mismatch(&e);
        Problem::malformed("invalid_type", detail).with("param", path)
    })
}

/// Parses a token limit. -1 means no limit, as it does to clients of servers that can generate without end.
pub(super) fn tokens_max(name: &str, wanted: Option<i64>) -> Result<Option<u32>, Problem> {
    if wanted == Some(0) {
        let detail = format!("'{name}' is 0: ask for 1 or more, or leave it out");
        return Err(invalid(name, detail));
    }
    Ok(wanted
        .filter(|wanted| *wanted > 0)
        .map(|wanted| u32::try_from(wanted).unwrap_or(u32::MAX)))
}

/// Parses `stop`, which is one string or a list. Empty strings are left out.
fn parse_stops(sent: Option<Value>) -> Result<Vec<String>, Problem> {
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
    use crate::api::v1::messages::MESSAGES_MAX;
    use parlor_model::generation::client::{Interlude, InterludeContent, ToolUse};
    use parlor_services::completion::{HistoryLine, HistorySpeaker};
    use serde_json::json;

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
        assert_eq!(chat.talk.lines, expected);
        assert_eq!(chat.talk.note.as_deref(), Some("It rains."));
        let later = Interlude {
            after_lines: 2,
            content: InterludeContent::Note("At night.".to_owned()),
        };
        assert_eq!(chat.talk.interludes, [later]);
        assert_eq!(chat.person.as_deref(), Some("Bea B"));
        assert_eq!(
            (chat.stops, chat.sampling.reply_tokens_max),
            (vec!["\n".to_owned()], Some(9))
        );
    }

    #[test]
    fn an_answer_in_several_messages_is_one_round_and_results_find_their_calls() {
        let call = |id: &str| {
            let call = json!({ "id": id, "function": { "name": "roll", "arguments": { "d": 6 } } });
            json!({ "role": "assistant", "tool_calls": [call] })
        };
        let result =
            |id: &str, text: &str| json!({ "role": "tool", "tool_call_id": id, "content": text });
        let messages = json!([
            { "role": "user", "content": "Roll!" },
            { "role": "assistant", "content": "Here goes." },
            call("a"), call("b"), result("b", "2"), result("a", "1"),
            call("a"), result("a", "3"),
        ]);

        let talk = chat(&json!({ "model": "a/b", "messages": messages }).to_string()).talk;

        let rounds = talk.interludes.iter().map(|interlude| {
            let InterludeContent::ToolRound { text, uses } = &interlude.content else {
                panic!("{interlude:?}");
            };
            let told =
                |one: &ToolUse| format!("{}{}={}", one.call.id, one.call.arguments, one.result);
            format!("{text}{}", String::from_iter(uses.iter().map(told)))
        });
        let expected = [r#"Here goes.a{"d":6}=1b{"d":6}=2"#, r#"a{"d":6}=3"#];
        assert_eq!(Vec::from_iter(rounds), expected);
        assert_eq!(talk.lines.len(), 1);
    }

    #[test]
    fn only_the_latest_messages_of_a_long_talk_are_used() {
        let mut messages = vec![r#"{"role": "system", "content": "It rains."}"#.to_owned()];
        messages.push(r#"{"role": "tool", "content": "Nobody reads this."}"#.to_owned());
        messages
            .extend((0..MESSAGES_MAX).map(|n| format!(r#"{{"role": "user", "content": "{n}"}}"#)));
        let body = format!(
            r#"{{"model": "a/b", "max_tokens": -1, "messages": [{}]}}"#,
            messages.join(",")
        );

        let chat = chat(&body);

        assert_eq!(chat.talk.lines.len(), MESSAGES_MAX);
        assert_eq!(chat.sampling.reply_tokens_max, None);
        assert_eq!(chat.talk.lines[0].text, "0");
        assert_eq!(chat.talk.note.as_deref(), Some("It rains."));
    }

    #[test]
    fn an_unsupported_request_is_refused_with_the_fields_name() {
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
                "messages[0]",
            ),
            (
                r#""messages": [{"role": "function", "content": "x"}]"#,
                "messages[0].role",
            ),
            (
                r#""messages": [{"role": "assistant", "tool_calls": [{"id": "a", "function": {"name": "f"}}]}]"#,
                "messages[0]",
            ),
            (r#""top_p": 2"#, "top_p"),
            (r#""functions": [{"name": "f"}]"#, "functions"),
            (r#""tools": [{"type": "web_search"}]"#, "tools[0]"),
            (
                r#""tools": [{"type": "function", "function": {}}]"#,
                "tools[0]",
            ),
            (r#""tool_choice": "required""#, "tool_choice"),
            (r#""tool_choice": "often""#, "tool_choice"),
            (
                r#""tool_choice": {"type": "function", "function": {"name": "f"}}"#,
                "tool_choice",
            ),
            (r#""response_format": {"type": "xml"}"#, "response_format"),
            (
                r#""response_format": {"type": "json_schema"}"#,
                "response_format",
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
