//! Parses the parts of the documented response request that apply to a character.

use super::events::RequestEcho;
use crate::api::v1::invalid;
use crate::api::v1::request::{
    self, SentMessage, TalkRequest, check_temperature, missing, name, tokens_max,
};
use crate::problem::Problem;
use serde::Deserialize;
use serde_json::{Map, Value, json};

/// The request body as the client sends it.
#[derive(Deserialize)]
struct ResponsesBody {
    model: Option<String>,
    input: Option<Value>,
    instructions: Option<String>,
    stream: Option<bool>,
    max_output_tokens: Option<i64>,
    temperature: Option<f64>,
    user: Option<Value>,
    seed: Option<i64>,
    metadata: Option<Map<String, Value>>,
    previous_response_id: Option<String>,
    conversation: Option<Value>,
    prompt: Option<Value>,
    background: Option<bool>,
    text: Option<Value>,
}

/// Just the type of an input item, to recognise items that aren't messages.
#[derive(Deserialize)]
struct InputItem {
    #[serde(rename = "type")]
    kind: Option<String>,
}

pub(super) fn read(body: &[u8]) -> Result<(TalkRequest, RequestEcho), Problem> {
    let sent: ResponsesBody = request::read(body)?;
    let model = request::model(sent.model.clone())?;
    check(&sent)?;
    check_temperature(sent.temperature)?;
    let (lines, note) = request::talk(messages(sent.input)?, "input")?;
    let notes: Vec<_> = sent.instructions.iter().cloned().chain(note).collect();
    let tokens_max = tokens_max("max_output_tokens", sent.max_output_tokens)?;
    let echo = RequestEcho {
        instructions: sent.instructions,
        metadata: sent.metadata.unwrap_or_default(),
        temperature: sent.temperature,
        tokens_max,
    };
    let talk = TalkRequest {
        model,
        lines,
        note: Some(notes.join("\n")).filter(|note| !note.trim().is_empty()),
        person: sent.user.as_ref().and_then(Value::as_str).and_then(name),
        stream: sent.stream.unwrap_or(false),
        usage_in_stream: true,
        tokens_max,
        stops: Vec::new(),
        seed: sent.seed.map(i64::cast_unsigned),
    };
    Ok((talk, echo))
}

/// Rejects requests that need unsupported features.
fn check(sent: &ResponsesBody) -> Result<(), Problem> {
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
    let text = sent.text.as_ref();
    let format = text.and_then(|text| text.pointer("/format/type"));
    if format.is_some_and(|format| format != "text") {
        let detail = "characters answer in plain text only: leave 'text.format' out";
        return Err(invalid("text.format", detail));
    }
    Ok(())
}

/// Extracts the messages from the input: a string, or a list that may include this API's earlier answers.
fn messages(input: Option<Value>) -> Result<Vec<SentMessage>, Problem> {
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
    let mut messages = Vec::with_capacity(items.len());
    for (n, item) in items.into_iter().enumerate() {
        let param = format!("input[{n}]");
        let kind = InputItem::deserialize(&item).map_err(|e| invalid(&param, e.to_string()))?;
        match kind.kind.as_deref() {
            None | Some("message") => {
                let message = serde_json::from_value(item);
                messages.push(message.map_err(|e| invalid(&param, format!("'{param}': {e}")))?);
            }
            // Another model's reasoning is not passed on to the character.
            Some("reasoning") => {}
            Some("item_reference") => {
                let detail = "talks are not stored: send the item itself";
                return Err(invalid(&param, detail));
            }
            Some(other) => {
                let other: String = other.chars().take(40).collect();
                let detail = format!(
                    "characters accept only messages, and use no tools: leave '{other}' out"
                );
                return Err(invalid(&param, detail));
            }
        }
    }
    Ok(messages)
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_ports::completion::{HistoryLine, HistorySpeaker};

    fn talk(body: &Value) -> TalkRequest {
        read(body.to_string().as_bytes()).unwrap().0
    }

    #[test]
    fn earlier_answers_are_read_as_they_came() {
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
        assert_eq!(talk.lines, expected);
        assert_eq!(talk.note.as_deref(), Some("It rains.\nAt night."));
        assert_eq!(talk.tokens_max, Some(50));
    }

    #[test]
    fn what_can_not_be_is_refused_by_its_name() {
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
