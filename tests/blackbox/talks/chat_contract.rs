//! What programs see of a chat: frames, responses, webhooks, messages on the broker and the views of the store.
//!
//! The snapshots are the released wire format. A change to them breaks somebody's program.

use crate::talks::rooms::{Guest, send};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Plain, Receiver, Setting, Socket, until};
use regex::{Captures, Regex};
use reqwest::Method;
use serde_json::{Value, json};
use sqlx::{Connection, PgConnection};

const SECRET: &str = "I owe a zloty.";

/// One value on each line. Ids are numbered as they appear, so that it shows which of them are the same.
fn without_chance(chat: &ModelChat, values: &[Value]) -> String {
    let all: String = values.iter().map(|value| format!("{value}\n")).collect();
    let all = all.replace(&chat.scratch.world.name, "WORLD");

    let times = Regex::new(r"\d{4}-\d\d-\d\dT[\d:.]+(Z|\+00:00)").unwrap();
    let all = times.replace_all(&all, "TIME$1");

    let mut seen = Vec::new();
    let ids = Regex::new("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}").unwrap();
    ids.replace_all(&all, |id: &Captures<'_>| {
        if !seen.contains(&id[0].to_owned()) {
            seen.push(id[0].to_owned());
        }
        format!("ID{}", seen.iter().position(|one| *one == id[0]).unwrap())
    })
    .into_owned()
}

/// The frames up to one of this type. How a text is cut into pieces depends on timing, so the pieces are joined.
async fn frames_until(socket: &mut Socket, last: &str) -> Vec<Value> {
    let mut frames: Vec<Value> = Vec::new();

    loop {
        let frame = socket.next().await.unwrap();
        let is_last = frame["type"] == last;
        match frames.last_mut() {
            Some(piece)
                if piece["type"] == frame["type"] && text(&frame["type"]).ends_with("delta") =>
            {
                piece["content"] = json!(text(&piece["content"]) + &text(&frame["content"]));
            }
            _ => frames.push(frame),
        }

        if is_last {
            return frames;
        }
    }
}

async fn exchange(socket: &mut Socket, frame: Value, last: &str) -> Vec<Value> {
    send(socket, frame).await;
    frames_until(socket, last).await
}

async fn connect(chat: &ModelChat, ann: &Guest, query: &str) -> Socket {
    let path = format!("tony-stark?token={}{query}", ann.0.token);
    Socket::connect(&chat.api.base, &path).await
}

/// Makes a table of a chat, and has a whisper answered there.
async fn whisper_at_a_table(chat: &ModelChat, ann: &Guest, id: &str) {
    let path = format!("/me/sessions/{id}/invite");
    let invited = ann.ask(&chat.api, Method::POST, &path, json!({})).await;
    let table: Value = serde_json::from_str(&invited.text).unwrap();

    let bob = Guest::up(&chat.api, "Bob").await;
    bob.accept(&chat.api, &table).await.expect(200);

    let mut bobs = bob.sit(&chat.api, &table, "").await;
    let whisper = json!({ "content": SECRET, "whisper": ["tony-stark"] });
    exchange(&mut bobs, whisper, "ai_response").await;
}

#[tokio::test]
async fn a_chats_socket_sends_the_released_frames_and_closes_on_an_invitation() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;

    let mut plain = connect(&chat, &ann, "").await;
    let mut frames = frames_until(&mut plain, "connection").await;
    frames.extend(exchange(&mut plain, json!({ "content": "Hello." }), "ai_response").await);
    frames.extend(exchange(&mut plain, json!({ "content": 7 }), "error").await);
    drop(plain);

    let id = text(&frames[0]["session_id"]);
    let first = frames.iter().find(|frame| frame["type"] == "echo").unwrap();
    let query = format!(
        "&session={id}&after={}&stream=1&frames=2",
        text(&first["id"])
    );
    let mut socket = connect(&chat, &ann, &query).await;
    frames.extend(frames_until(&mut socket, "ai_response").await);
    frames.extend(exchange(&mut socket, json!({ "content": "And?" }), "ai_response").await);

    let line = frames.last().unwrap()["id"].clone();
    for (command, last) in [
        (json!({ "type": "regenerate", "line": line }), "changed"),
        (
            json!({ "type": "choose", "line": line, "version": 0 }),
            "changed",
        ),
        (
            json!({ "type": "choose", "line": line, "version": 9 }),
            "error",
        ),
        (json!({ "type": "continue", "line": line }), "changed"),
        (json!({ "type": "branch", "line": line }), "branched"),
        (json!({ "content": "" }), "ai_response"),
        (json!({ "type": "delete", "line": line }), "changed"),
        (json!({ "type": "leave" }), "error"),
    ] {
        frames.extend(exchange(&mut socket, command, last).await);
    }
    insta::assert_snapshot!(without_chance(&chat, &frames));

    whisper_at_a_table(&chat, &ann, &id).await;
    assert_eq!(socket.next().await, Err(Some(4410)));
}

