//! The frames that a person sends.

use super::frame::ServerFrame;
use crate::problem::Problem;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk_options::{INSTRUCTION_CHARS_MAX, is_unprintable};
use parlor_model::{LineEdit, MessageId};
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::line::SentRoomLine;
use parlor_talks::{SeatRequest, Talks};
use serde_json::{Map, Value};
use uuid::Uuid;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum ClientFrame {
    /// A line. If it has an id, resending it is harmless.
    Line {
        content: String,
        id: Option<MessageId>,
        /// The only actions that its answers may take.
        actions: Option<Vec<String>>,
    },
    Command(TalkCommand),
}

impl ClientFrame {
    /// A request that addresses nobody. `new_id` provides the id for a line without one.
    pub(crate) fn into_request(self, new_id: impl Fn() -> Uuid) -> SeatRequest {
        match self {
            Self::Line {
                content,
                id,
                actions,
            } => SeatRequest::Line(SentRoomLine {
                id: id.unwrap_or_else(|| MessageId(new_id())),
                text: content,
                to: Vec::new(),
                is_whisper: false,
                is_owed: false,
                actions,
            }),
            Self::Command(command) => SeatRequest::Command(command),
        }
    }
}

/// An error in a client's frame.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct FrameMistake {
    pub(crate) code: &'static str,
    message: String,
    /// Where to get help, if a line that speaks of a danger was refused.
    help: Option<String>,
}

impl From<FrameMistake> for ServerFrame<'_> {
    fn from(mistake: FrameMistake) -> Self {
        Self::Error {
            code: mistake.code,
            message: mistake.message,
            retry_after: None,
            help: mistake.help,
        }
    }
}

impl From<FrameMistake> for Problem {
    fn from(
        FrameMistake {
            code,
            message,
            help,
        }: FrameMistake,
    ) -> Self {
        let problem = match code {
            // As when the room has no such member.
            "unknown_member" => Self::not_found(code, message),
            "invalid_instruction" => Self::refused(code, message).with("field", "instruction"),
            _ => Self::refused(code, message).with("field", "content"),
        };
        match help {
            Some(help) => problem.with("help", help),
            None => problem,
        }
    }
}

pub(crate) fn mistake(code: &'static str, message: &str) -> FrameMistake {
    FrameMistake {
        code,
        message: message.to_owned(),
        help: None,
    }
}

/// Parses a frame. Unknown fields are ignored, and so is `type` unless `has_commands` is set.
pub(crate) fn parse_frame(
    text: &str,
    bytes_max: usize,
    has_commands: bool,
) -> Result<ClientFrame, FrameMistake> {
    let mut fields = parse_json_object(text)?;
    let kind = fields.remove("type").filter(|_| has_commands);
    match kind.as_ref().and_then(Value::as_str) {
        None | Some("message") => parse_line(&mut fields, bytes_max),
        kind => parse_command(kind, fields, bytes_max).map(ClientFrame::Command),
    }
}

/// Parses the fields of a frame that has no type, or the type `message`.
pub(crate) fn parse_line(
    fields: &mut Map<String, Value>,
    bytes_max: usize,
) -> Result<ClientFrame, FrameMistake> {
    let actions = serde_json::from_value(fields.remove("actions").unwrap_or_default())
        .map_err(|_| mistake("invalid_content", "'actions' must be a list of names"))?;
    frame_for_text(
        take_content(fields)?,
        sender_chosen_id(fields)?,
        actions,
        bytes_max,
    )
}

/// The command in a frame of this type.
pub(crate) fn parse_command(
    kind: Option<&str>,
    mut fields: Map<String, Value>,
    bytes_max: usize,
) -> Result<TalkCommand, FrameMistake> {
    // A missing content or id is reported only for a command that needs it.
    let content = take_content(&mut fields);
    let line = fields
        .get("line")
        .and_then(Value::as_str)
        .and_then(|id| id.parse::<MessageId>().ok())
        .ok_or_else(|| mistake("invalid_id", "'line' must be the id of a line"));
    let scope = edit_scope(fields.get("keep_branches").and_then(Value::as_bool));
    let command = match kind {
        Some("regenerate") => regeneration(line?, fields.get("instruction"))?,
        Some("continue") => TalkCommand::Continue(line?),
        Some("edit") => TalkCommand::edit(
            line?,
            LineEdit::Replace(checked_content(content?, bytes_max)?),
            scope,
        ),
        Some("delete") => TalkCommand::edit(line?, LineEdit::Delete, scope),
        Some("choose") => {
            let version = fields
                .get("version")
                .and_then(Value::as_u64)
                .and_then(|version| usize::try_from(version).ok());
            let detail = "'version' must be a whole number, 0 or more";
            TalkCommand::Edit(
                line?,
                LineEdit::Choose(version.ok_or_else(|| mistake("invalid_version", detail))?),
            )
        }
        Some("stop") => TalkCommand::Stop,
        Some("branch") => TalkCommand::Branch(line?),
        _ => {
            let detail =
                "'type' is message, regenerate, continue, choose, edit, delete, stop or branch";
            return Err(mistake("unknown_type", detail));
        }
    };
    Ok(command)
}

/// The scope that a request's `keep_branches` asks for.
pub(crate) fn edit_scope(keep_branches: Option<bool>) -> EditScope {
    match keep_branches {
        Some(true) => EditScope::ThisTalk,
        _ => EditScope::WithBranches,
    }
}

