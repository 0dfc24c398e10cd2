//! Studies with a model that reasons: the effort is fixed and reported, and the caps hold.

use super::thinking::ThinkingTown;
use parlor_fake_provider::{Fault, RunningOut};
use parlor_llm::Provider;
use serde_json::{Value, json};

const SWEEP: &str = r#""interventions.correction.at" = ["never", "0"]"#;

/// The town, in which the model only answers the survey and reasons for this many tokens each time.
async fn surveyed_town(thought: usize) -> ThinkingTown {
    let town = ThinkingTown::new().await;
    town.change("town.toml", "share = 0.5", "share = 0.0");
    town.change("town.toml", "repeats = 3", "repeats = 1");
    town.model.think(thought);
    town.model.observe_limits(RunningOut::Error);
    town
}

fn tokens_of(summary: &Value) -> u64 {
    ["tokens_in", "tokens_out"]
        .map(|key| summary["asked"][key].as_u64().unwrap())
        .iter()
        .sum()
}

#[tokio::test]
async fn every_reply_has_the_default_effort_and_none_is_lost_to_reasoning() {
    for (thought, first_tries_lost) in [(400, 0), (5_000, 1)] {
        let town = surveyed_town(thought).await;

        let asked = &town.summary(&[]).await["asked"];

        let requests = town.model.requests();
        assert!(
            requests
                .iter()
                .all(|one| one.body.get("reasoning_effort").is_none())
        );
        let [calls, ran_out] = ["calls", "ran_out"].map(|key| asked[key].as_u64().unwrap());
        assert_eq!(calls + ran_out, town.model.count());
        // Each of the two conditions may find out for itself.
        assert!((first_tries_lost..=2 * first_tries_lost).contains(&ran_out));
        assert!(!town.text("town/answers.csv").contains("unreadable"));
        assert_eq!(
            town.manifest("town")["calls"][0]["reasoning_effort"],
            "default"
        );
        assert!(
            town.text("town/report.html")
                .contains("default reasoning effort")
        );
    }
}

#[tokio::test]
async fn the_researchers_efforts_are_sent_and_reported_or_the_run_stops() {
    let town = surveyed_town(400).await;
    town.change(
        "town.toml",
        SWEEP,
        r#""thinking.reasoning_effort" = ["none", "high"]"#,
    );

    town.summary(&[]).await;
    let requests = town.model.requests();
    for (condition, effort) in ["none", "high"].into_iter().enumerate() {
        let sent = requests
            .iter()
            .filter(|one| one.body["reasoning_effort"] == effort);
        assert_eq!(2 * sent.count(), requests.len());
        let calls = &town.manifest("town")["conditions"][condition]["calls"];
        assert_eq!(calls[0]["reasoning_effort"], effort);
    }
    assert!(
        town.text("town/report.html")
            .contains("reasoning efforts none and high")
    );

    town.model.fail_where(|asked| {
        let error = json!({"error": {"message": "'reasoning_effort' does not support 'none'"}});
        (asked.body["reasoning_effort"] == "none").then_some(Fault::Says(400, error))
    });
    let ended = town.run(&["--force"]).await;
    assert_eq!(ended.code, Some(2));
    assert!(
        ended.err.contains("write a level that it takes"),
        "{}",
        ended.err
    );
}

#[tokio::test]
async fn reasoning_counts_towards_the_cap_before_it_is_spent() {
    for thought in [1_500, 5_000] {
        let town = surveyed_town(thought).await;

        let ended = town.run(&["--max-tokens=15000"]).await;

        assert_eq!(ended.code, Some(1), "{}", ended.err);
        let spent = tokens_of(&serde_json::from_str(ended.out.trim()).unwrap());
        assert!((8_000..=15_000).contains(&spent), "{thought}: {spent}");
    }
}

#[tokio::test]
async fn the_methods_claim_no_temperature_that_the_model_ignores() {
    let listed = json!({"data": [{"id": "mock", "supported_parameters": ["max_tokens"]}]});
    for model in ["mock", "google/gemini-3.5-flash-lite"] {
        let mut town = surveyed_town(0).await;
        town.model.describe("/v1/models", listed.clone());
        town.llm = format!("--llm=openai:{model}@{}", town.model.url(Provider::OpenAi));
        town.change("town.toml", SWEEP, r#""thinking.temperature" = [0.0, 1.5]"#);

        let foreseen = town.run(&["--estimate"]).await.err;
        town.summary(&[]).await;

        let report = town.text("town/report.html");
        for text in [&foreseen, &report] {
            assert!(
                text.contains(&format!("because openai:{model} ignores it")),
                "{text}"
            );
            assert!(
                text.contains("any difference between them is chance"),
                "{text}"
            );
        }
        assert!(!report.contains("temperature 0 and temperature 1.5"));
    }
}

#[tokio::test]
async fn a_resumed_run_counts_the_tries_without_a_reply_and_does_not_repeat_them() {
    let town = surveyed_town(6_000).await;
    let first = town.run(&["--max-tokens=5000"]).await;
    assert_eq!((first.code, town.model.count()), (Some(1), 1));

    let resumed = town.run(&["--max-tokens=4500", "--resume"]).await;
    assert_eq!((resumed.code, town.model.count()), (Some(1), 1));
    assert!(!resumed.err.contains("can't be read"), "{}", resumed.err);

    let asked = &town.summary(&["--resume"]).await["asked"];
    assert_eq!(asked["ran_out"], 0);
}

#[tokio::test]
async fn a_model_that_uses_up_the_largest_reasoning_budget_at_once_stops_the_run() {
    let town = surveyed_town(100_000).await;

    let ended = town.run(&["--threads=1"]).await;

    assert_eq!((ended.code, town.model.count()), (Some(2), 3));
    assert!(
        ended.err.contains("a lower reasoning_effort"),
        "{}",
        ended.err
    );
}

#[tokio::test]
async fn a_study_waits_out_an_overload_and_says_so() {
    let town = surveyed_town(0).await;
    let busy = json!({"error": {"message": "This model is in high demand right now."}});
    let since = std::sync::OnceLock::new();
    town.model.fail_where(move |_| {
        let is_busy = since
            .get_or_init(std::time::Instant::now)
            .elapsed()
            .as_secs()
            < 3;
        is_busy.then(|| Fault::Says(503, busy.clone()))
    });

    let ended = town.run(&[]).await;

    assert_eq!(ended.code, Some(0), "{}", ended.err);
    assert!(ended.err.contains("to ask again"), "{}", ended.err);
    assert!(!town.text("town/answers.csv").contains("unreadable"));
}
