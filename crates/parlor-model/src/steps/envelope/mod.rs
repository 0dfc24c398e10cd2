//! The messages on the bus: CloudEvents 1.0 events in binary mode (attributes as headers, JSON data as body). Adapters
//! add their transport's prefix to the attribute names.

mod redelivery;

pub use redelivery::{Redelivery, TYPE_AGAIN};

use crate::conversations::conversation::{Conversation, Message};
use crate::conversations::travel::Move;
use crate::id::{ConversationId, EventId};
use crate::steps::trace::SpanContext;
use crate::talks::session::SessionEvent;
use crate::text::name::Slug;
use chrono::{DateTime, SecondsFormat, Utc};
use memchr::memmem::Finder;
use serde::de::Error as _;
use serde::{Deserialize, Serialize};
use std::sync::{Arc, LazyLock};
use uuid::Uuid;

/// `specversion` of every envelope.
pub const SPEC_VERSION: &str = "1.0";
/// Media type of every envelope's data.
pub const CONTENT_TYPE: &str = "application/json";
/// Maximum size of the data that a worker parses, in bytes. This exceeds any message (the text limit is far lower),
/// so anything larger is not ours.
pub const DATA_BYTES_MAX: usize = 1 << 20;

pub const TYPE_OPENING: &str = "parlor.conversation.opening";
pub const TYPE_SAID: &str = "parlor.message.said";
pub const TYPE_OVERHEARD: &str = "parlor.message.overheard";
pub const TYPE_ARRIVAL: &str = "parlor.characters.arrival";

pub const TYPE_WROTE: &str = "parlor.session.wrote";
pub const TYPE_ANSWERED: &str = "parlor.session.answered";

/// What an envelope tells its recipient. It serialises as the data alone, without the type.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub enum EventBody {
    /// You open this conversation.
    Opening(Opening),
    /// This was said to you.
    Said(Arc<Message>),
    /// You overheard this; comment on it if you like.
    Overheard(Arc<Message>),
    /// A person wrote this to you, in a session.
    Wrote(Box<SessionEvent>),
    /// The recipient answered this, in a session.
    Answered(Box<SessionEvent>),
    /// These characters arrive at your place; `recipient` is the slug of the place.
    Arrival(Box<Move>),
    /// One of the other events, requeued earlier and now redelivered ([`Envelope::original_event`] unwraps it).
    Again(Box<Redelivery>),
}

impl EventBody {
    /// The CloudEvents `type`.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Opening(_) => TYPE_OPENING,
            Self::Said(_) => TYPE_SAID,
            Self::Overheard(_) => TYPE_OVERHEARD,
            Self::Wrote(_) => TYPE_WROTE,
            Self::Answered(_) => TYPE_ANSWERED,
            Self::Arrival(_) => TYPE_ARRIVAL,
            Self::Again(_) => TYPE_AGAIN,
        }
    }

    /// The body inside a redelivery, or else this body itself.
    pub fn original(&self) -> &Self {
        match self {
            Self::Again(redelivery) => &redelivery.body,
            _ => self,
        }
    }

    pub fn session_event(&self) -> Option<&SessionEvent> {
        match self.original() {
            Self::Wrote(event) | Self::Answered(event) => Some(event),
            _ => None,
        }
    }

    /// The message that the event is about.
    pub fn message(&self) -> Option<&Message> {
        match self.original() {
            Self::Said(message) | Self::Overheard(message) => Some(message),
            _ => None,
        }
    }

    /// Decodes a body from its `type` and data; `None` for a type that this version does not know.
    ///
    /// Data containing U+0000 is rejected, because no store can hold it as text.
    pub fn decode(kind: &str, data: &[u8]) -> Option<Result<Self, serde_json::Error>> {
        if has_nul(data) {
            let error = "it has the character U+0000, which can't be kept";
            return Some(Err(serde_json::Error::custom(error)));
        }
        Some(match kind {
            TYPE_OPENING => serde_json::from_slice(data).map(Self::Opening),
            TYPE_SAID => serde_json::from_slice(data).map(Self::Said),
            TYPE_OVERHEARD => serde_json::from_slice(data).map(Self::Overheard),
            TYPE_WROTE => serde_json::from_slice(data).map(Self::Wrote),
            TYPE_ANSWERED => serde_json::from_slice(data).map(Self::Answered),
            TYPE_ARRIVAL => serde_json::from_slice(data).map(Self::Arrival),
            TYPE_AGAIN => {
                Redelivery::from_json(data).map(|redelivery| Self::Again(Box::new(redelivery)))
            }
            _ => return None,
        })
    }
}