/// The command for another answer. A blank instruction counts as none.
pub(crate) fn regeneration(
    line: MessageId,
    instruction: Option<&Value>,
) -> Result<TalkCommand, FrameMistake> {
    let Some(value) = instruction.filter(|value| !value.is_null()) else {
        return Ok(TalkCommand::Regenerate(line));
    };

    match value.as_str().map(str::trim) {
        Some("") => Ok(TalkCommand::Regenerate(line)),
        Some(text)
            if text.chars().count() <= INSTRUCTION_CHARS_MAX && !text.contains(is_unprintable) =>
        {
            Ok(TalkCommand::RegenerateWith(line, text.to_owned()))
        }
        _ => Err(mistake(
            "invalid_instruction",
            &format!(
                "'instruction' must be a text of at most {INSTRUCTION_CHARS_MAX} characters, without control characters"
            ),
        )),
    }
}

pub(crate) fn parse_json_object(text: &str) -> Result<Map<String, Value>, FrameMistake> {
    serde_json::from_str(text)
        .map_err(|_| mistake("invalid_json", "send a JSON object: {\"content\": \"..\"}"))
}

fn take_content(fields: &mut Map<String, Value>) -> Result<String, FrameMistake> {
    match fields.remove("content") {
        Some(Value::String(content)) => Ok(content),
        _ => Err(mistake("invalid_content", "'content' must be a string")),
    }
}

/// Interprets a text that somebody sends as a line, through any entry point. A blank one asks a character to go on.
pub(crate) fn frame_for_text(
    content: String,
    id: Option<MessageId>,
    actions: Option<Vec<String>>,
    bytes_max: usize,
) -> Result<ClientFrame, FrameMistake> {
    if content.trim().is_empty() {
        return Ok(ClientFrame::Command(TalkCommand::GoOn { id, to: None }));
    }
    let content = checked_content(content, bytes_max)?;
    Ok(ClientFrame::Line {
        content,
        id,
        actions,
    })
}

/// The id that the sender has given their line, if any.
fn sender_chosen_id(fields: &Map<String, Value>) -> Result<Option<MessageId>, FrameMistake> {
    fields
        .get("id")
        .filter(|id| !id.is_null())
        .map(|id| {
            id.as_str()
                .and_then(|id| id.parse().ok())
                .ok_or_else(|| mistake("invalid_id", "'id' must be a UUID that you generate"))
        })
        .transpose()
}

/// Validates the text of a line.
pub(crate) fn checked_content(content: String, bytes_max: usize) -> Result<String, FrameMistake> {
    Talks::check_line(&content, bytes_max).map_err(|error| {
        let problem = Problem::from(error);
        FrameMistake {
            help: problem
                .fact("help")
                .and_then(Value::as_str)
                .map(str::to_owned),
            ..mistake(problem.code(), problem.detail())
        }
    })?;
    Ok(content)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_line_frame_is_parsed_and_an_invalid_one_gets_a_reason() {
        let line = |content: &str, id| ClientFrame::Line {
            content: content.to_owned(),
            id,
            actions: None,
        };
        let id = MessageId(Uuid::from_u128(7));
        assert_eq!(
            parse_frame(r#"{"content":"hi","x":[1]}"#, 10, false).unwrap(),
            line("hi", None)
        );
        let with_id = json!({"content": "hi", "id": id}).to_string();
        assert_eq!(
            parse_frame(&with_id, 10, false).unwrap(),
            line("hi", Some(id))
        );
        let blank = json!({"content": " \n", "id": id}).to_string();
        let go_on = TalkCommand::GoOn {
            id: Some(id),
            to: None,
        };
        assert_eq!(
            parse_frame(&blank, 10, false),
            Ok(ClientFrame::Command(go_on))
        );
        for (text, expected) in [
            ("hello", "invalid_json"),
            ("[]", "invalid_json"),
            ("\"content\"", "invalid_json"),
            ("{}", "invalid_content"),
            (r#"{"content":7}"#, "invalid_content"),
            (r#"{"content":"a\u0000"}"#, "invalid_content"),
            (r#"{"content":"12345678901"}"#, "too_long"),
            (r#"{"content":"hi","id":"7"}"#, "invalid_id"),
            (r#"{"content":"hi","id":7}"#, "invalid_id"),
        ] {
            assert_eq!(
                parse_frame(text, 10, false).unwrap_err().code,
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn a_typed_frame_is_a_command_only_if_the_client_enabled_commands() {
        let sent = r#"{"type":"stop","content":"hi"}"#;
        assert!(matches!(
            parse_frame(sent, 10, false),
            Ok(ClientFrame::Line { .. })
        ));
        assert_eq!(
            parse_frame(sent, 10, true),
            Ok(ClientFrame::Command(TalkCommand::Stop))
        );
        let line = Uuid::from_u128(7);
        for (sent, expected) in [
            (json!({"type": "regenerate"}), "invalid_id"),
            (json!({"type": "edit", "line": line}), "invalid_content"),
            (
                json!({"type": "choose", "line": line, "version": -1}),
                "invalid_version",
            ),
            (
                json!({"type": "edit", "line": line, "content": " "}),
                "invalid_content",
            ),
            (json!({"type": "swipe"}), "unknown_type"),
        ] {
            assert_eq!(
                parse_frame(&sent.to_string(), 10, true).unwrap_err().code,
                expected
            );
        }
    }
}
