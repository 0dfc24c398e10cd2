//! Creating and deleting topics.

use super::config::ANSWER_MAX;
use super::core::{KafkaState, blocking};
use super::{fault, watch};
use crate::texts::undeclared;
use parlor_model::Slug;
use parlor_model::steps::topology::Topology;
use parlor_ports::{PortError, PortResult};
use rdkafka::Offset;
use rdkafka::admin::{AdminOptions, NewTopic, TopicReplication};
use rdkafka::consumer::Consumer;
use rdkafka::error::RDKafkaErrorCode as Code;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Maximum number of topics created in one request.
const AT_ONCE: usize = 500;
const CREATE_MAX: Duration = Duration::from_secs(30);
/// How often new partitions are asked whether they are ready.
const READY_POLL: Duration = Duration::from_millis(25);
/// Kafka's limit on the length of a topic name.
const NAME_BYTES_MAX: usize = 249;

/// [`parlor_ports::bus::Bus::declare`].
pub(super) async fn declare(core: &KafkaState, topology: &Topology) -> PortResult<()> {
    core.check_open()?;
    let context = format!("can't declare the topics of world '{}'", topology.world);
    let mut names: Vec<&str> = topology
        .inboxes
        .iter()
        .map(|binding| binding.inbox.as_str())
        .collect();
    names.push(&topology.dead_letters);
    for name in &names {
        check_name(&context, name)?;
    }

    let created = create_topics(core, topology, &names, &context).await?;
    if !created.is_empty() {
        wait_for_leaders(core, created).await;
    }
    core.topics.lock().remember(topology);
    Ok(())
}

/// Creates those of a topology's topics that don't exist. Returns the partition count of each inbox that was created.
/// A topic that the user may not create is an error only if it is missing. `context` begins the text of any error.
async fn create_topics(
    core: &KafkaState,
    topology: &Topology,
    names: &[&str],
    context: &str,
) -> PortResult<HashMap<String, i32>> {
    let options = admin_options();
    let mut missing = Vec::new();
    let mut created = HashMap::new();
    for chunk in names.chunks(AT_ONCE) {
        let topics: Vec<_> = chunk
            .iter()
            .map(|name| new_topic(core, topology, name))
            .collect();
        let results = core.admin.create_topics(&topics, &options).await;
        for result in results.map_err(|error| fault::from_error(context, &error))? {
            match result {
                Ok(name) if name != topology.dead_letters => {
                    created.insert(name, core.settings.partitions);
                }
                Ok(_) | Err((_, Code::TopicAlreadyExists)) => {}
                Err((name, code)) if is_forbidden(code) => {
                    let is_present = exists(core, &name)
                        .await
                        .map_err(|code| fault::from_code(context, code))?;
                    if !is_present {
                        missing.push(name);
                    }
                }
                Err((name, code)) => {
                    return Err(fault::from_code(
                        &format!("{context}: topic '{name}'"),
                        code,
                    ));
                }
            }
        }
    }

    if !missing.is_empty() {
        let why = format!(
            "the user can neither see nor create {}: create them, and allow it Read, Write and Describe \
             (docs/run/kafka.md)",
            missing.join(", ")
        );
        return Err(PortError::terminal(context, why));
    }
    Ok(created)
}

/// The settings for the topic `name`, which is an inbox of the topology or its topic of dead letters.
fn new_topic<'a>(core: &KafkaState, topology: &Topology, name: &'a str) -> NewTopic<'a> {
    if name == topology.dead_letters {
        // Each letter has its own key, whose newest record says whether the letter still exists.
        return compacted_topic(core, name);
    }
    let replication = TopicReplication::Fixed(core.settings.replication);
    NewTopic::new(name, core.settings.partitions, replication)
}

/// Waits until every partition of these new topics answers. A busy broker reports a topic as created before that, and
/// records that are sent meanwhile can be reported as delivered although they were never written.
async fn wait_for_leaders(core: &KafkaState, partitions: HashMap<String, i32>) {
    let inspector = Arc::clone(&core.inspector);
    let began = Instant::now();
    let result = blocking(move || {
        loop {
            match watch::offsets_at(&inspector, &partitions, Offset::End) {
                Err(_) if began.elapsed() < ANSWER_MAX => std::thread::sleep(READY_POLL),
                answer => return answer,
            }
        }
    })
    .await;
    if let Err(error) = result {
        tracing::warn!(bus = "kafka", %error, "new topics don't answer yet");
    }
}

