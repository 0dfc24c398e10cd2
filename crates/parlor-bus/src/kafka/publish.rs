//! Sending: an idempotent producer that waits for all replicas.

use super::config::PartitionKey;
use super::core::{KafkaState, Watcher};
use super::wire::{self, KafkaRecord};
use super::{fault, topics};
use crate::texts::{absent, undeclared};
use parlor_model::Envelope;
use parlor_ports::bus::OutgoingEnvelope;
use parlor_ports::{PortError, PortResult};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::producer::{DeliveryFuture, FutureProducer, FutureRecord};
use std::collections::HashSet;

/// Maximum number of records in flight. A larger batch is sent in chunks.
const IN_FLIGHT_MAX: usize = 1_024;

pub(super) struct OutgoingRecord<'a> {
    pub(super) topic: &'a str,
    pub(super) record: KafkaRecord,
}

/// [`parlor_ports::bus::Bus::publish`].
pub(super) async fn publish(core: &KafkaState, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
    let mut results = Vec::with_capacity(batch.len());
    for part in batch.chunks(IN_FLIGHT_MAX) {
        let declared: Vec<bool> = {
            let topics = core.topics.lock();
            part.iter()
                .map(|outgoing| topics.route(&outgoing.inbox).is_some())
                .collect()
        };
        let records = part
            .iter()
            .zip(&declared)
            .filter(|(_, is_declared)| **is_declared)
            .map(|(outgoing, _)| OutgoingRecord {
                topic: &outgoing.inbox,
                record: wire::encode(
                    &outgoing.envelope,
                    key(core, &outgoing.inbox, &outgoing.envelope),
                ),
            });

        // Only the envelopes for declared inboxes are sent, so only they use up a result.
        let mut sent = send(core, records.collect()).await.into_iter();
        for (outgoing, is_declared) in part.iter().zip(declared) {
            let outcome = if is_declared { sent.next() } else { None };
            results.push(outcome.unwrap_or_else(|| Err(undeclared(&outgoing.inbox))));
        }
    }
    results
}

/// Records with the same key go to the same partition and stay in order.
fn key(core: &KafkaState, inbox: &str, envelope: &Envelope) -> String {
    match core.settings.key {
        PartitionKey::Conversation => envelope.conversation.to_string(),
        PartitionKey::Inbox => inbox.to_owned(),
    }
}

/// Sends all at once and waits until each is confirmed.
pub(super) async fn send(
    core: &KafkaState,
    outgoing: Vec<OutgoingRecord<'_>>,
) -> Vec<PortResult<()>> {
    if let Err(error) = core.check_open() {
        return vec![Err(error); outgoing.len()];
    }

    let producer = core.producer();
    let in_flight: Vec<_> = outgoing
        .iter()
        .map(|record| {
            // This is looked up before sending, because the inbox may be forgotten while the record is in flight.
            let is_transient = core.topics.lock().is_transient(record.topic);
            (record.topic, is_transient, enqueue(&producer, record))
        })
        .collect();

    let mut results = Vec::with_capacity(in_flight.len());
    let mut missing_topics = HashSet::new();
    for (topic, is_transient, enqueued) in in_flight {
        let outcome = match enqueued {
            Ok(delivery) => match delivery.await {
                Ok(Ok(_)) => Ok(()),
                Ok(Err((error, _))) => Err(error),
                Err(_) => Err(KafkaError::Canceled),
            },
            Err(error) => Err(error),
        };
        let Err(error) = outcome else {
            results.push(Ok(()));
            continue;
        };

        let is_topic_missing = matches!(
            error.rdkafka_error_code(),
            Some(RDKafkaErrorCode::UnknownTopic | RDKafkaErrorCode::UnknownTopicOrPartition)
        );
        let failure = if !is_topic_missing {
            fault::from_error(&format!("can't send to topic '{topic}'"), &error)
        } else if is_transient {
            absent(topic)
        } else {
            missing_topics.insert(topic);
            PortError::retryable(&format!("topic '{topic}'"), "it is missing")
        };
        results.push(Err(failure));
    }

    if results.iter().any(Result::is_err) {
        core.replace_failed_producer(&producer);
    }
    recreate_topics(core, missing_topics).await;
    results
}

/// Declares topics again that turned out to be missing, so that a retry can succeed. A failure is only logged.
async fn recreate_topics(core: &KafkaState, missing_topics: HashSet<&str>) {
    for topic in missing_topics {
        tracing::warn!(bus = "kafka", topic, "the topic is gone: creating it again");
        if let Err(error) = topics::declare_again(core, topic).await {
            tracing::warn!(bus = "kafka", topic, %error, "can't create the topic");
        }
    }
}

pub(super) async fn send_one(
    core: &KafkaState,
    topic: &str,
    record: KafkaRecord,
) -> PortResult<()> {
    let mut sent = send(core, vec![OutgoingRecord { topic, record }]).await;
    sent.pop().unwrap_or_else(|| Err(fault::closed()))
}

fn enqueue(
    producer: &FutureProducer<Watcher>,
    outgoing: &OutgoingRecord<'_>,
) -> Result<DeliveryFuture, KafkaError> {
    let record = &outgoing.record;
    let mut native: FutureRecord<'_, [u8], [u8]> =
        FutureRecord::to(outgoing.topic).headers(record.native_headers());
    if let Some(body) = &record.body {
        native = native.payload(body);
    }
    if let Some(key) = &record.key {
        native = native.key(key);
    }
    producer.send_result(native).map_err(|(error, _)| error)
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::SystemClock;
    use rdkafka::mocking::MockCluster;
    use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
    use std::sync::Arc;

    /// The library's mock broker answers like a real one that has lost track of its producers.
    #[tokio::test]
    async fn a_producer_is_replaced_after_a_fatal_error() {
        let broker = MockCluster::new(1).unwrap();
        broker.create_topic("q.ross", 1, 1).unwrap();
        let url = format!("kafka://{}", broker.bootstrap_servers());
        let core = KafkaState::new(&url, Arc::new(SystemClock)).unwrap();
        let one = || async {
            let record = wire::note(None, "hello".into());
            let outgoing = OutgoingRecord {
                topic: "q.ross",
                record,
            };
            send(&core, vec![outgoing]).await.remove(0)
        };
        one().await.unwrap();
        broker.request_errors(
            RDKafkaApiKey::Produce,
            &[RDKafkaRespErr::RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER],
        );
        assert!(one().await.unwrap_err().is_retryable());
        one().await.unwrap();
    }
}
