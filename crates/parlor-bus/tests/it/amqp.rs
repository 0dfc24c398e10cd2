use crate::fresh_world;
use crate::proxy::Proxy;
use chrono::DateTime;
use futures::StreamExt;
use lapin::options::*;
use lapin::types::{AMQPValue, FieldTable};
use lapin::uri::AMQPUri;
use lapin::{BasicProperties, Connection, ConnectionProperties};
use parlor_bus::AmqpBus;
use parlor_model::steps::topology::{Binding, ExchangeKind, Topology};
use parlor_model::{ConversationId, Envelope, EventBody, EventId, Opening, Slug, SystemClock};
use parlor_ports::bus::{Bus, Delivery, OutgoingEnvelope, SubscribeOptions, Subscription, Verdict};
use parlor_testkit::bus::{BusUnderTest, Raw};
use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use uuid::Uuid;

parlor_testkit::bus_conformance!(make, #[ignore = "needs RabbitMQ: make test-all"]);
parlor_testkit::bus_foreign_conformance!(make, #[ignore = "needs RabbitMQ: make test-all"]);

fn url() -> String {
    named("PARLOR_TEST_AMQP_URL")
}

/// The address of the tests' broker.
pub(crate) fn named(variable: &str) -> String {
    std::env::var(variable).unwrap_or_else(|_| {
        panic!(
            "{variable} names no RabbitMQ: run `tests/services up` and then \
             `eval \"$(tests/services env)\"`"
        )
    })
}

pub(crate) async fn connect(url: &str) -> AmqpBus {
    AmqpBus::connect(url, Arc::new(SystemClock))
        .await
        .expect("the broker is there")
}

async fn plain() -> Connection {
    plain_at(&url()).await
}

pub(crate) async fn plain_at(url: &str) -> Connection {
    Connection::connect(url, ConnectionProperties::default())
        .await
        .expect("the broker is there")
}

async fn make() -> BusUnderTest {
    under_test(url()).await
}

pub(crate) async fn under_test(url: String) -> BusUnderTest {
    let bus = Arc::new(connect(&url).await);
    let injecting = url.clone();
    BusUnderTest {
        bus,
        world: fresh_world(),
        inject: Some(Box::new(move |raw| {
            let url = injecting.clone();
            Box::pin(async move { inject(&url, raw).await })
        })),
        relay: None,
        cleanup: Box::new(move |topology| {
            let url = url.clone();
            Box::pin(async move { clean_up_at(&url, topology).await })
        }),
    }
}

async fn inject(url: &str, raw: Raw) {
    let connection = plain_at(url).await;
    let mut headers = FieldTable::default();
    for (name, value) in raw.headers {
        headers.insert(name.into(), AMQPValue::LongString(value.into()));
    }
    send_plain(&connection, "", &raw.inbox, headers, &raw.body).await;
}

async fn send_plain(
    connection: &Connection,
    exchange: &str,
    key: &str,
    headers: FieldTable,
    body: &[u8],
) {
    let channel = connection.create_channel().await.unwrap();
    channel
        .confirm_select(ConfirmSelectOptions::default())
        .await
        .unwrap();
    let properties = BasicProperties::default().with_headers(headers);
    let options = BasicPublishOptions {
        mandatory: true,
        ..Default::default()
    };
    let confirm = channel
        .basic_publish(exchange.into(), key.into(), options, body, properties)
        .await
        .unwrap()
        .await
        .unwrap();
    assert!(
        confirm.is_ack() && confirm.take_message().is_none(),
        "the broker routed it"
    );
}

async fn clean_up(topology: Topology) {
    clean_up_at(&url(), topology).await;
}

pub(crate) async fn clean_up_at(url: &str, topology: Topology) {
    let connection = plain_at(url).await;
    let channel = connection.create_channel().await.unwrap();
    let inboxes = topology
        .inboxes
        .iter()
        .map(|binding| binding.inbox.as_str());
    for queue in inboxes.chain([topology.dead_letters.as_str()]) {
        channel
            .queue_delete(queue.into(), QueueDeleteOptions::default())
            .await
            .unwrap();
    }
    let exchange = topology.exchange.as_str().into();
    channel
        .exchange_delete(exchange, ExchangeDeleteOptions::default())
        .await
        .unwrap();
}

pub(crate) fn topology(world: &Slug) -> Topology {
    Topology {
        world: world.clone(),
        exchange: format!("{world}-exchange"),
        exchange_kind: ExchangeKind::Direct,
        inboxes: vec![Binding {
            inbox: format!("q-{world}-Ross"),
            key: "Ross".to_owned(),
        }],
        dead_letters: format!("{world}-dead-letters"),
        cast_group: format!("{world}-cast"),
        is_transient: false,
    }
}

fn envelope(world: &Slug, n: u128) -> Arc<Envelope> {
    let id = EventId(Uuid::from_u128(n + 1));
    Arc::new(Envelope {
        id,
        world: world.clone(),
        conversation: ConversationId(Uuid::from_u128(7)),
        recipient: Slug::new("ross").unwrap(),
        time: DateTime::from_timestamp_micros(1_700_000_000_000_000).unwrap(),
        traceparent: parlor_model::steps::trace::SpanContext::of_event(Uuid::from_u128(7), id),
        body: EventBody::Opening(Opening {
            text: Some(format!("line {n}")),
        }),
    })
}

pub(crate) fn outgoing(topology: &Topology, n: u128) -> OutgoingEnvelope {
    let inbox = topology.inboxes[0].inbox.clone();
    OutgoingEnvelope {
        inbox,
        envelope: envelope(&topology.world, n),
    }
}

pub(crate) async fn subscribe(
    bus: &AmqpBus,
    topology: &Topology,
    prefetch: u16,
) -> Box<dyn Subscription> {
    let inboxes = topology
        .inboxes
        .iter()
        .map(|binding| binding.inbox.clone())
        .collect();
    let options = SubscribeOptions {
        group: "test".to_owned(),
        inboxes,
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

pub(crate) async fn until(what: &str, mut holds: impl AsyncFnMut() -> bool) {
    let mut tick = tokio::time::interval(Duration::from_millis(20));
    let waiting = async {
        while !holds().await {
            tick.tick().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), waiting)
        .await
        .unwrap_or_else(|_| panic!("{what}"));
}

async fn acknowledge(subscription: &dyn Subscription, deliveries: Vec<Delivery>) {
    let ends = deliveries
        .into_iter()
        .map(|delivery| (delivery, Verdict::Ack))
        .collect();
    subscription.settler().settle(ends).await.unwrap();
}

async fn through_proxy() -> (Proxy, String) {
    proxy_of(&url()).await
}

/// A proxy, and the URL with its address in place of the broker's.
pub(crate) async fn proxy_of(url: &str) -> (Proxy, String) {
    let mut uri: AMQPUri = url.parse().unwrap();
    let proxy = Proxy::start(format!("{}:{}", uri.authority.host, uri.authority.port)).await;
    uri.authority.host = proxy.address.ip().to_string();
    uri.authority.port = proxy.address.port();
    (proxy, uri.to_string())
}

/// Connections are cut again and again in the middle of publishing and consuming: every message
/// arrives, the consumer goes on by itself, the inbox is empty in the end.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_cut_connection_loses_nothing() {
    const COUNT: usize = 5_000;
    const CUTS: usize = 5;
    let (proxy, url) = through_proxy().await;
    let topology = topology(&fresh_world());
    let publisher = connect(&url).await;
    let consumer = connect(&url).await;
    publisher.declare(&topology).await.unwrap();
    consumer.declare(&topology).await.unwrap();
    let mut subscription = subscribe(&consumer, &topology, 100).await;
    let arrived = AtomicUsize::new(0);

    let publishing = async {
        let mut left: Vec<u128> = (0..COUNT as u128).collect();
        while !left.is_empty() {
            let batch: Vec<_> = left
                .iter()
                .take(50)
                .map(|n| outgoing(&topology, *n))
                .collect();
            let results = publisher.publish(&batch).await;
            let mut at = 0;
            left.retain(|_| {
                let result = results.get(at);
                at += 1;
                match result {
                    Some(Err(error)) => {
                        assert!(error.is_retryable(), "{error}");
                        true
                    }
                    Some(Ok(())) => false,
                    None => true,
                }
            });
        }
    };
    let consuming = async {
        let mut seen = HashSet::new();
        while seen.len() < COUNT {
            let deliveries = subscription.next(64).await.unwrap();
            seen.extend(deliveries.iter().map(|d| d.content.as_ref().unwrap().id));
            acknowledge(&*subscription, deliveries).await;
            arrived.store(seen.len(), Ordering::Relaxed);
        }
        seen
    };
    let cutting = async {
        for cut in 1..=CUTS {
            let mark = cut * COUNT / (CUTS + 1);
            until("messages go on arriving", async || {
                arrived.load(Ordering::Relaxed) >= mark
            })
            .await;
            proxy.cut();
        }
    };
    let ((), seen, ()) = within(90, async { tokio::join!(publishing, consuming, cutting) }).await;

    assert!(
        proxy.accepted() >= 2 + CUTS,
        "the cuts were felt: {}",
        proxy.accepted()
    );
    let expected: HashSet<_> = (0..COUNT as u128)
        .map(|n| envelope(&topology.world, n).id)
        .collect();
    assert_eq!(seen, expected);
    // Duplicates may still be in flight: consume until the inbox is empty and idle.
    let names = [topology.inboxes[0].inbox.clone()];
    until("the inbox is empty", async || {
        let idle = Duration::from_millis(100);
        if let Ok(deliveries) = tokio::time::timeout(idle, subscription.next(64)).await {
            acknowledge(&*subscription, deliveries.unwrap()).await;
            return false;
        }
        consumer.inboxes(&names).await.unwrap()[0].ready == 0
    })
    .await;
    consumer.close().await;
    publisher.close().await;
    clean_up(topology).await;
}

/// A world with this many inboxes.
fn crowd(count: usize) -> Topology {
    let mut topology = topology(&fresh_world());
    let world = topology.world.clone();
    let inbox = |n: usize| Binding {
        inbox: format!("q-{world}-{n}"),
        key: n.to_string(),
    };
    topology.inboxes = (0..count).map(inbox).collect();
    topology
}

async fn listen(bus: &AmqpBus, inbox: &str) -> Box<dyn Subscription> {
    let options = SubscribeOptions {
        group: "bot".to_owned(),
        inboxes: vec![inbox.to_owned()],
        prefetch: 8,
    };
    bus.subscribe(options).await.unwrap()
}

/// Sends one message to each inbox.
async fn send_to_all(bus: &AmqpBus, topology: &Topology) {
    let to = |(n, binding): (usize, &Binding)| OutgoingEnvelope {
        inbox: binding.inbox.clone(),
        envelope: envelope(&topology.world, n as u128),
    };
    let batch: Vec<_> = topology.inboxes.iter().enumerate().map(to).collect();
    let sent = bus.publish(&batch).await;
    assert!(sent.iter().all(Result::is_ok), "{sent:?}");
}

/// One subscription per connected bot, as in a gateway, on a connection with few channels.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn many_small_subscriptions_need_few_channels() {
    let topology = crowd(300);
    let bus = connect(&format!("{}?channel_max=12", url())).await;
    bus.declare(&topology).await.unwrap();
    let listening = topology.inboxes.iter().map(|to| listen(&bus, &to.inbox));
    let mut bots = futures::future::join_all(listening).await;
    send_to_all(&bus, &topology).await;
    for (n, bot) in bots.iter_mut().enumerate() {
        let came = within(20, bot.next(8)).await.unwrap();
        let ids: Vec<_> = came
            .iter()
            .map(|d| d.content.as_ref().unwrap().id)
            .collect();
        assert_eq!(ids, [envelope(&topology.world, n as u128).id]);
        // Every third one leaves without having settled it.
        if n % 3 > 0 {
            acknowledge(&**bot, came).await;
        }
    }
    within(5, bus.ping()).await.unwrap();
    drop(bots);

    for (n, binding) in topology.inboxes.iter().enumerate().step_by(3) {
        let mut next = listen(&bus, &binding.inbox).await;
        let came = within(20, next.next(8)).await.unwrap();
        assert!(came[0].is_redelivered);
        assert_eq!(
            came[0].content.as_ref().unwrap().id,
            envelope(&topology.world, n as u128).id
        );
        acknowledge(&*next, came).await;
    }
    let names: Vec<_> = topology.inboxes.iter().map(|b| b.inbox.clone()).collect();
    until("nothing is left, and nobody listens", async || {
        let all = bus.inboxes(&names).await.unwrap();
        all.iter()
            .all(|inbox| (inbox.ready, inbox.consumers) == (0, 0))
    })
    .await;
    bus.close().await;
    clean_up(topology).await;
}

/// The broker closes a channel for each missing queue that is asked about, as happens all day where bots come and go.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn the_bus_keeps_working_after_more_refusals_than_it_has_channels() {
    let topology = crowd(1);
    let bus = connect(&format!("{}?channel_max=12", url())).await;
    bus.declare(&topology).await.unwrap();
    let mut bot = listen(&bus, &topology.inboxes[0].inbox).await;
    let mut names: Vec<_> = (0..50)
        .map(|n| format!("{}.gone-{n}", topology.world))
        .collect();
    names.push(topology.inboxes[0].inbox.clone());

    let all = within(60, bus.inboxes(&names)).await.unwrap();
    let found: Vec<_> = all.iter().filter(|inbox| inbox.exists).collect();
    assert_eq!((all.len(), found.len()), (51, 1));
    assert_eq!(found[0].name, topology.inboxes[0].inbox);

    until("queues can be declared", async || {
        bus.declare(&topology).await.is_ok()
    })
    .await;
    until("the inbox is reached", async || {
        let to = OutgoingEnvelope {
            inbox: topology.inboxes[0].inbox.clone(),
            envelope: envelope(&topology.world, 0),
        };
        bus.publish(&[to]).await[0].is_ok()
    })
    .await;
    let came = within(20, bot.next(8)).await.unwrap();
    let id = came[0].content.as_ref().unwrap().id;
    assert_eq!(id, envelope(&topology.world, 0).id);
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_refused_inbox_does_not_block_others_on_a_shared_channel() {
    let topology = crowd(3);
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    let taken = topology.inboxes[1].inbox.as_str();
    let theirs = plain().await.create_channel().await.unwrap();
    let alone = BasicConsumeOptions {
        exclusive: true,
        ..Default::default()
    };
    let consumer = theirs
        .basic_consume(taken.into(), "alone".into(), alone, FieldTable::default())
        .await
        .unwrap();
    let mut bots = Vec::new();
    for binding in &topology.inboxes {
        bots.push(listen(&bus, &binding.inbox).await);
    }
    // Keeps retrying while another consumer has the inbox.
    let mut refused = bots.remove(1);
    let trying = tokio::spawn(async move { refused.next(8).await.map(|came| (refused, came)) });
    for _ in 0..20 {
        send_to_all(&bus, &topology).await;
        for bot in &mut bots {
            let came = within(20, bot.next(8)).await.unwrap();
            acknowledge(&**bot, came).await;
        }
    }
    drop((consumer, theirs));
    let (refused, came) = within(20, trying).await.unwrap().unwrap();
    acknowledge(&*refused, came).await;
    drop((refused, bots));
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_cancelled_subscribe_call_leaves_no_consumer_that_holds_messages() {
    let bus = connect(&url()).await;
    let topology = topology(&fresh_world());
    bus.declare(&topology).await.unwrap();
    for polls in 1..=6 {
        let mut beginning = Box::pin(subscribe(&bus, &topology, 500));
        for _ in 0..polls {
            tokio::time::sleep(Duration::from_millis(30)).await;
            if futures::poll!(&mut beginning).is_ready() {
                break;
            }
        }
    }
    let mut subscription = subscribe(&bus, &topology, 500).await;
    let all: Vec<_> = (0..20).map(|n| outgoing(&topology, n)).collect();
    assert!(bus.publish(&all).await.iter().all(Result::is_ok));
    let mut received = 0;
    while received < all.len() {
        received += within(20, subscription.next(100)).await.unwrap().len();
    }
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_queue_deleted_by_hand_is_recreated() {
    let topology = topology(&fresh_world());
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    let mut subscription = subscribe(&bus, &topology, 10).await;
    let connection = plain().await;
    let channel = connection.create_channel().await.unwrap();
    let queue = topology.inboxes[0].inbox.as_str();
    channel
        .queue_delete(queue.into(), QueueDeleteOptions::default())
        .await
        .unwrap();
    // The publisher or the consumer recreates it, whichever notices first.
    let sent = bus.publish(&[outgoing(&topology, 1)]).await;
    assert_eq!(sent, vec![Ok(())]);
    let came = within(20, subscription.next(1)).await.unwrap();
    assert_eq!(came[0].content, Ok(envelope(&topology.world, 1)));
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_dead_letter_is_kept_even_if_the_dead_letter_queue_was_deleted() {
    let topology = topology(&fresh_world());
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    let mut subscription = subscribe(&bus, &topology, 10).await;
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    let came = within(20, subscription.next(1)).await.unwrap().remove(0);
    let connection = plain().await;
    let channel = connection.create_channel().await.unwrap();
    let queue = topology.dead_letters.as_str();
    channel
        .queue_delete(queue.into(), QueueDeleteOptions::default())
        .await
        .unwrap();
    let ends = vec![(came, Verdict::DeadLetter("a trial".to_owned()))];
    assert_eq!(subscription.settler().settle(ends).await, Ok(()));
    let letters = bus.dead_letters(&topology.world, 10).await.unwrap();
    assert_eq!(letters.len(), 1);
    bus.close().await;
    clean_up(topology).await;
}

/// The broker goes away between the connection and its use, and comes back.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_subscription_made_during_an_outage_receives_messages_afterwards() {
    let (proxy, url) = through_proxy().await;
    let topology = topology(&fresh_world());
    let bus = connect(&url).await;
    bus.declare(&topology).await.unwrap();
    proxy.cut();
    let mut subscription = subscribe(&bus, &topology, 10).await;
    let other = connect(&self::url()).await;
    other.declare(&topology).await.unwrap();
    assert_eq!(other.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    let came = within(20, subscription.next(1)).await.unwrap();
    assert_eq!(came[0].content, Ok(envelope(&topology.world, 1)));
    other.close().await;
    bus.close().await;
    clean_up(topology).await;
}

/// A ping reports it, because a process that receives nothing is not ready.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_stalled_consumer_reports_the_reason_and_resumes_when_it_can() {
    let topology = topology(&fresh_world());
    let queue = topology.inboxes[0].inbox.clone();
    let bus = Arc::new(connect(&url()).await);
    bus.declare(&topology).await.unwrap();
    let connection = plain().await;
    let theirs = connection.create_channel().await.unwrap();
    let alone = BasicConsumeOptions {
        exclusive: true,
        ..Default::default()
    };
    let consuming = theirs.basic_consume(
        queue.as_str().into(),
        "theirs".into(),
        alone,
        FieldTable::default(),
    );
    let _consumer = consuming.await.unwrap();

    let mut subscription = subscribe(&bus, &topology, 10).await;
    let waiting = tokio::spawn(async move { subscription.next(1).await });
    until("it is told", async || {
        let told = bus.ping().await.err().map(|error| error.to_string());
        told.is_some_and(|told| told.contains(&queue) && told.contains("exclusive use"))
    })
    .await;
    theirs.close(200, "done".into()).await.unwrap();
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    let came = within(20, waiting).await.unwrap().unwrap();
    assert_eq!(came[0].content, Ok(envelope(&topology.world, 1)));
    assert_eq!(bus.ping().await, Ok(()));
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_plain_client_reads_and_writes_envelopes() {
    let topology = topology(&fresh_world());
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);

    let connection = plain().await;
    let channel = connection.create_channel().await.unwrap();
    let queue = topology.inboxes[0].inbox.as_str();
    let got = channel
        .basic_get(queue.into(), BasicGetOptions { no_ack: true })
        .await
        .unwrap();
    let message = got.expect("it is in the character's queue").delivery;
    let envelope = envelope(&topology.world, 1);
    assert_eq!(message.exchange.as_str(), topology.exchange);
    assert_eq!(message.routing_key.as_str(), "Ross");
    assert_eq!(message.data, br#"{"text":"line 1"}"#);
    let properties = &message.properties;
    assert_eq!(
        properties.content_type().as_ref().unwrap().as_str(),
        "application/json"
    );
    assert_eq!(
        properties.message_id().as_ref().unwrap().as_str(),
        envelope.id.to_string()
    );
    assert_eq!(*properties.delivery_mode(), Some(2));
    assert_eq!(*properties.timestamp(), Some(1_700_000_000));
    let headers = properties.headers().clone().unwrap();
    let subject = AMQPValue::LongString(envelope.conversation.to_string().into());
    assert_eq!(headers.inner().get("cloudEvents:subject"), Some(&subject));
    assert!(headers.contains_key("traceparent"));

    // The same attributes written by hand, with a prefix that is easier to type.
    let mut by_hand = FieldTable::default();
    for (name, value) in &headers {
        by_hand.insert(
            name.as_str().replace("cloudEvents:", "ce-").into(),
            value.clone(),
        );
    }
    send_plain(
        &connection,
        &topology.exchange,
        "Ross",
        by_hand,
        &message.data,
    )
    .await;
    let mut subscription = subscribe(&bus, &topology, 10).await;
    let came = within(20, subscription.next(1)).await.unwrap();
    assert_eq!(came[0].content, Ok(envelope));
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_message_rejected_by_another_client_becomes_a_dead_letter() {
    let topology = topology(&fresh_world());
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    let connection = plain().await;
    let channel = connection.create_channel().await.unwrap();
    let queue = topology.inboxes[0].inbox.as_str();
    let tag = "theirs".into();
    let options = BasicConsumeOptions::default();
    let consuming = channel.basic_consume(queue.into(), tag, options, FieldTable::default());
    let mut consumer = consuming.await.unwrap();
    let theirs = within(20, consumer.next()).await.unwrap().unwrap();
    theirs
        .acker
        .reject(BasicRejectOptions { requeue: false })
        .await
        .unwrap();
    channel.close(200, "done".into()).await.unwrap();

    until("the broker has put it aside", async || {
        !bus.dead_letters(&topology.world, 10)
            .await
            .unwrap()
            .is_empty()
    })
    .await;
    let letter = bus
        .dead_letters(&topology.world, 10)
        .await
        .unwrap()
        .remove(0);
    assert_eq!(letter.inbox, queue);
    assert_eq!(letter.reason, "put aside by the broker: rejected");
    assert_eq!(letter.id, envelope(&topology.world, 1).id.to_string());
    assert_eq!(bus.replay_dead_letters(&topology.world, &[]).await, Ok(1));
    let mut subscription = subscribe(&bus, &topology, 10).await;
    let came = within(20, subscription.next(1)).await.unwrap();
    assert_eq!(came[0].content, Ok(envelope(&topology.world, 1)));
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_conflicting_declaration_is_a_terminal_error_with_a_remedy() {
    let topology = topology(&fresh_world());
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    let other = Topology {
        exchange_kind: ExchangeKind::Topic,
        ..topology.clone()
    };
    let error = bus.declare(&other).await.unwrap_err();
    assert!(!error.is_retryable(), "{error}");
    assert!(error.to_string().contains("another form"), "{error}");
    assert!(error.to_string().contains(&topology.exchange), "{error}");
    assert_eq!(
        bus.publish(&[outgoing(&topology, 1)]).await,
        vec![Ok(())],
        "the first one still holds"
    );
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_conversation_inbox_cannot_reuse_a_permanent_queue() {
    let topology = topology(&fresh_world());
    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    let of_a_pair = Topology {
        is_transient: true,
        ..topology.clone()
    };
    let error = bus.declare(&of_a_pair).await.unwrap_err();
    assert!(!error.is_retryable(), "{error}");
    assert!(error.to_string().contains("another form"), "{error}");
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_wrong_password_is_a_terminal_error_that_does_not_show_it() {
    let mut uri: AMQPUri = url().parse().unwrap();
    uri.authority.userinfo.password = "hunter2".to_owned();
    let url = uri.to_string();
    let error = within(20, AmqpBus::connect(&url, Arc::new(SystemClock)))
        .await
        .err()
        .expect("the broker refuses");
    assert!(!error.is_retryable(), "{error}");
    assert!(error.to_string().contains("password"), "{error}");
    assert!(!error.to_string().contains("hunter2"), "{error}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn an_unreachable_broker_is_a_retryable_error_that_names_the_address() {
    let free = tokio::net::TcpListener::bind("127.0.0.1:0")
        .await
        .unwrap()
        .local_addr()
        .unwrap();
    let url = format!("amqp://someone:hunter2@{free}/%2f");
    let error = within(20, AmqpBus::connect(&url, Arc::new(SystemClock)))
        .await
        .err()
        .expect("nobody");
    assert!(error.is_retryable(), "{error}");
    assert!(error.to_string().contains(&free.to_string()), "{error}");
    assert!(!error.to_string().contains("hunter2"), "{error}");
}

#[tokio::test]
#[ignore = "needs RabbitMQ: make test-all"]
async fn a_url_with_another_scheme_is_a_terminal_error() {
    let error = AmqpBus::connect("kafka://user:hunter2@host", Arc::new(SystemClock))
        .await
        .err()
        .unwrap();
    assert!(!error.is_retryable(), "{error}");
    assert!(error.to_string().contains("amqp://"), "{error}");
    assert!(!error.to_string().contains("hunter2"), "{error}");
}
