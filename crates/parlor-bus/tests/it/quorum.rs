//! RabbitMQ with quorum queues, as the shipped installations have them.

use crate::amqp::{
    clean_up_at, connect, named, outgoing, plain_at, proxy_of, subscribe, topology, under_test,
    within,
};
use crate::fresh_world;
use lapin::options::QueueDeclareOptions;
use lapin::types::{AMQPValue, FieldTable};
use parlor_ports::bus::{Bus, Verdict};
use parlor_testkit::bus::BusUnderTest;
use std::time::Duration;

parlor_testkit::bus_conformance!(make, #[ignore = "needs RabbitMQ: make test-all"]);
parlor_testkit::bus_foreign_conformance!(make, #[ignore = "needs RabbitMQ: make test-all"]);

/// A virtual host whose queues are quorum queues.
fn url() -> String {
    named("PARLOR_TEST_AMQP_QUORUM_URL")
}

async fn make() -> BusUnderTest {
    under_test(url()).await
}

/// The queue was created with a low delivery limit, and the browsing process is killed repeatedly.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs RabbitMQ: make test-all"]
async fn interrupted_browsing_neither_loses_nor_duplicates_dead_letters() {
    const LETTERS: u128 = 60;
    const CUTS: u32 = 25;
    let topology = topology(&fresh_world());
    let theirs = plain_at(&url()).await.create_channel().await.unwrap();
    let mut limited = FieldTable::default();
    limited.insert("x-delivery-limit".into(), AMQPValue::LongInt(4));
    let options = QueueDeclareOptions::durable();
    let name = topology.dead_letters.as_str().into();
    theirs.queue_declare(name, options, limited).await.unwrap();

    let bus = connect(&url()).await;
    bus.declare(&topology).await.unwrap();
    let batch: Vec<_> = (0..LETTERS).map(|n| outgoing(&topology, n)).collect();
    let sent = bus.publish(&batch).await;
    assert!(sent.iter().all(Result::is_ok), "{sent:?}");
    let mut subscription = subscribe(&bus, &topology, 100).await;
    let mut ids = Vec::new();
    while ids.len() < batch.len() {
        let came = within(20, subscription.next(100)).await.unwrap();
        ids.extend(
            came.iter()
                .map(|d| d.content.as_ref().unwrap().id.to_string()),
        );
        let doomed = came.into_iter();
        let doomed = doomed.map(|delivery| (delivery, Verdict::DeadLetter("a trial".to_owned())));
        subscription
            .settler()
            .settle(doomed.collect())
            .await
            .unwrap();
    }

    let (proxy, through) = proxy_of(&url()).await;
    let looking = connect(&through).await;
    for cut in 0..CUTS {
        // Kill it at different points of the browse.
        let hurry = Duration::from_millis(2) * cut;
        let _ = tokio::time::timeout(hurry, looking.dead_letters(&topology.world, 100)).await;
        proxy.cut();
        within(20, async {
            // Until the broker notices, the killed process still holds its letters.
            loop {
                let letters = bus.dead_letters(&topology.world, 200).await.unwrap();
                let found: Vec<_> = letters.into_iter().map(|letter| letter.id).collect();
                if found.len() >= ids.len() {
                    assert_eq!(found, ids, "after cut {cut}");
                    break;
                }
            }
        })
        .await;
    }
    looking.close().await;
    bus.close().await;
    clean_up_at(&url(), topology).await;
}
