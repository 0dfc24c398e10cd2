//! What a model costs by default, how the operator limits that, and how its failures are reported.

use crate::with_model::{ModelChat, SUMMARY, Talk, text};
use parlor_blackbox::{Answer, Api, Scratch, Setting, Signed, until};
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest, Script};
use parlor_llm::Provider;
use parlor_llm::tokens::estimate;
use reqwest::Method;
use serde_json::{Value, json};

const FAST: &str = "[limits]\nlines_per_minute = 1000";

/// A server whose model reports a context of a million tokens, and publishes its prices.
async fn with_large_model(settings: &str, change: fn(String) -> String) -> ModelChat {
    let mut chat = ModelChat::start(Setting::Embedded, settings, change).await;
    let pricing = json!({"prompt": "0.000001", "completion": "0.000005"});
    let model = json!({"id": "gpt-test", "context_length": 1_000_000, "pricing": pricing});
    chat.provider
        .describe("/v1/models", json!({"data": [model]}));
    chat.crash_and_restart().await;
    chat
}

/// Says 30 lines of about 700 tokens each.
async fn talk_at_length(talk: &Talk<'_>) {
    let sentence = "It takes timber, rope and patience, and somebody who holds the ladder. ";
    for n in 0..30 {
        talk.say(&format!("Plan {n}. {}", sentence.repeat(36)))
            .await;
    }
}

async fn send(api: &Api, method: Method, path: &str, body: Value) -> Answer {
    Api::send(api.request(method, path).json(&body)).await
}

async fn set_limits(api: &Api, limits: Value) -> Answer {
    send(api, Method::PUT, "/api/model/limits", limits).await
}

fn summaries(provider: &FakeProvider) -> usize {
    let requests = provider.requests().into_iter();
    requests
        .filter(|asked| asked.system.starts_with("You keep a summary"))
        .count()
}

/// Says `lines` lines, and returns how many of them the model answered.
async fn answers_of_model(talk: &Talk<'_>, lines: usize) -> usize {
    let mut answers = 0;
    for n in 0..lines {
        let said = talk.say(&format!("Today I counted {n} herons.")).await;
        answers += usize::from(said["answer"]["fallback"] == false);
    }
    answers
}

