//! What people do with the lines of a talk, and what they are told where the model fails.

use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, Signed, Socket, until};
use parlor_fake_provider::{Fault, Script};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

async fn command(socket: &mut Socket, command: Value) {
    socket.send(command.to_string()).await.unwrap();
}

/// The kinds of the frames up to one of this kind.
async fn kinds_until(socket: &mut Socket, last: &str) -> Vec<String> {
    let mut kinds = Vec::new();
    while kinds.last().is_none_or(|kind| kind != last) {
        kinds.push(text(&socket.next().await.unwrap()["type"]));
    }
    kinds
}

async fn lines_change_over_http(setting: Setting) {
    let chat = ModelChat::plain(setting).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    let mut old = talk.socket("").await;
    let mut new = talk.socket("&frames=2").await;
    let line = json!({"content": "I came by boat.", "id": uuid::Uuid::from_u128(7)});
    let said = talk
        .ask(Method::POST, "/messages", line.clone())
        .await
        .expect(200);
    assert_eq!(
        talk.ask(Method::POST, "/messages", line).await.expect(200),
        said,
        "said once"
    );
    let [mine, theirs] =
        ["line", "answer"].map(|part| format!("/messages/{}", text(&said[part]["id"])));
    let post = async |path: &str, what: &str| {
        talk.ask(Method::POST, &format!("{path}/{what}"), json!({}))
            .await
    };
    let patch = async |path: &str, change| talk.ask(Method::PATCH, path, change).await;

    let anew = post(&theirs, "regenerate").await.expect(200)["answer"].clone();
    let first = text(&said["answer"]["content"]);
    assert!(!chat.last_prompt().contains(&first));
    assert_eq!(
        (&anew["order"], &anew["versions"]),
        (&json!(2), &json!([first, anew["content"]]))
    );
    assert_eq!(new.until("changed").await["content"], anew["content"]);
    assert_eq!(
        patch(&theirs, json!({"version": 0})).await.expect(200)["content"],
        first
    );
    patch(&theirs, json!({"version": 2})).await.expect(422);
    let longer = text(&post(&theirs, "continue").await.expect(200)["answer"]["content"]);
    assert!(
        longer.starts_with(&first) && longer.len() > first.len(),
        "{longer}"
    );
    post(&mine, "continue").await.expect(422);
    patch(&mine, json!({"content": "I came by train."}))
        .await
        .expect(200);

    let streamed = talk
        .ask(
            Method::POST,
            "/messages",
            json!({"content": "And you?", "stream": true}),
        )
        .await;
    let events = streamed
        .text
        .lines()
        .filter_map(|line| line.strip_prefix("data: "));
    let mut kinds: Vec<_> = events
        .map(|data| text(&serde_json::from_str::<Value>(data).unwrap()["type"]))
        .collect();
    // Between processes, pieces are delivered at most once, and a busy machine may get a "slow" status.
    assert!(kinds.contains(&"delta".to_owned()) || setting == Setting::Split);
    kinds.retain(|kind| kind != "delta" && kind != "status");
    assert_eq!(kinds, ["echo", "typing", "ai_response"]);
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains("train") && !prompt.contains("boat"),
        "{prompt}"
    );
    assert!(prompt.contains(&first), "it repeats none of the old words");

    let branch = post(&theirs, "branch").await.expect(201);
    let copied = ann
        .get(
            &chat.api,
            &format!("/me/sessions/{}/messages", text(&branch["id"])),
        )
        .await
        .expect(200);
    assert_eq!(
        (&branch["lines"], &copied["items"][1]["content"]),
        (&json!(2), &json!(longer))
    );
    talk.ask(Method::DELETE, &theirs, Value::Null)
        .await
        .expect(204);
    post(&theirs, "regenerate").await.expect(404);
    post(&mine, "regenerate").await.expect(422);
    let branch = post(&mine, "branch").await.expect(201);
    let branch = format!("/me/sessions/{}/messages", text(&branch["id"]));
    until("the branch is answered", || async {
        ann.get(&chat.api, &branch)
            .await
            .text
            .contains("That is answer")
    })
    .await;
    let lines = talk.lines().await;
    assert_eq!(
        lines
            .iter()
            .map(|line| line["order"].as_u64().unwrap())
            .collect::<Vec<_>>(),
        [1, 2, 3, 4]
    );
    assert_eq!(
        (&lines[1]["content"], &lines[1]["deleted"]),
        (&json!(""), &json!(true))
    );

    for _ in 0..2 {
        assert_eq!(
            kinds_until(&mut old, "ai_response").await,
            ["echo", "typing", "ai_response"]
        );
    }
}

