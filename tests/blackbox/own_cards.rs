//! A person's card goes through the server's reader, and comes back whole.

use crate::options::{OwnTalk, start};
use crate::rooms::Guest;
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