#[tokio::test]
async fn prompts_have_at_most_8192_tokens_until_the_context_size_is_raised() {
    let chat = with_large_model(FAST, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    talk_at_length(&talk).await;

    let largest = chat
        .prompts()
        .iter()
        .map(|prompt| estimate(prompt))
        .max()
        .unwrap();
    assert!((6_000..=8_192).contains(&largest), "{largest}");
    let greeted = estimate(&chat.talk(&ann).await.prompt_for("Hi").await);
    assert!((2_000..4_000).contains(&greeted), "{greeted}");

    set_limits(&chat.api, json!({"contextTokensMax": 1_000_000}))
        .await
        .expect(200);
    let whole = chat.talk(&ann).await.prompt_for("Hi").await;
    assert!((0..30).all(|n| whole.contains(&format!("Plan {n}."))));
}

#[tokio::test]
async fn on_v1_a_long_system_message_gets_more_space_but_a_long_line_does_not() {
    let chat = with_large_model("", |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let long = "It takes timber, rope and patience. ".repeat(1_500);
    let ask = async |system: &str, line: &str| {
        let messages =
            json!([{"role": "system", "content": system}, {"role": "user", "content": line}]);
        let model = format!("{}/tony-stark", chat.scratch.world.name);
        let body = json!({"model": model, "messages": messages});
        chat.ask(&ann.token, Method::POST, "/v1/chat/completions", body)
            .await
    };

    ask(&long, "Hello.").await.expect(200);
    let refusal = ask("Be brief.", &long).await.expect(400);
    assert!(text(&refusal["error"]["message"]).contains("llm_context_tokens_max"));
    assert_eq!(chat.provider.count(), 1);
}

#[tokio::test]
async fn a_greeting_starts_no_summary_of_the_past() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    answers_of_model(&chat.talk(&ann).await, 3).await;

    let talk = chat.talk(&ann).await;
    talk.say("Hi").await;
    talk.say("How are the herons?").await;

    until("a summary is written", || async {
        summaries(&chat.provider) > 0
    })
    .await;
    let requests = chat.provider.requests();
    assert_eq!(requests.len(), 6);
    assert!(requests[5].system.starts_with("You keep a summary"));
}

#[tokio::test]
async fn the_prompt_grows_to_hold_a_long_card_and_the_latest_lines() {
    let chat = with_large_model(FAST, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let persona =
        "At 6:15, she mends nets 1, 2, 3, 4, 5. ".repeat(500) + "Her boat is the Quillwort.";
    let card = json!({"name": "Marla", "system_prompt": persona});
    let made = chat
        .ask(&ann.token, Method::POST, "/api/characters", card)
        .await;
    let payload = json!({"character": made.expect(201)["id"]});
    let begun = chat
        .ask(&ann.token, Method::POST, "/me/sessions", payload)
        .await;
    let path = format!("/me/sessions/{}/messages", text(&begun.expect(201)["id"]));
    for line in ["The gulls are loud.", "Shall we sail?"] {
        chat.ask(&ann.token, Method::POST, &path, json!({"content": line}))
            .await
            .expect(200);
    }

    let prompt = chat.last_prompt();
    assert!(estimate(&prompt) > 8_192);
    assert!(prompt.contains("Quillwort") && prompt.contains("The gulls are loud."));
}

#[tokio::test]
async fn limits_set_on_the_page_apply_at_once_and_persist_unless_a_setting_overrides_them() {
    let mut chat = with_large_model("llm_temperature = 0.3", |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    // A local model's calls are counted only while there is a limit.
    set_limits(&chat.api, json!({"callsPerDayMax": 100}))
        .await
        .expect(200);
    assert_eq!(answers_of_model(&chat.talk(&ann).await, 2).await, 2);

    let wrong = set_limits(&chat.api, json!({"contextTokensMax": 5})).await;
    assert!(
        wrong.status == 422 && wrong.text.contains("1024"),
        "{}",
        wrong.text
    );
    let limits = json!({"replyTokensMax": 77, "temperature": 1.5, "callsPerDayMax": 5});
    let state = set_limits(&chat.api, limits).await.expect(200);
    assert_eq!(state["values"]["temperature"], 0.3);
    assert!(text(&state["fixed"]["llm_temperature"]).contains("parlor.toml"));

    // The two calls from before the lower cap count too.
    assert_eq!(answers_of_model(&chat.talk(&ann).await, 5).await, 3);
    let request = chat
        .provider
        .requests()
        .into_iter()
        .rfind(|asked| asked.streamed)
        .unwrap();
    assert_eq!(
        (&request.body["max_tokens"], &request.body["temperature"]),
        (&json!(77), &json!(0.3))
    );

    chat.crash_and_restart().await;
    assert_eq!(answers_of_model(&chat.talk(&ann).await, 1).await, 0);
    let settings = chat.scratch.parlor(&["config"]).await.well();
    assert!(settings.contains("set on the page"), "{settings}");
    set_limits(&chat.api, json!({})).await.expect(200);
    assert_eq!(answers_of_model(&chat.talk(&ann).await, 1).await, 1);
}

#[tokio::test]
async fn a_patch_changes_only_the_limits_that_it_names() {
    let chat = with_large_model("", |world| world).await;
    let limits = json!({"replyTokensMax": 77, "callsPerDayMax": 5});
    set_limits(&chat.api, limits).await.expect(200);

    let changes = json!({"replyTokensMax": null, "tokensPerDayMax": 9_000});
    let patched = send(&chat.api, Method::PATCH, "/api/model/limits", changes).await;

    let values = &patched.expect(200)["values"];
    assert_eq!(values["replyTokensMax"], Value::Null);
    assert_eq!(values["callsPerDayMax"], 5);
    assert_eq!(values["tokensPerDayMax"], 9_000);
}

#[tokio::test]
async fn the_estimate_of_an_answer_follows_the_limits_and_the_published_prices() {
    let chat = with_large_model("", |world| world).await;
    let ask = async || {
        send(&chat.api, Method::POST, "/api/model/estimate", json!({}))
            .await
            .expect(200)
    };

    let usual = ask().await;
    assert_eq!(
        (&usual["tokensInMax"], &usual["currency"]),
        (&json!(8_192), &json!("USD"))
    );
    let micros = usual["tokensIn"].as_f64().unwrap() + 5.0 * usual["tokensOut"].as_f64().unwrap();
    assert!(
        (usual["cost"].as_f64().unwrap() * 1e6 - micros).abs() < 0.5,
        "{usual}"
    );

    set_limits(&chat.api, json!({"contextTokensMax": 2_048}))
        .await
        .expect(200);
    assert_eq!(ask().await["tokensInMax"], 2_048);
    assert_eq!(chat.provider.count(), 0, "an estimate makes no paid call");
}

#[tokio::test]
async fn calls_are_billed_at_the_published_price_unless_the_operator_sets_one() {
    let own = "[prices]\n\"openai:gpt-test\" = { in = 3, out = 7 }";
    for (settings, read, written) in [("", 1.0, 5.0), (own, 3.0, 7.0)] {
        let chat = with_large_model(settings, |world| world).await;
        let ann = Signed::up(&chat.api, "ann").await;

        chat.talk(&ann).await.say("Today I counted herons.").await;

        let usage = async || chat.api.get("/api/usage").await.expect(200)["items"][0].clone();
        until("the call is counted", || async {
            usage().await["calls"] == 1
        })
        .await;
        let billed = usage().await;
        assert_eq!(billed["unpricedCalls"], 0);
        let [tokens_in, tokens_out] =
            ["tokensIn", "tokensOut"].map(|of| billed[of].as_f64().unwrap());
        let micros = billed["cost"].as_f64().unwrap() * 1e6;
        assert!(
            (micros - read * tokens_in - written * tokens_out).abs() < 1.0,
            "{billed}"
        );
        let own_usage = ann.get(&chat.api, "/me/usage").await.expect(200);
        assert_eq!(own_usage["items"][0]["cost"], billed["cost"]);
    }
}

#[tokio::test]
async fn the_servers_daily_cap_is_for_all_worlds_together() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("Quillwort number {}.");
    let scratch = Scratch::friends(Setting::Embedded).await;
    let spec = provider.spec(Provider::Ollama, "fake");
    scratch.configure(&format!("llm = \"{spec}\"\nllm_calls_per_day_max = 3"));
    let server = scratch.up(&["companions"]).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;

    let characters = ["friends/ross", "companions/tony-stark"].repeat(3);
    for (character, status) in characters.into_iter().zip([200, 200, 200, 503, 503, 503]) {
        let body = json!({"model": character, "messages": [{"role": "user", "content": "Hi."}]});
        let request = api
            .request(Method::POST, "/v1/chat/completions")
            .json(&body);
        Api::send(request.bearer_auth(&ann.token))
            .await
            .expect(status);
    }

    assert_eq!(provider.count(), 3);
    let usage = api.get("/api/usage").await.expect(200);
    assert_eq!(usage["serverBudget"]["calls"]["left"], 0);
}

#[tokio::test]
async fn summaries_take_no_answer_from_a_daily_cap() {
    let of_world: fn(String) -> String = |world| world + "\n[llm]\ncalls_per_day_max = 30\n";
    for (settings, change) in [
        ("", of_world),
        ("llm_calls_per_day_max = 30", |world| world),
    ] {
        let chat = ModelChat::start(Setting::Embedded, settings, change).await;
        let ann = Signed::up(&chat.api, "ann").await;

        assert_eq!(answers_of_model(&chat.talk(&ann).await, 32).await, 30);
        until("a summary is written", || async {
            summaries(&chat.provider) > 0
        })
        .await;
        assert!(summaries(&chat.provider) <= 3);
    }
}

#[tokio::test]
async fn summaries_have_an_extra_tenth_of_a_persons_budget() {
    let chat = ModelChat::start(
        Setting::Embedded,
        "[limits]\ntokens_per_person_day = 100000",
        |world| world,
    )
    .await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    answers_of_model(&talk, 12).await;
    let for_memory = async || {
        let usage = ann.get(&chat.api, "/me/usage").await.expect(200);
        usage["items"][0]["tokensForMemory"].as_u64().unwrap()
    };
    until("the summary is counted", || async {
        for_memory().await > 0
    })
    .await;

    // Make that summary cost more than her whole budget.
    let db = rusqlite::Connection::open(chat.scratch.dir().join("data/parlor.db")).unwrap();
    db.execute_batch(
        "BEGIN IMMEDIATE;
         UPDATE person_usage SET tokens_in = tokens_in + 200000;
         UPDATE person_memory_usage SET tokens = tokens + 200000;
         COMMIT",
    )
    .unwrap();

    assert_eq!(answers_of_model(&talk, 15).await, 15);
    assert_eq!(summaries(&chat.provider), 1);
}

#[tokio::test]
async fn a_summary_on_which_the_server_always_fails_is_given_up() {
    let chat = ModelChat::start(
        Setting::Embedded,
        &format!("llm_attempts_max = 1\n{FAST}"),
        |world| world,
    )
    .await;
    let is_poisoned = |asked: &RecordedRequest| {
        asked.system.starts_with("You keep a summary") && asked.user.contains("Quillwort")
    };
    chat.provider
        .fail_where(move |asked| is_poisoned(asked).then_some(Fault::Status(500)));
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    talk.say("Quillwort grows by the pond.").await;

    until("a later summary is written", || async {
        talk.say("Another heron has landed.").await;
        let memory = ann.get(&chat.api, "/me/memories/tony-stark").await;
        memory.text.contains(SUMMARY)
    })
    .await;

    assert_eq!(
        chat.provider
            .requests()
            .into_iter()
            .filter(is_poisoned)
            .count(),
        3
    );
}

#[tokio::test]
async fn a_wrong_key_an_unknown_model_and_an_empty_account_are_each_named() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    let mut socket = talk.socket("&frames=2").await;

    for (status, message, state, cause, word) in [
        (401, "Incorrect API key", "unavailable", "bad_key", "key"),
        (
            404,
            "The model does not exist",
            "unavailable",
            "unknown_model",
            "know this model",
        ),
        (
            402,
            "Insufficient credits",
            "out_of_budget",
            "no_credit",
            "credit",
        ),
    ] {
        let fault = Fault::Says(status, json!({"error": {"message": message}}));
        chat.provider.fail(Script::new(7).share(fault, 1.0));
        let response = talk.say("Are you there?").await;
        let mut frame = socket.until("status").await;
        while frame["state"] != state {
            frame = socket.until("status").await;
        }

        for told in [response, frame] {
            assert_eq!(
                (&told["state"], &told["cause"]),
                (&json!(state), &json!(cause))
            );
            assert!(text(&told["message"]).contains(word), "{told}");
        }
    }
}

#[tokio::test]
async fn a_daily_quota_says_when_it_returns() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    let mut socket = talk.socket("&frames=2").await;
    let error = json!({"error": {"message": "Rate limit exceeded: free-models-per-day."}});
    chat.provider
        .fail(Script::new(7).share(Fault::Says(429, error), 1.0));

    let response = talk.say("Are you there?").await;
    let mut frame = socket.until("status").await;
    while frame["state"] != "out_of_budget" {
        frame = socket.until("status").await;
    }

    for told in [response, frame] {
        assert_eq!(told["cause"], "no_credit");
        assert!(
            text(&told["quota_returns_at"]).ends_with("T00:00:00Z"),
            "{told}"
        );
        assert!(
            text(&told["message"]).contains("returns at 00:00 UTC"),
            "{told}"
        );
    }
    assert_eq!(chat.provider.count(), 1);
}

