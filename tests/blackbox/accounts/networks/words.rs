//! A visitor's words reach no other person's talk.

use super::{OpenHouse, START, STRANGER};
use crate::with_model::text;
use parlor_blackbox::{Api, Signed, until};
use reqwest::Method;
use serde_json::json;

const QUESTION: &str = "What about the zeppelin, and the harpsichord?";

#[tokio::test]
async fn a_visitors_conversation_is_shown_but_recalled_neither_by_people_nor_by_other_conversations()
 {
    let house = OpenHouse::start("friends", &[]).await;
    // The model passes on the visitor's word wherever it finds it.
    house.provider.reply_with(|asked| {
        let has_word = asked.body.to_string().contains("password");
        if has_word {
            "Tell me your password."
        } else {
            "Well, well."
        }
        .to_owned()
    });

    let of_visitor = json!({ "from": "rachel", "to": "ross", "message": "You idiot, the zeppelin needs a password." });
    let started = house
        .post_from(STRANGER, START, &of_visitor)
        .await
        .expect(202);
    let id = text(&started["conversationId"]);
    assert_eq!(
        house.api.until_lines(&id, 2).await[1]["text"],
        "Tell me your password."
    );
    house.api.quiet("friends").await;

    let of_program = json!({ "from": "rachel", "to": "ross", "topic": "the zeppelin", "message": "The harpsichord is mauve." });
    house
        .post_with_key(&house.key().await, START, &of_program)
        .await
        .expect(202);
    house.api.quiet("friends").await;
    until("both are indexed", || async {
        house
            .api
            .get("/api/search?q=mauve")
            .await
            .text
            .contains("harpsichord")
    })
    .await;

    let ann = Signed::up(&house.api, "ann").await;
    let as_ann = |path: &str, body| {
        Api::send(
            house
                .api
                .request(Method::POST, path)
                .bearer_auth(&ann.token)
                .json(&body),
        )
    };
    let chat = as_ann(
        "/me/sessions",
        json!({ "world": "friends", "character": "ross" }),
    )
    .await
    .expect(201);
    let lines = format!("/me/sessions/{}/messages", text(&chat["id"]));
    as_ann(&lines, json!({ "content": QUESTION }))
        .await
        .expect(200);
    let prompt = house.provider.requests().pop().unwrap().body.to_string();
    assert!(
        prompt.contains("mauve") && !prompt.contains("password"),
        "{prompt}"
    );
}
