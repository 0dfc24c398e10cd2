//! Rules that hold for a chat and for a room.

use super::{KINDS, Screen, path_of, start};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

const KEEP: &str = "?keep_branches=true";

/// Returns the new character as the lists show it.
async fn add(chat: &ModelChat, owner: &Guest, fields: Value) -> Value {
    let card = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": fields });
    let added = owner
        .ask(&chat.api, Method::POST, "/api/characters/add-card", card)
        .await;
    added.expect(200)["character"].take()
}

#[tokio::test]
async fn only_a_table_of_several_prefers_the_group_greeting() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let card = json!({ "name": "Oda", "first_mes": "We are alone.", "group_only_greetings": ["Hello, all."] });
    let oda = add(&chat, &ann, card).await;
    assert_eq!(oda["greetings"].as_array().unwrap().len(), 1);
    assert_eq!(
        oda["group_greetings"],
        json!([{ "number": 1, "text": "Hello, all." }])
    );

    for (kind, characters, options, expected) in [
        ("sessions", &["oda"][..], json!({}), "We are alone."),
        ("rooms", &["oda"], json!({}), "We are alone."),
        ("rooms", &["oda", "tony-stark"], json!({}), "Hello, all."),
        (
            "rooms",
            &["oda", "tony-stark"],
            json!({ "greeting": 0 }),
            "We are alone.",
        ),
    ] {
        let screen = Screen::begin(&chat, &ann, kind, characters, options).await;
        let talk = screen.change(json!({ "title": "Evening" })).await;
        assert_eq!(talk["greeting"], expected, "{kind}: {characters:?}");
    }
}

#[tokio::test]
async fn a_deleted_character_leaves_its_seat_and_the_others_go_on() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let doran = add(
        &chat,
        &ann,
        json!({ "name": "Doran", "description": "A smith." }),
    )
    .await;
    let table = Screen::begin(&chat, &ann, "rooms", &["doran", "tony-stark"], json!({})).await;
    table.say("Doran, is the forge hot?").await;
    let mut lone_talks = Vec::new();
    for kind in KINDS {
        lone_talks.push(Screen::begin(&chat, &ann, kind, &["doran"], json!({})).await);
    }

    let card = format!("/api/characters/id/{}", text(&doran["id"]));
    ann.ask(&chat.api, Method::DELETE, &card, Value::Null)
        .await
        .expect(204);

    let room = table.request(Method::GET, "", Value::Null, 200).await;
    assert!(!room["members"].to_string().contains("Doran"), "{room}");
    let said = table.say("Is that so?").await;
    assert_eq!(said["answer"]["from"], "Tony Stark", "{said}");
    assert!(
        !chat
            .provider
            .requests()
            .pop()
            .unwrap()
            .system
            .contains("Doran")
    );
    assert_eq!(table.lines().await[1]["from"], "Doran");

    for talk in lone_talks {
        let path = format!("/me/{}/{}/messages", talk.kind, talk.id);
        let refused = ann
            .ask(
                &chat.api,
                Method::POST,
                &path,
                json!({ "content": "Hello?" }),
            )
            .await;
        assert!(
            refused.text.contains("character"),
            "{}: {}",
            talk.kind,
            refused.text
        );
        assert!(
            refused.status.is_client_error(),
            "{}: {}",
            talk.kind,
            refused.text
        );
    }
}

#[tokio::test]
async fn the_answer_to_a_line_is_stored_although_its_person_has_left_the_page() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    chat.provider.set_latency(Duration::from_millis(500));

    for kind in KINDS {
        let screen = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        let path = match kind {
            "rooms" => format!("rooms/{}?token={}", screen.id, ann.0.token),
            _ => format!("tony-stark?session={}&token={}", screen.id, ann.0.token),
        };
        let before = chat.provider.count();
        let mut socket = Socket::connect(&chat.api.base, &path).await;
        socket.say("Where is the key?").await.unwrap();
        socket.until("typing").await;
        drop(socket);

        until("the answer", async || screen.lines().await.len() == 2).await;
        assert_eq!(chat.provider.count() - before, 1, "{kind}");
    }
}

#[tokio::test]
async fn the_owner_edits_the_greeting_without_changing_the_card() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add(
        &chat,
        &ann,
        json!({ "name": "Oda", "first_mes": "You wear a red coat." }),
    )
    .await;

    for kind in KINDS {
        let screen = Screen::begin(&chat, &ann, kind, &["oda"], json!({ "separate": true })).await;
        assert!(
            screen.prompt_for("Hello.").await.contains("red coat"),
            "{kind}"
        );

        let talk = screen
            .change(json!({ "greeting": "{{user}} wears a grey cloak." }))
            .await;
        assert_eq!(talk["greeting"], "Ann wears a grey cloak.", "{kind}");
        let prompt = screen.prompt_for("What do I wear?").await;
        assert!(
            prompt.contains("Ann wears a grey cloak.") && !prompt.contains("red coat"),
            "{kind}: {prompt}"
        );
        let file = screen
            .request(Method::GET, "/export", Value::Null, 200)
            .await;
        assert_eq!(file["lines"][0]["content"], "Ann wears a grey cloak.");

        for unfit in [" ".to_owned(), "a\0".to_owned(), "a".repeat(33 << 10)] {
            let refused = screen
                .request(Method::PATCH, "", json!({ "greeting": unfit }), 422)
                .await;
            assert_eq!(refused["code"], "invalid_greeting", "{kind}");
        }
        let talk = screen.change(json!({ "greeting": 0 })).await;
        assert_eq!(talk["greeting"], "You wear a red coat.", "{kind}");
    }

    let ben = Guest::up(&chat.api, "Ben").await;
    let table = Screen::begin(&chat, &ann, "rooms", &["oda"], json!({})).await;
    let change = json!({ "greeting": "Ann is the queen." });
    let bens = table.invite(&ben).await;
    bens.request(Method::PATCH, "", change.clone(), 403).await;

    table.change(change).await;
    let branch = format!("{}/branch", path_of(&bens.say("Hello.").await["answer"]));
    let made = bens.request(Method::POST, &branch, json!({}), 201).await;
    assert_eq!(made["greeting"], Value::Null);
}