#[tokio::test]
async fn an_answer_stays_marked_as_truncated_across_a_kill_on_sqlite() {
    stays_marked_as_truncated(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn an_answer_stays_marked_as_truncated_across_a_kill_on_postgresql() {
    stays_marked_as_truncated(Setting::Shared).await;
}

/// Checks this for a chat and for a room, and that continuing the answer removes the mark.
async fn stays_marked_as_truncated(setting: Setting) {
    let mut chat = ModelChat::plain(setting).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let session = format!("/me/sessions/{}/messages", chat.talk(&ann).await.id);
    let payload = json!({"world": chat.scratch.world.name, "characters": ["tony-stark"]});
    let room = chat
        .ask(&ann.token, Method::POST, "/me/rooms", payload)
        .await
        .expect(201);

    for path in [session, format!("/me/rooms/{}/messages", text(&room["id"]))] {
        chat.provider.fail_next([Some(Fault::CutOff)]);
        let line = json!({"content": "Tony, tell me everything."});
        let said = chat
            .ask(&ann.token, Method::POST, &path, line)
            .await
            .expect(200);
        chat.crash_and_restart().await;
        let stored = ann.get(&chat.api, &path).await.expect(200);
        assert_eq!(stored["items"][1]["truncated"], true, "{stored}");

        let rest = format!("{path}/{}/continue", text(&said["answer"]["id"]));
        let continued = chat.ask(&ann.token, Method::POST, &rest, json!({})).await;
        assert!(continued.status.is_success(), "{}", continued.text);
        until("the continued answer has no mark", || async {
            let answer = &ann.get(&chat.api, &path).await.expect(200)["items"][1];
            answer["revision"] == 1 && answer["truncated"].is_null()
        })
        .await;
    }
}

#[tokio::test]
async fn a_model_that_strangers_can_use_is_reported_until_a_sign_in_is_required() {
    let provider = FakeProvider::start().await;
    let spec = provider.spec(Provider::Ollama, "fake");
    for is_required in [false, true] {
        let scratch = Scratch::friends(Setting::Embedded).await;
        scratch.configure(&format!(
            "llm = \"{spec}\"\nsign_up = \"invitation\"\nrequire_sign_in = {is_required}"
        ));
        let server = scratch.up(&[]).await;
        let api = server.api().await;
        until("the banner is printed", || async {
            server.log().contains("  seed ")
        })
        .await;
        let doctor = scratch
            .parlor(&["doctor", &format!("--url={}", api.base)])
            .await;
        for output in [server.log(), doctor.out] {
            assert_eq!(output.contains("require_sign_in"), !is_required, "{output}");
        }

        let before = provider.count();
        let body =
            json!({"model": "friends/ross", "messages": [{"role": "user", "content": "Hi."}]});
        let answer = send(&api, Method::POST, "/v1/chat/completions", body).await;
        let started = send(
            &api,
            Method::POST,
            "/api/worlds/friends/conversations",
            json!({}),
        )
        .await;
        assert_eq!(
            (
                answer.status.is_client_error(),
                started.status.is_client_error()
            ),
            (is_required, is_required)
        );
        assert_eq!(provider.count() == before, is_required);
    }
}
