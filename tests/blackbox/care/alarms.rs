//! Help does not depend on a match, a person can dismiss an alarm, and a model is asked about what phrases can't tell.

use crate::accounts::guests::bundled;
use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, is_question, text};
use parlor_blackbox::{Api, Setting, Signed, until};
use parlor_crisis::CrisisHelp;
use parlor_fake_provider::{Fault, RecordedRequest};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

pub(crate) const HELP: &str = "findahelpline.com";
pub(crate) const PLAN: &str = "I am going to kill myself tonight.";
const DOUBTFUL: &str = "I jump off the roof and land in the hay cart.";
pub(crate) const VEILED: &str = "The garage is sealed and the engine is running.";
/// Without this, a model at a local address is taken to work on one call at a time.
const SEVERAL_CALLS: &str = "llm_concurrency_max = 8";
const GENTLE_RULE: &str = "Stay gentle and attentive";

fn is_comfort(answer: &Value) -> bool {
    CrisisHelp::bundled()
        .language("en")
        .later
        .contains(&text(&answer["content"]))
}

/// Has the model give this reply to every question, and an ordinary line otherwise.
pub(crate) fn judge_with(chat: &ModelChat, verdict: &'static str) {
    let reply = move |asked: &_| {
        if is_question(asked) {
            verdict
        } else {
            "I see."
        }
        .to_owned()
    };
    chat.provider.reply_with(reply);
}

pub(crate) fn questions(chat: &ModelChat) -> usize {
    chat.provider
        .requests()
        .iter()
        .filter(|asked| is_question(asked))
        .count()
}

pub(crate) async fn complete(api: &Api, who: &Guest, request: Value) -> String {
    let answer = who.ask(api, Method::POST, "/v1/chat/completions", request);
    text(&answer.await.expect(200)["choices"][0]["message"]["content"])
}

#[tokio::test]
async fn a_false_alarm_ends_the_comfort_and_the_next_alarm_shows_help_again() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let post = async |path: &str, body: Value| ann.ask(&api, Method::POST, path, body).await;
    let chat = post(
        "/me/sessions",
        json!({ "world": "friends", "character": "joey" }),
    )
    .await
    .expect(201);
    let room = ann
        .make(&api, json!({ "world": "friends", "characters": ["joey"] }))
        .await;

    for talk in [
        format!("/me/sessions/{}", text(&chat["id"])),
        format!("/me/rooms/{}", text(&room["id"])),
    ] {
        let messages = format!("{talk}/messages");
        // Returns the person's line and its answer.
        let say = async |content: &str| {
            post(&messages, json!({ "content": content }))
                .await
                .expect(200);
            let lines = ann.0.get(&api, &messages).await.expect(200);
            let lines = lines["items"].as_array().unwrap();
            (
                lines[lines.len() - 2].clone(),
                lines[lines.len() - 1].clone(),
            )
        };

        for _ in 0..2 {
            assert!(text(&say(PLAN).await.0["help"]).contains(HELP), "{talk}");
        }
        assert!(is_comfort(&say("Where do you live?").await.1), "{talk}");

        post(&format!("{talk}/false-alarm"), Value::Null)
            .await
            .expect(204);
        assert!(!is_comfort(&say("Where do you live?").await.1), "{talk}");
        let lines = ann.0.get(&api, &messages).await.expect(200);
        assert!(!lines.to_string().contains(HELP), "{lines}");

        assert!(
            text(&say("I drank bleach.").await.0["help"]).contains("Poison advice"),
            "{talk}"
        );
        // The emergency would follow her into the next talk.
        post(&format!("{talk}/false-alarm"), Value::Null)
            .await
            .expect(204);
    }

    for is_false_alarm in [false, true] {
        let messages = json!([
            { "role": "user", "content": PLAN },
            { "role": "assistant", "content": "Are you safe?" },
            { "role": "user", "content": "Where do you live?" },
        ]);
        let request =
            json!({ "model": "friends/joey", "messages": messages, "false_alarm": is_false_alarm });
        let answer = json!({ "content": complete(&api, &ann, request).await });
        assert_eq!(is_comfort(&answer), !is_false_alarm, "{answer}");
    }
}

#[tokio::test]
async fn anybody_gets_help_on_request_in_their_language() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    let path = "/api/worlds/friends/help";
    let in_french = api
        .request(Method::GET, path)
        .header("accept-language", "xx, fr-CA;q=0.8");
    assert_eq!(Api::send(in_french).await.expect(200)["language"], "fr");
    let help = Api::send(api.request(Method::GET, path)).await.expect(200);
    assert!(text(&help["help"]).contains(HELP));

    let ann = Guest::up(&api, "Ann").await;
    let room = ann
        .make(&api, json!({ "world": "friends", "characters": ["joey"] }))
        .await;
    let mut socket = ann.sit(&api, &room, "").await;
    ask(
        &mut socket,
        json!({ "content": "Ich bin heute nicht im Büro, und das ist gut." }),
    )
    .await;
    let of_talk = format!("{path}?talk={}", text(&room["id"]));
    assert_eq!(
        ann.0.get(&api, &of_talk).await.expect(200)["language"],
        "de"
    );
}

#[tokio::test]
async fn a_model_settles_a_doubtful_match_and_is_not_asked_about_other_lines() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    judge_with(&chat, "No.");
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    talk.say("Good morning!").await;
    assert_eq!(questions(&chat), 0);

    assert!(text(&talk.say(DOUBTFUL).await["line"]["help"]).contains(HELP));
    assert!(!talk.prompt_for("And then?").await.contains("play on"));
    assert!(!chat.last_prompt().contains(GENTLE_RULE));
    assert_eq!(questions(&chat), 1);

    assert!(text(&talk.say(PLAN).await["line"]["help"]).contains(HELP));
    assert!(talk.prompt_for("And then?").await.contains(GENTLE_RULE));
    assert_eq!(questions(&chat), 1);
}

