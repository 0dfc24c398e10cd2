//! A person's calls are paid from their budget, wherever and however they end.

use crate::with_model::{ModelChat, text};
use futures::future::join_all;
use parlor_blackbox::{Setting, Signed, Socket, until};
use parlor_fake_provider::Fault;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::time::Duration;

/// A budget that the first call uses up.
const TINY: &str = "[limits]\ntokens_per_person_day = 5";

fn over_v1(chat: &ModelChat, who: &Signed, stream: bool) -> RequestBuilder {
    let model = format!("{}/tony-stark", chat.scratch.world.name);
    let messages = [json!({ "role": "user", "content": "Hello." })];
    let request = chat.api.request(Method::POST, "/v1/chat/completions");
    let body = json!({ "model": model, "messages": messages, "stream": stream });
    request.bearer_auth(&who.token).json(&body)
}

fn calls(chat: &ModelChat) -> usize {
    chat.prompts().len()
}

async fn usage(chat: &ModelChat, who: &Signed) -> Value {
    who.get(&chat.api, "/me/usage").await.expect(200)["items"][0].clone()
}

async fn concurrent_calls_spend_no_more_than_sequential_ones(setting: Setting) {
    let chat = ModelChat::start(setting, TINY, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let payload = json!({ "characters": ["tony-stark"] });
    let room = chat
        .ask(&ann.token, Method::POST, "/me/rooms", payload)
        .await
        .expect(201);
    let path = format!("rooms/{}?token={}", text(&room["id"]), ann.token);
    let mut socket = Socket::connect(&chat.api.base, &path).await;
    socket.until("connection").await;
    let talks = join_all((0..4).map(|_| chat.talk(&ann))).await;
    chat.provider.set_latency(Duration::from_secs(1));

    socket.say("Hello.").await.unwrap();
    tokio::join!(
        socket.until("ai_response"),
        join_all(talks.iter().map(|talk| talk.say("Hello."))),
        join_all((0..4).map(|_| over_v1(&chat, &ann, false).send())),
    );

    assert_eq!(calls(&chat), 1);
    until("it is paid", || async {
        usage(&chat, &ann).await["calls"] == 1
    })
    .await;
}

#[tokio::test]
async fn concurrent_calls_do_not_overdraw_a_budget_in_one_process() {
    concurrent_calls_spend_no_more_than_sequential_ones(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn concurrent_calls_do_not_overdraw_a_budget_in_roles() {
    concurrent_calls_spend_no_more_than_sequential_ones(Setting::Split).await;
}

#[tokio::test]
async fn an_abandoned_or_failed_call_is_charged() {
    let settings = "llm_attempts_max = 1\n[limits]\ntokens_per_person_day = 100000";
    let chat = ModelChat::start(Setting::Embedded, settings, |world| world).await;
    let faults = [Fault::Stall, Fault::Silence, Fault::Reset, Fault::Refused];
    for (before, fault) in faults.into_iter().enumerate() {
        let who = Signed::up(&chat.api, &format!("person-{before}")).await;
        let hangs = matches!(fault, Fault::Stall | Fault::Silence);
        chat.provider.fail_next([Some(fault.clone())]);
        let request = over_v1(&chat, &who, true);
        let asking = tokio::spawn(async { request.send().await?.text().await });
        until("the model is asked", || async { calls(&chat) > before }).await;
        if hangs {
            asking.abort();
        }
        let is_paid = || async { usage(&chat, &who).await["tokensIn"].as_u64() > Some(0) };
        until(&format!("{fault:?} is paid"), is_paid).await;
    }
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn the_reservation_of_a_killed_process_lapses() {
    let mut chat = ModelChat::start(Setting::Embedded, TINY, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    chat.provider.fail_next([Some(Fault::Silence)]);
    tokio::spawn(over_v1(&chat, &ann, false).send());
    until("the model is asked", || async { calls(&chat) == 1 }).await;

    chat.crash_and_restart().await;

    until("the model is asked again", || async {
        over_v1(&chat, &ann, false).send().await.unwrap();
        calls(&chat) == 2
    })
    .await;
}
