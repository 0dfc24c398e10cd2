//! A world's dead letters: a compacted topic with one partition. A letter's key is its inbox and id. A tombstone
//! with that key removes the letter, and the broker eventually discards both.

use super::core::KafkaState;
use super::fault;
use super::publish::{self, OutgoingRecord, send_one};
use super::scan::scan;
use super::wire::{self, KafkaRecord, header, header_texts};
use crate::broker::{AT, DeadLetterAction, INBOX, NO_REASON, REASON, REASON_BYTES_MAX, parse_time};
use crate::texts::listed_body;
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_model::Slug;
use parlor_ports::bus::{DeadLetter, Delivery, dead_letter_id};
use parlor_ports::{PortError, PortResult};
use rdkafka::consumer::BaseConsumer;
use rdkafka::error::KafkaResult;
use std::collections::{BTreeMap, HashMap, HashSet};

/// The record's original key.
const KEY: &str = "x-parlor-key";
const MARKS: [&str; 4] = [REASON, INBOX, AT, KEY];
/// The largest record that is kept whole, in bytes. Other producers may send records of the maximum size, which
/// would no longer fit once our headers are added.
const WHOLE_BYTES_MAX: usize = 900_000;
/// Maximum bytes of letters loaded at once. If there are more, the oldest are loaded first.
const LOADED_BYTES_MAX: usize = 64 * 1_024 * 1_024;

/// A letter stored in the topic.
struct DeadRecord {
    id: String,
    key: Vec<u8>,
    record: KafkaRecord,
}

/// Publishes dead letters, each given as its delivery, record and reason. Returns one result for each.
pub(super) async fn keep(
    core: &KafkaState,
    rejected: Vec<(Delivery, KafkaRecord, String)>,
) -> Vec<PortResult<()>> {
    let topics: Vec<Option<String>> = {
        let topics = core.topics.lock();
        rejected
            .iter()
            .map(|(delivery, ..)| Some(topics.route(&delivery.inbox)?.dead_letters.to_string()))
            .collect()
    };

    let at = core.clock.now();
    let mut outgoing = Vec::with_capacity(rejected.len());
    for ((delivery, record, reason), topic) in rejected.into_iter().zip(&topics) {
        let Some(topic) = topic else { continue };
        let record = marked(&delivery, record, reason, at);
        outgoing.push(OutgoingRecord { topic, record });
    }
    let mut sent = publish::send(core, outgoing).await.into_iter();

    let context = "can't keep a dead letter";
    // Only the letters that have a topic were sent, so only they use up a result.
    topics
        .iter()
        .map(|topic| match topic.as_ref().and_then(|_| sent.next()) {
            Some(sent) => sent.map_err(|error| PortError::retryable(context, error)),
            None => Err(PortError::retryable(context, "its inbox is not declared")),
        })
        .collect()
}

/// Turns a record into a dead letter, with headers that say why, where and when, and with the letter's key.
fn marked(
    delivery: &Delivery,
    record: KafkaRecord,
    mut reason: String,
    at: DateTime<Utc>,
) -> KafkaRecord {
    let id = dead_letter_id(&delivery.content);
    let (mut record, _) = unmarked(record);
    if record.bytes() > WHOLE_BYTES_MAX {
        let mut body = record.body.unwrap_or_default();
        body.truncate(WHOLE_BYTES_MAX);
        record = KafkaRecord {
            body: Some(body),
            ..KafkaRecord::default()
        };
        reason.insert_str(0, "too long to be kept whole, only its beginning is: ");
    }

    reason.truncate(reason.floor_char_boundary(REASON_BYTES_MAX));
    let at = at.to_rfc3339_opts(SecondsFormat::Micros, true);
    let headers = &mut record.headers;
    headers.push(header(REASON, reason));
    headers.push(header(INBOX, delivery.inbox.as_str()));
    headers.push(header(AT, at));
    headers.extend(record.key.take().map(|key| header(KEY, key)));
    record.key = Some(format!("{}/{id}", delivery.inbox).into_bytes());
    // A record without a value would be a tombstone.
    record.body.get_or_insert_default();
    record
}

/// Returns the record as it was before it was dead-lettered, and its original inbox.
fn unmarked(mut record: KafkaRecord) -> (KafkaRecord, Option<String>) {
    let inbox = record.text(INBOX).map(str::to_owned);
    if inbox.is_some() {
        record.key = record
            .headers
            .iter()
            .find(|(name, _)| name == KEY)
            .and_then(|(_, value)| value.clone());
    }
    record
        .headers
        .retain(|(name, _)| !MARKS.contains(&name.as_ref()));
    (record, inbox)
}

