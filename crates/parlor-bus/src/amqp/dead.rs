//! A world's dead letters, kept in a durable queue: their headers, and listing, replaying and dropping.

use super::link::{AmqpConnection, AmqpState};
use super::look::{DeadLetterBrowser, UnackedLetter};
use super::publish::{self, OUTAGE_MAX, OutgoingMessage, PublishResult};
use super::wire::{self, AmqpMessage, as_count, as_text, header_texts, long, short};
use chrono::{DateTime, SecondsFormat, Utc};
use lapin::types::{AMQPValue, FieldTable};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::bus::DeadLetter;
use std::collections::HashSet;
use std::sync::Arc;

const REASON: &str = "x-parlor-reason";
const INBOX: &str = "x-parlor-inbox";
const AT: &str = "x-parlor-at";
/// The header the broker adds when another client's consumer rejects a message: a list of tables.
const BROKER_DEATH: &str = "x-death";
/// Set on a copy: the name of the letter it replaces. See [`super::look`].
const COPY: &str = "x-parlor-copy-of";
/// How often a message was requeued to a quorum queue, and the extra counter that newer brokers keep.
const RETURNS: &str = "x-delivery-count";
const TAKEN: &str = "x-acquired-count";
/// Headers that record the dead-lettering. They are stripped for a replay.
const TRACES: [&str; 13] = [
    REASON,
    INBOX,
    AT,
    COPY,
    RETURNS,
    TAKEN,
    BROKER_DEATH,
    "x-first-death-exchange",
    "x-first-death-queue",
    "x-first-death-reason",
    "x-last-death-exchange",
    "x-last-death-queue",
    "x-last-death-reason",
];
/// Byte limits for the reason header and for a body in a listing. A header frame is small.
const REASON_BYTES_MAX: usize = 2_000;
const BODY_BYTES_MAX: usize = 2_000;

/// Why, where and when a message was dead-lettered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DeadMark {
    pub(super) inbox: String,
    pub(super) reason: String,
    pub(super) at: DateTime<Utc>,
}

impl DeadMark {
    /// Returns the message with this mark added to its headers. The body is unchanged.
    pub(super) fn put_on(&self, parcel: &AmqpMessage) -> AmqpMessage {
        let mut headers = without_traces(parcel);
        self.write(&mut headers);
        let properties = parcel.properties.clone().with_headers(headers);
        AmqpMessage {
            properties: properties.with_delivery_mode(wire::PERSISTENT),
            body: parcel.body.clone(),
        }
    }

    fn write(&self, headers: &mut FieldTable) {
        let end = self.reason.floor_char_boundary(REASON_BYTES_MAX);
        headers.insert(short(REASON), long(&self.reason[..end]));
        headers.insert(short(INBOX), long(self.inbox.clone()));
        headers.insert(
            short(AT),
            long(self.at.to_rfc3339_opts(SecondsFormat::Micros, true)),
        );
    }

    /// Reads our mark, or else the broker's. `None` for a message that was never in an inbox.
    fn of(parcel: &AmqpMessage, now: DateTime<Utc>) -> Option<Self> {
        let headers = parcel.properties.headers().as_ref()?.inner();
        let text = |name: &str| headers.get(name).and_then(as_text);
        if let Some(inbox) = text(INBOX) {
            let at = text(AT).and_then(|at| DateTime::parse_from_rfc3339(at).ok());
            return Some(Self {
                inbox: inbox.to_owned(),
                reason: text(REASON).unwrap_or_default().to_owned(),
                at: at.map_or(now, |at| at.with_timezone(&Utc)),
            });
        }
        let AMQPValue::FieldArray(deaths) = headers.get(BROKER_DEATH)? else {
            return None;
        };
        let AMQPValue::FieldTable(death) = deaths.as_slice().first()? else {
            return None;
        };
        let death = death.inner();
        let at = match death.get("time") {
            Some(AMQPValue::Timestamp(seconds)) => i64::try_from(*seconds).ok(),
            _ => None,
        };
        let why = death
            .get("reason")
            .and_then(as_text)
            .unwrap_or("unknown reason");
        Some(Self {
            inbox: as_text(death.get("queue")?)?.to_owned(),
            reason: format!("put aside by the broker: {why}"),
            at: at
                .and_then(|at| DateTime::from_timestamp(at, 0))
                .unwrap_or(now),
        })
    }
}

/// How often a message was requeued, if the broker counts that.
pub(super) fn returns(parcel: &AmqpMessage) -> u64 {
    let headers = parcel.properties.headers().as_ref();
    let count = headers.and_then(|headers| headers.inner().get(RETURNS));
    count.and_then(as_count).unwrap_or(0)
}

/// A name that distinguishes letters with the same id: where and when the letter was dead-lettered. The broker's own
/// timestamp has one-second resolution, which is only enough for envelopes.
pub(super) fn name_of(parcel: &AmqpMessage, is_envelope: bool) -> Option<String> {
    copied_from(parcel).or_else(|| {
        let is_ours = text_of(parcel, AT).is_some();
        let mark = DeadMark::of(parcel, DateTime::UNIX_EPOCH).filter(|_| is_ours || is_envelope)?;
        Some(format!("{} {}", mark.at.timestamp_micros(), mark.inbox))
    })
}

