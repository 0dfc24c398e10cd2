//! A room's frames in both directions: those of a chat, plus who they are from.

use super::encoder::{ChatFrames, FrameSet};
use super::shapes::RoomMemberShape;
use super::state::TalkHandlerState;
use crate::ws::CloseReason;
use crate::ws::client_frame::{self, FrameMistake, mistake, parse_json_object, parse_line};
use crate::ws::line::RoomLineShape;
use axum::extract::ws::Utf8Bytes;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber};
use parlor_model::{ConversationId, MessageId, SpeakerRole};
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::SeatRequest;
use serde::Serialize;
use serde_json::Value;
use uuid::Uuid;

/// The frames that the server sends in addition to the `status`, `help` and `error` of a chat.
#[derive(Debug, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum RoomFrame<'a> {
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
    /// Serializes the frame with this room's id.
    pub(crate) fn text(&self, session_id: ConversationId) -> Utf8Bytes {
        #[derive(Serialize)]
        struct InRoom<'a> {
            #[serde(flatten)]
            frame: &'a RoomFrame<'a>,
            session_id: ConversationId,
        }
        serde_json::to_string(&InRoom {
            frame: self,
            session_id,
        })
        .expect("a frame has only texts and numbers")
        .into()
    }
}

pub(crate) struct RoomFrames;

impl FrameSet for RoomFrames {
    fn read(&self, frame: &str, state: &TalkHandlerState) -> Result<SeatRequest, FrameMistake> {
        parse_frame(frame, state.text_bytes_max, &*state.talks.ids)
    }

    fn reason_when_gone(&self) -> CloseReason {
        CloseReason::ROOM_GONE
    }

    fn line(&self, talk: ConversationId, named: &NamedTalkLine) -> Utf8Bytes {
        let shape = RoomLineShape::of(named.clone());
        let frame = match named.line.role {
            SpeakerRole::User => RoomFrame::Echo(shape),
            SpeakerRole::Ai => RoomFrame::AiResponse(shape),
        };
        frame.text(talk)
    }

    fn notice(&self, talk: ConversationId, update: &TalkUpdate) -> Option<Utf8Bytes> {
        let frame = match update {
            TalkUpdate::Changed(named) => {
                RoomFrame::Changed(RoomLineShape::of(NamedTalkLine::clone(named)))
            }
            TalkUpdate::Typing(seat, from) => RoomFrame::Typing { from, seat: *seat },
            TalkUpdate::Piece(piece) => RoomFrame::Delta {
                from: &piece.from,
                seat: piece.seat,
                answers: piece.answers,
                content: &piece.text,
            },
            TalkUpdate::Presence(room) => RoomFrame::Presence {
                members: RoomMemberShape::all(room),
            },
            TalkUpdate::Outdated => RoomFrame::Outdated,
            _ => return ChatFrames::ALL.notice(talk, update),
        };
        Some(frame.text(talk))
    }
}

/// Parses a frame. `new_id` provides the id for a line without one.
fn parse_frame(
    text: &str,
    bytes_max: usize,
    new_id: impl Fn() -> Uuid,
) -> Result<SeatRequest, FrameMistake> {
    let mut fields = parse_json_object(text)?;
    let kind = fields.remove("type");
    let who = fields.get("who").filter(|who| !who.is_null());

    let command = match kind.as_ref().and_then(Value::as_str) {
        None | Some("message") => {
            let line = parse_line(&mut fields, bytes_max)?.into_request(new_id);
            return with_addressees(line, fields.get("to"), fields.get("whisper"));
        }
        Some("leave") => RoomCommand::SetPresent(who.map(parse_member).transpose()?, false),
        Some("return") => RoomCommand::SetPresent(who.map(parse_member).transpose()?, true),
        Some("stop" | "regenerate" | "continue" | "choose" | "edit" | "delete" | "branch") => {
            return client_frame::parse_command(
                kind.as_ref().and_then(Value::as_str),
                fields,
                bytes_max,
            )
            .map(SeatRequest::Command);
        }
        Some(_) => {
            let detail = "'type' is message, leave, return, stop, regenerate, continue, choose, edit, delete or branch";
            return Err(mistake("unknown_type", detail));
        }
    };
    Ok(SeatRequest::Seating(command))
}

/// Adds the addressees in `to` and `whisper` to a typed line. For a blank line, `to` names the character who should
/// continue.
pub(crate) fn with_addressees(
    mut request: SeatRequest,
    to: Option<&Value>,
    whisper: Option<&Value>,
) -> Result<SeatRequest, FrameMistake> {
    let whisper = whisper.filter(|value| !matches!(value, Value::Null | Value::Bool(false)));
    // `whisper` either names the addressees itself, or is `true` and whispers to the members in `to`.
    let whisper_names = whisper.filter(|value| !value.is_boolean());
    let mut members = parse_members(whisper_names.or(to))?;

    match &mut request {
        SeatRequest::Line(line) => {
            line.to = members;
            line.is_whisper = whisper.is_some();
        }
        SeatRequest::Command(TalkCommand::GoOn { to, .. })
            if whisper.is_none() && members.len() <= 1 =>
        {
            *to = members.pop();
        }
        _ => {
            let detail = "a blank 'content' asks one character to go on: name at most one in 'to', and don't whisper";
            return Err(mistake("invalid_content", detail));
        }
    }
    Ok(request)
}

fn parse_members(list: Option<&Value>) -> Result<Vec<String>, FrameMistake> {
    match list {
        None | Some(Value::Null) => Ok(Vec::new()),
        Some(Value::Array(all)) => all.iter().map(parse_member).collect(),
        Some(one) => Ok(vec![parse_member(one)?]),
    }
}

fn parse_member(who: &Value) -> Result<String, FrameMistake> {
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
        let read = |fields: &str| match parse_frame(
            &format!(r#"{{"content":"psst",{fields}}}"#),
            99,
            Uuid::nil,
        ) {
            Ok(SeatRequest::Line(line)) => Ok((line.is_whisper, line.to.join("+"))),
            Ok(other) => panic!("{other:?}"),
            Err(mistake) => Err(mistake.code),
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
