//! A person's card goes through the server's reader, and comes back whole.

use crate::talks::options::{KINDS, OwnTalk, start};
use crate::talks::rooms::Guest;
use crate::with_model::text;
use parlor_blackbox::Setting;
use reqwest::Method;
use serde_json::{Value, json};

#[tokio::test]
async fn a_card_keeps_all_its_parts_but_cannot_choose_who_sees_it() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let post = |path, body| ann.ask(api, Method::POST, path, body);
    let refusal = post("/api/characters/read-card", json!({})).await;
    assert_eq!(refusal.expect(400)["code"], "invalid_card");

    let own = json!({ "visibility": "public", "dialect": "costly" });
    let extensions = json!({ "depth_prompt": { "prompt": "She fears gulls." }, "parlor": own });
    let data = json!({ "name": "Orla", "personality": "dry", "tags": ["sea"], "odd": 1, "extensions": extensions });
    let mut card = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": data });
    let read = post("/api/characters/read-card", card.clone())
        .await
        .expect(200);
    assert_eq!(
        read["taken"],
        json!(["name", "personality", "author's note", "tag"])
    );
    let draft = json!({ "name": read["name"], "whole_card": read["whole_card"] });
    assert_eq!(
        post("/api/characters", draft).await.expect(201)["visibility"],
        "private"
    );

    let talk = OwnTalk::begin(api, &ann, "session", "orla", json!({})).await;
    talk.say("Hello.").await;
    assert!(chat.last_prompt().contains("She fears gulls."));
    let back = ann
        .ask(
            api,
            Method::GET,
            "/api/characters/id/orla/card",
            Value::Null,
        )
        .await;
    card["data"]["extensions"]["parlor"] = json!({ "likes": [] });
    assert_eq!(back.expect(200), card);
}

#[tokio::test]
async fn an_editor_gets_the_cards_own_text_and_changes_only_what_differs() {
    let chat = start(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let ask = |method, path, body| ann.ask(&chat.api, method, path, body);
    let orla = "/api/characters/id/orla";
    let download = async || ask(Method::GET, "/api/characters/id/orla/card", Value::Null).await;
    let data = json!({ "name": "Orla", "first_mes": "You're late, {{user}}.\r\n", "odd": [1.5] });
    let draft = json!({ "name": "Orla", "whole_card": { "spec": "chara_card_v3", "spec_version": "3.0", "data": data } });
    ask(Method::POST, "/api/characters", draft)
        .await
        .expect(201);
    let before = download().await.text;

    let text = ask(Method::GET, "/api/characters/id/orla/text", Value::Null).await;
    let mut text = text.expect(200);
    assert_eq!(text["greeting"], data["first_mes"]);
    let same = json!({ "name": "Orla", "visibility": "private", "text": text });
    ask(Method::PATCH, orla, same).await.expect(200);
    assert_eq!(download().await.text, before);

    let entry = json!({ "key": ["gull"], "content": "Gulls steal chips.", "sticky": 2, "vectorized": true });
    let book = ask(
        Method::POST,
        "/api/characters/read-lorebook",
        json!({ "entries": { "0": entry } }),
    );
    let book = book.await.expect(200);
    assert!(book["warnings"].to_string().contains("vectors"), "{book}");

    text["lore"] = book["entries"].clone();
    text["scenario"] = json!("{{char}} mends a net.");
    let renamed = ask(
        Method::PATCH,
        orla,
        json!({ "name": "Maeve", "text": text }),
    );
    assert_eq!(renamed.await.expect(200)["name"], "Maeve");

    let card = download().await.expect(200);
    assert_eq!(card["data"]["odd"], data["odd"]);
    assert_eq!(
        card["data"]["character_book"]["entries"][0]["extensions"]["sticky"],
        2
    );
    let talk = OwnTalk::begin(&chat.api, &ann, "session", "orla", json!({})).await;
    talk.say("Look, a gull.").await;
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains("Maeve mends a net.") && prompt.contains("Gulls steal chips."),
        "{prompt}"
    );
}

#[tokio::test]
async fn a_public_character_cannot_be_renamed_to_a_name_that_is_taken() {
    let chat = start(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    for (name, visibility) in [("Orla", "public"), ("Maeve", "public")] {
        let draft =
            json!({ "name": name, "system_prompt": "An innkeeper.", "visibility": visibility });
        ann.ask(&chat.api, Method::POST, "/api/characters", draft)
            .await
            .expect(201);
    }

    for (slug, name) in [
        ("orla", "Tony Stark"),
        ("orla", "Tоny Stark"),
        ("orla", "maeve"),
        ("maeve", "Orla"),
    ] {
        let path = format!("/api/characters/id/{slug}");
        let refusal = ann
            .ask(&chat.api, Method::PATCH, &path, json!({ "name": name }))
            .await;
        assert_eq!(
            refusal.expect(409)["code"],
            "name_taken",
            "{slug} as {name}"
        );
    }
}

#[tokio::test]
async fn a_greeting_has_the_time_and_the_dice_of_its_talk() {
    let chat = start(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let greeting = "It is {{isodate}} at {{isotime}}, number {{roll:1000000000}}.";
    let draft = json!({ "name": "Orla", "system_prompt": "An innkeeper.", "greeting": greeting });
    ann.ask(&chat.api, Method::POST, "/api/characters", draft)
        .await
        .expect(201);

    let mut rolls = Vec::new();
    for kind in KINDS {
        let talk = OwnTalk::begin(&chat.api, &ann, kind, "orla", json!({})).await;
        let began = text(&talk.made["created_at"]);
        let greeting = text(&talk.made["greeting"]);
        let (time, roll) = greeting.split_once(", number").unwrap();
        assert_eq!(
            time,
            format!("It is {} at {}", &began[..10], &began[11..16])
        );
        rolls.push(roll.to_owned());

        talk.say("Hello.").await;
        assert!(chat.last_prompt().contains(&greeting), "{kind}");
        assert_eq!(talk.listed().await["greeting"], greeting);
    }
    assert_ne!(rolls[0], rolls[1]);
}