/// For a copy, the name of the letter it replaces.
pub(super) fn copied_from(parcel: &AmqpMessage) -> Option<String> {
    text_of(parcel, COPY)
}

/// Copies a letter, to replace the one with this name.
pub(super) fn copy(parcel: &AmqpMessage, name: Option<&str>) -> AmqpMessage {
    let mut headers = without_traces(parcel);
    if let Some(mark) = DeadMark::of(parcel, DateTime::UNIX_EPOCH) {
        mark.write(&mut headers);
    }
    if let Some(name) = name {
        headers.insert(short(COPY), long(name));
    }
    AmqpMessage {
        properties: parcel.properties.clone().with_headers(headers),
        body: parcel.body.clone(),
    }
}

fn text_of(parcel: &AmqpMessage, header: &str) -> Option<String> {
    let headers = parcel.properties.headers().as_ref()?.inner();
    headers.get(header).and_then(as_text).map(str::to_owned)
}

fn without_traces(parcel: &AmqpMessage) -> FieldTable {
    let mut headers = FieldTable::default();
    for (name, value) in parcel.properties.headers().iter().flatten() {
        if !TRACES.contains(&name.as_str()) {
            headers.insert(name.clone(), value.clone());
        }
    }
    headers
}

/// [`parlor_ports::bus::Bus::dead_letters`].
pub(super) async fn list(
    core: &AmqpState,
    world: &Slug,
    limit: usize,
) -> PortResult<Vec<DeadLetter>> {
    let _one_at_a_time = core.reading_dead_letters.lock().await;
    let session = core.session(Some(OUTAGE_MAX)).await?;
    let mut letters = Vec::new();
    let Some(mut look) = DeadLetterBrowser::open(core, &session, world).await? else {
        return Ok(letters);
    };
    while let Some(found) = look.next().await? {
        // A quorum queue delivers requeued messages first, and in a different order.
        let came_back = returns(&found.parcel) > 0;
        letters.push(letter(core, world, found));
        if letters.len() >= limit && !came_back {
            break;
        }
    }
    look.close().await;
    letters.sort_by_key(|letter| letter.at);
    letters.truncate(limit);
    Ok(letters)
}

fn letter(core: &AmqpState, world: &Slug, found: &UnackedLetter) -> DeadLetter {
    let now = core.clock.now();
    let mark = DeadMark::of(&found.parcel, now).unwrap_or_else(|| DeadMark {
        inbox: String::new(),
        reason: "unknown: it was sent here directly".to_owned(),
        at: now,
    });
    let mut headers = header_texts(&found.parcel.properties);
    headers.retain(|(name, _)| !TRACES.contains(&name.as_str()));
    let mut body = String::from_utf8_lossy(&found.parcel.body).into_owned();
    body.truncate(body.floor_char_boundary(BODY_BYTES_MAX));
    let DeadMark { inbox, reason, at } = mark;
    DeadLetter {
        id: found.id.clone(),
        world: world.clone(),
        inbox,
        reason,
        at,
        headers,
        body,
    }
}

/// What to do with a dead letter that is removed from the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DeadLetterAction {
    Replay,
    Drop,
}

/// Removes the letters with these ids (all if `ids` is empty) and returns the count. A letter that can't be
/// replayed, because it names no inbox or its inbox is gone, stays in the queue.
pub(super) async fn take_out(
    core: &AmqpState,
    world: &Slug,
    ids: &[String],
    fate: DeadLetterAction,
) -> PortResult<u64> {
    let _one_at_a_time = core.reading_dead_letters.lock().await;
    let session = core.session(Some(OUTAGE_MAX)).await?;
    let Some(mut look) = DeadLetterBrowser::open(core, &session, world).await? else {
        return Ok(0);
    };
    let wanted: HashSet<&str> = ids.iter().map(String::as_str).collect();
    let mut count = 0;
    while let Some(found) = look.next().await? {
        if !wanted.is_empty() && !wanted.contains(found.id.as_str()) {
            continue;
        }
        if fate == DeadLetterAction::Drop || replay(core, &session, found).await? {
            look.take_out().await?;
            count += 1;
        }
    }
    look.close().await;
    Ok(count)
}

/// Resends a dead letter to its inbox in its original form. Returns false if there is no such inbox.
async fn replay(
    core: &AmqpState,
    session: &Arc<AmqpConnection>,
    found: &UnackedLetter,
) -> PortResult<bool> {
    let Some(mark) = DeadMark::of(&found.parcel, core.clock.now()) else {
        tracing::warn!(bus = "amqp", id = %found.id, "a dead letter names no inbox: it stays");
        return Ok(false);
    };
    let properties = found
        .parcel
        .properties
        .clone()
        .with_headers(without_traces(&found.parcel));
    let parcel = AmqpMessage {
        properties,
        body: found.parcel.body.clone(),
    };
    let sending = OutgoingMessage {
        exchange: short(""),
        key: short(&mark.inbox),
        parcel,
    };
    match publish::send(session, &[sending]).await.pop() {
        Some(PublishResult::Confirmed) => Ok(true),
        Some(PublishResult::Failed(error)) => Err(error),
        Some(PublishResult::Unroutable) | None => {
            let (id, inbox) = (&found.id, &mark.inbox);
            tracing::warn!(bus = "amqp", %id, %inbox, "the inbox of a dead letter is gone: it stays");
            Ok(false)
        }
    }
}
