//! The messages of `proto/delivery.proto`, and what they mean.

use chrono::DateTime;
use parlor_model::{ConversationId, LineChanges, SessionLine, SpeakerRole};
use parlor_services::chat::SessionPush;

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct DeliverRequest {
    #[prost(string, tag = "1")]
    pub(super) instance: String,
    #[prost(message, repeated, tag = "2")]
    pub(super) news: Vec<WirePush>,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(super) struct DeliverReply {}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct WirePush {
    #[prost(string, tag = "1")]
    session_id: String,
    #[prost(oneof = "PushKind", tags = "2, 3, 4, 5, 6")]
    kind: Option<PushKind>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum PushKind {
    #[prost(message, tag = "2")]
    Line(WireLine),
    #[prost(message, tag = "3")]
    Piece(WirePiece),
    #[prost(message, tag = "4")]
    Gone(WireGone),
    #[prost(string, tag = "5")]
    Notice(String),
    #[prost(string, tag = "6")]
    Turn(String),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireLine {
    #[prost(string, tag = "1")]
    message_id: String,
    #[prost(uint32, tag = "2")]
    order: u32,
    #[prost(bool, tag = "3")]
    ai: bool,
    #[prost(string, tag = "4")]
    content: String,
    #[prost(bool, tag = "5")]
    fallback: bool,
    #[prost(int64, tag = "6")]
    at: i64,
    #[prost(string, optional, tag = "7")]
    care: Option<String>,
    /// [`LineChanges`] as JSON, if there are any.
    #[prost(string, optional, tag = "8")]
    changes: Option<String>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WirePiece {
    #[prost(string, tag = "1")]
    answers: String,
    #[prost(string, tag = "2")]
    content: String,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
struct WireGone {}

impl From<SessionPush> for WirePush {
    fn from(push: SessionPush) -> Self {
        let (session, kind) = match push {
            SessionPush::Line(session, line) => {
                let line = WireLine {
                    message_id: line.id.to_string(),
                    order: line.order,
                    ai: line.role == SpeakerRole::Ai,
                    content: line.text,
                    fallback: line.fallback,
                    at: line.at.timestamp_micros(),
                    changes: Some(&line.changes)
                        .filter(|changes| !changes.is_empty())
                        .and_then(|changes| serde_json::to_string(changes).ok()),
                    care: line.care.and_then(|care| serde_json::to_string(&care).ok()),
                };
                (session, PushKind::Line(line))
            }
            SessionPush::Piece(session, answers, content) => {
                let answers = answers.to_string();
                (session, PushKind::Piece(WirePiece { answers, content }))
            }
            SessionPush::Notice(session, notice) => {
                let json = serde_json::to_string(&notice).expect("it has only texts and numbers");
                (session, PushKind::Notice(json))
            }
            SessionPush::Turn(address, news) => {
                let json = serde_json::to_string(&news).expect("it has only texts and numbers");
                (address, PushKind::Turn(json))
            }
            SessionPush::Gone(session) => (session, PushKind::Gone(WireGone {})),
        };
        Self {
            session_id: session.to_string(),
            kind: Some(kind),
        }
    }
}

impl WirePush {
    /// Decodes the push; `None` if it is malformed.
    pub(super) fn into_push(self) -> Option<SessionPush> {
        let session: ConversationId = self.session_id.parse().ok()?;
        Some(match self.kind? {
            PushKind::Line(line) => {
                let line = SessionLine {
                    id: line.message_id.parse().ok()?,
                    order: line.order,
                    role: if line.ai {
                        SpeakerRole::Ai
                    } else {
                        SpeakerRole::User
                    },
                    text: line.content,
                    fallback: line.fallback,
                    at: DateTime::from_timestamp_micros(line.at)?,
                    care: line.care.and_then(|json| serde_json::from_str(&json).ok()),
                    changes: match line.changes {
                        Some(json) => serde_json::from_str(&json).ok()?,
                        None => LineChanges::default(),
                    },
                };
                SessionPush::Line(session, line)
            }
            PushKind::Piece(piece) => {
                SessionPush::Piece(session, piece.answers.parse().ok()?, piece.content)
            }
            PushKind::Notice(json) => {
                SessionPush::Notice(session, serde_json::from_str(&json).ok()?)
            }
            PushKind::Turn(json) => SessionPush::Turn(session, serde_json::from_str(&json).ok()?),
            PushKind::Gone(_) => SessionPush::Gone(session),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::MessageId;
    use prost::Message;
    use uuid::Uuid;

    #[test]
    fn a_delivery_message_round_trips_through_its_wire_format() {
        let session = ConversationId(Uuid::from_u128(1));
        let line = SessionLine {
            id: MessageId(Uuid::from_u128(2)),
            order: 3,
            role: SpeakerRole::Ai,
            text: "\u{1F600}".to_owned(),
            fallback: true,
            at: DateTime::from_timestamp_micros(1_700_000_000_000_001).unwrap(),
            changes: LineChanges::default(),
            care: None,
        };
        for push in [
            SessionPush::Notice(
                session,
                parlor_services::chat::SessionNotice::Changed(line.clone()),
            ),
            SessionPush::Line(session, line),
            SessionPush::Piece(session, MessageId(Uuid::from_u128(4)), "a piece".to_owned()),
            SessionPush::Gone(session),
            SessionPush::Turn(session, parlor_services::talk::turn::TurnNews::Begun),
        ] {
            let bytes = WirePush::from(push.clone()).encode_to_vec();
            let read = WirePush::decode(bytes.as_slice()).unwrap();
            assert_eq!(read.into_push(), Some(push));
        }
        assert_eq!(WirePush::default().into_push(), None);
    }
}
