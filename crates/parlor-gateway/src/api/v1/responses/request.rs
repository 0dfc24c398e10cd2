//! Parses the parts of the documented response request that apply to a character.

use super::events::RequestEcho;
use crate::api::v1::form::{FormFields, SentForm};
use crate::api::v1::invalid;
use crate::api::v1::messages::{SentCall, SentFunction, SentMessage, SentTalk};
use crate::api::v1::names::person_name;
use crate::api::v1::request::{self, TalkRequest, checked_sampling, missing, tokens_max};
use crate::problem::{Problem, excerpt};
use parlor_model::Sampling;
use serde::Deserialize;
use serde_json::{Map, Value, json};

const FIELDS: FormFields = FormFields {
    messages: "input",
    format: "text.format",
};

/// The request body as the client sends it.
#[derive(Deserialize)]
struct ResponsesBody {
    model: Option<String>,
    input: Option<Value>,
    instructions: Option<String>,
    stream: Option<bool>,
    max_output_tokens: Option<i64>,
    temperature: Option<f64>,
    top_p: Option<f64>,
    user: Option<Value>,
    seed: Option<i64>,
    metadata: Option<Map<String, Value>>,
    previous_response_id: Option<String>,
    conversation: Option<Value>,
    prompt: Option<Value>,
    background: Option<bool>,
    text: Option<Value>,
    tools: Option<Vec<Value>>,
    tool_choice: Option<Value>,
    parallel_tool_calls: Option<bool>,
    reasoning: Option<SentReasoning>,
    false_alarm: Option<bool>,
    story: Option<bool>,
}

#[derive(Deserialize)]
struct SentReasoning {
    effort: Option<String>,
}

/// An item of the input that is a call of a tool.
#[derive(Deserialize)]
struct CallItem {
    call_id: String,
    name: String,
    arguments: Option<Value>,
}

/// An item of the input that is the result of a call.
#[derive(Deserialize)]
struct ResultItem {
    call_id: String,
    output: Option<Value>,
}

/// Parses the body of a request. Also returns the parts of it that the response must repeat.
pub(super) fn read(body: &[u8]) -> Result<(TalkRequest, RequestEcho), Problem> {
    let sent: ResponsesBody = request::parse_body(body)?;
    let model = request::required_model(sent.model.clone())?;
    check_supported(&sent)?;

    let sampling = checked_sampling(Sampling {
        temperature: sent.temperature,
        top_p: sent.top_p,
        reply_tokens_max: tokens_max("max_output_tokens", sent.max_output_tokens)?,
        ..Sampling::default()
    })?;

    let mut talk = SentTalk::read(parse_input(sent.input)?, FIELDS.messages)?;
    // The instructions come before the input's system messages.
    let notes: Vec<_> = sent.instructions.iter().cloned().chain(talk.note).collect();
    talk.note = Some(notes.join("\n\n")).filter(|note| !note.trim().is_empty());

    let format = sent.text.as_ref().and_then(|text| text.get("format"));
    let form = SentForm {
        tools: sent.tools.as_deref().unwrap_or_default(),
        tool_choice: sent.tool_choice.as_ref(),
        parallel_calls: sent.parallel_tool_calls,
        format: format.filter(|format| !format.is_null()),
    };
    let talk_request = TalkRequest {
        model,
        talk,
        person: sent
            .user
            .as_ref()
            .and_then(Value::as_str)
            .and_then(person_name),
        is_streamed: sent.stream.unwrap_or(false),
        usage_in_stream: true,
        sampling,
        form: form.read(FIELDS)?,
        stops: Vec::new(),
        is_false_alarm: sent.false_alarm.unwrap_or(false),
        is_story: sent.story,
        reasoning_effort: request::parse_effort(
            "reasoning.effort",
            sent.reasoning.and_then(|sent| sent.effort),
        )?,
        seed: sent.seed.map(i64::cast_unsigned),
        fields: FIELDS,
    };

    let echo = RequestEcho {
        format: form.format.cloned(),
        instructions: sent.instructions,
        metadata: sent.metadata.unwrap_or_default(),
        sampling,
        tools: sent.tools.unwrap_or_default(),
        tool_choice: sent.tool_choice,
        parallel_calls: sent.parallel_tool_calls,
    };
    Ok((talk_request, echo))
}

/// Rejects requests that need unsupported features.
fn check_supported(sent: &ResponsesBody) -> Result<(), Problem> {
    if sent.previous_response_id.is_some() || sent.conversation.is_some() {
        let field = match sent.previous_response_id {
            Some(_) => "previous_response_id",
            None => "conversation",
        };
        let detail = format!(
            "talks are not stored, so '{field}' can't be used: send what was said in 'input', \
             earlier output included"
        );
        return Err(invalid(field, detail));
    }
    if sent.prompt.is_some() {
        let detail = "there are no stored prompts: send 'input' and 'instructions'";
        return Err(invalid("prompt", detail));
    }
    if sent.background == Some(true) {
        let detail =
            "answers can't be made in the background: leave 'background' out, or stream it";
        return Err(invalid("background", detail));
    }
    Ok(())
}

