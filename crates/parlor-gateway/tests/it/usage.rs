//! Language model usage, over HTTP.

use crate::house::{House, app, called_from, get, house, noon, slug};
use crate::store::wait;
use axum::http::StatusCode;
use parlor_gateway::Gateway;
use parlor_model::TokenCount;
use parlor_ports::usage::{
    BudgetDay, ModelFailure, Usage, UsageCorrection, UsageEntry, UsageStore,
};
use std::time::Duration;

/// Two calls to one model at noon, and one failure.
fn asked() -> UsageEntry {
    let mut usage = Usage {
        calls: 3,
        tokens: TokenCount {
            cached: 300,
            cache_written: 50,
            reasoning: 20,
            ..TokenCount::new(400, 60)
        },
        fallbacks: 1,
        ..Usage::default()
    };
    usage.failures.insert("timeout".to_owned(), 1);
    usage.latency.record(Duration::from_millis(300));
    usage.latency.record(Duration::from_millis(500));
    UsageEntry {
        budget_day: BudgetDay {
            world: slug("friends"),
            day: noon().date_naive(),
        },
        model: "gemini:gemini-3-flash".to_owned(),
        usage,
    }
}

/// On the same day, two people were shown where to get help.
fn helped() -> UsageEntry {
    UsageEntry {
        model: String::new(),
        usage: Usage {
            crisis_help: 2,
            ..Usage::default()
        },
        ..asked()
    }
}

fn record_usage(house: &House) {
    wait(house.add_usage(&[helped(), asked()]));
    wait(house.correct(
        &asked().budget_day.into(),
        UsageCorrection {
            calls: 3,
            tokens: 460,
        },
    ));
    wait(house.note_failure(&ModelFailure {
        model: asked().model,
        at: noon(),
        kind: "timeout".to_owned(),
        message: "it did not answer in time".to_owned(),
        provider_said: Some("Deadline exceeded.".to_owned()),
    }));
}

#[tokio::test]
async fn usage_shows_calls_tokens_latency_failures_fallbacks_and_what_is_left() {
    let (house, app) = app();
    record_usage(&house);
    let answer = get(&app, "/api/usage").await;
    assert_eq!(answer.status, StatusCode::OK);
    insta::assert_json_snapshot!("usage", answer.json());
}

#[tokio::test]
async fn usage_is_filtered_by_world_and_hides_closed_worlds() {
    let (house, options) = house();
    record_usage(&house);
    let app = called_from(Gateway::new(options).router(), [203, 0, 113, 9]);
    let one = get(&app, "/api/usage?world=friends&days=1").await.json();
    assert_eq!(one["items"].as_array().unwrap().len(), 1);
    assert_eq!(one["budgets"].as_array().unwrap().len(), 1);
    let all = get(&app, "/api/usage").await.json();
    let budgets = all["budgets"].as_array().unwrap();
    assert!(budgets.iter().all(|budget| budget["world"] != "club"));
    assert_eq!(all["hidesWorlds"], true);
    assert_eq!(one["hidesWorlds"], false);
    assert_eq!(all["latestFailures"], serde_json::json!([]));
    let closed = get(&app, "/api/usage?world=club").await;
    assert_eq!(closed.code(), "sign_in_required");
    let unknown = get(&app, "/api/usage?world=nobodys").await;
    assert_eq!(unknown.code(), "unknown_world");
}

#[tokio::test]
async fn invalid_usage_queries_are_refused() {
    let (_, app) = app();
    for query in ["days=0", "days=367", "days=x", "day=3"] {
        let answer = get(&app, &format!("/api/usage?{query}")).await;
        assert_eq!(answer.status, StatusCode::BAD_REQUEST, "{query}");
    }
}
