//! A chat with a character of a world that has rooms, but no inboxes for chats.

use crate::accounts::guests::bundled;
use crate::care::gentle_answers::Gossips;
use crate::talks::rooms::{Guest, ask};
use crate::with_model::text;
use parlor_blackbox::{Api, SOON, Setting, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

/// Begins a chat, and returns its path.
pub(crate) async fn begin(api: &Api, who: &Guest, payload: Value) -> String {
    let begun = who.ask(api, Method::POST, "/me/sessions", payload).await;
    format!("/me/sessions/{}", text(&begun.expect(201)["id"]))
}

/// Says a line over HTTP in the talk at this path, and waits for its answer.
pub(crate) async fn say(api: &Api, who: &Guest, talk: &str, content: &str) -> Value {
    let path = format!("{talk}/messages");
    let line = json!({ "content": content });
    who.ask(api, Method::POST, &path, line).await.expect(200)
}

pub(crate) async fn lines(api: &Api, who: &Guest, talk: &str) -> Vec<Value> {
    let listed = who.0.get(api, &format!("{talk}/messages")).await;
    listed.expect(200)["items"].as_array().unwrap().clone()
}

/// Connects to a new chat with Rachel, and returns its path too.
pub(crate) async fn with_rachel(api: &Api, who: &Guest) -> (Socket, String) {
    let path = format!("rachel?frames=2&token={}", who.0.token);
    let mut socket = Socket::connect(&api.base, &path).await;
    let id = text(&socket.until("connection").await["session_id"]);
    (socket, format!("/me/sessions/{id}"))
}

/// Says a line, and waits until the model is asked for an answer that does not come.
pub(crate) async fn say_unanswered(house: &Gossips, socket: &mut Socket, content: &str) {
    house.provider.set_latency(3 * SOON);
    socket.say(content).await.unwrap();
    until("the model is asked", || async {
        !house.prompts_with(content).is_empty()
    })
    .await;
    house.provider.set_latency(Duration::ZERO);
}

#[tokio::test]
async fn the_characters_of_bundled_worlds_chat_and_the_world_does_not_hear_it() {
    let (_dir, _server, api) = bundled("friends hogwarts", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let (mut socket, chat) = with_rachel(&api, &ann).await;
    ask(&mut socket, json!({ "content": "I keep an axolotl." })).await;
    say(&api, &ann, &chat, "It is pink.").await;
    assert_eq!(crate::orders(&lines(&api, &ann, &chat).await), [1, 2, 3, 4]);
    let heard = api.get("/api/conversations?world=friends").await;
    assert_eq!(heard.expect(200)["items"], json!([]));

    let elsewhere = json!({ "character": "rachel", "world": "hogwarts" });
    let refused = ann.ask(&api, Method::POST, "/me/sessions", elsewhere).await;
    assert_eq!(refused.expect(404)["code"], "unknown_character");
}

async fn a_line_is_answered_once_across_a_kill(setting: Setting) {
    let mut house = Gossips::start(setting, "", "").await;
    let ann = Guest::up(&house.api, "Ann").await;
    let (mut socket, chat) = with_rachel(&house.api, &ann).await;
    say_unanswered(&house, &mut socket, "I keep an axolotl.").await;
    house.crash_and_restart().await;
    let api = &house.api;
    until("it is answered although nobody is connected", || async {
        lines(api, &ann, &chat).await.len() == 2
    })
    .await;
    say(api, &ann, &chat, "It is pink.").await;
    assert_eq!(crate::orders(&lines(api, &ann, &chat).await), [1, 2, 3, 4]);
}

#[tokio::test]
async fn a_line_is_answered_once_across_a_kill_on_the_embedded_bus() {
    a_line_is_answered_once_across_a_kill(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_line_is_answered_once_across_a_kill_on_a_broker() {
    a_line_is_answered_once_across_a_kill(Setting::Shared).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn with_separate_roles_the_gateway_answers_and_nobody_takes_over_a_slow_answer() {
    let house = Gossips::start(Setting::Split, "", "").await;
    let api = &house.api;
    let ann = Guest::up(&house.api, "Ann").await;
    let chat = begin(api, &ann, json!({ "character": "rachel" })).await;
    // Longer than the relay leaves other rows alone.
    house.provider.set_latency(Duration::from_secs(8));
    say(api, &ann, &chat, "I keep an axolotl.").await;
    assert_eq!(house.prompts_with("axolotl").len(), 1);
}
