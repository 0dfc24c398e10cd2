//! A person's collection of cards: its quota, its namesakes, its search and its versions.

use crate::talks::options::{OwnTalk, start};
use crate::talks::rooms::Guest;
use crate::with_model::text;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use parlor_blackbox::{Answer, Api, Server, Setting, command};
use parlor_cards::plain_picture;
use reqwest::Method;
use serde_json::{Value, json};

const ADD: &str = "/api/characters/add-card";

/// Adds a card, and returns its character.
async fn add(api: &Api, owner: &Guest, card: Value) -> Value {
    owner.ask(api, Method::POST, ADD, card).await.expect(200)["character"].take()
}

async fn add_from_elsewhere(api: &Api, owner: &Guest, name: &str) -> Answer {
    let request = api
        .request(Method::POST, ADD)
        .bearer_auth(&owner.0.token)
        .header("via", "1.1 proxy");
    Api::send(request.json(&json!({ "name": name, "description": "A guest." }))).await
}

async fn labels(api: &Api, seeker: &Guest, query: &str) -> Vec<String> {
    let found = seeker
        .0
        .get(api, &format!("/api/characters/search?{query}"))
        .await
        .expect(200);
    found["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| text(&one["label"]))
        .collect()
}

#[tokio::test]
async fn only_cards_that_come_from_another_machine_count_against_the_quota() {
    let dir = tempfile::tempdir().unwrap();
    let mut parlor = command(dir.path());
    parlor
        .args([
            "up",
            "companions",
            "--quiet",
            "--listen=127.0.0.1:0",
            "--data-dir=.",
        ])
        .env("PARLOR_LIMITS__CHARACTERS_PER_PERSON", "1")
        .env("PARLOR_LIMITS__LINES_PER_MINUTE", "2");
    let mut server = Server::start("parlor up", parlor);
    let api = &server.ready().await.api().await;
    let ann = Guest::up(api, "Ann").await;
    for number in 0..5 {
        add(
            api,
            &ann,
            json!({ "name": "Orla", "description": format!("Number {number}.") }),
        )
        .await;
    }

    add_from_elsewhere(api, &ann, "Bo").await.expect(200);
    let refusal = add_from_elsewhere(api, &ann, "Cy").await.expect(409);
    assert!(
        text(&refusal["detail"]).contains("characters_per_person"),
        "{refusal}"
    );
    assert_eq!(labels(api, &ann, "own=true").await.len(), 6);
}

#[tokio::test]
async fn a_namesake_keeps_its_number_at_a_table_and_a_repeated_card_is_skipped() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    add(
        api,
        &ann,
        json!({ "name": "Orla", "description": "An innkeeper." }),
    )
    .await;
    let pilot = json!({ "name": "Orla", "description": "{{char}} is a pilot." });
    let second = add(api, &ann, pilot.clone()).await;

    let mut pilot = pilot;
    pilot["assets"] =
        json!([{ "type": "icon", "name": "main", "ext": "png", "uri": "ccdefault:" }]);
    let again = ann.ask(api, Method::POST, ADD, pilot).await.expect(200);
    assert_eq!(
        (&again["is_new"], &again["character"]["id"]),
        (&json!(false), &second["id"])
    );
    assert_eq!(
        labels(api, &ann, "q=orla&order=name").await,
        ["Orla", "Orla (2)"]
    );

    let slug = text(&second["slug"]).leak();
    let talk = OwnTalk::begin(api, &ann, "session", slug, json!({})).await;
    talk.say("Hello.").await;
    assert!(chat.last_prompt().contains("Orla is a pilot."));
    assert_eq!(talk.listed().await["character_label"], "Orla (2)");

    let third = add(
        api,
        &ann,
        json!({ "name": "Orla", "description": "A baker." }),
    )
    .await;
    let room = ann
        .make(api, json!({ "characters": [third["id"], second["id"]] }))
        .await;
    assert_eq!(room["title"], "Orla (3), Orla (2)");
}

#[tokio::test]
async fn a_search_ranks_names_first_and_hides_the_tags_and_texts_of_other_peoples_cards() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    for card in [
        json!({ "name": "Zoë Foxglove", "description": "Pointed\nears." }),
        json!({ "name": "Amy", "description": "Shy.", "tags": ["Foxes", "Redhead"] }),
        json!({ "name": "Bo", "description": "He keeps a FOX. Он лесник.", "tags": ["redhead"] }),
    ] {
        add(api, &ann, card).await;
    }

    for (query, expected) in [
        ("q=fox", &["Zoë Foxglove", "Amy", "Bo"][..]),
        ("q=fox&limit=1&cursor=1", &["Amy"]),
        ("q=zoe", &["Zoë Foxglove"]),
        ("q=ЛЕСНИК+redhead", &["Bo"]),
        ("q=nears", &[]),
        ("tags=REDHEAD", &["Bo", "Amy"]),
        ("tags=redhead,foxes", &["Amy"]),
    ] {
        assert_eq!(
            labels(api, &ann, &format!("own=true&{query}")).await,
            expected,
            "{query}"
        );
    }

    ann.ask(
        api,
        Method::PATCH,
        "/api/characters/id/bo",
        json!({ "visibility": "public" }),
    )
    .await
    .expect(200);
    let ben = Guest::up(api, "Ben").await;
    assert_eq!(labels(api, &ben, "q=fox").await, [""; 0]);
    let seen = ben.0.get(api, "/api/characters/search").await.text;
    assert!(seen.contains("\"Bo\""), "{seen}");
    for private in ["Amy", "redhead", "FOX"] {
        assert!(!seen.contains(private), "{private}: {seen}");
    }
}

