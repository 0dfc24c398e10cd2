//! `parlor load`, on a server of this machine.

use parlor_blackbox::{Scratch, Setting, command, ended};
use serde_json::Value;

#[tokio::test]
async fn a_load_test_reports_its_results() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let server = scratch.up(&["--pace=0", "--quiet"]).await;
    let url = server.address().await;
    let mut load = command(&scratch.dir());
    load.args(["load", "--json", "--url", &url, "--world"])
        .args([&scratch.world.name, "--conversations=40", "--rate=100"])
        .args(["--readers=3"]);
    let report: Value = serde_json::from_str(&ended(load).await.well()).unwrap();
    assert_eq!(report["started"], 40);
    assert_eq!(report["ended"], 40);
    assert_eq!(report["failures"], serde_json::json!({}));
    let messages = report["messages"].as_u64().unwrap();
    assert!(messages >= 400, "{report}");
    assert!(
        report["events"].as_u64().unwrap() >= 3 * messages,
        "{report}"
    );
    assert!(report["answerMs"]["p50"].as_f64().unwrap() > 0.0);
    let seconds = report["seconds"].as_f64().unwrap();
    assert!(seconds >= 0.39, "the rate is kept: {report}");
    assert_eq!(scratch.ledger().await.talks.len(), 40);
}

#[tokio::test]
async fn a_load_test_explains_an_unknown_world_and_a_misplaced_pace() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let server = scratch.up(&["--quiet"]).await;
    let url = server.address().await;
    let mut load = command(&scratch.dir());
    load.args(["load", "--json", "--url", &url, "--world=nowhere"])
        .args(["--conversations=3", "--pace=0"]);
    let failed = ended(load).await;
    assert_ne!(failed.code, Some(0));
    let worlds = format!(
        "no world 'nowhere' on this server; it has: {}",
        scratch.world.name
    );
    assert!(failed.err.contains(&worlds), "{}", failed.err);
    assert!(
        failed.err.contains("--pace has no effect"),
        "{}",
        failed.err
    );
}

#[tokio::test]
async fn a_load_test_of_another_machine_needs_confirmation() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let mut load = command(&scratch.dir());
    load.args(["load", "--url=http://parlor.invalid:8000"]);
    let refused = ended(load).await;
    assert_eq!(refused.code, Some(2));
    assert!(refused.err.contains("--yes-i-own-this"), "{}", refused.err);
}