#[tokio::test]
async fn a_line_is_regenerated_edited_continued_and_deleted() {
    lines_change_over_http(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn lines_can_be_changed_with_separate_roles_on_postgresql() {
    lines_change_over_http(Setting::Split).await;
}

#[tokio::test]
async fn two_short_lines_get_one_answer_and_a_requested_answer_survives_a_crash() {
    let mut chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    chat.provider.set_latency(Duration::from_millis(1_500));
    let talk = chat.talk(&ann).await;
    let mut socket = talk.socket("&frames=2").await;
    socket.say("I came by boat.").await.unwrap();
    socket.say("And I am hungry.").await.unwrap();
    let answer = socket.until("ai_response").await;
    assert!(
        ["boat", "hungry"]
            .iter()
            .all(|word| chat.last_prompt().contains(word))
    );

    let asked = chat.provider.count();
    command(
        &mut socket,
        json!({"type": "regenerate", "line": answer["id"]}),
    )
    .await;
    until("the model is asked", || async {
        chat.provider.count() > asked
    })
    .await;
    let path = format!("/me/sessions/{}/messages", talk.id);
    chat.crash_and_restart().await;
    until("it is answered anew", || async {
        ann.get(&chat.api, &path).await.text.contains("versions")
    })
    .await;
    let lines = &ann.get(&chat.api, &path).await.expect(200)["items"];
    assert_eq!(
        (
            lines.as_array().unwrap().len(),
            lines[2]["versions"].as_array().unwrap().len()
        ),
        (3, 2)
    );
}

#[tokio::test]
async fn a_person_is_told_what_becomes_of_an_answer_and_can_try_again() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    let mut socket = talk.socket("&frames=2&stream=1").await;

    chat.provider.fail_next([Some(Fault::Silence)]);
    socket.say("Are you there?").await.unwrap();
    let echo = socket.until("echo").await;
    assert_eq!(socket.until("status").await["state"], "slow");
    command(&mut socket, json!({"type": "stop"})).await;
    while socket.until("status").await["over"] != true {}
    command(
        &mut socket,
        json!({"type": "regenerate", "line": echo["id"]}),
    )
    .await;
    assert_eq!(socket.until("ai_response").await["order"], 2);

    let long = "It was a dark night, and the lamp had gone out. We rowed for an hour without a word between us. ".repeat(8);
    let reply = long.clone();
    chat.provider.reply_with(move |_| reply.clone());
    chat.provider.fail_next([Some(Fault::Truncated)]);
    let half = talk.say("Tell me a story.").await;
    let shown = text(&half["answer"]["content"]);
    assert!(
        shown.starts_with("It was a dark") && shown.len() < long.trim().len(),
        "{half}"
    );
    assert_eq!(half["state"], "broken_off");

    let broke = Fault::Says(402, json!({"error": {"message": "Insufficient credits"}}));
    for (fault, state) in [(Fault::Refused, "refused"), (broke, "out_of_budget")] {
        chat.provider.fail(Script::new(7).share(fault, 1.0));
        let stood_in = talk.say("And then?").await;
        assert_eq!(
            (&stood_in["state"], &stood_in["answer"]["fallback"]),
            (&json!(state), &json!(true))
        );
        chat.provider.fail(Script::new(7));
        chat.provider
            .reply_with(move |_| format!("Then came the {state} morning."));
        let path = format!("/messages/{}/regenerate", text(&stood_in["answer"]["id"]));
        let answer = &talk.ask(Method::POST, &path, json!({})).await.expect(200)["answer"];
        assert!(
            answer["fallback"] == false && answer["versions"].is_null(),
            "{answer}"
        );
    }
}
