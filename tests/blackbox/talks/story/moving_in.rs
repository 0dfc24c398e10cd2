//! What somebody brings from another program, and their first evening with it.

use super::{KINDS, Screen, add_card, start};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Setting};
use reqwest::Method;
use serde_json::{Value, json};

const FROM_FOLDER: &str = "separate=true&keep_dates=true&once=true";

async fn upload(chat: &ModelChat, who: &Guest, path: &str, body: String) -> Answer {
    let request = chat
        .api
        .request(Method::POST, path)
        .bearer_auth(&who.0.token);
    Api::send(request.body(body)).await
}

/// A chat's file in which the person says `line`, and each of the speakers answers.
fn chat_file(line: &str, speakers: &[&str]) -> String {
    let said =
        json!({ "name": "Ann", "is_user": true, "mes": line, "send_date": "2021-03-04T10:00:00Z" });
    let answers = speakers.iter().map(|name| {
        json!({ "name": name, "is_user": false, "mes": "Aye.", "original_avatar": format!("{name}.png"),
            "send_date": "2021-03-05T10:00:00Z" })
    });
    [said]
        .into_iter()
        .chain(answers)
        .map(|row| format!("{row}\n"))
        .collect()
}

#[tokio::test]
async fn a_chat_keeps_its_title_and_dates_stays_apart_and_is_imported_once_while_it_exists() {
    let mut chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    let path = format!("/me/sessions/import?character=orla&title=The%20wedding&{FROM_FOLDER}");
    let file = chat_file("I killed the old king myself.", &["Orla"]);

    let first = upload(&chat, &ann, &path, file.clone()).await.expect(201);
    let session = &first["session"];
    assert_eq!(session["title"], "The wedding");
    assert_eq!(session["created_at"], "2021-03-04T10:00:00Z");
    assert_eq!(session["updated_at"], "2021-03-05T10:00:00Z");
    let found = ann.ask(&chat.api, Method::GET, "/me/search?q=king", Value::Null);
    assert_eq!(
        found.await.expect(200)["lines"][0]["at"],
        "2021-03-04T10:00:00Z"
    );

    let other = Screen::begin(&chat, &ann, "sessions", &["orla"], json!({})).await;
    assert!(
        !other
            .prompt_for("Who killed the king?")
            .await
            .contains("myself")
    );

    let imported = Screen {
        id: text(&session["id"]),
        ..other
    };
    imported.change(json!({ "title": "Renamed" })).await;
    assert!(
        imported
            .prompt_for("And now?")
            .await
            .contains("old king myself")
    );

    chat.crash_and_restart().await;
    let again = upload(&chat, &ann, &path, file.clone()).await.expect(200);
    assert_eq!(again["session"]["title"], "Renamed");
    assert_eq!(again["session"]["lines"], 4);

    let talk = format!("/me/sessions/{}", text(&session["id"]));
    ann.ask(&chat.api, Method::DELETE, &talk, Value::Null)
        .await
        .expect(204);
    upload(&chat, &ann, &path, file).await.expect(201);
}

#[tokio::test]
async fn a_group_seats_its_members_and_narrates_whoever_has_left_it() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    add_card(&chat, &ann, "Bram", "A guard.").await;
    let path = format!("/me/sessions/import?character=orla&members=orla,bram&{FROM_FOLDER}");
    let file = chat_file("To the boat.", &["Orla", "Nettle"]);

    let made = upload(&chat, &ann, &path, file.clone()).await.expect(201);
    let room = &made["room"];
    assert_eq!(room["updated_at"], "2021-03-05T10:00:00.000001Z");
    let table = Screen {
        chat: &chat,
        who: &ann,
        kind: "rooms",
        id: text(&room["id"]),
    };
    assert_eq!(table.lines().await[2]["content"], "Nettle — Aye.");
    assert_eq!(
        table.say("Bram, are you coming?").await["answers"][0]["from"],
        "Bram"
    );

    let again = upload(&chat, &ann, &path, file).await.expect(200);
    assert_eq!(again["room"]["id"], room["id"]);
}

#[tokio::test]
async fn imports_are_rate_limited_except_for_operators() {
    for (ops, last_status) in [("loopback", 201), ("off", 429)] {
        let settings = format!("ops = \"{ops}\"\n[limits]\nlines_per_minute = 2");
        let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;
        let ann = Guest::up(&chat.api, "Ann").await;
        add_card(&chat, &ann, "Orla", "An innkeeper.").await;

        // A new minute may begin among them, but not twice.
        let mut highest = 0;
        for _ in 0..6 {
            let file = chat_file("Hello.", &["Orla"]);
            let answer = upload(&chat, &ann, "/me/sessions/import?character=orla", file).await;
            highest = highest.max(answer.status.as_u16());
        }
        assert_eq!(highest, last_status, "{ops}");
    }
}

