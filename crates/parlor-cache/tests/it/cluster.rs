//! Redis in cluster mode: a request over several keys is refused there, unless they are on the same node.

use crate::server::{DEADLINE, Server, until_it_answers};
use parlor_cache::RedisCache;
use parlor_model::ConversationId;
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_testkit::cache as rules;
use std::net::TcpStream;
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Three nodes that share the keys.
async fn cluster() -> Vec<Server> {
    let settings = [
        "--cluster-enabled",
        "yes",
        "--cluster-config-file",
        "nodes.conf",
    ];
    let nodes: Vec<Server> = (0..3).map(|_| Server::start(&settings)).collect();
    let started = Instant::now();
    for node in &nodes {
        while TcpStream::connect(("127.0.0.1", node.port)).is_err() {
            assert!(started.elapsed() < DEADLINE, "a node does not start");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
    let joined = Command::new("redis-cli")
        .args(["--cluster", "create"])
        .args(nodes.iter().map(|node| format!("127.0.0.1:{}", node.port)))
        .arg("--cluster-yes")
        .output()
        .expect("redis-cli is installed");
    let said = String::from_utf8_lossy(&joined.stdout);
    assert!(joined.status.success(), "{said}");
    nodes
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Redis: make test-all"]
async fn the_cache_conforms_to_its_port_on_a_cluster() {
    let nodes = cluster().await;
    let cache = |prefix: &str| {
        let url = format!("redis://127.0.0.1:{}?prefix={prefix}", nodes[0].port);
        Arc::new(RedisCache::new(&url).unwrap())
    };
    until_it_answers(&cache("x")).await;
    // Each node takes a moment to learn that the cluster is complete.
    let many: Vec<_> = (0..1_000)
        .map(|n| ConversationId(Uuid::from_u128(n)))
        .collect();
    let started = Instant::now();
    while let Err(error) = cache("x").holders(&many).await {
        assert!(started.elapsed() < DEADLINE, "{error}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    rules::check(cache("lines"), rules::the_newest_lines_stay).await;
    rules::check(cache("apart"), rules::sessions_are_apart).await;
    rules::check(cache("gone"), rules::what_is_forgotten_is_gone).await;
    rules::check(cache("held"), rules::a_session_has_the_holders_that_hold_it).await;
    let lets_go = rules::a_holder_that_lets_go_is_told_how_many_others_hold_on;
    rules::check(cache("free"), lets_go).await;
    rules::check(cache("count"), rules::a_counter_counts_every_time_once).await;

    let holder = SessionHolder {
        instance: Uuid::from_u128(2),
        address: "127.0.0.1:9000".to_owned(),
    };
    let all = cache("many");
    all.hold(&holder, &many, DEADLINE).await.unwrap();
    let found = all.holders(&many).await.unwrap();
    assert_eq!(found, vec![vec![holder]; many.len()]);
    all.forget(&many).await.unwrap();
    let found = all.holders(&many).await.unwrap();
    assert_eq!(found, vec![Vec::new(); many.len()]);
}
