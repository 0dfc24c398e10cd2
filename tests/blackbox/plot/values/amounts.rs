//! A shop that counts, and whose words agree with its books.

use super::super::{Backend, Detective, TONY, id_in, start_with};
use super::call;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, Socket};
use parlor_fake_provider::{Fault, RecordedRequest};
use parlor_model::generation::client::ToolCall;
use reqwest::Method;
use serde_json::{Value, json};

const TRADER: &str = r#"
[values]
credits = { start = 60, min = 0 }
ore = { start = 4, min = 0 }
has_key = { start = false }

[[actions]]
name = "buy_ore"
description = "Buy crates of ore, at five credits each."
parameters = { required = ["count"], properties = { count = { type = "integer", minimum = 1, maximum = 9 } } }
change = { credits = { argument = "count", times = 5 }, ore = { argument = "count", times = -1 } }

[[actions]]
name = "sell_key"
description = "Sell the key."
change = { credits = -60, has_key = true }

[[actions]]
name = "open_door"
description = "Open the door."
only_if = { values = { has_key = true } }
"#;

async fn trader() -> (ModelChat, Backend, Detective, String) {
    let chat = start_with(Setting::Embedded, |world| world + TRADER).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let talk = ann.talk(&[TONY]).await;
    (chat, game, ann, talk)
}

fn buying(count: i64) -> ToolCall {
    ToolCall {
        arguments: json!({"count": count}).to_string(),
        ..call("buy_ore")
    }
}

fn is_corrected(asked: &RecordedRequest) -> bool {
    asked.body.to_string().contains("Not done")
}

#[tokio::test]
async fn the_corrected_amount_is_booked_and_only_the_corrected_words_are_streamed() {
    let (chat, game, ann, talk) = trader().await;
    chat.provider
        .call_with(|asked| vec![buying(if is_corrected(asked) { 4 } else { 5 })]);
    chat.provider.reply_with(|asked| match is_corrected(asked) {
        true => "Four crates, twenty credits.".to_owned(),
        false => "Five crates, it is.".to_owned(),
    });

    let address = format!("rooms/{}?stream=1&token={}", id_in(&talk), ann.token);
    let mut socket = Socket::connect(&chat.api.base, &address).await;
    socket
        .send(json!({"content": "Take all my ore."}).to_string())
        .await
        .unwrap();
    assert_eq!(
        socket.until("delta").await["content"],
        "Four crates, twenty credits."
    );
    let answer = socket.until("ai_response").await;
    assert_eq!(answer["content"], "Four crates, twenty credits.");
    assert_eq!(answer["refused"], Value::Null);
    assert_eq!(
        game.values_of("ann").await,
        json!({"credits": 80, "ore": 0, "has_key": false})
    );

    let line = format!("{talk}/messages/{}", text(&answer["id"]));
    ann.send(Method::DELETE, &line, Value::Null)
        .await
        .expect(204);
    assert_eq!(game.values_of("ann").await["ore"], 4);
}

#[tokio::test]
async fn a_corrected_amount_replaces_the_one_that_was_accepted() {
    let (chat, game, ann, talk) = trader().await;
    chat.provider.call_with(|asked| match is_corrected(asked) {
        true => vec![buying(2)],
        false => vec![buying(1), call("open_door")],
    });

    let answer = ann.say(&talk, "Buy some, and open up.").await;
    assert_eq!(answer["actions"].as_array().unwrap().len(), 1);
    assert_eq!(game.values_of("ann").await["ore"], 2);
}

#[tokio::test]
async fn a_model_that_repeats_a_call_says_its_line_again() {
    let (chat, game, ann, talk) = trader().await;
    chat.provider
        .call_with(|asked| vec![buying(1); if is_corrected(asked) { 0 } else { 4 }]);
    chat.provider.reply_with(
        |asked| match asked.body.to_string().contains("credits +5, ore -1") {
            true => "One crate, five credits.".to_owned(),
            false => "Four crates, twenty credits.".to_owned(),
        },
    );

    assert_eq!(
        ann.say(&talk, "Take four.").await["content"],
        "One crate, five credits."
    );
    assert_eq!(game.values_of("ann").await["credits"], 65);
}

#[tokio::test]
async fn a_model_without_tools_says_its_line_again_after_a_refused_action() {
    let (chat, game, ann, talk) = trader().await;
    let error = json!({"error": {"message": "gpt-test does not support tools"}});
    chat.provider.fail_next([Some(Fault::Says(400, error))]);
    chat.provider.reply_with(|asked| {
        match (
            &asked.schema,
            asked.user.contains("you do only this: nothing"),
        ) {
            (Some(_), _) => r#"{"actions": [{"name": "buy_ore", "arguments": {"count": 9}}]}"#,
            (None, true) => "You have only four.",
            (None, false) => "Nine crates, it is.",
        }
        .to_owned()
    });

    let answer = ann.say(&talk, "Take nine.").await;
    assert_eq!(answer["content"], "You have only four.");
    assert_eq!(answer["refused"], Value::Null);
    assert_eq!(game.values_of("ann").await["ore"], 4);
}

#[tokio::test]
async fn an_honest_refusal_is_not_marked() {
    let (chat, game, ann, talk) = trader().await;
    chat.provider
        .call_with(|asked| Vec::from_iter((!is_corrected(asked)).then(|| buying(5))));
    chat.provider.reply_with(|asked| match is_corrected(asked) {
        true => "You have only four.".to_owned(),
        false => "Five crates, it is.".to_owned(),
    });

    let answer = ann.say(&talk, "Take five.").await;
    assert_eq!(answer["content"], "You have only four.");
    assert_eq!(answer["refused"], Value::Null);
    assert_eq!(game.values_of("ann").await["ore"], 4);
}

#[tokio::test]
async fn a_line_that_insists_on_a_refused_action_is_marked_until_it_is_replaced() {
    let (chat, game, ann, talk) = trader().await;
    chat.provider.call_with(|_| vec![buying(-3)]);
    let answer = ann.say(&talk, "Take minus three.").await;
    assert_eq!(
        (&answer["refused"], &answer["actions"]),
        (&json!(true), &Value::Null)
    );
    assert_eq!(game.values_of("ann").await["credits"], 60);

    chat.provider.call_with(|_| Vec::new());
    let line = format!("{talk}/messages/{}", text(&answer["id"]));
    let again = ann.post(&format!("{line}/regenerate"), json!({})).await;
    assert_eq!(again.expect(200)["answer"]["refused"], Value::Null);
    let first = ann.send(Method::PATCH, &line, json!({"version": 0})).await;
    assert_eq!(first.expect(200)["refused"], true);
}

#[tokio::test]
async fn a_purchase_stays_once_an_action_without_a_change_has_needed_it() {
    let (chat, game, ann, talk) = trader().await;
    chat.provider.call_with(|_| vec![call("sell_key")]);
    let purchase = format!(
        "{talk}/messages/{}",
        text(&ann.say(&talk, "The key.").await["id"])
    );
    chat.provider.call_with(|_| vec![call("open_door")]);
    ann.say(&talk, "Open up.").await;

    let refusal = ann
        .send(Method::DELETE, &purchase, Value::Null)
        .await
        .expect(409);
    assert!(text(&refusal["detail"]).contains("open_door"), "{refusal}");
    ann.post(&format!("{purchase}/regenerate"), json!({}))
        .await
        .expect(409);
    assert_eq!(game.values_of("ann").await["credits"], 0);
}
