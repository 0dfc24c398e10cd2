//! Envelopes as AMQP messages: CloudEvents attributes as headers, JSON as body.

use crate::broker::{TRACEPARENT, attribute};
use bytes::Bytes;
use lapin::BasicProperties;
use lapin::types::{AMQPValue, FieldTable, LongString, ShortString};
use parlor_model::Envelope;
use parlor_model::steps::envelope::CONTENT_TYPE;
use parlor_ports::bus::ForeignMessage;
use std::sync::Arc;

/// The prefix we write before attribute names (CloudEvents AMQP binding).
const PREFIX: &str = "cloudEvents:";
const ATTRIBUTES: [&str; 9] = [
    "specversion",
    "id",
    "source",
    "type",
    "subject",
    "time",
    "recipient",
    TRACEPARENT,
    "order",
];
/// Delivery mode of a message that a broker keeps on disk.
pub(super) const PERSISTENT: u8 = 2;

/// A message in its wire form.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct AmqpMessage {
    pub(super) properties: BasicProperties,
    pub(super) body: Bytes,
}

impl AmqpMessage {
    pub(super) fn header(&self, name: &str) -> Option<&AMQPValue> {
        self.properties.headers().as_ref()?.inner().get(name)
    }

    /// A header's value, if it is a string.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        self.header(name).and_then(as_text)
    }

    /// A copy with other headers and the same body.
    pub(super) fn with_headers(&self, headers: FieldTable) -> Self {
        Self {
            properties: self.properties.clone().with_headers(headers),
            body: self.body.clone(),
        }
    }
}

pub(super) fn encode(envelope: &Envelope) -> AmqpMessage {
    let mut headers = FieldTable::default();
    for (name, value) in envelope.attributes() {
        headers.insert(short(&format!("{PREFIX}{name}")), long(value));
    }
    headers.insert(short(TRACEPARENT), long(envelope.traceparent.to_string()));
    let properties = BasicProperties::default()
        .with_content_type(short(CONTENT_TYPE))
        .with_message_id(short(&envelope.id.to_string()))
        .with_delivery_mode(PERSISTENT)
        .with_timestamp(u64::try_from(envelope.time.timestamp()).unwrap_or(0))
        .with_headers(headers);
    AmqpMessage {
        properties,
        body: envelope.data().into(),
    }
}

/// Decodes an envelope, or returns the message as a foreign one if it is not an envelope.
pub(super) fn decode(message: &AmqpMessage) -> Result<Arc<Envelope>, ForeignMessage> {
    // The value of each of `ATTRIBUTES`, in the same order.
    let mut values: [Option<&str>; ATTRIBUTES.len()] = Default::default();
    for (name, value) in message.properties.headers().iter().flatten() {
        let index = attribute(name.as_str()).and_then(|name| {
            ATTRIBUTES
                .iter()
                .position(|known| known.eq_ignore_ascii_case(name))
        });
        if let Some(index) = index {
            values[index] = as_text(value);
        }
    }
    Envelope::decode(
        |name| values[ATTRIBUTES.iter().position(|known| *known == name)?],
        &message.body,
    )
    .map(Arc::new)
    .map_err(|error| ForeignMessage {
        headers: headers_with_reply_address(&message.properties),
        body: message.body.clone(),
        reason: error.to_string(),
    })
}

pub(super) fn header_texts(properties: &BasicProperties) -> Vec<(String, String)> {
    properties
        .headers()
        .iter()
        .flatten()
        .map(|(name, value)| (name.to_string(), describe(value)))
        .collect()
}

/// The headers, plus `reply-to` and `correlation-id`.
fn headers_with_reply_address(properties: &BasicProperties) -> Vec<(String, String)> {
    let mut headers = header_texts(properties);
    let reply_properties = [
        ("reply-to", properties.reply_to()),
        ("correlation-id", properties.correlation_id()),
    ];
    for (name, value) in reply_properties {
        if let Some(value) = value {
            headers.push((name.to_owned(), value.to_string()));
        }
    }
    headers
}