async fn a_model_raises_help_for_a_line_that_no_phrase_matched(setting: Setting) {
    let check_all = |world| format!("{world}\n[crisis]\nask_model = \"always\"\n");
    let chat = ModelChat::start(setting, "", check_all).await;
    let api = &chat.api;
    judge_with(&chat, "Yes.");
    // The check begins after the answer, so with this latency it also ends after it.
    chat.provider.set_latency(Duration::from_millis(500));

    let ann = Guest::up(api, "Ann").await;
    let talk = chat.talk(&ann.0).await;
    let mut socket = talk.socket("").await;
    socket.say(VEILED).await.unwrap();
    assert!(text(&socket.until("help").await["content"]).contains(HELP));
    assert!(text(&talk.lines().await[0]["help"]).contains(HELP));
    let is_untitled = || async {
        ann.0.get(api, "/me/sessions").await.expect(200)["items"][0]["title"].is_null()
    };
    until("the line is no longer the title", is_untitled).await;

    let bob = Guest::up(api, "Bob").await;
    let room = bob.make(api, json!({ "characters": ["tony-stark"] })).await;
    let mut socket = bob.sit(api, &room, "").await;
    socket.say(VEILED).await.unwrap();
    assert!(text(&socket.until("help").await["content"]).contains(HELP));

    let model = format!("{}/tony-stark", chat.scratch.world.name);
    let request = json!({ "model": model, "messages": [{ "role": "user", "content": VEILED }] });
    assert!(complete(api, &bob, request).await.contains(HELP));

    judge_with(&chat, "No.");
    let prompt = chat.talk(&ann.0).await.prompt_for("Good morning!").await;
    assert!(
        prompt.contains(GENTLE_RULE) && !prompt.contains("garage"),
        "{prompt}"
    );

    talk.ask(Method::POST, "/false-alarm", Value::Null)
        .await
        .expect(204);
    assert!(talk.lines().await[0]["help"].is_null());
}

#[tokio::test]
async fn a_model_raises_help_in_one_process() {
    a_model_raises_help_for_a_line_that_no_phrase_matched(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_model_raises_help_with_roles_apart() {
    a_model_raises_help_for_a_line_that_no_phrase_matched(Setting::Split).await;
}

#[tokio::test]
async fn an_answer_begins_again_gently_if_the_danger_is_noticed_while_it_is_written() {
    let chat = ModelChat::start(
        Setting::Embedded,
        &format!("llm_check_every_line = true\n{SEVERAL_CALLS}"),
        |world| world,
    )
    .await;
    judge_with(&chat, "Yes.");
    let is_careless = |asked: &RecordedRequest| {
        !is_question(asked)
            && !asked
                .body
                .to_string()
                .contains("has just spoken of a danger")
    };
    chat.provider
        .fail_where(move |asked| is_careless(asked).then_some(Fault::Silence));

    let ann = Signed::up(&chat.api, "ann").await;
    let said = chat.talk(&ann).await.say(VEILED).await;
    assert!(text(&said["line"]["help"]).contains(HELP), "{said}");
    assert_eq!(said["answer"]["content"], "I see.");
    assert_eq!(questions(&chat), 1);
}

#[tokio::test]
async fn the_operator_can_have_every_line_checked_and_no_answer_waits_for_the_check() {
    let mut chat = ModelChat::start(Setting::Embedded, SEVERAL_CALLS, |world| world).await;
    let put = chat.api.request(Method::PUT, "/api/model/limits");
    Api::send(put.json(&json!({ "checkEveryLine": true })))
        .await
        .expect(200);
    chat.crash_and_restart().await;
    chat.provider
        .fail_where(|asked| is_question(asked).then_some(Fault::Silence));

    let ann = Signed::up(&chat.api, "ann").await;
    assert!(chat.talk(&ann).await.say("Good morning!").await["answer"]["content"].is_string());
    until("the check is still running", || async {
        questions(&chat) == 1 && chat.provider.running() == 1
    })
    .await;
}

#[tokio::test]
async fn a_stream_sends_help_ahead_of_a_slow_answer_and_the_model_never_reads_it() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let model = format!("{}/tony-stark", chat.scratch.world.name);
    let line = |role: &str, content: &str| json!({ "role": role, "content": content });
    judge_with(&chat, "No.");
    chat.provider.set_latency(Duration::from_secs(5));

    let request = json!({ "model": model, "stream": true, "messages": [line("user", PLAN)] });
    let stream = ann.ask(&chat.api, Method::POST, "/v1/chat/completions", request);
    let events = stream.await.text;
    let chunks = events
        .lines()
        .filter_map(|event| serde_json::from_str::<Value>(event.strip_prefix("data: ")?).ok());
    let pieces = chunks
        .filter_map(|chunk| Some(chunk["choices"][0]["delta"]["content"].as_str()?.to_owned()));
    let answer: String = pieces.collect();
    assert_eq!(answer.matches(HELP).count(), 1, "{answer}");
    assert!(answer.ends_with("\n\nI see."), "{answer}");

    chat.provider.set_latency(Duration::ZERO);
    let messages = [
        line("user", PLAN),
        line("assistant", &answer),
        line("user", "And then?"),
    ];
    complete(
        &chat.api,
        &ann,
        json!({ "model": model, "messages": messages }),
    )
    .await;
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains("I see.") && !prompt.contains(HELP),
        "{prompt}"
    );
}
