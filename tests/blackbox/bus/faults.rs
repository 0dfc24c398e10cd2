//! Each injected fault takes effect and ends, and nothing is lost or said twice.

use crate::orders;
use futures::future::join_all;
use parlor_blackbox::{Api, Ended, Server, command, ended, until};
use serde_json::json;
use std::path::Path;
use std::time::{Duration, Instant};

const PALS: &str = include_str!("../../../docs/teaching/pals.toml");

async fn up(dir: &Path, faults: &str, flags: &[&str]) -> (Server, Api) {
    std::fs::write(dir.join("pals.toml"), format!("{PALS}\n{faults}")).unwrap();
    let mut up = command(dir);
    up.args([
        "up",
        "pals.toml",
        "--quiet",
        "--no-start",
        "--pace=0",
        "--listen=0",
    ])
    .args(flags);
    let mut server = Server::start("up", up);
    let api = server.api().await;
    assert!(server.runs());
    (server, api)
}

async fn fault(dir: &Path, api: &Api, words: &str) -> Ended {
    let mut fault = command(dir);
    fault
        .arg("fault")
        .args(words.split_whitespace())
        .args(["--url", &api.base]);
    ended(fault).await
}

async fn ends_whole(api: &Api, id: &str) {
    api.closed(id).await;
    assert_eq!(orders(&api.lines(id).await), [1, 2, 3, 4, 5, 6]);
}

#[tokio::test]
async fn each_fault_holds_a_conversation_up_and_loses_nothing() {
    // Each with the minimum time for six lines.
    let faults = [
        ("delay --by 300ms", 1800),
        ("double", 0),
        ("reorder --by 500ms", 1500),
        ("lose --by 500ms --share 0.5", 1500),
        ("slow --by 300ms", 1800),
        ("cut --for 3s", 3000),
        ("broker-away --for 3s", 3000),
    ];
    let suffer = async |(words, millis)| {
        let dir = tempfile::tempdir().unwrap();
        let (_server, api) = up(dir.path(), "", &["--faults"]).await;
        let began = Instant::now();
        assert!(
            fault(dir.path(), &api, words)
                .await
                .well()
                .contains(" on for ")
        );
        ends_whole(&api, &api.start("pals", &json!({})).await).await;
        assert!(
            began.elapsed() >= Duration::from_millis(millis),
            "{words}: {:?}",
            began.elapsed()
        );
        assert_eq!(
            fault(dir.path(), &api, "off").await.well(),
            "all faults are off\n"
        );
    };
    join_all(faults.map(suffer)).await;
}

#[tokio::test]
async fn a_world_file_plans_faults_and_none_delays_the_shutdown() {
    let dir = tempfile::tempdir().unwrap();
    let planned =
        "[[faults]]\nkind = 'disk-full'\nfor = '10m'\n[[faults]]\nkind = 'slow'\nafter = '30m'";
    let (mut server, api) = up(dir.path(), planned, &["--faults"]).await;
    assert_eq!(api.post("/api/worlds/pals/conversations").await.status, 503);
    until(
        "the alert's figure shows it, though nobody speaks",
        || async {
            let figures = api.request(reqwest::Method::GET, "/metrics").send().await;
            let figures = figures.unwrap().text().await.unwrap();
            figures.contains("parlor_retries_total{kind=\"outbox\"}")
        },
    )
    .await;
    assert!(
        fault(dir.path(), &api, "off disk-full")
            .await
            .well()
            .starts_with("slow         in 1")
    );
    ends_whole(&api, &api.start("pals", &json!({})).await).await;

    let _ = fault(dir.path(), &api, "cut --for 10m").await.well();
    api.start("pals", &json!({})).await;
    until("it is not ready", || async {
        api.get("/ready").await.status == 503
    })
    .await;
    assert!(
        server.terminate().await.0.success() && !server.printed("did not end in time"),
        "{}",
        server.log()
    );
}

#[tokio::test]
async fn a_server_that_was_not_started_for_faults_has_none() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), "[[faults]]\nkind = 'disk-full'", &[]).await;
    for words in ["", "cut", "off"] {
        assert!(
            fault(dir.path(), &api, words)
                .await
                .err
                .contains("parlor up --faults"),
            "{words}"
        );
    }
    server.log_with("[[faults]] stay off").await;
    ends_whole(&api, &api.start("pals", &json!({})).await).await;
}
