//! Every attempt is counted and priced, and the figures are shown to those who may see them.

use crate::with_model::ModelChat;
use parlor_blackbox::{Api, Setting, Signed, until};
use parlor_fake_provider::Fault;
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

const PRICES: &str =
    "[prices]\n\"openai:gpt-test\" = { in = 2.0, out = 10.0, cache_read = 0.5, cache_write = 3.0 }";

/// A reply of OpenAI's that has read 1,000 tokens, 800 of them from the cache, and written 1,000, 900 of them reasoning.
fn reply(content: &str, finish_reason: &str) -> Fault {
    Fault::Streams(
        vec![body_of("delta", content, finish_reason)],
        Duration::ZERO,
    )
}

/// The same reply for a request that is not streamed.
fn whole_reply(content: &str, finish_reason: &str) -> Fault {
    Fault::Says(200, body_of("message", content, finish_reason))
}

fn body_of(part: &str, content: &str, finish_reason: &str) -> Value {
    json!({
        "choices": [{ "index": 0, part: { "role": "assistant", "content": content }, "finish_reason": finish_reason }],
        "usage": {
            "prompt_tokens": 1_000, "completion_tokens": 1_000, "total_tokens": 2_000,
            "prompt_tokens_details": { "cached_tokens": 800 },
            "completion_tokens_details": { "reasoning_tokens": 900 },
        },
    })
}

/// Checks that a row of usage holds `calls` times what [`reply`] reports.
#[track_caller]
fn assert_holds(row: &Value, calls: u64) {
    let fields = [
        "calls",
        "tokensIn",
        "tokensCached",
        "tokensOut",
        "tokensReasoning",
    ];
    assert_eq!(
        fields.map(|field| row[field].as_u64()),
        [1, 1_000, 800, 1_000, 900].map(|each| Some(each * calls)),
        "{row}"
    );
    let micros = (200 * 2 + 800 / 2 + 1_000 * 10) * calls;
    assert_eq!(row["cost"], micros as f64 / 1e6);
}

async fn own_usage(chat: &ModelChat, who: &Signed) -> Value {
    who.get(&chat.api, "/me/usage").await.expect(200)["items"][0].clone()
}

/// What the server's own machine is shown, once `calls` are written.
async fn report_with(chat: &ModelChat, calls: u64) -> Value {
    let report = async || chat.api.get("/api/usage").await.expect(200);
    until("the calls are written", || async {
        report().await["items"][0]["calls"] == calls
    })
    .await;
    report().await
}

async fn printed(chat: &ModelChat, args: &[&str]) -> Value {
    serde_json::from_str(&chat.scratch.parlor(args).await.well()).unwrap()
}

async fn cached_tokens_are_priced_and_shown(setting: Setting) {
    let chat = ModelChat::start(setting, PRICES, |world| world).await;
    chat.provider.fail_next([Some(reply("Hello.", "stop"))]);
    let ann = Signed::up(&chat.api, "ann").await;

    chat.talk(&ann).await.say("Hello.").await;

    assert_holds(&report_with(&chat, 1).await["items"][0], 1);
    assert_holds(&own_usage(&chat, &ann).await, 1);
    let export = ann.get(&chat.api, "/me/export").await.expect(200);
    assert_holds(&export["usage"][0], 1);
    for args in [&["usage", "--json"][..], &["usage", "--json", "--people"]] {
        assert_holds(&printed(&chat, args).await["items"][0], 1);
    }
    let table = chat.scratch.parlor(&["usage"]).await.well();
    let has_figures = table.contains("in  cached    out  reasoning") && table.contains("0.0108");
    assert!(has_figures, "{table}");
}

#[tokio::test]
async fn cached_tokens_are_priced_and_shown_in_one_process() {
    cached_tokens_are_priced_and_shown(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn cached_tokens_are_priced_and_shown_in_roles() {
    cached_tokens_are_priced_and_shown(Setting::Split).await;
}

#[tokio::test]
async fn filtered_and_reasoning_only_replies_count_against_the_budget() {
    let settings = format!("[limits]\ntokens_per_person_day = 5000\n{PRICES}");
    for finish_reason in ["content_filter", "length"] {
        let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;
        chat.provider.fail_where(move |asked| {
            let is_call = asked.body["messages"].is_array();
            is_call.then(|| match asked.body["stream"] == true {
                true => reply("", finish_reason),
                false => whole_reply("", finish_reason),
            })
        });
        let ann = Signed::up(&chat.api, "ann").await;
        let talk = chat.talk(&ann).await;

        for _ in 0..3 {
            talk.say("Hello.").await;
        }
        let calls = chat.prompts().len() as u64;
        talk.say("Hello.").await;

        assert_eq!(chat.prompts().len() as u64, calls, "{finish_reason}");
        assert_holds(&report_with(&chat, calls).await["items"][0], calls);
        assert_holds(&own_usage(&chat, &ann).await, calls);
        let metrics = chat.api.get("/metrics").await.text;
        for (label, each) in [("direction=\"out\"", 1_000), ("part=\"cached\"", 800)] {
            let line = format!("{label}}} {}\n", each * calls);
            assert!(metrics.contains(&line), "no {line} in {metrics}");
        }
    }
}

#[tokio::test]
async fn the_last_reply_of_a_day_is_limited_to_the_remaining_budget() {
    let settings = "[limits]\ntokens_per_person_day = 5";
    let chat = ModelChat::start(Setting::Embedded, settings, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;

    chat.talk(&ann).await.say("Hello.").await;

    let body = chat.provider.requests().pop().unwrap().body;
    let limits = ["max_tokens", "max_completion_tokens"].map(|name| body[name].as_u64());
    assert!(limits.contains(&Some(200)), "{body}");
}

#[tokio::test]
async fn only_operators_see_the_usage_of_every_world_and_provider_errors() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let said = "This model is not available in your region.";
    let refusal = json!({ "error": { "message": said, "type": "invalid_request_error" } });
    chat.provider.fail_next([Some(Fault::Says(400, refusal))]);
    let ann = Signed::up(&chat.api, "ann").await;
    chat.talk(&ann).await.say("Hello.").await;
    let from_afar = async || {
        let request = chat.api.request(Method::GET, "/api/usage");
        let request = request.header("x-forwarded-for", "203.0.113.9");
        Api::send(request.bearer_auth(&ann.token)).await.expect(200)
    };

    until("the operator reads the provider's words", || async {
        let report = report_with(&chat, 1).await;
        assert_eq!(report["hidesWorlds"], false);
        let words = report["latestFailures"][0]["providerSaid"].as_str();
        words.is_some_and(|words| words.contains(said))
    })
    .await;
    assert!(chat.scratch.parlor(&["usage"]).await.well().contains(said));
    let hidden = from_afar().await;
    assert_eq!(hidden["hidesWorlds"], true);
    assert_eq!(hidden["items"], json!([]));
    assert_eq!(hidden["latestFailures"], json!([]));
    chat.scratch.parlor(&["account", "promote", "ann"]).await;
    assert_eq!(from_afar().await, report_with(&chat, 1).await);
}
