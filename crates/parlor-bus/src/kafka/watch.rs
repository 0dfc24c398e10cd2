//! The depth and consumer count of inboxes: a group's lag and its members.

use super::config::ANSWER_MAX;
use super::core::{KafkaState, blocking};
use super::fault;
use super::offsets::settled_above;
use parlor_ports::PortResult;
use parlor_ports::bus::InboxStatus;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::error::KafkaResult;
use rdkafka::metadata::MetadataTopic;
use rdkafka::{Offset, TopicPartitionList};
use std::collections::HashMap;
use std::sync::Arc;

/// Above this many names, one request for all topics is cheaper than one request per topic.
const SINGLY_MAX: usize = 8;
/// Maximum number of cached clients for querying group offsets. Each holds a connection.
const OBSERVERS_MAX: usize = 64;

/// An offset for each topic and partition.
type OffsetMap = HashMap<(String, i32), Offset>;

/// The counts that an inbox's status reports.
#[derive(Clone, Copy, Default)]
struct InboxLoad {
    ready: u64,
    consumers: u64,
}

/// [`parlor_ports::bus::Bus::inboxes`].
pub(super) async fn inboxes(
    core: &Arc<KafkaState>,
    names: &[String],
) -> PortResult<Vec<InboxStatus>> {
    core.check_open()?;
    let state = Arc::clone(core);
    let names = names.to_vec();
    blocking(move || fault::retry_while_topics_change(|| statuses_of(&state, &names)))
        .await
        .map_err(|error| fault::from_error("can't ask about inboxes", &error))
}

/// For each named inbox: whether it exists, how many of its records are waiting, and how many consumers it has.
fn statuses_of(core: &KafkaState, names: &[String]) -> KafkaResult<Vec<InboxStatus>> {
    let partitions = partition_counts(core, names)?;
    let low = offsets_at(&core.inspector, &partitions, Offset::Beginning)?;
    let high = offsets_at(&core.inspector, &partitions, Offset::End)?;

    let mut by_group: HashMap<String, Vec<(&str, i32)>> = HashMap::new();
    // No group is known for these inboxes, so every group that might consume them is asked.
    let mut ungrouped = Vec::new();
    for (name, count) in &partitions {
        let group = core.topics.lock().group_of(name);
        match group {
            Some(group) => by_group.entry(group).or_default().push((name, *count)),
            None => ungrouped.push((name.as_str(), *count)),
        }
    }
    if !ungrouped.is_empty() {
        for group in groups_like_ours(core)? {
            by_group.entry(group).or_default().extend(&ungrouped);
        }
    }

    // Until a group's commits say otherwise, all records of an inbox count as ready.
    let mut statuses: HashMap<&str, InboxLoad> = HashMap::new();
    for (name, count) in &partitions {
        let load = InboxLoad {
            ready: record_count(name, *count, &low, &high),
            consumers: 0,
        };
        statuses.insert(name, load);
    }

    for (group, inboxes) in by_group {
        let lag = lag(core, &group, &inboxes, &low, &high)?;
        for (name, ready) in &lag {
            statuses.entry(name).or_default().ready = *ready;
        }
        let member_counts = members(core, &group, &inboxes, |name| {
            let is_ungrouped = ungrouped.iter().any(|(other, _)| *other == name);
            lag.contains_key(name) || !is_ungrouped
        })?;
        for (name, members) in member_counts {
            statuses.entry(name).or_default().consumers += members;
        }
    }

    Ok(names
        .iter()
        .map(|name| {
            let found = statuses.get(name.as_str());
            let InboxLoad { ready, consumers } = found.copied().unwrap_or_default();
            InboxStatus {
                name: name.clone(),
                exists: found.is_some(),
                ready,
                consumers,
            }
        })
        .collect())
}

/// How many records a topic holds, given the first and the end offsets of its partitions.
fn record_count(topic: &str, partition_count: i32, low: &OffsetMap, high: &OffsetMap) -> u64 {
    (0..partition_count)
        .map(|partition| {
            let key = (topic.to_owned(), partition);
            offset_or_zero(high.get(&key)).saturating_sub(offset_or_zero(low.get(&key)))
        })
        .sum()
}

/// Resolves `offset` (the beginning or the end) for every partition of these topics.
pub(super) fn offsets_at(
    inspector: &BaseConsumer,
    partitions: &HashMap<String, i32>,
    offset: Offset,
) -> KafkaResult<OffsetMap> {
    let inboxes = partitions
        .iter()
        .map(|(name, count)| (name.as_str(), *count));
    let list = partition_list(inboxes, offset)?;
    if list.count() == 0 {
        return Ok(HashMap::new());
    }

    let found = inspector.offsets_for_times(list, ANSWER_MAX)?;
    for element in found.elements() {
        element.error()?;
    }
    Ok(found.to_topic_map())
}

/// Groups whose names suggest that they may consume an inbox not declared through this bus.
fn groups_like_ours(core: &KafkaState) -> KafkaResult<Vec<String>> {
    let all = core.inspector.fetch_group_list(None, ANSWER_MAX)?;
    Ok(all
        .groups()
        .iter()
        .map(|group| group.name().to_owned())
        .filter(|name| name.ends_with("-cast") || name.ends_with("-group"))
        .take(OBSERVERS_MAX / 2)
        .collect())
}

fn offset_or_zero(offset: Option<&Offset>) -> u64 {
    let raw = offset.and_then(|offset| offset.to_raw()).unwrap_or(0);
    u64::try_from(raw).unwrap_or(0)
}

