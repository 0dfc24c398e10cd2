//! Turns the client library's errors into readable messages, classified as retryable or terminal.

use super::config::ANSWER_MAX;
use parlor_ports::PortError;
use rdkafka::error::{KafkaError, KafkaResult, RDKafkaErrorCode as Code};
use std::thread;
use std::time::{Duration, Instant};

/// Pause before a request is retried.
const RETRY_AFTER: Duration = Duration::from_millis(50);

/// Whether retrying with the same settings is pointless.
fn is_final(code: Code) -> bool {
    matches!(
        code,
        Code::Authentication
            | Code::SaslAuthenticationFailed
            | Code::TopicAuthorizationFailed
            | Code::GroupAuthorizationFailed
            | Code::ClusterAuthorizationFailed
            | Code::MessageSizeTooLarge
            | Code::InvalidTopic
            | Code::InvalidPartitions
            | Code::InvalidReplicationFactor
            | Code::PolicyViolation
            | Code::InvalidConfig
    )
}

/// Whether a partition or group temporarily has no leader or coordinator, because it was just created or its broker
/// changed.
fn is_leaderless(code: Code) -> bool {
    matches!(
        code,
        Code::NotLeaderForPartition
            | Code::LeaderNotAvailable
            | Code::ReplicaNotAvailable
            | Code::NotCoordinator
            | Code::CoordinatorNotAvailable
            | Code::CoordinatorLoadInProgress
    )
}

/// Whether the error means that a topic was removed in the meantime.
pub(super) fn is_gone(code: Code) -> bool {
    matches!(
        code,
        Code::UnknownTopicOrPartition | Code::UnknownTopic | Code::UnknownPartition
    )
}

/// Whether records are damaged, too large, or in a form that the library does not know.
pub(super) fn is_unreadable(code: Code) -> bool {
    matches!(
        code,
        Code::BadCompression
            | Code::BadMessage
            | Code::InvalidMessage
            | Code::InvalidRecord
            | Code::MessageSizeTooLarge
            | Code::NotImplemented
            | Code::UnsupportedCompressionType
    )
}

/// Retries a request for a few seconds while a partition or group has no leader or coordinator. Blocks.
pub(super) fn retry_while_leaderless<T>(ask: impl FnMut() -> KafkaResult<T>) -> KafkaResult<T> {
    retry_while(is_leaderless, ask)
}

/// Like [`retry_while_leaderless`], for a request that lists the topics first. If a topic is removed after the listing,
/// the retry no longer finds it.
pub(super) fn retry_while_topics_change<T>(ask: impl FnMut() -> KafkaResult<T>) -> KafkaResult<T> {
    retry_while(|code| is_leaderless(code) || is_gone(code), ask)
}

fn retry_while<T>(
    is_temporary: impl Fn(Code) -> bool,
    mut ask: impl FnMut() -> KafkaResult<T>,
) -> KafkaResult<T> {
    let deadline = Instant::now() + ANSWER_MAX;
    loop {
        let result = ask();
        let code = result
            .as_ref()
            .err()
            .and_then(KafkaError::rdkafka_error_code);
        if Instant::now() >= deadline || !code.is_some_and(&is_temporary) {
            return result;
        }
        thread::sleep(RETRY_AFTER);
    }
}

pub(super) fn from_error(context: &str, error: &KafkaError) -> PortError {
    match error.rdkafka_error_code() {
        Some(code) => from_code(context, code),
        None => PortError::retryable(context, error),
    }
}

pub(super) fn from_code(context: &str, code: Code) -> PortError {
    if is_final(code) {
        PortError::terminal(context, code)
    } else {
        PortError::retryable(context, code)
    }
}

/// The error for a client with an invalid setting. The value is not shown: it may be a password.
pub(super) fn creating(error: &KafkaError) -> PortError {
    let context = "the settings in the Kafka URL";
    match error {
        KafkaError::ClientConfig(_, _, name, _) => PortError::terminal(
            context,
            format!(
                "'{name}' or its value is unknown to librdkafka: see its CONFIGURATION \
                 page for names and values"
            ),
        ),
        other => match other.rdkafka_error_code() {
            Some(code) => PortError::terminal(context, code),
            None => PortError::terminal(context, other),
        },
    }
}

pub(super) fn closed() -> PortError {
    crate::texts::closed("Kafka bus")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_transient_errors_are_retried() {
        let mut answers = vec![
            Ok(7),
            Err(KafkaError::OffsetFetch(Code::NotLeaderForPartition)),
            Err(KafkaError::MetadataFetch(Code::LeaderNotAvailable)),
        ];
        let asked = retry_while_leaderless(|| answers.pop().unwrap());
        assert_eq!(asked, Ok(7));
        let mut count = 0;
        let asked: Result<(), _> = retry_while_leaderless(|| {
            count += 1;
            Err(KafkaError::OffsetFetch(Code::TopicAuthorizationFailed))
        });
        assert!(asked.is_err());
        assert_eq!(count, 1);
    }

    #[test]
    fn a_request_is_retried_if_a_topic_is_deleted_after_the_listing() {
        let mut answers = vec![
            Ok(7),
            Err(KafkaError::OffsetFetch(Code::UnknownTopicOrPartition)),
        ];
        assert_eq!(retry_while_topics_change(|| answers.pop().unwrap()), Ok(7));
    }
}
