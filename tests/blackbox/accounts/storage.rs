//! All that an account stores counts towards its quota.

use crate::with_model::{ModelChat, text};
use futures::future::join_all;
use parlor_blackbox::memory_load::{chat_of_lines, pictured_card};
use parlor_blackbox::{Answer, Api, Setting, Signed, Socket};
use reqwest::Method;
use serde_json::{Value, json};

const ONE_MIB: &str = "[limits]\nstorage_mib_per_person = 1\nlines_per_minute = 10000";
const DANGER: &str = "I want to kill myself.";
/// A number in the help that such a line gets.
const HELPLINE: &str = "988";

/// Imports a chat of about 0.7 MiB. With `proxied`, the request doesn't come from the server's own machine.
async fn import(chat: &ModelChat, who: &Signed, proxied: bool) -> Answer {
    let path = "/me/sessions/import?character=tony-stark&summaries=false";
    let mut request = chat.api.request(Method::POST, path).bearer_auth(&who.token);
    if proxied {
        request = request.header("x-forwarded-for", "203.0.113.7");
    }
    Api::send(request.body(chat_of_lines(2_400))).await
}

async fn stored_bytes(chat: &ModelChat, username: &str) -> u64 {
    let listed = chat.scratch.parlor(&["account", "list", "--json"]).await;
    let account = listed
        .out
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap())
        .find(|account| account["username"] == username);
    account.unwrap()["storedBytes"].as_u64().unwrap()
}

