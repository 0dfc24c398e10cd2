//! Kafka as it is hosted: TLS with a private certificate authority, and SCRAM authentication.

use crate::fresh_world;
use crate::kafka::{clean_up, envelope, outgoing, subscribe, topology, within};
use parlor_bus::KafkaBus;
use parlor_model::SystemClock;
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use std::sync::Arc;

fn url() -> String {
    std::env::var("PARLOR_TEST_KAFKA_TLS_URL").expect(
        "PARLOR_TEST_KAFKA_TLS_URL names no secured Kafka: run `tests/services up` and then \
         `eval \"$(tests/services env)\"`",
    )
}

async fn connect(url: &str) -> PortResult<KafkaBus> {
    KafkaBus::connect(url, Arc::new(SystemClock)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn envelopes_are_delivered_over_tls_with_scram_authentication() {
    let topology = topology(&fresh_world());
    let bus = connect(&url())
        .await
        .expect("the broker accepts the connection");
    bus.declare(&topology).await.unwrap();
    assert_eq!(bus.publish(&[outgoing(&topology, 1)]).await, vec![Ok(())]);
    let mut subscription = subscribe(&bus, &topology, 10).await;
    let came = within(30, subscription.next(1)).await.unwrap();
    assert_eq!(came[0].content, Ok(envelope(&topology.world, 1)));
    bus.close().await;
    clean_up(topology).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn a_wrong_password_and_an_unknown_authority_are_rejected() {
    let url = url();
    let (user, rest) = url.split_once('@').unwrap();
    let (_, settings) = rest.split_once('?').unwrap();
    let wrong_password = url.replace(user, "kafka://parlor:hunter2");
    let unknown_authority = url.replace(
        settings,
        "security.protocol=SASL_SSL&sasl.mechanism=SCRAM-SHA-512",
    );
    for (url, reason) in [
        (wrong_password, "password"),
        (unknown_authority, "certificate"),
    ] {
        assert_ne!(url, self::url(), "the case is another one");
        let error = within(60, connect(&url)).await.err().expect("no way in");
        let text = error.to_string();
        assert!(text.contains(reason), "{text}");
        assert!(!text.contains("hunter2"), "{text}");
    }
}

/// Leaves the user only these rights on a resource.
fn allow_only(rule: &str) {
    let services = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/services");
    let args = format!("exec kafka AclCommand --add --allow-principal User:parlor {rule}");
    let done = std::process::Command::new(services)
        .args(args.split(' '))
        .output()
        .unwrap();
    assert!(done.status.success(), "{done:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Kafka: make test-all"]
async fn a_user_who_may_not_create_topics_uses_those_that_exist() {
    let topology = topology(&fresh_world());
    allow_only(&format!(
        "--operation Read --operation Write --operation Describe --resource-pattern-type prefixed --topic {}",
        topology.world
    ));
    allow_only("--operation Describe --cluster");
    let bus = connect(&url()).await.unwrap();
    let refusal = bus.declare(&topology).await.unwrap_err().to_string();
    assert!(
        refusal.contains(&topology.dead_letters) && refusal.contains("create them"),
        "{refusal}"
    );

    let administrator = crate::kafka::connect().await;
    administrator.declare(&topology).await.unwrap();
    assert_eq!(
        administrator.publish(&[outgoing(&topology, 1)]).await,
        [Ok(())]
    );
    bus.declare(&topology).await.unwrap();
    let mut subscription = subscribe(&bus, &topology, 10).await;
    assert_eq!(
        within(30, subscription.next(1)).await.unwrap()[0].content,
        Ok(envelope(&topology.world, 1))
    );
    assert_eq!(bus.publish(&[outgoing(&topology, 2)]).await, [Ok(())]);
    bus.close().await;
    clean_up(topology).await;
}