#[tokio::test]
async fn the_routes_of_a_chat_give_the_released_responses() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let talk = chat.talk(&ann.0).await;
    let said = talk.say("Hello.").await;
    let answer = format!("/messages/{}", text(&said["answer"]["id"]));

    let mut responses = vec![said];
    for (method, path, body) in [
        (Method::POST, format!("{answer}/regenerate"), json!({})),
        (Method::PATCH, answer.clone(), json!({ "content": "Hi." })),
        (Method::POST, format!("{answer}/branch"), json!({})),
        (Method::PATCH, String::new(), json!({ "title": "Ours" })),
        (
            Method::POST,
            "/messages".into(),
            json!({ "content": "It rains.", "narration": true }),
        ),
        (Method::GET, "/messages".into(), Value::Null),
        (Method::DELETE, String::new(), Value::Null),
        (Method::GET, "/messages".into(), Value::Null),
    ] {
        let response = talk.ask(method, &path, body).await;
        let body: Value = serde_json::from_str(&response.text).unwrap_or_default();
        responses.push(json!([response.status.as_u16(), body]));
    }
    responses.push(ann.0.get(&chat.api, "/me/sessions").await.expect(200));

    insta::assert_snapshot!(without_chance(&chat, &responses));
}

#[tokio::test]
async fn session_webhooks_have_the_released_format_and_no_line_of_a_table() {
    let receiver = Receiver::start(|_, _| (204, String::new())).await;
    let chat = ModelChat::plain(Setting::Embedded).await;
    let added = chat
        .scratch
        .parlor(&["webhook", "add", &receiver.url])
        .await;
    let _ = added.well();

    let ann = Guest::up(&chat.api, "Ann").await;
    let mut socket = connect(&chat, &ann, "").await;
    let id = text(&socket.until("connection").await["session_id"]);
    exchange(&mut socket, json!({ "content": "Hello." }), "ai_response").await;
    drop(socket);

    let events = |prefix: &str| {
        let bodies = receiver.received().into_iter().map(|request| request.body);
        let mut events: Vec<Value> = bodies
            .map(|body| serde_json::from_str(&body).unwrap())
            .collect();
        events.retain(|event| text(&event["type"]).starts_with(prefix));
        events.sort_by_key(|event| (text(&event["type"]), event["data"]["order"].as_u64()));
        events
    };
    until("the chat has ended", || async {
        events("session.").len() == 3
    })
    .await;

    whisper_at_a_table(&chat, &ann, &id).await;
    until("the table is told of", || async {
        events("room.line").len() >= 2
    })
    .await;
    insta::assert_snapshot!(without_chance(&chat, &events("session.")));
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_chats_queues_and_views_have_the_released_format_and_no_line_of_a_table() {
    let chat = ModelChat::plain(Setting::Split).await;
    let world = &chat.scratch.world;
    let broker = Plain::connect(chat.scratch.amqp()).await;
    let mut queues = Vec::new();
    for inbox in ["user", "ai"] {
        queues.push(broker.copy_of(&world.exchange, &world.queue(inbox)).await);
    }

    let ann = Guest::up(&chat.api, "Ann").await;
    let mut socket = connect(&chat, &ann, "").await;
    let id = text(&socket.until("connection").await["session_id"]);
    exchange(&mut socket, json!({ "content": "Hello." }), "ai_response").await;

    let mut seen = Vec::new();
    for queue in &queues {
        for mut mail in broker.drain(queue).await {
            // It is random.
            mail.headers.remove("traceparent").unwrap();
            seen.push(json!([
                mail.key,
                mail.content_type,
                mail.headers,
                mail.json
            ]));
        }
    }

    let url = chat.scratch.database_url();
    let mut store = PgConnection::connect(url).await.unwrap();
    let views = "SELECT to_jsonb(s) FROM chat_sessions s
        UNION ALL (SELECT to_jsonb(m) FROM chat_messages m ORDER BY created_at)";
    let rows = sqlx::query_scalar::<_, Value>(views).fetch_all(&mut store);
    seen.extend(rows.await.unwrap());
    insta::assert_snapshot!(without_chance(&chat, &seen));

    whisper_at_a_table(&chat, &ann, &id).await;
    for queue in &queues {
        let mails = broker.drain(queue).await;
        assert!(mails.is_empty(), "{mails:?}");
    }
    let rows = sqlx::query_scalar::<_, Value>(views).fetch_all(&mut store);
    assert_eq!(rows.await.unwrap(), Vec::<Value>::new());
}
