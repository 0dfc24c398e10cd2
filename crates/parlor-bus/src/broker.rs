//! What the RabbitMQ and Kafka adapters have in common: the headers of envelopes and of dead letters.

use chrono::{DateTime, Utc};

pub(crate) const TRACEPARENT: &str = "traceparent";
/// The prefixes of CloudEvents attributes that we accept: some clients can't write a colon.
const PREFIXES: [&str; 4] = ["cloudevents:", "cloudevents_", "ce-", "ce_"];

/// The headers that say why, where and when a message was dead-lettered.
pub(crate) const REASON: &str = "x-parlor-reason";
pub(crate) const INBOX: &str = "x-parlor-inbox";
pub(crate) const AT: &str = "x-parlor-at";
/// Byte limit for the reason header. An AMQP header frame is small.
pub(crate) const REASON_BYTES_MAX: usize = 2_000;
/// The reason listed for a dead letter without these headers.
pub(crate) const NO_REASON: &str = "unknown: it was sent here directly";

/// What to do with a dead letter that is removed from the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DeadLetterAction {
    Replay,
    Drop,
}

/// The attribute that a header carries, without its prefix.
pub(crate) fn attribute(header: &str) -> Option<&str> {
    if header.eq_ignore_ascii_case(TRACEPARENT) {
        return Some(header);
    }
    PREFIXES.iter().find_map(|prefix| {
        let (start, name) = header.split_at_checked(prefix.len())?;
        start.eq_ignore_ascii_case(prefix).then_some(name)
    })
}

/// Parses the [`AT`] header.
pub(crate) fn parse_time(text: &str) -> Option<DateTime<Utc>> {
    Some(DateTime::parse_from_rfc3339(text).ok()?.to_utc())
}
