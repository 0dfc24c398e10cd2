//! The headers of a dead letter: why, where and when it was dead-lettered, and which letter it is a copy of.

use super::wire::{self, AmqpMessage, as_count, as_text, long, short};
use crate::broker::{AT, INBOX, REASON, REASON_BYTES_MAX, parse_time};
use chrono::{DateTime, SecondsFormat, Utc};
use lapin::types::{AMQPValue, FieldTable};

/// The header the broker adds when another client's consumer rejects a message: a list of tables.
const BROKER_DEATH: &str = "x-death";
/// Set on a copy: the name of the letter it replaces. See [`super::look`].
const COPY: &str = "x-parlor-copy-of";
/// How often a message was requeued to a quorum queue, and the extra counter that newer brokers keep.
const DELIVERY_COUNT: &str = "x-delivery-count";
const ACQUIRED_COUNT: &str = "x-acquired-count";
/// Headers that record the dead-lettering. They are stripped for a replay.
pub(super) const DEATH_HEADERS: [&str; 13] = [
    REASON,
    INBOX,
    AT,
    COPY,
    DELIVERY_COUNT,
    ACQUIRED_COUNT,
    BROKER_DEATH,
    "x-first-death-exchange",
    "x-first-death-queue",
    "x-first-death-reason",
    "x-last-death-exchange",
    "x-last-death-queue",
    "x-last-death-reason",
];

/// Why, where and when a message was dead-lettered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DeadMark {
    pub(super) inbox: String,
    pub(super) reason: String,
    pub(super) at: DateTime<Utc>,
}

impl DeadMark {
    /// Returns the message with this mark added to its headers. The body is unchanged.
    pub(super) fn put_on(&self, message: &AmqpMessage) -> AmqpMessage {
        let mut headers = without_death_headers(message);
        self.write(&mut headers);
        let mut marked = message.with_headers(headers);
        marked.properties = marked.properties.with_delivery_mode(wire::PERSISTENT);
        marked
    }

    fn write(&self, headers: &mut FieldTable) {
        let end = self.reason.floor_char_boundary(REASON_BYTES_MAX);
        headers.insert(short(REASON), long(&self.reason[..end]));
        headers.insert(short(INBOX), long(self.inbox.clone()));
        let at = self.at.to_rfc3339_opts(SecondsFormat::Micros, true);
        headers.insert(short(AT), long(at));
    }

    /// Reads our mark, or else the broker's. `None` for a message that was never in an inbox.
    pub(super) fn read_from(message: &AmqpMessage, now: DateTime<Utc>) -> Option<Self> {
        if let Some(inbox) = message.text(INBOX) {
            return Some(Self {
                inbox: inbox.to_owned(),
                reason: message.text(REASON).unwrap_or_default().to_owned(),
                at: message.text(AT).and_then(parse_time).unwrap_or(now),
            });
        }

        Self::from_broker_headers(message, now)
    }

    /// Reads the first entry of the header in which the broker records why it dead-lettered a message. `now` is used if
    /// the entry has no time.
    fn from_broker_headers(message: &AmqpMessage, now: DateTime<Utc>) -> Option<Self> {
        let AMQPValue::FieldArray(deaths) = message.header(BROKER_DEATH)? else {
            return None;
        };
        let AMQPValue::FieldTable(death) = deaths.as_slice().first()? else {
            return None;
        };
        let death = death.inner();

        let unix_seconds = match death.get("time") {
            Some(AMQPValue::Timestamp(seconds)) => i64::try_from(*seconds).ok(),
            _ => None,
        };
        let at = unix_seconds.and_then(|seconds| DateTime::from_timestamp(seconds, 0));
        let why = death
            .get("reason")
            .and_then(as_text)
            .unwrap_or("unknown reason");
        Some(Self {
            inbox: as_text(death.get("queue")?)?.to_owned(),
            reason: format!("put aside by the broker: {why}"),
            at: at.unwrap_or(now),
        })
    }
}

/// How often a message was requeued, if the broker counts that.
pub(super) fn requeue_count(message: &AmqpMessage) -> u64 {
    message
        .header(DELIVERY_COUNT)
        .and_then(as_count)
        .unwrap_or(0)
}

/// A name that distinguishes letters with the same id: where and when the letter was dead-lettered. The broker's own
/// timestamp has one-second resolution, which is only enough for envelopes.
pub(super) fn name_of(message: &AmqpMessage, is_envelope: bool) -> Option<String> {
    if let Some(original_name) = copied_from(message) {
        return Some(original_name);
    }

    let has_our_timestamp = message.text(AT).is_some();
    let mark = DeadMark::read_from(message, DateTime::UNIX_EPOCH)?;
    if !has_our_timestamp && !is_envelope {
        return None;
    }
    Some(format!("{} {}", mark.at.timestamp_micros(), mark.inbox))
}

/// For a copy, the name of the letter it replaces.
pub(super) fn copied_from(message: &AmqpMessage) -> Option<String> {
    message.text(COPY).map(str::to_owned)
}

/// Copies a letter, to replace the one with this name.
pub(super) fn copy(message: &AmqpMessage, name: Option<&str>) -> AmqpMessage {
    let mut headers = without_death_headers(message);
    if let Some(mark) = DeadMark::read_from(message, DateTime::UNIX_EPOCH) {
        mark.write(&mut headers);
    }
    if let Some(name) = name {
        headers.insert(short(COPY), long(name));
    }
    message.with_headers(headers)
}

pub(super) fn without_death_headers(message: &AmqpMessage) -> FieldTable {
    let mut headers = FieldTable::default();
    for (name, value) in message.properties.headers().iter().flatten() {
        if !DEATH_HEADERS.contains(&name.as_str()) {
            headers.insert(name.clone(), value.clone());
        }
    }
    headers
}