/// True if a string in this JSON contains U+0000, which JSON can only write as an escape.
fn has_nul(json: &[u8]) -> bool {
    static ESCAPE: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(br"\u0000"));
    ESCAPE.find_iter(json).any(|at| {
        let before = json[..at].iter().rev();
        // An even number of preceding backslashes escape each other, not this one.
        before.take_while(|byte| **byte == b'\\').count() % 2 == 0
    })
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Opening {
    /// The first line, if the caller gave one; otherwise the dialect generates it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

/// An event on its way to one recipient.
#[derive(Debug, Clone, PartialEq)]
pub struct Envelope {
    /// `id`; also the key of its outbox row.
    pub id: EventId,
    /// `source` is `/worlds/{world}`.
    pub world: Slug,
    /// `subject`: the conversation or, for an arrival, the travelling group.
    pub conversation: ConversationId,
    /// Extension attribute `recipient`: the slug of the character, or place, that it is for.
    pub recipient: Slug,
    /// `time`.
    pub time: DateTime<Utc>,
    /// W3C trace context of the span that created it. The trace id is the id of the original conversation, so that a
    /// conversation and its gossip form one trace.
    pub traceparent: SpanContext,
    /// `type` and data.
    pub body: EventBody,
}

/// Why something on the bus is not an envelope of ours.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EnvelopeError {
    #[error("not a Parlor envelope: the CloudEvents attribute '{0}' is missing")]
    Missing(&'static str),
    #[error("not a Parlor envelope: attribute '{name}' is '{value}', expected {expected}")]
    Invalid {
        name: &'static str,
        /// Its value, shortened.
        value: String,
        expected: &'static str,
    },
    /// The data is not the JSON that the type requires.
    #[error("not a Parlor envelope: the data of type '{kind}' can't be read: {reason}")]
    Data {
        kind: String,
        /// The parser's error message.
        reason: String,
    },
    #[error("not a Parlor envelope: {0} bytes of data, at most {DATA_BYTES_MAX} are read")]
    TooLarge(usize),
}

impl Envelope {
    /// The CloudEvents `type`.
    pub fn kind(&self) -> &'static str {
        self.body.kind()
    }

    /// Asks `opener` to open a conversation, with `text` as its first line if there is one.
    pub fn opening(conversation: &Conversation, opener: &Slug, text: Option<String>) -> Self {
        let id = EventId::derive(conversation.id.0, "opening");
        Self {
            id,
            world: conversation.world.clone(),
            conversation: conversation.id,
            recipient: opener.clone(),
            time: conversation.created_at,
            traceparent: SpanContext::of_event(conversation.id.0, id),
            body: EventBody::Opening(Opening { text }),
        }
    }

    /// Tells `recipient` that this was said to it.
    pub fn said(world: &Slug, message: &Arc<Message>, recipient: &Slug, trace: Uuid) -> Self {
        let id = EventId::derive(message.id.0, recipient.as_str());
        let body = EventBody::Said(Arc::clone(message));
        Self::of_message(id, world, message, recipient, trace, body)
    }

    /// Tells `recipient` that it overheard this.
    pub fn overheard(world: &Slug, message: &Arc<Message>, recipient: &Slug, trace: Uuid) -> Self {
        let id = EventId::derive(message.id.0, "overheard");
        let body = EventBody::Overheard(Arc::clone(message));
        Self::of_message(id, world, message, recipient, trace, body)
    }

    /// Delivers a move's travellers to their destination, in the trace of their group.
    pub fn arrival(journey: &Move) -> Self {
        Self {
            id: journey.id,
            world: journey.world.clone(),
            conversation: journey.group,
            recipient: journey.to.slug.clone(),
            time: journey.sent_at,
            traceparent: SpanContext::of_event(journey.group.0, journey.id),
            body: EventBody::Arrival(Box::new(journey.clone())),
        }
    }

    fn of_message(
        id: EventId,
        world: &Slug,
        message: &Message,
        recipient: &Slug,
        trace_id: Uuid,
        body: EventBody,
    ) -> Self {
        Self {
            id,
            world: world.clone(),
            conversation: message.conversation_id,
            recipient: recipient.clone(),
            time: message.created_at,
            traceparent: SpanContext::of_event(trace_id, id),
            body,
        }
    }

    /// The CloudEvents attributes, unprefixed, without `datacontenttype` and `traceparent`, for which transports
    /// have their own fields.
    pub fn attributes(&self) -> Vec<(&'static str, String)> {
        let time = self.time.to_rfc3339_opts(SecondsFormat::Micros, true);
        let mut attributes = vec![
            ("specversion", SPEC_VERSION.to_owned()),
            ("id", self.id.to_string()),
            ("source", format!("/worlds/{}", self.world)),
            ("type", self.kind().to_owned()),
            ("subject", self.conversation.to_string()),
            ("time", time),
            ("recipient", self.recipient.to_string()),
        ];
        if let EventBody::Wrote(event) | EventBody::Answered(event) = &self.body {
            attributes.push(("order", event.order.to_string()));
        }
        attributes
    }

    /// The data, as JSON.
    pub fn data(&self) -> Vec<u8> {
        match &self.body {
            EventBody::Wrote(event) | EventBody::Answered(event) => {
                // The bus carries the order as an attribute instead.
                let mut without_order = event.clone();
                without_order.order = 0;
                serde_json::to_vec(&without_order).expect("strings and numbers always serialise")
            }
            _ => self.full_data(),
        }
    }

    /// The data as JSON, including the fields that the bus carries as attributes. Together with [`EventBody::kind`]
    /// it is enough to rebuild the body.
    pub fn full_data(&self) -> Vec<u8> {
        serde_json::to_vec(&self.body).expect("strings, numbers and lists always serialise")
    }

    /// Decodes an envelope. `attribute` looks up an attribute by its unprefixed name (`traceparent` too).
    pub fn decode<'a>(
        attribute: impl Fn(&'static str) -> Option<&'a str>,
        data: &[u8],
    ) -> Result<Self, EnvelopeError> {
        if data.len() > DATA_BYTES_MAX {
            return Err(EnvelopeError::TooLarge(data.len()));
        }

        let required = |name| attribute(name).ok_or(EnvelopeError::Missing(name));
        let version = required("specversion")?;
        if version != SPEC_VERSION {
            return Err(invalid_attribute("specversion", version, "1.0"));
        }

        let id = required("id")?;
        let id = id
            .parse()
            .map_err(|_| invalid_attribute("id", id, "a UUID"))?;
        let kind = required("type")?;
        let world = world_of_source(required("source")?)?;
        let subject = required("subject")?;
        let conversation: ConversationId = subject
            .parse()
            .map_err(|_| invalid_attribute("subject", subject, "a conversation's UUID"))?;
        let recipient = required("recipient")?;
        let recipient = Slug::new(recipient)
            .map_err(|_| invalid_attribute("recipient", recipient, "a character's slug"))?;
        let time = required("time")?;
        let time = DateTime::parse_from_rfc3339(time)
            .map_err(|_| invalid_attribute("time", time, "an RFC 3339 time"))?
            .with_timezone(&Utc);

        let mut body = decode_body(kind, data)?;
        // The order of a line in a chat travels as an attribute.
        if let EventBody::Wrote(event) | EventBody::Answered(event) = &mut body
            && let Some(order) = attribute("order")
        {
            event.order = order
                .parse()
                .map_err(|_| invalid_attribute("order", order, "a number"))?;
        }

        let traceparent = attribute("traceparent")
            .and_then(SpanContext::parse)
            .unwrap_or_else(|| SpanContext::of_event(conversation.0, id));

        Ok(Self {
            id,
            world,
            conversation,
            recipient,
            time,
            traceparent,
            body,
        })
    }

    pub fn trace_id(&self) -> Uuid {
        self.traceparent.trace
    }
}

