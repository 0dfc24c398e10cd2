//! Envelopes as Kafka records: the CloudEvents Kafka binding in binary mode, JSON as value.

use crate::broker::{TRACEPARENT, attribute};
use bytes::Bytes;
use parlor_model::Envelope;
use parlor_model::steps::envelope::CONTENT_TYPE;
use parlor_ports::bus::ForeignMessage;
use rdkafka::message::{Header, Headers, Message, OwnedHeaders};
use std::sync::Arc;

/// The prefix we write before attribute names (CloudEvents Kafka binding).
const PREFIX: &str = "ce_";
const CONTENT_TYPE_HEADER: &str = "content-type";

/// A record in its wire form, byte for byte.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct KafkaRecord {
    pub(super) key: Option<Vec<u8>>,
    pub(super) headers: Vec<(String, Option<Vec<u8>>)>,
    /// Kafka distinguishes an empty value from a null one.
    pub(super) body: Option<Bytes>,
}

impl KafkaRecord {
    pub(super) fn of(message: &impl Message) -> Self {
        let headers = message.headers().map_or_else(Vec::new, |headers| {
            headers
                .iter()
                .map(|header| (header.key.to_owned(), header.value.map(<[u8]>::to_vec)))
                .collect()
        });
        Self {
            key: message.key().map(<[u8]>::to_vec),
            headers,
            body: message.payload().map(Bytes::copy_from_slice),
        }
    }

    /// The last header with this name, if it is valid UTF-8.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        let (_, value) = self.headers.iter().rev().find(|(key, _)| key == name)?;
        std::str::from_utf8(value.as_deref()?).ok()
    }

    pub(super) fn native_headers(&self) -> OwnedHeaders {
        let mut headers = OwnedHeaders::new_with_capacity(self.headers.len());
        for (key, value) in &self.headers {
            // Kafka writes names as C strings: one with a zero byte can't be written.
            if key.contains('\0') {
                continue;
            }
            headers = headers.insert(Header {
                key,
                value: value.as_ref(),
            });
        }
        headers
    }

    /// The record's size, for memory limits.
    pub(super) fn bytes(&self) -> usize {
        let headers: usize = self
            .headers
            .iter()
            .map(|(key, value)| key.len() + value.as_ref().map_or(0, Vec::len))
            .sum();
        let body = self.body.as_ref().map_or(0, Bytes::len);
        headers + body + self.key.as_ref().map_or(0, Vec::len)
    }
}

pub(super) fn header(
    name: impl Into<String>,
    value: impl Into<Vec<u8>>,
) -> (String, Option<Vec<u8>>) {
    (name.into(), Some(value.into()))
}

pub(super) fn encode(envelope: &Envelope, key: String) -> KafkaRecord {
    let mut headers: Vec<_> = envelope
        .attributes()
        .into_iter()
        .map(|(name, value)| header(format!("{PREFIX}{name}"), value))
        .collect();
    headers.push(header(TRACEPARENT, envelope.traceparent.to_string()));
    headers.push(header(CONTENT_TYPE_HEADER, CONTENT_TYPE));
    KafkaRecord {
        key: Some(key.into_bytes()),
        headers,
        body: Some(envelope.data().into()),
    }
}

/// Builds a plain message that is not an envelope.
pub(super) fn note(correlation: Option<&str>, body: Bytes) -> KafkaRecord {
    let mut headers = vec![header(CONTENT_TYPE_HEADER, CONTENT_TYPE)];
    headers.extend(correlation.map(|id| header("correlation-id", id)));
    KafkaRecord {
        key: None,
        headers,
        body: Some(body),
    }
}

pub(super) fn decode(record: &KafkaRecord) -> Result<Arc<Envelope>, ForeignMessage> {
    let body = record.body.clone().unwrap_or_default();
    Envelope::decode(|name| find_attribute(record, name), &body)
        .map(Arc::new)
        .map_err(|error| ForeignMessage {
            headers: header_texts(record),
            body,
            reason: error.to_string(),
        })
}

/// The value of the last header that holds this attribute.
fn find_attribute<'r>(record: &'r KafkaRecord, wanted: &str) -> Option<&'r str> {
    let (_, value) =
        record.headers.iter().rev().find(|(name, _)| {
            attribute(name).is_some_and(|name| name.eq_ignore_ascii_case(wanted))
        })?;
    std::str::from_utf8(value.as_deref()?).ok()
}

pub(super) fn header_texts(record: &KafkaRecord) -> Vec<(String, String)> {
    record
        .headers
        .iter()
        .map(|(name, value)| {
            let text = String::from_utf8_lossy(value.as_deref().unwrap_or_default());
            (name.clone(), text.into_owned())
        })
        .collect()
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

    fn renamed(rename: impl Fn(&str) -> String) -> KafkaRecord {
        let mut record = encode(&envelope(), "k".to_owned());
        for (name, _) in &mut record.headers {
            *name = rename(name);
        }
        record
    }

    #[test]
    fn an_envelope_round_trips_through_its_wire_format() {
        let record = encode(&envelope(), "k".to_owned());
        assert_eq!(decode(&record), Ok(Arc::new(envelope())));
        assert_eq!(record.text("ce_specversion"), Some("1.0"));
        assert_eq!(record.text("content-type"), Some("application/json"));
    }

    #[test]
    fn cloudevents_headers_are_decoded_with_any_known_prefix_in_any_case() {
        for prefix in ["ce-", "CE_", "cloudEvents_", "CLOUDEVENTS:"] {
            let record = renamed(|name| name.replace(PREFIX, prefix));
            assert_eq!(decode(&record), Ok(Arc::new(envelope())), "{prefix}");
        }
    }

    #[test]
    fn an_empty_record_is_reported_as_not_being_an_envelope() {
        let foreign = decode(&KafkaRecord::default()).unwrap_err();
        assert_eq!(foreign.body, Bytes::new());
        assert!(foreign.reason.contains("not a Parlor envelope"));
    }
}
