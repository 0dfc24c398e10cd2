//! A webhook is notified of lines, moods and endings, whatever fails.

use crate::with_model::{ModelChat, python, text};
use parlor_blackbox::{Receiver, Setting, Signed, Socket, until};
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
        "what failed came again with its id"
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
async fn a_webhook_is_told_everything_after_failures_and_a_crash() {
    is_told(Setting::Embedded).await;
}

#[tokio::test]
async fn so_it_is_by_roles_on_postgresql() {
    is_told(Setting::Split).await;
}
