//! A requeued event, which waits in the outbox and is redelivered in a new envelope.

use super::{Envelope, EventBody};
use crate::conversations::travel::Move;
use crate::id::EventId;
use serde::{Deserialize, Serialize, Serializer};
use std::sync::Arc;

pub const TYPE_AGAIN: &str = "parlor.event.again";

/// The data of [`EventBody::Again`]: the event being redelivered. The outer envelope has its own id, so that a
/// previous sender that is late in clearing its row clears nothing else. The inner event keeps its id, so that it
/// decides, rolls and derives ids exactly as it did the first time.
#[derive(Debug, Clone, PartialEq)]
pub struct Redelivery {
    /// The event's own id.
    pub original_id: EventId,
    /// How many times generating its text has failed so far. Being requeued for another reason (a paused world) does
    /// not count.
    pub tries: u32,
    /// The event's body. Never itself an [`EventBody::Again`].
    pub body: EventBody,
}

#[derive(Serialize, Deserialize)]
struct RedeliveryJson<Data> {
    first: EventId,
    #[serde(default)]
    tries: u32,
    #[serde(rename = "type")]
    kind: String,
    data: Data,
}

impl Serialize for Redelivery {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let json = RedeliveryJson {
            first: self.original_id,
            tries: self.tries,
            kind: self.body.kind().to_owned(),
            data: &self.body,
        };
        json.serialize(serializer)
    }
}

impl Redelivery {
    /// # Errors
    /// The parser's error; a redelivery nested in another is also an error.
    pub fn from_json(data: &[u8]) -> Result<Self, serde_json::Error> {
        use serde::de::Error;
        let wire: RedeliveryJson<serde_json::Value> = serde_json::from_slice(data)?;
        if wire.kind == TYPE_AGAIN {
            return Err(Error::custom(
                "a redelivered event contains another redelivered event",
            ));
        }

        let data = serde_json::to_vec(&wire.data)?;
        let body = EventBody::decode(&wire.kind, &data).ok_or_else(|| {
            Error::custom("this version does not know the type of the redelivered event")
        })??;
        Ok(Self {
            original_id: wire.first,
            tries: wire.tries,
            body,
        })
    }
}

impl Envelope {
    /// The original event: unwrapped if this is a redelivery, otherwise this envelope itself.
    pub fn original_event(self: &Arc<Self>) -> Arc<Self> {
        match &self.body {
            EventBody::Again(redelivery) => Arc::new(Self {
                id: redelivery.original_id,
                body: redelivery.body.clone(),
                ..Self::clone(self)
            }),
            _ => self.clone(),
        }
    }

    /// The move of an arrival, even a redelivered one; `None` for anything else.
    pub fn arriving_move(&self) -> Option<&Move> {
        match self.body.original() {
            EventBody::Arrival(journey) => Some(journey),
            _ => None,
        }
    }

    /// How many times generating text for this event has failed so far.
    pub fn tries(&self) -> u32 {
        match &self.body {
            EventBody::Again(redelivery) => redelivery.tries,
            _ => 0,
        }
    }

    /// The envelope that redelivers this event, with `tries` so far. Its id is derived from this one's, so requeuing
    /// the same delivery twice gives the same envelope.
    #[must_use]
    pub fn redelivery(&self, tries: u32) -> Self {
        let (first, body) = match &self.body {
            EventBody::Again(redelivery) => (redelivery.original_id, redelivery.body.clone()),
            body => (self.id, body.clone()),
        };
        Self {
            id: EventId::derive(self.id.0, "again"),
            world: self.world.clone(),
            conversation: self.conversation,
            recipient: self.recipient.clone(),
            time: self.time,
            traceparent: self.traceparent,
            body: EventBody::Again(Box::new(Redelivery {
                original_id: first,
                tries,
                body,
            })),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::steps::envelope::Opening;
    use crate::steps::trace::SpanContext;
    use crate::{ConversationId, Slug};
    use chrono::DateTime;
    use uuid::Uuid;

    fn event() -> Arc<Envelope> {
        let conversation = Uuid::from_u128(1);
        let id = EventId(Uuid::from_u128(2));
        Arc::new(Envelope {
            id,
            world: Slug::new("friends").unwrap(),
            conversation: ConversationId(conversation),
            recipient: Slug::new("ross").unwrap(),
            time: DateTime::UNIX_EPOCH,
            traceparent: SpanContext::of_event(conversation, id),
            body: EventBody::Opening(Opening {
                text: Some("Hi".into()),
            }),
        })
    }

    #[test]
    fn a_redelivery_unwraps_to_the_original_event() {
        let first = event();
        let third = Arc::new(Arc::new(first.redelivery(1)).redelivery(2));

        assert_ne!(third.id, first.id);
        assert_eq!((first.tries(), third.tries()), (0, 2));
        assert_eq!(third.original_event(), first);
    }

    #[test]
    fn requeuing_the_same_delivery_twice_gives_the_same_envelope() {
        assert_eq!(event().redelivery(1), event().redelivery(1));
    }

    #[test]
    fn a_redelivery_round_trips_through_its_wire_format() {
        let again = event().redelivery(7);
        let EventBody::Again(body) = &again.body else {
            panic!("it comes again")
        };

        assert_eq!(Redelivery::from_json(&again.data()).unwrap(), **body);
    }

    #[test]
    fn a_nested_redelivery_is_refused() {
        let inner = String::from_utf8(event().redelivery(1).data()).unwrap();
        let nested = format!(
            r#"{{"first":"{}","tries":1,"type":"{TYPE_AGAIN}","data":{inner}}}"#,
            event().id
        );

        assert!(Redelivery::from_json(nested.as_bytes()).is_err());
        assert!(Redelivery::from_json(br#"{"first":"x"}"#).is_err());
    }
}