#[tokio::test]
async fn an_edited_greeting_is_in_a_guests_prompt_only_if_it_is_on_their_screen() {
    const SECRET: &str = "Tony knows of your affair.";
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let ben = Guest::up(&chat.api, "Ben").await;

    for (kind, shares_story, is_heard) in [
        ("sessions", false, false),
        ("sessions", true, true),
        ("rooms", false, false),
        ("rooms", true, true),
    ] {
        let options = json!({ "separate": true, "greeting": SECRET });
        let anns = Screen::begin(&chat, &ann, kind, &["tony-stark"], options).await;
        anns.say("Good evening.").await;
        let bens = Screen {
            kind: "rooms",
            ..anns.invite(&ben).await
        };
        if shares_story {
            let anns = Screen {
                kind: "rooms",
                ..anns
            };
            anns.change(json!({ "share_story": true })).await;
        }

        let case = format!("{kind}, shared: {shares_story}");
        let room = bens.request(Method::GET, "", Value::Null, 200).await;
        assert_eq!(room["greeting"] == SECRET, is_heard, "{case}");
        let prompt = bens.prompt_for("Tony, what do you know?").await;
        assert_eq!(prompt.contains(SECRET), is_heard, "{case}: {prompt}");
    }
}

#[tokio::test]
async fn ones_own_branch_serves_as_a_save_on_request_in_any_talk() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let ben = Guest::up(&chat.api, "Ben").await;

    for kind in KINDS {
        for (is_story, has_friend, query, is_kept) in [
            (true, false, KEEP, true),
            (true, false, "", false),
            (false, false, KEEP, true),
            (true, true, KEEP, true),
        ] {
            let case = format!("{kind}, story: {is_story}, friend: {has_friend}, query: {query:?}");
            let options = json!({ "story": is_story, "separate": true });
            let source = Screen::begin(&chat, &ann, kind, &["tony-stark"], options).await;
            let said = source.say("I take the left tunnel.").await;
            let made = source
                .request(
                    Method::POST,
                    &format!("{}/branch", path_of(&said["answer"])),
                    json!({}),
                    201,
                )
                .await;
            let branch = Screen {
                id: text(&made["id"]),
                ..source.clone()
            };
            let saved = branch.lines().await;
            if has_friend {
                source.invite(&ben).await;
            }

            let line = format!("{}{query}", path_of(&said["line"]));
            source
                .request(
                    Method::PATCH,
                    &line,
                    json!({ "content": "I take the right tunnel." }),
                    200,
                )
                .await;
            assert_eq!(branch.lines().await == saved, is_kept, "{case}");
            source
                .request(Method::DELETE, &line, Value::Null, 204)
                .await;
            assert_eq!(branch.lines().await == saved, is_kept, "{case}");

            assert_eq!(
                branch
                    .prompt_for("Where am I?")
                    .await
                    .contains("left tunnel"),
                is_kept,
                "{case}"
            );
            assert!(
                !source
                    .prompt_for("Where am I?")
                    .await
                    .contains("I take the"),
                "{case}"
            );
        }
    }
}

#[tokio::test]
async fn other_talks_recall_an_edited_line_while_a_save_keeps_the_old_words() {
    let chat = start(Setting::Embedded, "").await;

    for (kind, name) in KINDS.into_iter().zip(["Ann", "Ben"]) {
        let who = Guest::up(&chat.api, name).await;
        let begin = || Screen::begin(&chat, &who, kind, &["tony-stark"], json!({ "story": true }));
        let source = begin().await;
        let said = source.say("My boat is called the Heron.").await;
        let branch = format!("{}/branch", path_of(&said["answer"]));
        let made = source.request(Method::POST, &branch, json!({}), 201).await;
        let save = Screen {
            id: text(&made["id"]),
            ..source.clone()
        };

        let line = format!("{}{KEEP}", path_of(&said["line"]));
        let edit = json!({ "content": "My boat is called the Osprey." });
        source.request(Method::PATCH, &line, edit, 200).await;

        for (talk, known, unknown) in [
            (save, "Heron", "Osprey"),
            (begin().await, "Osprey", "Heron"),
        ] {
            let prompt = talk.prompt_for("What is my boat called?").await;
            assert!(
                prompt.contains(known) && !prompt.contains(unknown),
                "{kind}, {known}: {prompt}"
            );
        }
    }
}