/// The world that an envelope's `source` attribute names.
fn world_of_source(source: &str) -> Result<Slug, EnvelopeError> {
    source
        .strip_prefix("/worlds/")
        .and_then(|name| Slug::new(name).ok())
        .ok_or_else(|| invalid_attribute("source", source, "/worlds/ and a world's slug"))
}

/// Decodes the data of an envelope whose `type` attribute is `kind`.
fn decode_body(kind: &str, data: &[u8]) -> Result<EventBody, EnvelopeError> {
    let Some(body) = EventBody::decode(kind, data) else {
        return Err(invalid_attribute(
            "type",
            kind,
            "one of the parlor.* types of this version",
        ));
    };
    body.map_err(|error| EnvelopeError::Data {
        kind: kind.to_owned(),
        reason: error.to_string(),
    })
}

fn invalid_attribute(name: &'static str, value: &str, expected: &'static str) -> EnvelopeError {
    EnvelopeError::Invalid {
        name,
        value: value.chars().take(80).collect(),
        expected,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn envelope() -> Envelope {
        let conversation = ConversationId(Uuid::from_u128(1));
        let id = EventId(Uuid::from_u128(2));
        Envelope {
            id,
            world: Slug::new("friends").unwrap(),
            conversation,
            recipient: Slug::new("ross").unwrap(),
            time: DateTime::from_timestamp_micros(1_700_000_000_000_001).unwrap(),
            traceparent: SpanContext::of_event(conversation.0, id),
            body: EventBody::Opening(Opening {
                text: Some("Hi".into()),
            }),
        }
    }

    #[test]
    fn a_nul_character_is_refused() {
        let opening = |text: &str| {
            let data = format!(r#"{{"text":"{text}"}}"#);
            EventBody::decode(TYPE_OPENING, data.as_bytes()).unwrap()
        };
        for wrong in [r"\u0000", r"Hi \\\u0000", r"\\u0000 \u0000"] {
            let error = opening(wrong).unwrap_err();
            assert!(error.to_string().contains("U+0000"), "{error}");
        }
        for right in [r"Hi", r"\u0001", r"the escape \\u0000"] {
            opening(right).unwrap();
        }
    }

    fn decode(
        envelope: &Envelope,
        change: impl Fn(&str) -> Option<&'static str>,
    ) -> Result<Envelope, EnvelopeError> {
        let attributes = envelope.attributes();
        let traceparent = envelope.traceparent.to_string();
        Envelope::decode(
            |name| {
                change(name).or_else(|| {
                    if name == "traceparent" {
                        return Some(traceparent.as_str());
                    }
                    attributes
                        .iter()
                        .find(|(n, _)| *n == name)
                        .map(|(_, v)| v.as_str())
                })
            },
            &envelope.data(),
        )
    }

    #[test]
    fn an_envelope_round_trips_through_its_wire_format() {
        let envelope = envelope();
        assert_eq!(decode(&envelope, |_| None), Ok(envelope));
    }

    #[test]
    fn the_order_of_a_line_is_sent_as_an_attribute() {
        let event = SessionEvent {
            username: "ann".into(),
            character_id: Uuid::from_u128(3),
            session_id: ConversationId(Uuid::from_u128(1)),
            content: "Hi".into(),
            message_id: crate::id::MessageId(Uuid::from_u128(4)),
            order: 7,
            task: None,
            marks: crate::LineMarks::default(),
        };
        let envelope = Envelope {
            body: EventBody::Wrote(Box::new(event)),
            ..envelope()
        };

        let data: serde_json::Value = serde_json::from_slice(&envelope.data()).unwrap();
        let keys: Vec<_> = data.as_object().unwrap().keys().cloned().collect();
        assert_eq!(
            keys,
            [
                "username",
                "character_id",
                "session_id",
                "content",
                "message_id"
            ]
        );

        assert_eq!(decode(&envelope, |_| None), Ok(envelope.clone()));
        let kept = EventBody::decode(envelope.kind(), &envelope.full_data()).unwrap();
        assert_eq!(kept.unwrap(), envelope.body);

        let bad = decode(&envelope, |name| (name == "order").then_some("many"));
        assert!(bad.unwrap_err().to_string().contains("'order' is 'many'"));
    }

    #[test]
    fn a_foreign_message_is_refused_with_a_reason() {
        let bad = decode(&envelope(), |name| (name == "subject").then_some("42")).unwrap_err();
        assert_eq!(
            bad.to_string(),
            "not a Parlor envelope: attribute 'subject' is '42', expected a conversation's UUID"
        );
        let nothing = Envelope::decode(|_| None, b"hello").unwrap_err();
        assert_eq!(nothing, EnvelopeError::Missing("specversion"));
    }

    #[test]
    fn a_broken_traceparent_is_replaced_not_trusted() {
        let read = decode(&envelope(), |name| {
            (name == "traceparent").then_some("junk")
        })
        .unwrap();
        assert_eq!(read.trace_id(), Uuid::from_u128(1));
    }
}
