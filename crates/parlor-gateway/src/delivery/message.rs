//! The messages of `proto/delivery.proto`, and what they mean.

use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT, SeatNumber, TalkLine};
use parlor_model::{ConversationId, SpeakerRole};
use parlor_services::talk::turn::{AddedLine, TalkNews, TurnNotice};
use serde::Serialize;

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
    #[prost(oneof = "PushKind", tags = "2, 3, 4, 5, 7")]
    kind: Option<PushKind>,
    /// With a line: an [`AddedLine`] as JSON, without the line's text.
    #[prost(string, tag = "8")]
    talk: String,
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
    #[prost(uint32, tag = "7")]
    Revision(u32),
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
    /// The line's changes as JSON, if there are any.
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

impl From<TalkLine> for WireLine {
    fn from(line: TalkLine) -> Self {
        Self {
            message_id: line.id.to_string(),
            order: line.order,
            ai: line.role == SpeakerRole::Ai,
            content: line.text,
            fallback: line.fallback,
            at: line.at.timestamp_micros(),
            changes: (!line.changes.is_empty()).then(|| json(&line.changes)),
            care: line.care.as_ref().map(json),
        }
    }
}

/// The audience of every turn in a chat.
const BOTH_SEATS: [SeatNumber; 2] = [CHARACTER_SEAT, PERSON_SEAT];

impl From<(ConversationId, TalkNews)> for WirePush {
    fn from((id, news): (ConversationId, TalkNews)) -> Self {
        let mut talk = String::new();

        let kind = match news {
            TalkNews::Line(mut added) => {
                let text = std::mem::take(&mut added.line.text);
                talk = json(&added);
                PushKind::Line(TalkLine { text, ..added.line }.into())
            }
            TalkNews::Notice(
                _,
                TurnNotice::Piece {
                    answers,
                    text,
                    is_in_chat: true,
                    ..
                },
            ) => PushKind::Piece(WirePiece {
                answers: answers.to_string(),
                content: text,
            }),
            TalkNews::Notice(seats, notice) => PushKind::Notice(json(&(seats, notice))),
            TalkNews::Revised(revision) => PushKind::Revision(revision),
            TalkNews::Gone => PushKind::Gone(WireGone {}),
        };

        Self {
            session_id: id.to_string(),
            kind: Some(kind),
            talk,
        }
    }
}

impl WirePush {
    /// Decodes the push; `None` if it is malformed.
    pub(super) fn into_push(self) -> Option<(ConversationId, TalkNews)> {
        let news = match self.kind? {
            PushKind::Line(line) => {
                let mut added: Box<AddedLine> = serde_json::from_str(&self.talk).ok()?;
                added.line.text = line.content;
                TalkNews::Line(added)
            }
            PushKind::Piece(piece) => {
                let piece = TurnNotice::Piece {
                    speaker: CHARACTER_SEAT,
                    answers: piece.answers.parse().ok()?,
                    text: piece.content,
                    is_in_chat: true,
                };
                TalkNews::Notice(BOTH_SEATS.into(), piece)
            }
            PushKind::Notice(json) => {
                let (seats, notice) = serde_json::from_str(&json).ok()?;
                TalkNews::Notice(seats, notice)
            }
            PushKind::Revision(revision) => TalkNews::Revised(revision),
            PushKind::Gone(_) => TalkNews::Gone,
        };

        Some((self.session_id.parse().ok()?, news))
    }
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("it has only texts and numbers")
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::DateTime;
    use parlor_model::MessageId;
    use parlor_model::talks::talk::TalkState;
    use prost::Message;
    use uuid::Uuid;

    #[test]
    fn a_delivery_message_round_trips_through_its_wire_format() {
        let session = ConversationId(Uuid::from_u128(1));
        let id = MessageId(Uuid::from_u128(2));
        let at = DateTime::from_timestamp_micros(1_700_000_000_000_001).unwrap();
        let added = AddedLine {
            revision: 4,
            updated_at: at,
            state: TalkState {
                lines: 3,
                ..TalkState::default()
            },
            line: TalkLine {
                fallback: true,
                ..TalkLine::in_chat(id, 3, SpeakerRole::Ai, "\u{1F600}", at, Uuid::max())
            },
        };
        let piece = |speaker, is_in_chat| TurnNotice::Piece {
            speaker,
            answers: id,
            text: "a piece".to_owned(),
            is_in_chat,
        };

        for news in [
            TalkNews::Line(Box::new(added)),
            TalkNews::Notice(BOTH_SEATS.into(), piece(CHARACTER_SEAT, true)),
            TalkNews::Notice(vec![3, 4], piece(3, false)),
            TalkNews::Notice(BOTH_SEATS.into(), TurnNotice::Typing(CHARACTER_SEAT)),
            TalkNews::Revised(5),
            TalkNews::Gone,
        ] {
            let push = (session, news);
            let bytes = WirePush::from(push.clone()).encode_to_vec();
            let read = WirePush::decode(bytes.as_slice()).unwrap();
            assert_eq!(read.into_push(), Some(push));
        }
        assert_eq!(WirePush::default().into_push(), None);
    }
}