#[tokio::test]
async fn a_stale_change_is_refused_and_restoring_a_version_keeps_the_present_visibility() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let orla = "/api/characters/id/orla";
    let draft = json!({ "name": "Orla", "system_prompt": "An innkeeper.", "visibility": "public", "picture": BASE64_STANDARD.encode(plain_picture()) });
    ann.ask(api, Method::POST, "/api/characters", draft)
        .await
        .expect(201);
    let first = ann
        .0
        .get(api, &format!("{orla}/editable"))
        .await
        .expect(200)["version"]
        .take();

    let change = json!({ "version": first, "system_prompt": "A pilot.", "visibility": "private", "picture": "" });
    assert_eq!(
        ann.ask(api, Method::PATCH, orla, change).await.expect(200)["picture"],
        Value::Null
    );
    let stale = ann
        .ask(
            api,
            Method::PATCH,
            orla,
            json!({ "version": first, "greeting": "Hello." }),
        )
        .await;
    assert_eq!(stale.expect(409)["code"], "changed_meanwhile");

    let back = ann
        .ask(api, Method::PATCH, orla, json!({ "restore": first }))
        .await
        .expect(200);
    assert_eq!(
        [&back["system_prompt"], &back["visibility"]],
        ["An innkeeper.", "private"]
    );
    assert_eq!(ann.0.get(api, &text(&back["thumbnail"])).await.status, 200);
}

#[tokio::test]
async fn a_lorebook_of_two_megabytes_is_saved_and_its_edited_options_take_effect() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let entries: Vec<_> = (0..2_000)
        .map(|number| json!({ "keys": [format!("key{number}")], "content": "word ".repeat(200) }))
        .collect();
    add(
        api,
        &ann,
        json!({ "name": "Orla", "description": "Dry.", "character_book": { "entries": entries } }),
    )
    .await;

    let mut edited = ann
        .0
        .get(api, "/api/characters/id/orla/text")
        .await
        .expect(200);
    let entry = &mut edited["lore"][0];
    entry["keys"] = json!(["/gulls?/"]);
    entry["content"] = json!("They steal chips.");
    entry["options"]["secondary_keys"] = json!(["pier"]);
    ann.ask(
        api,
        Method::PATCH,
        "/api/characters/id/orla",
        json!({ "text": edited }),
    )
    .await
    .expect(200);

    let talk = OwnTalk::begin(api, &ann, "session", "orla", json!({})).await;
    for (line, is_used) in [("Look, a gull.", false), ("A gull on the pier.", true)] {
        talk.say(line).await;
        assert_eq!(
            chat.last_prompt().contains("They steal chips."),
            is_used,
            "{line}"
        );
    }
}

#[tokio::test]
async fn a_guest_sees_only_the_face_of_a_private_character_and_only_at_their_table() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let ben = Guest::up(api, "Ben").await;
    let draft = json!({ "name": "Orla", "system_prompt": "An innkeeper.", "picture": BASE64_STANDARD.encode(plain_picture()) });
    let orla = ann
        .ask(api, Method::POST, "/api/characters", draft)
        .await
        .expect(201);
    let thumbnail = text(&orla["thumbnail"]);

    for (character, status) in [("tony-stark", 404), ("orla", 200)] {
        let room = ann.make(api, json!({ "characters": [character] })).await;
        ben.ask(
            api,
            Method::POST,
            "/me/rooms/join",
            json!({ "invite": room["invite"] }),
        )
        .await
        .expect(200);
        assert_eq!(
            ben.0.get(api, &thumbnail).await.status,
            status,
            "{character}"
        );
    }
    ben.0
        .get(api, &format!("/api/characters/id/{}", text(&orla["id"])))
        .await
        .expect(404);
}

#[tokio::test]
async fn a_card_that_was_downloaded_as_a_png_is_not_added_again() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let orla = add(
        api,
        &ann,
        json!({ "name": "Orla", "description": "A pilot." }),
    )
    .await;

    let path = format!("/api/characters/id/{}/card?format=png", text(&orla["id"]));
    let download = api
        .request(Method::GET, &path)
        .bearer_auth(&ann.0.token)
        .send()
        .await
        .unwrap();
    let upload = api
        .request(Method::POST, ADD)
        .bearer_auth(&ann.0.token)
        .body(download.bytes().await.unwrap());
    assert_eq!(Api::send(upload).await.expect(200)["is_new"], false);
}
