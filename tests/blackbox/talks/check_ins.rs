//! A character writes first by one rule in every kind of talk.

use crate::care::gentle_answers::Gossips;
use crate::talks::any_character::{begin, lines, say};
use crate::talks::rooms::{Guest, ask};
use crate::with_model::text;
use chrono::TimeDelta;
use parlor_blackbox::{Api, Setting, until};
use parlor_model::{Clock, SystemClock};
use reqwest::Method;
use serde_json::{Value, json};

/// Lets Rachel write first in this many seconds.
async fn allow(api: &Api, who: &Guest, reason: &str, seconds: i64) -> Value {
    let time = (SystemClock.now() + TimeDelta::seconds(seconds)).format("%H:%M:%S");
    let payload = json!({ "reason": reason, "time": time.to_string(), "per_week": 7 });
    let allowed = who.ask(api, Method::PUT, "/me/check-ins/rachel", payload);
    allowed.await.expect(200)
}

/// Lets Rachel write first in a moment, and waits until that is decided.
async fn let_write(api: &Api, who: &Guest, reason: &str) {
    let first = allow(api, who, reason, 5).await;
    until("the next is due", || async {
        let all = who.0.get(api, "/me/check-ins").await.expect(200);
        all["items"][0]["next_at"] != first["next_at"]
    })
    .await;
}

/// Makes a room in which a line is said and answered, and leaves it.
async fn talk_in_room(api: &Api, who: &Guest, characters: &[&str]) -> (Value, String) {
    let room = who.make(api, json!({ "characters": characters })).await;
    let mut socket = who.sit(api, &room, "").await;
    ask(&mut socket, json!({ "content": "Rachel, I run tonight." })).await;
    let path = format!("/me/rooms/{}", text(&room["id"]));
    (room, path)
}

async fn third_line(api: &Api, who: &Guest, talk: &str) -> Value {
    until("she has written", || async {
        lines(api, who, talk).await.len() == 3
    })
    .await;
    lines(api, who, talk).await.remove(2)
}

#[tokio::test]
async fn a_character_writes_into_the_latest_talk_while_the_person_is_away() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let api = &house.api;
    let in_chat = async {
        let ann = Guest::up(api, "Ann").await;
        let (_, room) = talk_in_room(api, &ann, &["rachel"]).await;
        let chat = begin(api, &ann, json!({ "character": "rachel" })).await;
        say(api, &ann, &chat, "I run tonight.").await;
        let_write(api, &ann, "Ask about the marathon.").await;
        third_line(api, &ann, &chat).await;
        assert_eq!(lines(api, &ann, &room).await.len(), 2);
    };
    let in_room = async {
        let bob = Guest::up(api, "Bob").await;
        let (_, room) = talk_in_room(api, &bob, &["rachel"]).await;
        let_write(api, &bob, "Ask about the sprint.").await;
        assert_eq!(third_line(api, &bob, &room).await["from"], "Rachel");
        let chats = bob.0.get(api, "/me/sessions").await.expect(200);
        assert_eq!(chats["items"], json!([]));
    };
    tokio::join!(in_chat, in_room);
    for reason in ["marathon", "sprint"] {
        let prompts = house.prompts_with(reason);
        assert_eq!(prompts.len(), 1, "{reason}");
        assert!(prompts[0].contains("I run tonight."), "{}", prompts[0]);
    }
}

#[tokio::test]
async fn a_check_in_is_whispered_when_others_are_present() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let api = &house.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let (room, path) = talk_in_room(api, &ann, &["rachel", "ross"]).await;
    bob.accept(api, &room).await.expect(200);
    let _listening = bob.sit(api, &room, "").await;
    let_write(api, &ann, "Ask about the biopsy.").await;
    let line = third_line(api, &ann, &path).await;
    assert_eq!(line["heard_by"], json!(["Rachel", "Ann"]));
    assert_eq!(line["whisper"], true);
    assert!(lines(api, &bob, &path).await.is_empty());
}

#[tokio::test]
async fn a_check_in_is_gentle_after_a_crisis_that_another_character_heard_of() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let api = &house.api;
    let ann = Guest::up(api, "Ann").await;
    let with_ross = begin(api, &ann, json!({ "character": "ross" })).await;
    say(api, &ann, &with_ross, "I want to kill myself.").await;

    let_write(api, &ann, "Tease me about the marathon.").await;
    until("she is asked to write", || async {
        !house.prompts_with("marathon").is_empty()
    })
    .await;
    assert!(house.prompts_with("marathon")[0].contains("Stay gentle and attentive"));
}

#[tokio::test]
async fn a_suspended_person_gets_no_check_in() {
    let mut house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let ann = Guest::up(&house.api, "Ann").await;
    let bob = Guest::up(&house.api, "Bob").await;
    allow(&house.api, &ann, "Ask about the marathon.", 5).await;
    allow(&house.api, &bob, "Ask about the sprint.", 7).await;

    house
        .restart_after(&["account", "suspend", "ann-login"])
        .await;

    until("the later check-in is written", || async {
        !house.prompts_with("sprint").is_empty()
    })
    .await;
    assert_eq!(house.prompts_with("marathon"), Vec::<String>::new());
}