/// Whether permission was denied. Kafka checks that before it looks for the topic, so the topic may or may not exist.
fn is_forbidden(code: Code) -> bool {
    matches!(
        code,
        Code::TopicAuthorizationFailed | Code::ClusterAuthorizationFailed
    )
}

/// Whether a topic exists. Also returns false if the user is not allowed to see it.
async fn exists(core: &KafkaState, name: &str) -> Result<bool, Code> {
    let inspector = Arc::clone(&core.inspector);
    let name = name.to_owned();
    blocking(move || {
        let metadata = inspector.fetch_metadata(Some(&name), ANSWER_MAX)?;
        let mut errors = metadata
            .topics()
            .iter()
            .filter_map(|topic| topic.error())
            .map(Code::from);
        Ok(!errors.any(|code| fault::is_gone(code) || is_forbidden(code)))
    })
    .await
    .map_err(|error| {
        error
            .rdkafka_error_code()
            .unwrap_or(Code::OperationTimedOut)
    })
}

fn admin_options() -> AdminOptions {
    AdminOptions::new()
        .request_timeout(Some(CREATE_MAX))
        .operation_timeout(Some(ANSWER_MAX))
}

/// A compacted topic with one partition: it keeps the last record per key, in a single order.
fn compacted_topic<'a>(core: &KafkaState, name: &'a str) -> NewTopic<'a> {
    let replication = TopicReplication::Fixed(core.settings.replication);
    NewTopic::new(name, 1, replication).set("cleanup.policy", "compact")
}

/// Creates a compacted single-partition topic if it is missing.
pub(super) async fn create_log(core: &KafkaState, name: &str) -> Result<(), Code> {
    let topics = [compacted_topic(core, name)];
    let options = admin_options();
    let results = core
        .admin
        .create_topics(&topics, &options)
        .await
        .map_err(|error| {
            error
                .rdkafka_error_code()
                .unwrap_or(Code::OperationTimedOut)
        })?;
    match results.into_iter().next() {
        Some(Err((_, code))) if is_forbidden(code) && exists(core, name).await? => Ok(()),
        Some(Err((_, code))) if code != Code::TopicAlreadyExists => Err(code),
        _ => Ok(()),
    }
}

/// [`parlor_ports::bus::Bus::remove`].
pub(super) async fn remove(core: &KafkaState, world: &Slug, inboxes: &[String]) -> PortResult<()> {
    core.check_open()?;
    core.topics.lock().forget(world, inboxes);

    let context = format!("can't delete topics of world '{world}'");
    let options = admin_options();
    for chunk in inboxes.chunks(AT_ONCE) {
        let names: Vec<&str> = chunk.iter().map(String::as_str).collect();
        let results = core.admin.delete_topics(&names, &options).await;
        for result in results.map_err(|error| fault::from_error(&context, &error))? {
            match result {
                Ok(_) | Err((_, Code::UnknownTopic | Code::UnknownTopicOrPartition)) => {}
                Err((topic, code)) if is_forbidden(code) => {
                    tracing::warn!(
                        bus = "kafka",
                        topic,
                        "a topic is no longer used: delete it, or allow the user Delete"
                    );
                }
                Err((name, code)) => {
                    return Err(fault::from_code(
                        &format!("{context}: topic '{name}'"),
                        code,
                    ));
                }
            }
        }
    }
    Ok(())
}

/// Recreates the missing topics of an inbox's world, in case they were deleted.
pub(super) async fn declare_again(core: &KafkaState, inbox: &str) -> PortResult<()> {
    let topology = core.topics.lock().topology_of(inbox);
    match topology {
        Some(topology) => declare(core, &topology).await,
        None => Err(undeclared(inbox)),
    }
}

fn check_name(context: &str, name: &str) -> PortResult<()> {
    let has_valid_characters = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-'));
    let is_only_dots = name.chars().all(|c| c == '.');
    if has_valid_characters && !is_only_dots && name.len() <= NAME_BYTES_MAX {
        return Ok(());
    }
    let name = &name[..name.floor_char_boundary(NAME_BYTES_MAX)];
    Err(PortError::terminal(
        context,
        format!(
            "'{name}' can't be the name of a topic: use letters, digits, '.', '_' and '-', at most \
             {NAME_BYTES_MAX}; give the world other names in [routing]"
        ),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_topic_names_are_rejected_with_a_remedy() {
        for name in ["", "..", "a b", "ä", "a:b", &"x".repeat(250)] {
            let error = check_name("c", name).unwrap_err();
            assert!(!error.is_retryable());
            assert!(error.to_string().contains("[routing]"), "{error}");
        }
        assert_eq!(check_name("c", "q.Ross_1-x"), Ok(()));
    }
}
