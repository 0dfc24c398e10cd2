//! What characters do, and how a game learns of it.

use super::{Detective, INES, TONY, id_in, start};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Receiver, Setting, Socket, until};
use parlor_fake_provider::{Fault, RecordedRequest};
use parlor_model::generation::client::ToolCall;
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};

fn give(item: &str) -> ToolCall {
    ToolCall {
        id: format!("call_{item}"),
        name: "give".to_owned(),
        arguments: json!({"item": item}).to_string(),
        signature: None,
    }
}

fn is_correction(asked: &RecordedRequest) -> bool {
    asked.body.to_string().contains("Not done")
}

async fn ann(chat: &ModelChat) -> Detective {
    Detective::up(&chat.api, &chat.scratch.world.name, "ann").await
}

async fn actions_reach_every_entry_point(setting: Setting) {
    let chat = start(setting).await;
    let ann = ann(&chat).await;
    let promote = chat.scratch.parlor(&["account", "promote", "ann"]);
    promote.await.well();
    chat.provider.call_with(|_| vec![give("key")]);
    for (with, route) in [
        (&[TONY][..], "tony-stark?frames=2&session=ID&"),
        (&[TONY, INES], "rooms/ID?"),
    ] {
        let talk = ann.talk(with).await;
        let address = format!(
            "{}actions=1&token={}",
            route.replace("ID", id_in(&talk)),
            ann.token
        );
        let mut socket = Socket::connect(&chat.api.base, &address).await;
        let answer = ann.say(&talk, "Tony, hand it over.").await;
        let first = &answer["actions"][0];
        assert_eq!(first["arguments"], json!({"item": "key"}));
        assert_eq!(socket.until("action").await["id"], first["id"]);

        socket
            .send(json!({"type": "regenerate", "line": answer["id"]}).to_string())
            .await
            .unwrap();
        let changed = socket.until("changed").await;
        assert_eq!(changed["withdrawn"], json!([first["id"]]));
        assert_eq!(socket.until("action_withdrawn").await["id"], first["id"]);
        let second = socket.until("action").await;
        assert!(second["id"] == changed["actions"][0]["id"] && second["id"] != first["id"]);

        let path = format!("{talk}/messages");
        let narrowed = ann
            .post(
                &path,
                json!({"content": "Tony, once more.", "actions": ["bow"]}),
            )
            .await;
        assert_eq!(narrowed.expect(200)["answer"]["actions"], Value::Null);
        ann.post(&path, json!({"content": "Tony, fly.", "actions": ["fly"]}))
            .await
            .expect(422);

        let narration = format!("A crow lands in {}.", id_in(&talk));
        let fact = json!({"text": narration, "talk": id_in(&talk)});
        let facts = format!("/api/worlds/{}/facts", ann.world);
        ann.post(&facts, fact).await.expect(201);
        let export = ann.get("/me/export").await.expect(200);
        let exported = [&export["sessions"], &export["rooms"]]
            .map(Value::to_string)
            .concat();
        assert!(exported.contains(&text(&second["id"])), "{exported}");
        assert!(exported.contains(&narration), "{exported}");
        assert_eq!(exported.matches("\"narration\":true").count(), with.len());
    }
}

#[tokio::test]
async fn an_action_comes_with_its_line_and_a_new_version_withdraws_it() {
    actions_reach_every_entry_point(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn actions_are_delivered_and_withdrawn_with_separate_roles_on_postgresql() {
    actions_reach_every_entry_point(Setting::Split).await;
}

#[tokio::test]
async fn an_invalid_tool_call_is_retried_once_and_a_model_without_tools_answers_in_json() {
    let chat = start(Setting::Embedded).await;
    let ann = ann(&chat).await;
    let talk = ann.talk(&[TONY]).await;
    let given =
        async || ann.say(&talk, "Hand it over.").await["actions"][0]["arguments"]["item"].clone();

    chat.provider
        .call_with(|asked| vec![give(if is_correction(asked) { "map" } else { "moon" })]);
    assert_eq!(given().await, "map");
    chat.provider.call_with(|_| vec![give("moon")]);
    let before = chat.prompts().len();
    assert_eq!(given().await, Value::Null);
    assert_eq!(chat.prompts().len(), before + 2);
    let metrics = chat.api.get("/metrics").await.text;
    assert!(
        metrics
            .lines()
            .any(|row| row.starts_with("parlor_actions_dropped_total") && row.ends_with(" 1"))
    );

    chat.provider.call_with(|_| vec![give("key")]);
    chat.provider.reply_with(|asked| {
        if asked.body["tool_choice"] == "none" {
            "Catch.".to_owned()
        } else {
            String::new()
        }
    });
    let answer = ann.say(&talk, "Without a word?").await;
    assert_eq!(answer["content"], "Catch.");
    assert_eq!(answer["actions"].as_array().unwrap().len(), 1);

    let refusal = json!({"error": {"message": "gpt-test does not support tools"}});
    chat.provider.fail_where(move |asked| {
        asked
            .body
            .get("tools")
            .map(|_| Fault::Says(400, refusal.clone()))
    });
    chat.provider.call_with(|_| Vec::new());
    chat.provider.reply_with(|asked| match asked.schema {
        Some(_) => json!({"actions": [{"name": "give", "arguments": {"item": "map"}}]}).to_string(),
        None => "Take the map.".to_owned(),
    });
    assert_eq!(given().await, "map");
}

#[tokio::test]
async fn an_action_outlives_a_kill_before_its_delivery() {
    let status = Arc::new(AtomicU16::new(500));
    let answer = status.clone();
    let receiver =
        Receiver::start(move |_, _| (answer.load(Ordering::Relaxed), String::new())).await;
    let mut chat = start(Setting::Embedded).await;
    chat.scratch
        .parlor(&["webhook", "add", &receiver.url])
        .await
        .well();
    chat.provider.call_with(|_| vec![give("key")]);
    let mut ann = ann(&chat).await;
    let talk = ann.talk(&[TONY]).await;
    let path = format!("{talk}/messages");
    let line = json!({"id": "0e7c1a52-5d0b-4c7e-9f43-1b6a2d8e9c10", "content": "Hand it over."});
    let actions = ann.post(&path, line.clone()).await.expect(200)["answer"]["actions"].take();

    chat.crash_and_restart().await;
    status.store(204, Ordering::Relaxed);
    ann.api = Api::new(&chat.api.base);
    let address = format!(
        "{TONY}?actions=1&session={}&after={}&token={}",
        id_in(&talk),
        text(&line["id"]),
        ann.token
    );
    assert_eq!(
        Socket::connect(&chat.api.base, &address)
            .await
            .until("action")
            .await["id"],
        actions[0]["id"]
    );
    assert_eq!(
        ann.post(&path, line).await.expect(200)["answer"]["actions"],
        actions
    );
    let delivered = || {
        let taken = receiver
            .received()
            .into_iter()
            .filter(|request| request.status == 204);
        let lists = taken.map(|request| {
            serde_json::from_str::<Value>(&request.body).unwrap()["data"]["actions"].take()
        });
        lists.filter(Value::is_array).collect::<Vec<_>>()
    };
    until("the webhook has it", || async { !delivered().is_empty() }).await;
    assert_eq!(delivered(), [actions]);
}