/// The partition count of each topic. Missing topics are omitted.
fn partition_counts(core: &KafkaState, names: &[String]) -> KafkaResult<HashMap<String, i32>> {
    let mut found = HashMap::new();
    if names.len() > SINGLY_MAX {
        let all = core.inspector.fetch_metadata(None, ANSWER_MAX)?;
        found.extend(all.topics().iter().filter_map(partition_count));
        found.retain(|name, _| names.contains(name));
    } else {
        for name in names {
            let metadata = core.inspector.fetch_metadata(Some(name), ANSWER_MAX)?;
            found.extend(metadata.topics().iter().filter_map(partition_count));
        }
    }
    Ok(found)
}

/// A topic's name and its number of partitions. `None` if it has none, or the broker reports an error for it.
fn partition_count(topic: &MetadataTopic) -> Option<(String, i32)> {
    let count = i32::try_from(topic.partitions().len()).unwrap_or(i32::MAX);
    (topic.error().is_none() && count > 0).then(|| (topic.name().to_owned(), count))
}

/// Lists all partitions of these topics, each given with its partition count, at the same offset.
fn partition_list<'a>(
    inboxes: impl Iterator<Item = (&'a str, i32)>,
    offset: Offset,
) -> KafkaResult<TopicPartitionList> {
    let mut list = TopicPartitionList::new();
    for (name, count) in inboxes {
        for partition in 0..count {
            list.add_partition_offset(name, partition, offset)?;
        }
    }
    Ok(list)
}

/// The client that queries a group's offsets.
fn observer(core: &KafkaState, group: &str) -> KafkaResult<Arc<BaseConsumer>> {
    let mut observers = core.observers.lock();
    if let Some(observer) = observers.get(group) {
        return Ok(Arc::clone(observer));
    }
    if observers.len() >= OBSERVERS_MAX {
        observers.clear();
    }
    let observer: Arc<BaseConsumer> = Arc::new(core.settings.consumer(group).create()?);
    observers.insert(group.to_owned(), Arc::clone(&observer));
    Ok(observer)
}

/// The group's lag in each inbox for which it has ever committed an offset.
fn lag<'a>(
    core: &KafkaState,
    group: &str,
    inboxes: &[(&'a str, i32)],
    low: &OffsetMap,
    high: &OffsetMap,
) -> KafkaResult<HashMap<&'a str, u64>> {
    let observer = observer(core, group)?;
    // Serves the client's pending events. It consumes no records.
    drop(observer.poll(std::time::Duration::ZERO));
    let request = partition_list(inboxes.iter().copied(), Offset::Invalid)?;
    let committed = observer.committed_offsets(request, ANSWER_MAX)?;

    let mut lag = HashMap::new();
    for &(name, count) in inboxes {
        let mut waiting = 0;
        let mut has_committed = false;
        for partition in 0..count {
            let key = (name.to_owned(), partition);
            let low = offset_or_zero(low.get(&key));
            let high = offset_or_zero(high.get(&key));
            let element = committed.find_partition(name, partition);
            waiting += match element
                .as_ref()
                .map(|element| (element.offset(), element.metadata()))
            {
                Some((Offset::Offset(committed_offset), metadata)) => {
                    has_committed = true;
                    let first_unread = u64::try_from(committed_offset).unwrap_or(0).max(low);
                    high.saturating_sub(first_unread)
                        .saturating_sub(settled_above(metadata))
                }
                _ => high.saturating_sub(low),
            };
        }
        if has_committed {
            lag.insert(name, waiting);
        }
    }
    Ok(lag)
}

/// How many members of the group consume each inbox. `is_known_to_consume` decides for a member whose subscription is
/// unknown.
fn members<'a>(
    core: &KafkaState,
    group: &str,
    inboxes: &[(&'a str, i32)],
    is_known_to_consume: impl Fn(&str) -> bool,
) -> KafkaResult<HashMap<&'a str, u64>> {
    let groups = core.inspector.fetch_group_list(Some(group), ANSWER_MAX)?;
    let mut counts = HashMap::new();
    let matching_groups = groups.groups().iter().filter(|info| info.name() == group);
    for member in matching_groups.flat_map(|info| info.members()) {
        // During a rebalance the members' subscriptions are unknown, so every member counts for each inbox that the
        // group is known to consume.
        let topics = subscribed_topics(member.metadata().unwrap_or_default());
        for &(name, _) in inboxes {
            let is_listed = topics.as_ref().map(|topics| topics.contains(&name));
            if is_listed.unwrap_or_else(|| is_known_to_consume(name)) {
                *counts.entry(name).or_default() += 1;
            }
        }
    }
    Ok(counts)
}

/// The topics in a member's metadata (Kafka's `ConsumerProtocolSubscription`).
fn subscribed_topics(metadata: &[u8]) -> Option<Vec<&str>> {
    let (_version, rest) = metadata.split_at_checked(2)?;
    let (count, mut rest) = rest.split_first_chunk::<4>()?;
    let mut topics = Vec::new();
    for _ in 0..i32::from_be_bytes(*count) {
        let (length, after) = rest.split_first_chunk::<2>()?;
        let length = usize::try_from(i16::from_be_bytes(*length)).ok()?;
        let (name, after) = after.split_at_checked(length)?;
        topics.push(std::str::from_utf8(name).ok()?);
        rest = after;
    }
    Some(topics)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn member_metadata_is_parsed_and_truncated_metadata_is_rejected() {
        let metadata = b"\0\x03\0\0\0\x02\0\x01a\0\x02bc\xff\xff\xff\xff";
        assert_eq!(subscribed_topics(metadata), Some(vec!["a", "bc"]));
        for end in 0..13 {
            assert_eq!(subscribed_topics(&metadata[..end]), None, "{end}");
        }
        assert_eq!(subscribed_topics(b"\0\x03\x7f\xff\xff\xff\0\x01a"), None);
    }
}
