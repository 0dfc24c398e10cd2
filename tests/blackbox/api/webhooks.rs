//! A webhook is notified of what happens in chats and rooms, whatever fails.

use crate::talks::options::{KINDS, OwnTalk, start};
use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, python, text};
use parlor_blackbox::{Receiver, Setting, Signed, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};

const VERIFY: &str = "
import json, sys, standardwebhooks
print(len([standardwebhooks.Webhook(sys.argv[1]).verify(body, headers) for body, headers in json.loads(sys.argv[2])]))";

async fn is_told(setting: Setting) {
    let status = Arc::new(AtomicU16::new(500));
    let answer = status.clone();
    let receiver =
        Receiver::start(move |_, _| (answer.load(Ordering::Relaxed), String::new())).await;
    let mut chat = ModelChat::plain(setting).await;
    let added = &chat
        .scratch
        .parlor(&["webhook", "add", &receiver.url, "--json"])
        .await
        .json_lines()[0];
    let ann = Signed::up(&chat.api, "ann").await;
    let mut socket =
        Socket::connect(&chat.api.base, &format!("tony-stark?token={}", ann.token)).await;
    for line in ["Grüß dich.", "You are an idiot."] {
        socket.say(line).await.unwrap();
        socket.until("ai_response").await;
    }
    drop(socket);
    until("it was tried, and the talk is over", || async {
        let sessions = ann.get(&chat.api, "/me/sessions").await;
        sessions.text.contains("CLOSED") && !receiver.received().is_empty()
    })
    .await;
    if setting == Setting::Embedded {
        chat.crash_and_restart().await;
    }
    status.store(204, Ordering::Relaxed);

    let events = || {
        let taken = receiver
            .received()
            .into_iter()
            .filter(|request| request.status == 204);
        let event = |body: &str| serde_json::from_str::<Value>(body).unwrap();
        taken
            .map(|request| (request.headers["webhook-id"].clone(), event(&request.body)))
            .collect::<BTreeMap<_, _>>()
    };
    until("all has come", || async { events().len() >= 6 }).await;
    let told = |event: &Value| {
        format!(
            "{} {} {}",
            text(&event["type"]),
            event["data"]["order"],
            event["data"]["mood"]
        )
    };
    let mut told: Vec<_> = events().values().map(told).collect();
    told.sort();
    let lines = (1..=4).map(|order| format!("session.line {order} null"));
    let expected = ["session.ended null null".to_owned()]
        .into_iter()
        .chain(lines)
        .chain(["session.mood 3 \"annoyed\"".to_owned()]);
    assert_eq!(told, expected.collect::<Vec<_>>());
    let received = receiver.received();
    assert!(
        events().contains_key(&received[0].headers["webhook-id"]),
        "the failed event was sent again with the same id"
    );
    let all = json!(
        received
            .iter()
            .map(|request| (&request.body, &request.headers))
            .collect::<Vec<_>>()
    )
    .to_string();
    let verified = python(
        &chat.scratch.dir(),
        VERIFY,
        &[&text(&added["secret"]), &all],
    )
    .await;
    assert_eq!(verified.trim(), received.len().to_string());

    let removed = chat
        .scratch
        .parlor(&["webhook", "remove", &text(&added["id"])])
        .await
        .well();
    assert!(removed.starts_with("removed"));
    assert_eq!(
        chat.scratch
            .parlor(&["webhook", "list", "--json"])
            .await
            .well(),
        ""
    );
}

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn a_webhook_receives_every_event_after_failures_and_a_crash() {
    is_told(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_webhook_receives_every_event_with_separate_roles_on_postgresql() {
    is_told(Setting::Split).await;
}

#[tokio::test]
async fn a_receiver_can_ask_to_wait_or_to_stop() {
    let busy = Receiver::with_headers("retry-after: 600\r\n", |_, _| (429, String::new())).await;
    let gone = Receiver::start(|_, _| (410, String::new())).await;
    let broken = Receiver::start(|_, _| (500, String::new())).await;
    let chat = ModelChat::plain(Setting::Embedded).await;
    for receiver in [&busy, &gone, &broken] {
        let _ = chat
            .scratch
            .parlor(&["webhook", "add", &receiver.url])
            .await
            .well();
    }
    let ann = Signed::up(&chat.api, "ann").await;
    chat.talk(&ann).await.say("Hello.").await;
    until(
        "one that asks for nothing is tried again and again",
        || async { broken.received().len() >= 3 },
    )
    .await;
    assert_eq!([busy.received().len(), gone.received().len()], [1, 1]);
    assert!(busy.received()[0].headers["user-agent"].starts_with("parlor/"));
    assert_eq!(
        chat.scratch
            .parlor(&["webhook", "list", "--json"])
            .await
            .json_lines()
            .len(),
        2
    );
}

/// A webhook that takes everything.
struct Listener(Receiver);

impl Listener {
    async fn of(chat: &ModelChat) -> Self {
        let receiver = Receiver::start(|_, _| (204, String::new())).await;
        chat.scratch
            .parlor(&["webhook", "add", &receiver.url])
            .await
            .well();
        Self(receiver)
    }

    /// Waits for an event of this type that has `value` in `field`, and returns its `data`.
    async fn told(&self, kind: &str, field: &str, value: &Value) -> Value {
        let find = || {
            let bodies = self.0.received().into_iter();
            let mut events =
                bodies.map(|request| serde_json::from_str::<Value>(&request.body).unwrap());
            events.find(|event| event["type"] == kind && event["data"][field] == *value)
        };
        until(kind, || async { find().is_some() }).await;
        find().unwrap()["data"].take()
    }
}

async fn is_told_of_changes(setting: Setting) {
    let chat = start(setting).await;
    let listener = Listener::of(&chat).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    for kind in KINDS {
        let told = async |event: &str, field: &str, value: &Value| {
            listener
                .told(&format!("{kind}.{event}"), field, value)
                .await
        };
        let talk = OwnTalk::begin(&chat.api, &ann, kind, "tony-stark", json!({})).await;
        let talk_id = format!("{kind}_id");
        let answer = talk.say("Is it copper?").await;
        let said = told("line", "id", &answer["id"]).await;
        assert_eq!(said[&talk_id], talk.made["id"]);
        assert_eq!(said["content"], answer["content"]);

        let line = format!("/messages/{}", text(&answer["id"]));
        talk.ask(Method::PATCH, &line, json!({ "content": "It is tin." }))
            .await
            .expect(200);
        let changed = told("line_changed", "id", &answer["id"]).await;
        assert_eq!(changed["content"], "It is tin.");
        assert_eq!(changed["revision"], 1);

        talk.ask(Method::DELETE, &line, Value::Null)
            .await
            .expect(204);
        let deleted = told("line_deleted", "id", &answer["id"]).await;
        assert_eq!(deleted["order"], 2);
        assert_eq!(deleted.get("content"), None);

        talk.ask(Method::DELETE, "", Value::Null).await.expect(204);
        let gone = told("deleted", &talk_id, &talk.made["id"]).await;
        assert_eq!(gone["world"], talk.made["world"]);
    }
}

#[tokio::test]
async fn a_webhook_receives_new_changed_and_deleted_lines_in_every_talk() {
    is_told_of_changes(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_webhook_receives_new_changed_and_deleted_lines_on_postgresql() {
    is_told_of_changes(Setting::Shared).await;
}

#[tokio::test]
async fn a_line_of_a_room_names_only_its_witnesses() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let listener = Listener::of(&chat).await;
    let [ann, bob] = [Guest::up(api, "Ann").await, Guest::up(api, "Bob").await];
    let id_of = async |who: &Guest| who.0.get(api, "/me").await.expect(200)["id"].take();
    let [anns_id, bobs_id] = [id_of(&ann).await, id_of(&bob).await];
    let room = ann.make(api, json!({ "characters": ["tony-stark"] })).await;
    bob.accept(api, &room).await.expect(200);
    let _anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;

    let aloud = ask(&mut bobs, json!({ "content": "Tony, good evening." })).await;
    let aloud = listener.told("room.line", "id", &aloud["id"]).await;
    assert_eq!(aloud["heard_by"], json!([anns_id, bobs_id]));
    assert_eq!(aloud["account_id"], Value::Null);

    let whisper =
        json!({ "content": "It is for her birthday.", "to": ["tony-stark"], "whisper": true });
    ask(&mut bobs, whisper.clone()).await;
    let told = listener
        .told("room.line", "content", &whisper["content"])
        .await;
    assert_eq!(told["heard_by"], json!([bobs_id]));
    assert_eq!(told["account_id"], bobs_id);

    bob.ask(api, Method::DELETE, "/me", Value::Null)
        .await
        .expect(204);
    listener.told("room.line_deleted", "id", &told["id"]).await;
}