/// Builds a plain message that is not an envelope.
pub(super) fn note(correlation: Option<&str>, body: Bytes) -> AmqpMessage {
    let mut properties = BasicProperties::default().with_content_type(short(CONTENT_TYPE));
    if let Some(correlation) = correlation {
        properties = properties.with_correlation_id(short(correlation));
    }
    AmqpMessage { properties, body }
}

pub(super) fn as_text(value: &AMQPValue) -> Option<&str> {
    match value {
        AMQPValue::LongString(text) => std::str::from_utf8(text.as_bytes()).ok(),
        AMQPValue::ShortString(text) => Some(text.as_str()),
        _ => None,
    }
}

/// A header's value, if it is a number.
pub(super) fn as_count(value: &AMQPValue) -> Option<u64> {
    describe(value).parse().ok()
}

fn describe(value: &AMQPValue) -> String {
    match value {
        AMQPValue::LongString(text) => text.to_string(),
        AMQPValue::ShortString(text) => text.to_string(),
        AMQPValue::Boolean(flag) => flag.to_string(),
        AMQPValue::ShortShortInt(n) => n.to_string(),
        AMQPValue::ShortShortUInt(n) => n.to_string(),
        AMQPValue::ShortInt(n) => n.to_string(),
        AMQPValue::ShortUInt(n) => n.to_string(),
        AMQPValue::LongInt(n) => n.to_string(),
        AMQPValue::LongUInt(n) => n.to_string(),
        AMQPValue::LongLongInt(n) => n.to_string(),
        AMQPValue::Timestamp(seconds) => seconds.to_string(),
        other => format!("{other:?}"),
    }
}

/// Converts a name that should fit AMQP's 255 bytes. A longer one is truncated.
pub(super) fn short(text: &str) -> ShortString {
    let end = text.floor_char_boundary(lapin::types::MAX_SHORT_STRING_LENGTH);
    ShortString::try_new(&text[..end]).unwrap_or_default()
}

/// Converts a text to an AMQP long string.
pub(super) fn long(text: impl Into<String>) -> AMQPValue {
    AMQPValue::LongString(LongString::from(text.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::{ConversationId, EventBody, EventId, Opening, Slug};
    use uuid::Uuid;

    fn envelope() -> Envelope {
        Envelope {
            id: EventId(Uuid::from_u128(1)),
            world: Slug::new("friends").unwrap(),
            conversation: ConversationId(Uuid::from_u128(2)),
            recipient: Slug::new("ross").unwrap(),
            time: chrono::DateTime::from_timestamp_micros(1_700_000_000_000_001).unwrap(),
            traceparent: parlor_model::steps::trace::SpanContext::of_event(
                Uuid::from_u128(2),
                EventId(Uuid::from_u128(1)),
            ),
            body: EventBody::Opening(Opening {
                text: Some("Hi".into()),
            }),
        }
    }

    fn renamed(rename: impl Fn(&str) -> String) -> AmqpMessage {
        let mut message = encode(&envelope());
        let mut headers = FieldTable::default();
        for (name, value) in message.properties.headers().iter().flatten() {
            headers.insert(short(&rename(name.as_str())), value.clone());
        }
        message.properties = message.properties.with_headers(headers);
        message
    }

    #[test]
    fn an_envelope_round_trips_through_its_wire_format() {
        assert_eq!(decode(&encode(&envelope())), Ok(Arc::new(envelope())));
    }

    #[test]
    fn cloudevents_headers_are_decoded_with_any_known_prefix_in_any_case() {
        for prefix in ["ce-", "ce_", "cloudEvents_", "CLOUDEVENTS:", "Ce-"] {
            let message = renamed(|name| name.replace(PREFIX, prefix));
            assert_eq!(decode(&message), Ok(Arc::new(envelope())), "{prefix}");
        }
        assert_eq!(
            decode(&renamed(str::to_uppercase)),
            Ok(Arc::new(envelope()))
        );
    }

    #[test]
    fn a_header_without_a_cloudevents_prefix_is_not_read_as_an_attribute() {
        let foreign = decode(&renamed(|name| name.replace(PREFIX, ""))).unwrap_err();
        assert!(
            foreign.reason.contains("'specversion' is missing"),
            "{}",
            foreign.reason
        );
        assert_eq!(foreign.headers.len(), 8);
    }
}
