//! The queries of the dashboards and alerts, run on a real Prometheus that scraped real servers.

use crate::companions::generating::Town;
use crate::operations::traces;
use parlor_blackbox::{
    Api, Collector, Events, Prometheus, Scratch, Server, Setting, Signed, ended, until,
};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Metrics of features that these servers lack, or of failures: their queries run but find nothing.
const NOT_HERE: [&str; 6] = [
    "parlor_dead_letters_total",
    "parlor_model_",
    "parlor_outbox_relayed_total",
    "parlor_retries_total",
    "parlor_waits_total",
    "parlor_fallback_lines_total",
];

fn seen() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .unwrap()
        .join("deploy/observability")
}

/// Every query of a dashboard, as Grafana would send it.
fn queries(dashboard: &str) -> Vec<String> {
    let text = std::fs::read_to_string(seen().join("dashboards").join(dashboard)).unwrap();
    let dashboard: Value = serde_json::from_str(&text).unwrap();
    let panels = dashboard["panels"].as_array().unwrap().iter();
    let targets = panels.filter_map(|panel| panel["targets"].as_array());
    let queries = targets.flatten().map(|target| &target["expr"]);
    queries
        .map(|query| {
            let query = query.as_str().unwrap();
            query.replace("$__rate_interval", "30s")
        })
        .collect()
}

fn is_of_something_here(query: &str) -> bool {
    !NOT_HERE.iter().any(|metric| query.contains(metric)) || query.contains("or vector(0)")
}

/// A server on which an administrator has just begun a run of companions.
async fn server_with_a_run(town: &Town) -> Server {
    let up = town.parlor(&["up", "chatlings", "--quiet", "--listen=127.0.0.1:0"]);
    let mut server = Server::start("chatlings", up);
    let api = server.ready().await.api().await;
    let person = Signed::up(&api, "marla").await;
    let _ = ended(town.parlor(&["account", "promote", "marla"]))
        .await
        .well();
    let request = api.request(Method::POST, "/api/chatroom/generate");
    Api::send(request.bearer_auth(&person.token))
        .await
        .expect(202);
    server
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_dashboards_and_alerts_query_metrics_that_exist() {
    let scratch = Scratch::new(Setting::Shared).await;
    let gateway = scratch.role("gateway", &[]).await;
    let relay = scratch.role("relay", &[]).await;
    let cast = scratch.role("character", &["--pace=0"]).await;
    let town = Town::of(5, "sqlite".to_owned()).await;
    let companions = server_with_a_run(&town).await;
    let mut targets = Vec::new();
    for server in [&gateway, &relay, &cast, &companions] {
        targets.push(server.address().await);
    }
    let prometheus = Prometheus::start(&targets, &seen().join("alerts.yaml")).await;
    until("Prometheus has asked every role", || async {
        prometheus.values("count(parlor_info)").await == [4.0]
    })
    .await;
    let api = gateway.api().await;
    let _reader = Events::open(&api.base, "", None).await;
    let mut talks = BTreeSet::new();
    for _ in 0..10 {
        let id = api.start(&scratch.world.name, &json!({})).await;
        api.closed(&id).await;
        talks.insert(id.replace('-', ""));
    }
    until("Prometheus has seen what was said", || async {
        let said = prometheus
            .values("sum(rate(parlor_world_messages_total[30s]))")
            .await;
        said.first().is_some_and(|rate| *rate > 0.0)
    })
    .await;
    until("the relay has asked how much waits", || async {
        !prometheus.values("parlor_inbox_consumers").await.is_empty()
    })
    .await;
    until("Prometheus has seen a run of companions", || async {
        !prometheus
            .values("rate(parlor_run_part_seconds_count[30s]) and on () parlor_runs_total > 0")
            .await
            .is_empty()
    })
    .await;
    for dashboard in ["operations.json", "world.json"] {
        let queries = queries(dashboard);
        assert!(queries.len() > 10, "{dashboard} shows something");
        for query in queries {
            let found = prometheus.ask(&query).await;
            let found = found.unwrap_or_else(|error| panic!("{dashboard}: {query}: {error}"));
            if is_of_something_here(&query) {
                assert!(!found.is_empty(), "{dashboard}: nothing for {query}");
            }
        }
    }
    // Nobody collects traces here, but a value still names its conversation.
    let named = prometheus.exemplars("parlor_step_seconds_bucket").await;
    assert!(named.iter().any(|trace| talks.contains(trace)), "{named:?}");

    let rules = prometheus.rules().await;
    let names: BTreeSet<_> = rules.iter().map(|(name, _)| name.as_str()).collect();
    assert!(names.len() >= 10 && names.contains("ParlorRoleDown"));
    for (name, health) in &rules {
        assert_eq!(health, "ok", "{name} can be asked");
    }

    // Nothing has failed, so no alert may be pending. The exception is the alert on the duration of commits: among so
    // few, one that waits for a busy disk is the 99th percentile.
    let pending = prometheus
        .ask(r#"ALERTS{alertname!="ParlorStoreSlow"}"#)
        .await
        .unwrap();
    assert!(pending.is_empty(), "{pending:?}");
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_slow_bucket_links_to_its_conversation_and_trace() {
    let scratch = Scratch::with_gossip(Setting::Shared, 0.0).await;
    let collector = Collector::start().await;
    let server = traces::up(&scratch, &collector, &[]).await;
    let targets = [server.address().await];
    let prometheus = Prometheus::start(&targets, &seen().join("alerts.yaml")).await;
    let api = server.api().await;
    let id = api.start(&scratch.world.name, &json!({})).await;
    api.closed(&id).await;
    let trace = BTreeSet::from([id.replace('-', "")]);
    for measured in [
        "parlor_http_request_seconds_bucket{route=\"/api/worlds/{world}/conversations\"}",
        "parlor_step_seconds_bucket",
        "parlor_store_load_seconds_bucket",
        "parlor_store_commit_seconds_bucket",
        "parlor_dialect_seconds_bucket",
        "parlor_bus_publish_seconds_bucket",
    ] {
        until(measured, || async {
            let named = prometheus.exemplars(measured).await;
            assert!(named.is_subset(&trace), "{measured}: {named:?}");
            !named.is_empty()
        })
        .await;
    }
    until("the trace is told", || async {
        !collector.trace(&id).is_empty()
    })
    .await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn alerts_report_a_missing_role_and_its_backlog() {
    let scratch = Scratch::new(Setting::Shared).await;
    let gateway = scratch.role("gateway", &[]).await;
    let relay = scratch.role("relay", &[]).await;
    let mut cast = scratch.role("character", &["--pace=0"]).await;
    let mut targets = Vec::new();
    for server in [&gateway, &relay, &cast] {
        targets.push(server.address().await);
    }
    let prometheus = Prometheus::start(&targets, &seen().join("alerts.yaml")).await;
    until("Prometheus has asked every role", || async {
        prometheus.values("count(parlor_info)").await == [3.0]
    })
    .await;
    cast.kill();
    gateway
        .api()
        .await
        .start(&scratch.world.name, &json!({}))
        .await;
    for alert in ["ParlorRoleDown", "ParlorNobodyListens"] {
        let query = format!("ALERTS{{alertname=\"{alert}\"}}");
        until(alert, || async {
            !prometheus.values(&query).await.is_empty()
        })
        .await;
    }
}
