//! A room's frames in both directions: those of a chat, plus who they are from.

use crate::api::rooms::json::{RoomLineShape, RoomMemberShape};
use crate::problem::Problem;
use crate::ws::client_frame::{
    self, ClientFrame, FrameMistake, content, mistake, object, own_id, typed,
};
use crate::ws::frame::ServerFrame;
use axum::extract::ws::Utf8Bytes;
use chrono::{DateTime, Utc};
use parlor_model::room::{NamedRoomLine, SeatNumber};
use parlor_model::{ConversationId, MessageId, SpeakerRole};
use parlor_ports::rooms::{RoomCommand, RoomError, SentRoomLine};
use parlor_ports::talk::command::TalkCommand;
use serde::Serialize;
use serde_json::Value;
use uuid::Uuid;

/// What the server sends besides the `status`, `help` and `error` of a chat.
#[derive(Debug, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(super) enum RoomFrame<'a> {
    Connection {
        message: &'static str,
        title: &'a str,
        you: SeatNumber,
        members: Vec<RoomMemberShape>,
        username: &'a str,
        resumed: bool,
        timestamp: DateTime<Utc>,
    },
    Echo(RoomLineShape),
    AiResponse(RoomLineShape),
    Changed(RoomLineShape),
    Presence {
        members: Vec<RoomMemberShape>,
    },
    Outdated,
    Typing {
        from: &'a str,
        seat: SeatNumber,
    },
    Delta {
        from: &'a str,
        seat: SeatNumber,
        answers: MessageId,
        content: &'a str,
    },
}

impl RoomFrame<'_> {
    pub(super) fn line(line: NamedRoomLine) -> Self {
        match line.line.role {
            SpeakerRole::User => Self::Echo(line.into()),
            SpeakerRole::Ai => Self::AiResponse(line.into()),
        }
    }

    /// Serializes the frame with this room's id.
    pub(super) fn text(&self, session_id: ConversationId) -> Utf8Bytes {
        #[derive(Serialize)]
        struct InRoom<'a> {
            #[serde(flatten)]
            frame: &'a RoomFrame<'a>,
            session_id: ConversationId,
        }
        let json = serde_json::to_string(&InRoom {
            frame: self,
            session_id,
        });
        json.expect("a frame has only texts and numbers").into()
    }
}

/// The error frame for a request that failed.
pub(super) fn failure(error: RoomError) -> Utf8Bytes {
    if let RoomError::Chat(error) = &error {
        return ServerFrame::failure(error).text();
    }
    let problem = Problem::from(error);
    ServerFrame::from(FrameMistake(problem.code(), problem.detail().to_owned())).text()
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum RoomClientFrame {
    Line(SentRoomLine),
    Command(RoomCommand),
    Talk(TalkCommand),
}

/// Parses a frame. `new_id` provides the id for a line without one.
pub(super) fn read(
    text: &str,
    bytes_max: usize,
    new_id: impl Fn() -> Uuid,
) -> Result<RoomClientFrame, FrameMistake> {
    let mut sent = object(text)?;
    let kind = sent.remove("type");
    let who = sent.get("who").filter(|who| !who.is_null());
    let command = match kind.as_ref().and_then(Value::as_str) {
        None | Some("message") => {
            let whispered_to = sent
                .get("whisper")
                .filter(|to| !matches!(to, Value::Null | Value::Bool(false)));
            // `true` whispers to the members in `to`.
            let to = whispered_to
                .filter(|to| !to.is_boolean())
                .or(sent.get("to"));
            let (whisper, to) = (whispered_to.is_some(), members(to)?);
            return match typed(content(&mut sent)?, own_id(&sent)?, bytes_max)? {
                ClientFrame::Line { content, id } => Ok(RoomClientFrame::Line(SentRoomLine {
                    id: id.unwrap_or_else(|| MessageId(new_id())),
                    text: content,
                    to,
                    whisper,
                })),
                ClientFrame::Command(command) => {
                    addressed(command, to, whisper).map(RoomClientFrame::Talk)
                }
            };
        }
        Some("leave") => RoomCommand::SetPresent(who.map(member).transpose()?, false),
        Some("return") => RoomCommand::SetPresent(who.map(member).transpose()?, true),
        Some("stop" | "regenerate" | "continue" | "choose" | "edit" | "delete" | "branch") => {
            let command =
                client_frame::command(kind.as_ref().and_then(Value::as_str), sent, bytes_max);
            return command.map(RoomClientFrame::Talk);
        }
        Some(_) => {
            let known = "'type' is message, leave, return, stop, regenerate, continue, choose, edit, delete or branch";
            return Err(mistake("unknown_type", known));
        }
    };
    Ok(RoomClientFrame::Command(command))
}

/// The command that a blank line stands for, with the character whom it addresses.
fn addressed(
    mut command: TalkCommand,
    mut members: Vec<String>,
    whisper: bool,
) -> Result<TalkCommand, FrameMistake> {
    if whisper || members.len() > 1 {
        let form = "a blank 'content' asks one character to go on: name at most one in 'to', and don't whisper";
        return Err(mistake("invalid_content", form));
    }
    if let TalkCommand::GoOn { to, .. } = &mut command {
        *to = members.pop();
    }
    Ok(command)
}

fn members(list: Option<&Value>) -> Result<Vec<String>, FrameMistake> {
    match list {
        None | Some(Value::Null) => Ok(Vec::new()),
        Some(Value::Array(all)) => all.iter().map(member).collect(),
        Some(one) => Ok(vec![member(one)?]),
    }
}

fn member(who: &Value) -> Result<String, FrameMistake> {
    match who {
        Value::String(name) => Ok(name.clone()),
        Value::Number(seat) => Ok(seat.to_string()),
        _ => Err(mistake(
            "unknown_member",
            "name members by their name, slug or seat",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whisper_is_never_taken_for_a_line_to_everybody() {
        let read = |fields: &str| match read(
            &format!(r#"{{"content":"psst",{fields}}}"#),
            99,
            Uuid::nil,
        ) {
            Ok(RoomClientFrame::Line(line)) => Ok((line.whisper, line.to.join("+"))),
            Ok(other) => panic!("{other:?}"),
            Err(mistake) => Err(mistake.0),
        };
        assert_eq!(read(r#""whisper":["Bo",3]"#), Ok((true, "Bo+3".to_owned())));
        assert_eq!(read(r#""whisper":"Bo""#), Ok((true, "Bo".to_owned())));
        assert_eq!(
            read(r#""whisper":true,"to":["Bo"]"#),
            Ok((true, "Bo".to_owned()))
        );
        assert_eq!(read(r#""whisper":[]"#), Ok((true, String::new())));
        assert_eq!(read(r#""whisper":{}"#), Err("unknown_member"));
        assert_eq!(
            read(r#""whisper":false,"to":"Bo""#),
            Ok((false, "Bo".to_owned()))
        );
    }
}
