use crate::fresh_world;
use chrono::DateTime;
use parlor_bus::KafkaBus;
use parlor_model::steps::topology::{Binding, ExchangeKind, Topology};
use parlor_model::{ConversationId, Envelope, EventBody, EventId, Opening, Slug, SystemClock};
use parlor_ports::bus::{Bus, OutgoingEnvelope, SubscribeOptions, Subscription, Verdict};
use parlor_testkit::bus::{BusUnderTest, Raw};
use rdkafka::admin::{AdminClient, AdminOptions};
use rdkafka::client::DefaultClientContext;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::message::{Header, Headers, Message, OwnedHeaders};
use rdkafka::producer::{FutureProducer, FutureRecord};
use rdkafka::{ClientConfig, Offset, TopicPartitionList};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

parlor_testkit::bus_conformance!(make, #[ignore = "needs Kafka: make test-all"]);
parlor_testkit::bus_foreign_conformance!(make, #[ignore = "needs Kafka: make test-all"]);

fn brokers() -> String {
    std::env::var("PARLOR_TEST_KAFKA_BROKERS").expect(
        "PARLOR_TEST_KAFKA_BROKERS names no Kafka: run `tests/services up` and then \
         `eval \"$(tests/services env)\"`",
    )
}

fn plain() -> ClientConfig {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", brokers());
    config
}

pub(crate) async fn connect() -> KafkaBus {
    let url = format!("kafka://{}?partitions=3", brokers());
    KafkaBus::connect(&url, Arc::new(SystemClock))
        .await
        .expect("the broker is there")
}

async fn make() -> BusUnderTest {
    BusUnderTest {
        bus: Arc::new(connect().await),
        world: fresh_world(),
        inject: Some(Box::new(|raw| Box::pin(inject(raw)))),
        relay: None,
        cleanup: Box::new(|topology| Box::pin(clean_up(topology))),
    }
}

async fn inject(raw: Raw) {
    let producer: FutureProducer = plain().create().unwrap();
    let mut headers = OwnedHeaders::new();
    for (key, value) in &raw.headers {
        let value = Some(value);
        headers = headers.insert(Header { key, value });
    }
    let record: FutureRecord<'_, str, [u8]> = FutureRecord::to(&raw.inbox)
        .headers(headers)
        .payload(&raw.body);
    producer
        .send(record, Duration::from_secs(10))
        .await
        .unwrap();
}

pub(crate) async fn clean_up(topology: Topology) {
    let admin: AdminClient<DefaultClientContext> = plain().create().unwrap();
    let options = AdminOptions::new();
    let mut topics: Vec<&str> = topology.inboxes.iter().map(|b| b.inbox.as_str()).collect();
    topics.push(&topology.dead_letters);
    admin.delete_topics(&topics, &options).await.unwrap();
    let group = format!("{}-group", topology.world);
    // A test that never subscribes has no group to delete.
    let _ = admin.delete_groups(&[&group], &options).await;
}

pub(crate) fn topology(world: &Slug) -> Topology {
    Topology {
        world: world.clone(),
        exchange: format!("{world}-exchange"),
        exchange_kind: ExchangeKind::Direct,
        inboxes: vec![Binding {
            inbox: format!("{world}-messages"),
            key: "Ross".to_owned(),
        }],
        dead_letters: format!("{world}.dead-letters"),
        cast_group: format!("{world}-cast"),
        is_transient: false,
    }
}

pub(crate) fn envelope(world: &Slug, n: u128) -> Arc<Envelope> {
    let id = EventId(Uuid::from_u128(n + 1));
    Arc::new(Envelope {
        id,
        world: world.clone(),
        conversation: ConversationId(Uuid::from_u128(n % 16)),
        recipient: Slug::new("ross").unwrap(),
        time: DateTime::from_timestamp_micros(1_700_000_000_000_000).unwrap(),
        traceparent: parlor_model::steps::trace::SpanContext::of_event(Uuid::from_u128(7), id),
        body: EventBody::Opening(Opening {
            text: Some(format!("line {n}")),
        }),
    })
}

pub(crate) fn outgoing(topology: &Topology, n: u128) -> OutgoingEnvelope {
    OutgoingEnvelope {
        inbox: topology.inboxes[0].inbox.clone(),
        envelope: envelope(&topology.world, n),
    }
}

pub(crate) async fn subscribe(
    bus: &KafkaBus,
    topology: &Topology,
    prefetch: u16,
) -> Box<dyn Subscription> {
    let options = SubscribeOptions {
        group: format!("{}-group", topology.world),
        inboxes: vec![topology.inboxes[0].inbox.clone()],
        prefetch,
    };
    bus.subscribe(options).await.unwrap()
}

pub(crate) async fn within<T>(seconds: u64, work: impl Future<Output = T>) -> T {
    let limit = Duration::from_secs(seconds);
    tokio::time::timeout(limit, work)
        .await
        .unwrap_or_else(|_| panic!("nothing within {limit:?}"))
}

/// A plain consumer reads what we write, and a plain producer's record with the same headers is an
/// envelope.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn a_plain_client_reads_and_writes_envelopes() {
    let topology = topology(&fresh_world());
    let topic = topology.inboxes[0].inbox.as_str();
    let bus = connect().await;
    bus.declare(&topology).await.unwrap();
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    let expected = envelope(&topology.world, 1);

    let reader: BaseConsumer = plain().set("group.id", "plain").create().unwrap();
    let mut all = TopicPartitionList::new();
    for partition in 0..3 {
        all.add_partition_offset(topic, partition, Offset::Beginning)
            .unwrap();
    }
    reader.assign(&all).unwrap();
    let message = reader
        .poll(Duration::from_secs(20))
        .expect("it is there")
        .unwrap()
        .detach();
    assert_eq!(message.payload().unwrap(), br#"{"text":"line 1"}"#);
    let key = expected.conversation.to_string();
    assert_eq!(message.key().unwrap(), key.as_bytes());
    let headers = message.headers().unwrap().clone();
    let header = |name: &str| {
        let found = headers.iter().find(|h| h.key == name);
        String::from_utf8(found.unwrap().value.unwrap().to_vec()).unwrap()
    };
    assert_eq!(header("ce_id"), expected.id.to_string());
    assert_eq!(header("ce_subject"), key);
    assert_eq!(header("content-type"), "application/json");
    assert_eq!(header("traceparent"), expected.traceparent.to_string());

    let producer: FutureProducer = plain().create().unwrap();
    let record: FutureRecord<'_, str, [u8]> = FutureRecord::to(topic)
        .headers(headers.clone())
        .payload(message.payload().unwrap());
    producer
        .send(record, Duration::from_secs(10))
        .await
        .unwrap();
    let mut subscription = subscribe(&bus, &topology, 10).await;
    let mut came = Vec::new();
    while came.len() < 2 {
        came.extend(within(20, subscription.next(2)).await.unwrap());
    }
    for delivery in &came {
        assert_eq!(delivery.content, Ok(expected.clone()));
    }
    bus.close().await;
    clean_up(topology).await;
}

/// With the headers of a dead letter it would exceed the library's size limit.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn a_record_of_the_maximum_size_is_truncated_to_fit_a_dead_letter() {
    let topology = topology(&fresh_world());
    let bus = connect().await;
    bus.declare(&topology).await.unwrap();
    let producer = plain().set("message.max.bytes", "1048000").create();
    let producer: FutureProducer = producer.unwrap();
    let body = vec![b'b'; 1_040_000];
    let record: FutureRecord<'_, str, [u8]> =
        FutureRecord::to(&topology.inboxes[0].inbox).payload(&body);
    let wait = Duration::from_secs(10);
    producer.send(record, wait).await.unwrap();

    let mut subscription = subscribe(&bus, &topology, 10).await;
    let came = within(30, subscription.next(1)).await.unwrap().remove(0);
    let ends = vec![(came, Verdict::DeadLetter("foreign".to_owned()))];
    assert_eq!(subscription.settler().settle(ends).await, Ok(()));
    let letters = bus.dead_letters(&topology.world, 10).await.unwrap();
    let reasons: Vec<_> = letters.iter().map(|letter| &*letter.reason).collect();
    let kept = "too long to be kept whole, only its beginning is: foreign";
    assert_eq!(reasons, [kept]);
    bus.close().await;
    clean_up(topology).await;
}

/// Members come and go while they work through a large backlog: everything arrives, and the group
/// has no lag in the end.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn consumers_can_join_and_leave_a_group_with_a_large_backlog() {
    const COUNT: u128 = 10_000;
    let topology = topology(&fresh_world());
    let bus = connect().await;
    bus.declare(&topology).await.unwrap();
    for start in (0..COUNT).step_by(1_000) {
        let batch: Vec<_> = (start..start + 1_000)
            .map(|n| outgoing(&topology, n))
            .collect();
        let results = bus.publish(&batch).await;
        assert!(results.iter().all(Result::is_ok), "{results:?}");
    }
    let names = [topology.inboxes[0].inbox.clone()];
    assert_eq!(bus.inboxes(&names).await.unwrap()[0].ready, COUNT as u64);
    let mut seen = HashSet::new();
    let mut members = Vec::new();
    let mut handed_out = 0_usize;
    within(60, async {
        while (seen.len() as u128) < COUNT {
            // A new member at the beginning and after each fifth; the oldest goes when there are three.
            if seen.len() >= handed_out {
                handed_out += COUNT as usize / 5;
                members.push(subscribe(&bus, &topology, 500).await);
                if members.len() > 2 {
                    drop(members.remove(0));
                }
            }
            for member in &mut members {
                let hurry = Duration::from_millis(20);
                let Ok(some) = tokio::time::timeout(hurry, member.next(500)).await else {
                    continue;
                };
                let some = some.unwrap();
                seen.extend(some.iter().map(|d| d.content.as_ref().unwrap().id));
                let ends = some.into_iter().map(|d| (d, Verdict::Ack)).collect();
                member.settler().settle(ends).await.unwrap();
            }
        }
    })
    .await;
    // Duplicates may still be in flight.
    within(20, async {
        while bus.inboxes(&names).await.unwrap()[0].ready > 0 {
            for member in &mut members {
                let hurry = Duration::from_millis(20);
                if let Ok(some) = tokio::time::timeout(hurry, member.next(500)).await {
                    let ends = some.unwrap().into_iter().map(|d| (d, Verdict::Ack));
                    member.settler().settle(ends.collect()).await.unwrap();
                }
            }
        }
    })
    .await;
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn an_unreachable_broker_is_a_retryable_error_that_names_the_address() {
    let free = tokio::net::TcpListener::bind("127.0.0.1:0")
        .await
        .unwrap()
        .local_addr()
        .unwrap();
    let url = format!("kafka://someone:hunter2@{free}");
    let error = within(20, KafkaBus::connect(&url, Arc::new(SystemClock)))
        .await
        .err()
        .expect("nobody");
    assert!(error.is_retryable(), "{error}");
    assert!(error.to_string().contains(&free.to_string()), "{error}");
    assert!(!error.to_string().contains("hunter2"), "{error}");
}

/// TLS settings reach the library, which reports a missing file; a program that
/// was built without TLS says so.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn tls_settings_are_passed_to_the_library() {
    let failing = [
        "security.protocol=SSL&ssl.ca.location=/nowhere/ca.pem",
        "security.protocol=SASL_SSL&sasl.mechanism=NONSENSE&sasl.username=u&sasl.password=hunter2",
        "no.such.setting=hunter2",
    ];
    for settings in failing {
        let url = format!("kafka://{}?{settings}", brokers());
        let error = within(20, KafkaBus::connect(&url, Arc::new(SystemClock)))
            .await
            .err()
            .expect("it can't be used");
        assert!(!error.is_retryable(), "{settings}: {error}");
        assert!(!error.to_string().contains("hunter2"), "{error}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn a_topic_is_read_however_the_broker_compresses_it() {
    use rdkafka::admin::{NewTopic, TopicReplication};
    let read = async |codec| {
        let topology = topology(&fresh_world());
        let admin: AdminClient<DefaultClientContext> = plain().create().unwrap();
        let topic = NewTopic::new(&topology.inboxes[0].inbox, 1, TopicReplication::Fixed(1));
        let topics = [topic.set("compression.type", codec)];
        assert!(
            admin
                .create_topics(&topics, &AdminOptions::new())
                .await
                .unwrap()[0]
                .is_ok()
        );
        let bus = connect().await;
        bus.declare(&topology).await.unwrap();
        assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, [Ok(())]);
        let mut subscription = subscribe(&bus, &topology, 10).await;
        let came = within(30, subscription.next(1)).await.unwrap();
        assert_eq!(came[0].content, Ok(envelope(&topology.world, 1)), "{codec}");
        bus.close().await;
        clean_up(topology.clone()).await;
    };
    futures::future::join_all(["zstd", "gzip", "lz4", "snappy"].map(read)).await;
}
