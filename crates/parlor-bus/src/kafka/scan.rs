//! Reading a single-partition topic from start to end.

use super::config::ANSWER_MAX;
use super::fault;
use super::wire::KafkaRecord;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::error::{KafkaError, KafkaResult, RDKafkaErrorCode as Code};
use rdkafka::message::Message;
use rdkafka::{Offset, TopicPartitionList};

/// Calls `visit` with each offset and record, in order. A missing topic counts as empty. Blocks. The reader must be
/// configured by [`super::config::KafkaSettings::reader`].
pub(super) fn scan(
    reader: &BaseConsumer,
    topic: &str,
    mut visit: impl FnMut(i64, KafkaRecord),
) -> KafkaResult<()> {
    // The topic's only partition has the number 0.
    let (low, end) =
        fault::retry_while_leaderless(|| match reader.fetch_watermarks(topic, 0, ANSWER_MAX) {
            Err(error) if error.rdkafka_error_code().is_some_and(fault::is_gone) => {
                confirm_missing(reader, topic).map(|()| (0, 0))
            }
            marks => marks,
        })?;
    if low >= end {
        return Ok(());
    }

    let mut list = TopicPartitionList::new();
    list.add_partition_offset(topic, 0, Offset::Offset(low))?;
    reader.assign(&list)?;

    loop {
        let message = match reader.poll(ANSWER_MAX) {
            None => return Err(KafkaError::MessageConsumption(Code::OperationTimedOut)),
            Some(Err(KafkaError::PartitionEOF(_))) => return Ok(()),
            Some(Err(error)) => match error.rdkafka_error_code() {
                Some(Code::BrokerTransportFailure | Code::AllBrokersDown) => continue,
                _ => return Err(error),
            },
            Some(Ok(message)) => message,
        };
        let offset = message.offset();
        if offset < end {
            visit(offset, KafkaRecord::of(&message));
        }
        if offset + 1 >= end {
            return Ok(());
        }
    }
}

/// Succeeds if a broker says that it has no such topic. The client also calls a partition unknown if it has merely had no
/// answer about it.
fn confirm_missing(reader: &BaseConsumer, topic: &str) -> KafkaResult<()> {
    let metadata = reader.fetch_metadata(Some(topic), ANSWER_MAX)?;
    let error = metadata.topics().first().and_then(|topic| topic.error());
    // Without an error the topic exists, so report a temporary error, which the caller retries.
    match error.map_or(Code::LeaderNotAvailable, Code::from) {
        code if fault::is_gone(code) => Ok(()),
        code => Err(KafkaError::MetadataFetch(code)),
    }
}