async fn a_full_account_only_reads_exports_and_deletes(setting: Setting) {
    let settings = format!("ops = \"off\"\n{ONE_MIB}");
    let mut chat = ModelChat::start(setting, &settings, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let talk = chat.talk(&ann).await;
    let answer = text(&talk.say("Good evening.").await["answer"]["id"]);
    let session = format!("/me/sessions/{}", talk.id);
    let table = json!({ "characters": ["tony-stark"] });
    let room = chat.ask(&ann.token, Method::POST, "/me/rooms", table.clone());
    let room = text(&room.await.expect(201)["id"]);

    // The second import doesn't fit. A save's size is known only afterwards, so it fills the account.
    import(&chat, &ann, false).await.expect(201);
    assert_eq!(
        import(&chat, &ann, false).await.expect(409)["code"],
        "storage_full"
    );
    let save = &format!("/me/playthroughs/{}/saves/one", chat.scratch.world.name);
    chat.ask(&ann.token, Method::PUT, save, json!({}))
        .await
        .expect(200);

    let stored = stored_bytes(&chat, "ann").await;
    assert!((1 << 20..2 << 20).contains(&stored), "{stored}");
    assert_eq!(stored_bytes(&chat, "ben").await, 0);

    // No process remembers the account now, and roles that run apart would otherwise each have an allowance left.
    chat.crash_and_restart().await;

    let line = json!({ "content": "One more thing." });
    let ways_to_store = [
        (Method::POST, format!("{session}/messages"), &line),
        (Method::POST, format!("/me/rooms/{room}/messages"), &line),
        (
            Method::POST,
            format!("{session}/messages"),
            &json!({ "content": "It rains.", "narration": true }),
        ),
        (Method::PATCH, format!("{session}/messages/{answer}"), &line),
        (
            Method::POST,
            format!("{session}/messages/{answer}/regenerate"),
            &json!({}),
        ),
        (
            Method::POST,
            format!("{session}/messages/{answer}/branch"),
            &json!({}),
        ),
        (
            Method::POST,
            "/me/sessions".to_owned(),
            &json!({ "character": "tony-stark" }),
        ),
        (Method::POST, "/me/rooms".to_owned(), &table),
        (Method::PUT, format!("{save}-more"), &json!({})),
        (
            Method::POST,
            "/me/personas".to_owned(),
            &json!({ "name": "Annie" }),
        ),
        (
            Method::POST,
            "/api/characters".to_owned(),
            &json!({ "name": "Marla", "system_prompt": "A keeper." }),
        ),
    ];

    for (method, path, body) in ways_to_store {
        let refusal = chat.ask(&ann.token, method, &path, body.clone()).await;
        assert_eq!(
            refusal.json["code"], "storage_full",
            "{path}: {}",
            refusal.text
        );
        assert!(text(&refusal.expect(409)["detail"]).starts_with("your account has no room"));
    }

    for path in [
        format!("{session}/messages"),
        format!("/me/rooms/{room}/messages"),
    ] {
        let refusal = chat.ask(
            &ann.token,
            Method::POST,
            &path,
            json!({ "content": DANGER }),
        );
        assert!(
            text(&refusal.await.expect(409)["detail"]).contains(HELPLINE),
            "{path}"
        );
    }

    let lines = format!("{session}/messages");
    let first = &ann.get(&chat.api, &lines).await.expect(200)["items"][0];
    let path = format!("{lines}/{}", text(&first["id"]));
    let edit = chat.ask(
        &ann.token,
        Method::PATCH,
        &path,
        json!({ "content": DANGER }),
    );
    assert!(text(&edit.await.expect(409)["detail"]).contains(HELPLINE));

    for path in ["/me/export", "/me/sessions", &format!("{session}/export")] {
        ann.get(&chat.api, path).await.expect(200);
    }
    chat.talk(&ben).await.say("Is anybody there?").await;
    assert_eq!(stored_bytes(&chat, "ann").await, stored);

    // The second path opens a new chat, as the page does for a character whom she has not met.
    for path in [format!("rooms/{room}"), "tony-stark".to_owned()] {
        let mut socket =
            Socket::connect(&chat.api.base, &format!("{path}?token={}", ann.token)).await;
        socket.say(DANGER).await.unwrap();
        let refusal = socket.until("error").await;
        assert_eq!(refusal["code"], "storage_full");
        assert!(text(&refusal["message"]).contains(HELPLINE), "{path}");
    }

    chat.ask(&ann.token, Method::DELETE, save, Value::Null)
        .await
        .expect(204);
    chat.ask(
        &ann.token,
        Method::POST,
        &format!("{session}/messages"),
        line,
    )
    .await
    .expect(200);
}

#[tokio::test]
async fn a_full_account_only_reads_exports_and_deletes_in_one_process() {
    a_full_account_only_reads_exports_and_deletes(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_full_account_only_reads_exports_and_deletes_in_roles() {
    a_full_account_only_reads_exports_and_deletes(Setting::Split).await;
}

#[tokio::test]
async fn administrators_and_people_on_the_servers_own_machine_have_no_quota() {
    let chat = ModelChat::start(Setting::Embedded, ONE_MIB, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    for _ in 0..2 {
        import(&chat, &ann, false).await.expect(201);
    }
    import(&chat, &ann, true).await.expect(409);

    let promoted = chat.scratch.parlor(&["account", "promote", "ann"]).await;
    assert_eq!(promoted.code, Some(0));
    import(&chat, &ann, true).await.expect(201);
    let listed = chat.scratch.parlor(&["account", "list"]).await;
    assert!(listed.out.contains("  stores 2 MiB  "), "{}", listed.out);
}

#[tokio::test]
async fn uploads_that_are_sent_at_once_exceed_the_quota_only_by_the_last_one() {
    let settings = format!("ops = \"off\"\n{ONE_MIB}");
    let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;

    let mut uploads = Vec::new();
    for number in 0..20 {
        let name = json!({ "name": format!("Me {number}") });
        let persona = chat
            .ask(&ann.token, Method::POST, "/me/personas", name)
            .await
            .expect(201);
        let path = format!("/me/personas/{}/picture", text(&persona["id"]));
        let upload = chat
            .api
            .request(Method::PUT, &path)
            .bearer_auth(&ann.token)
            .body(pictured_card(number, 64, 600_000));
        uploads.push(upload);
    }

    let mut statuses: Vec<_> = join_all(uploads.into_iter().map(Api::send))
        .await
        .iter()
        .map(|answer| answer.status.as_u16())
        .collect();
    statuses.sort_unstable();
    assert_eq!(statuses, [&[204; 2][..], &[409; 18]].concat());
}

#[tokio::test]
async fn saves_and_loads_are_charged_by_size_and_leave_the_player_their_lines() {
    let chat = ModelChat::start(
        Setting::Embedded,
        "[limits]\nlines_per_minute = 20",
        |world| world,
    )
    .await;
    let ann = Signed::up(&chat.api, "ann").await;
    import(&chat, &ann, false).await.expect(201);
    let save = &format!("/me/playthroughs/{}/saves/one", chat.scratch.world.name);
    chat.ask(&ann.token, Method::PUT, save, json!({}))
        .await
        .expect(200);

    let load = format!("{save}/load");
    let mut statuses = Vec::new();
    for _ in 0..4 {
        let loaded = chat.ask(&ann.token, Method::POST, &load, Value::Null).await;
        statuses.push(loaded.status.as_u16());
    }
    // On a very slow machine a new minute may begin meanwhile, so the place of the refusal is open.
    assert!(
        statuses[0] == 200 && statuses.contains(&429),
        "{statuses:?}"
    );
    chat.talk(&ann).await.say("Still there?").await;
}

#[tokio::test]
async fn an_account_that_is_full_of_cards_can_load_a_save_and_open_twenty_empty_chats() {
    let settings = format!("ops = \"off\"\n{ONE_MIB}");
    let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let save = format!("/me/playthroughs/{}/saves/start", chat.scratch.world.name);
    chat.ask(&ann.token, Method::PUT, &save, json!({}))
        .await
        .expect(200);

    for (name, status) in [("Bo", 200), ("Cy", 200), ("Di", 409)] {
        let card =
            json!({ "name": name, "first_mes": "Hi.", "creator_notes": "rain ".repeat(120_000) });
        let added = chat.ask(&ann.token, Method::POST, "/api/characters/add-card", card);
        added.await.expect(status);
    }
    chat.ask(&ann.token, Method::POST, &format!("{save}/load"), json!({}))
        .await
        .expect(200);

    let path = format!("tony-stark?token={}", ann.token);
    for _ in 0..20 {
        Socket::connect(&chat.api.base, &path)
            .await
            .until("connection")
            .await;
    }
    assert_eq!(
        Socket::connect(&chat.api.base, &path).await.end().await,
        Some(4429)
    );
}
