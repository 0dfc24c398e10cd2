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

/// [`parlor_ports::bus::Bus::inboxes`].
pub(super) async fn inboxes(
    core: &Arc<KafkaState>,
    names: &[String],
) -> PortResult<Vec<InboxStatus>> {
    core.check_open()?;
    let asking = Arc::clone(core);
    let names = names.to_vec();
    blocking(move || fault::until_settled(|| statuses_of(&asking, &names)))
        .await
        .map_err(|error| fault::of("can't ask about inboxes", &error))
}

fn statuses_of(core: &KafkaState, names: &[String]) -> KafkaResult<Vec<InboxStatus>> {
    let partitions = partitions(core, names)?;
    let low = offsets_at(&core.inspector, &partitions, Offset::Beginning)?;
    let high = offsets_at(&core.inspector, &partitions, Offset::End)?;

    let mut by_group: HashMap<String, Vec<(&str, i32)>> = HashMap::new();
    let mut strays = Vec::new();
    for (name, count) in &partitions {
        let group = core.topics.lock().group_of(name);
        match group {
            Some(group) => by_group.entry(group).or_default().push((name, *count)),
            None => strays.push((name.as_str(), *count)),
        }
    }
    if !strays.is_empty() {
        for group in groups_like_ours(core)? {
            by_group.entry(group).or_default().extend(&strays);
        }
    }

    let mut statuses: HashMap<&str, (u64, u64)> = HashMap::new();
    for (name, count) in &partitions {
        let waiting = (0..*count).map(|partition| {
            let key = (name.clone(), partition);
            number(high.get(&key)).saturating_sub(number(low.get(&key)))
        });
        statuses.insert(name, (waiting.sum(), 0));
    }
    for (group, inboxes) in by_group {
        let lag = lag(core, &group, &inboxes, &low, &high)?;
        for (name, ready) in &lag {
            statuses.entry(name).or_default().0 = *ready;
        }
        let member_counts = members(core, &group, &inboxes, |name| {
            lag.contains_key(name) || !strays.iter().any(|(stray, _)| *stray == name)
        })?;
        for (name, members) in member_counts {
            statuses.entry(name).or_default().1 += members;
        }
    }

    Ok(names
        .iter()
        .map(|name| {
            let found = statuses.get(name.as_str());
            let (ready, consumers) = found.copied().unwrap_or_default();
            InboxStatus {
                name: name.clone(),
                exists: found.is_some(),
                ready,
                consumers,
            }
        })
        .collect())
}

/// Resolves `offset` (the beginning or the end) for every partition of these topics.
pub(super) fn offsets_at(
    inspector: &BaseConsumer,
    partitions: &HashMap<String, i32>,
    offset: Offset,
) -> KafkaResult<OffsetMap> {
    let inboxes = partitions.iter().map(|(name, n)| (name.as_str(), *n));
    let list = list(inboxes, offset)?;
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

fn number(offset: Option<&Offset>) -> u64 {
    let raw = offset.and_then(|offset| offset.to_raw()).unwrap_or(0);
    u64::try_from(raw).unwrap_or(0)
}

/// The partition count of each topic. Missing topics are omitted.
fn partitions(core: &KafkaState, names: &[String]) -> KafkaResult<HashMap<String, i32>> {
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

fn list<'a>(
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
    let mut all = core.observers.lock();
    if let Some(observer) = all.get(group) {
        return Ok(Arc::clone(observer));
    }
    if all.len() >= OBSERVERS_MAX {
        all.clear();
    }
    let observer: Arc<BaseConsumer> = Arc::new(core.settings.consumer(group).create()?);
    all.insert(group.to_owned(), Arc::clone(&observer));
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
    let asked = list(inboxes.iter().copied(), Offset::Invalid)?;
    let committed = observer.committed_offsets(asked, ANSWER_MAX)?;

    let mut lag = HashMap::new();
    for &(name, count) in inboxes {
        let mut waiting = 0;
        let mut ever = false;
        for partition in 0..count {
            let key = (name.to_owned(), partition);
            let low = number(low.get(&key));
            let high = number(high.get(&key));
            let element = committed.find_partition(name, partition);
            waiting += match element.as_ref().map(|e| (e.offset(), e.metadata())) {
                Some((Offset::Offset(at), metadata)) => {
                    ever = true;
                    let at = u64::try_from(at).unwrap_or(0).max(low);
                    high.saturating_sub(at)
                        .saturating_sub(settled_above(metadata))
                }
                _ => high.saturating_sub(low),
            };
        }
        if ever {
            lag.insert(name, waiting);
        }
    }
    Ok(lag)
}

/// How many members of the group consume each inbox.
fn members<'a>(
    core: &KafkaState,
    group: &str,
    inboxes: &[(&'a str, i32)],
    ours: impl Fn(&str) -> bool,
) -> KafkaResult<HashMap<&'a str, u64>> {
    let groups = core.inspector.fetch_group_list(Some(group), ANSWER_MAX)?;
    let mut counts = HashMap::new();
    let members = groups.groups().iter().filter(|g| g.name() == group);
    for member in members.flat_map(|group| group.members()) {
        // During a rebalance the members' subscriptions are unknown, so every member counts for each inbox that the
        // group is known to consume.
        let topics = subscribed(member.metadata().unwrap_or_default());
        for &(name, _) in inboxes {
            let is_listed = topics.as_ref().map(|topics| topics.contains(&name));
            if is_listed.unwrap_or_else(|| ours(name)) {
                *counts.entry(name).or_default() += 1;
            }
        }
    }
    Ok(counts)
}

/// The topics in a member's metadata (Kafka's `ConsumerProtocolSubscription`).
fn subscribed(metadata: &[u8]) -> Option<Vec<&str>> {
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
        assert_eq!(subscribed(metadata), Some(vec!["a", "bc"]));
        for end in 0..13 {
            assert_eq!(subscribed(&metadata[..end]), None, "{end}");
        }
        assert_eq!(subscribed(b"\0\x03\x7f\xff\xff\xff\0\x01a"), None);
    }
}