/// The name of a world's dead-letter topic, and all its letters, oldest first.
async fn load(core: &KafkaState, world: &Slug) -> PortResult<(String, Vec<DeadRecord>)> {
    core.check_open()?;
    let topic = core.topics.lock().dead_letters_of(world);
    let context = format!("can't read the dead letters '{topic}'");
    let name = topic.clone();
    let letters = core.with_reader(move |reader| read(reader, &name)).await;
    Ok((
        topic,
        letters.map_err(|error| fault::from_error(&context, &error))?,
    ))
}

/// Reads the topic's letters that have not been removed, oldest first, until they reach [`LOADED_BYTES_MAX`].
fn read(reader: &BaseConsumer, topic: &str) -> KafkaResult<Vec<DeadRecord>> {
    // Letters by their latest offset, and each key's offset.
    let mut letters: BTreeMap<i64, DeadRecord> = BTreeMap::new();
    let mut by_key: HashMap<Vec<u8>, i64> = HashMap::new();
    let mut bytes = 0;
    scan(reader, topic, |offset, record| {
        // A record that another producer wrote without a key uses its offset as the key.
        let key = record
            .key
            .clone()
            .unwrap_or_else(|| offset.to_be_bytes().into());
        // A later record with the same key replaces the letter, or removes it if it is a tombstone.
        if let Some(earlier_offset) = by_key.remove(&key)
            && let Some(earlier_letter) = letters.remove(&earlier_offset)
        {
            bytes -= earlier_letter.record.bytes();
        }
        if record.body.is_some() && bytes < LOADED_BYTES_MAX {
            bytes += record.bytes();
            by_key.insert(key.clone(), offset);
            let id = dead_letter_id(&wire::decode(&record)).to_string();
            letters.insert(offset, DeadRecord { id, key, record });
        }
    })?;
    Ok(letters.into_values().collect())
}

/// [`parlor_ports::bus::Bus::dead_letters`].
pub(super) async fn list(
    core: &KafkaState,
    world: &Slug,
    limit: usize,
) -> PortResult<Vec<DeadLetter>> {
    let (_, letters) = load(core, world).await?;
    let now = core.clock.now();
    Ok(letters
        .into_iter()
        .take(limit)
        .map(|stored| to_dead_letter(world, stored, now))
        .collect())
}

fn to_dead_letter(world: &Slug, stored: DeadRecord, now: DateTime<Utc>) -> DeadLetter {
    let record = stored.record;
    let at = record.text(AT).and_then(parse_time).unwrap_or(now);
    let reason = record.text(REASON).unwrap_or(NO_REASON).to_owned();
    let (record, inbox) = unmarked(record);
    DeadLetter {
        id: stored.id,
        world: world.clone(),
        inbox: inbox.unwrap_or_default(),
        reason,
        at,
        headers: header_texts(&record),
        body: listed_body(record.body.as_deref().unwrap_or_default()),
    }
}

/// Removes the letters with these ids (all if `ids` is empty) and returns the count. A letter that can't be
/// replayed, because it names no inbox or its inbox is not declared, stays in the topic.
pub(super) async fn take_out(
    core: &KafkaState,
    world: &Slug,
    ids: &[String],
    action: DeadLetterAction,
) -> PortResult<u64> {
    let _one_at_a_time = core.reading_dead_letters.lock().await;
    let wanted: HashSet<&str> = ids.iter().map(String::as_str).collect();
    let (topic, letters) = load(core, world).await?;

    let mut count = 0;
    for letter in letters {
        if !wanted.is_empty() && !wanted.contains(letter.id.as_str()) {
            continue;
        }
        if action == DeadLetterAction::Replay {
            let (record, inbox) = unmarked(letter.record);
            let declared = inbox.filter(|inbox| core.topics.lock().route(inbox).is_some());
            let Some(inbox) = declared else {
                tracing::warn!(bus = "kafka", id = %letter.id, "a dead letter is kept because it names no declared inbox");
                continue;
            };
            send_one(core, &inbox, record).await?;
        }

        let tombstone = KafkaRecord {
            key: Some(letter.key),
            ..KafkaRecord::default()
        };
        send_one(core, &topic, tombstone).await?;
        count += 1;
    }
    Ok(count)
}