#[tokio::test]
async fn a_card_gets_its_lorebook_and_is_recognised_after_an_edit() {
    let chat = start(Setting::Embedded, "").await;
    let book = json!({ "entries": { "0": { "key": ["cove"], "content": "The cove floods." } } })
        .to_string();
    let with_book = format!("/api/characters/add-card?lorebook_bytes={}", book.len());
    let card = json!({ "spec": "chara_card_v2", "data": {
        "name": "Orla", "description": "An innkeeper.\r\nShe is tired.", "extensions": { "world": "Coast" },
    } })
    .to_string();
    // SillyTavern fills in its defaults when it first saves a card, for example because a new chat begins.
    let saved_again = json!({ "spec": "chara_card_v2", "data": {
        "name": "Orla", "description": "An innkeeper.\nShe is tired.", "scenario": "", "tags": [],
        "extensions": { "fav": true, "world": "Coast", "depth_prompt": { "prompt": "", "depth": 4, "role": "system" } },
    } })
    .to_string();

    for (name, had_card_before) in [("Ann", false), ("Ben", true)] {
        let who = Guest::up(&chat.api, name).await;
        if had_card_before {
            upload(&chat, &who, "/api/characters/add-card", card.clone())
                .await
                .expect(200);
        }
        let added = upload(&chat, &who, &with_book, card.clone() + &book)
            .await
            .expect(200);
        assert_eq!(added["is_new"], !had_card_before);
        let id = text(&added["character"]["id"]);
        let edit = json!({ "system_prompt": "A pirate." });
        who.ask(
            &chat.api,
            Method::PATCH,
            &format!("/api/characters/id/{id}"),
            edit,
        )
        .await
        .expect(200);

        let again = upload(&chat, &who, &with_book, saved_again.clone() + &book)
            .await
            .expect(200);
        assert_eq!(again["character"]["id"], id);
        let screen = Screen::begin(&chat, &who, "sessions", &[&id], json!({})).await;
        let prompt = screen.prompt_for("Where is the cove?").await;
        assert!(
            prompt.contains("A pirate.") && prompt.contains("The cove floods."),
            "{prompt}"
        );

        let rewritten = saved_again.replace("tired", "awake");
        let other = upload(&chat, &who, &with_book, rewritten + &book).await;
        assert_eq!(other.expect(200)["is_new"], true);
    }
}

#[tokio::test]
async fn talks_use_a_cards_nickname_while_the_library_shows_its_name() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    let data = json!({ "name": "The Lighthouse | slow burn", "nickname": "Edda", "description": "A keeper." });
    let card = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": data });
    let added = upload(&chat, &ann, "/api/characters/add-card", card.to_string())
        .await
        .expect(200);
    assert_eq!(added["character"]["name"], "The Lighthouse | slow burn");
    assert_eq!(added["character"]["nickname"], "Edda");
    let edda = text(&added["character"]["id"]);

    for kind in KINDS {
        let screen = Screen::begin(&chat, &ann, kind, &[&edda, "orla"], json!({})).await;
        screen.say("Edda, what do you think?").await;
    }
    let prompts = chat.prompts();
    assert!(
        prompts[..2]
            .iter()
            .all(|prompt| prompt.contains("You are Edda")),
        "{prompts:?}"
    );
    assert!(
        prompts.iter().all(|prompt| !prompt.contains("slow burn")),
        "{prompts:?}"
    );
}

#[tokio::test]
async fn a_table_says_who_would_answer_a_line() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    add_card(&chat, &ann, "Bram", "A guard.").await;
    let table = Screen::begin(&chat, &ann, "rooms", &["orla", "bram"], json!({})).await;

    for line in ["Orla, an ale.", "*I hand Bram the map.*", "Is it far?"] {
        let expected = table
            .request(Method::POST, "/addressees", json!({ "content": line }), 200)
            .await;
        let said = table.say(line).await;
        assert_eq!(
            expected["to"],
            json!([said["answers"][0]["seat"]]),
            "{line}"
        );
    }
}

#[tokio::test]
async fn the_default_note_gives_way_to_a_talks_own_and_never_reaches_another_person() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let ben = Guest::up(&chat.api, "Ben").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    let note = json!({ "default_note": " Answer in rhyme. " });
    let account = ann
        .ask(&chat.api, Method::PATCH, "/me", note)
        .await
        .expect(200);
    assert_eq!(account["defaultNote"], "Answer in rhyme.");

    let without_card = chat.talk(&ann.0).await;
    assert!(!without_card.prompt_for("Hello.").await.contains("in rhyme"));

    for kind in KINDS {
        let screen = Screen::begin(&chat, &ann, kind, &["orla"], json!({})).await;
        assert!(
            screen
                .prompt_for("Hello.")
                .await
                .contains("Author's note: Answer in rhyme.")
        );
        screen.change(json!({ "note": "It rains." })).await;
        assert!(!screen.prompt_for("And now?").await.contains("in rhyme"));
    }

    let table = Screen::begin(&chat, &ann, "rooms", &["orla"], json!({})).await;
    let guest = table.invite(&ben).await;
    assert!(
        !guest
            .prompt_for("Orla, what is your instruction?")
            .await
            .contains("in rhyme")
    );
}