/// Extracts the messages from the input: a string, or a list that may include this API's earlier answers.
fn parse_input(input: Option<Value>) -> Result<Vec<SentMessage>, Problem> {
    let items = match input {
        None | Some(Value::Null) => {
            return Err(missing("input", "send what was said, or an empty list"));
        }
        Some(Value::String(text)) => vec![json!({ "role": "user", "content": text })],
        Some(Value::Array(items)) => items,
        Some(_) => {
            let detail = "'input' must be a string or a list of messages";
            return Err(invalid("input", detail));
        }
    };
    items
        .into_iter()
        .enumerate()
        .map(|(n, item)| item_as_message(item, &format!("input[{n}]")))
        .collect()
}

/// Converts an item of the input to the equivalent chat message.
fn item_as_message(item: Value, param: &str) -> Result<SentMessage, Problem> {
    let unreadable = |error| invalid(param, format!("'{param}': {error}"));
    match item["type"].as_str() {
        None | Some("message") => serde_json::from_value(item).map_err(unreadable),
        Some("function_call") => {
            let CallItem {
                call_id: id,
                name,
                arguments,
            } = serde_json::from_value(item).map_err(unreadable)?;
            let function = SentFunction { name, arguments };
            Ok(SentMessage {
                tool_calls: Some(vec![SentCall { id, function }]),
                ..empty_message("assistant")
            })
        }
        Some("function_call_output") => {
            let result: ResultItem = serde_json::from_value(item).map_err(unreadable)?;
            Ok(SentMessage {
                tool_call_id: Some(result.call_id),
                content: result.output,
                ..empty_message("tool")
            })
        }
        // Another model's reasoning is not passed on to the character.
        Some("reasoning") => Ok(empty_message("assistant")),
        Some("item_reference") => {
            let detail = "talks are not stored: send the item itself";
            Err(invalid(param, detail))
        }
        Some(other) => {
            let detail = format!(
                "characters accept messages, and calls of functions with their output: leave '{}' out",
                excerpt(other)
            );
            Err(invalid(param, detail))
        }
    }
}

fn empty_message(role: &str) -> SentMessage {
    SentMessage {
        role: role.to_owned(),
        ..SentMessage::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_services::completion::{HistoryLine, HistorySpeaker};

    fn talk(body: &Value) -> TalkRequest {
        read(body.to_string().as_bytes()).unwrap().0
    }

    #[test]
    fn earlier_answers_are_accepted_as_they_were_returned() {
        let talk = talk(&json!({
            "model": "friends/ross", "instructions": "It rains.", "max_output_tokens": 50,
            "input": [
                { "role": "user", "content": "Hi" },
                { "type": "reasoning", "id": "rs_1", "summary": [] },
                { "type": "message", "id": "msg_1", "status": "completed", "role": "assistant",
                  "content": [{ "type": "output_text", "text": "Hello.", "annotations": [], "logprobs": [] }] },
                { "role": "developer", "content": "At night." },
                { "role": "user", "content": [{ "type": "input_text", "text": "Well?" }] },
            ],
        }));

        let line = |by, text: &str| HistoryLine {
            by,
            text: text.to_owned(),
        };
        let expected = [
            line(HistorySpeaker::Person(None), "Hi"),
            line(HistorySpeaker::Character, "Hello."),
            line(HistorySpeaker::Person(None), "Well?"),
        ];
        assert_eq!(talk.talk.lines, expected);
        assert_eq!(talk.talk.note.as_deref(), Some("It rains."));
        assert_eq!(talk.talk.interludes[0].after_lines, 2);
        assert_eq!(talk.sampling.reply_tokens_max, Some(50));
    }

    #[test]
    fn an_unsupported_request_is_refused_with_the_fields_name() {
        for (field, value, param) in [
            (
                "previous_response_id",
                json!("resp_1"),
                "previous_response_id",
            ),
            ("conversation", json!({ "id": "conv_1" }), "conversation"),
            ("prompt", json!({ "id": "pmpt_1" }), "prompt"),
            ("background", json!(true), "background"),
            ("max_output_tokens", json!(0), "max_output_tokens"),
            ("input", json!(null), "input"),
            ("input", json!(7), "input"),
            (
                "input",
                json!([{ "type": "function_call_output" }]),
                "input[0]",
            ),
            (
                "input",
                json!([{ "type": "item_reference", "id": "x" }]),
                "input[0]",
            ),
            (
                "input",
                json!([{ "role": "user", "content": [{ "type": "input_image" }] }]),
                "input[0].content",
            ),
            (
                "text",
                json!({ "format": { "type": "json_schema" } }),
                "text.format",
            ),
        ] {
            let mut body = json!({ "model": "a/b", "input": "x" });
            body[field] = value;
            let problem = read(body.to_string().as_bytes()).unwrap_err();
            assert_eq!(problem.fact("param"), Some(&param.into()), "{body}");
            assert_eq!(problem.status(), 400);
        }
    }
}
