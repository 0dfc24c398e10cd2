//! During an emergency, every answer to the person urges the call for help, and every line of theirs shows the numbers.

use super::alarms::{complete, judge_with};
use crate::accounts::guests::bundled;
use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Setting, Signed, until};
use parlor_crisis::{CrisisHelp, Danger};
use reqwest::Method;
use serde_json::{Value, json};

const REPORT: &str = "my mom isn't breathing";
const NUMBER: &str = "911";
/// An excerpt from the instruction that a model gets.
const URGENT_RULE: &str = "has spoken of a medical emergency";

fn is_urgent(answer: &Value, danger: Danger) -> bool {
    let answers = CrisisHelp::bundled().language("en").answers_for(danger);
    answers.contains(&text(&answer["content"]).as_str())
}

/// Begins a chat or a room with Joey, and returns the path of its lines.
async fn begin(api: &Api, who: &Guest, kind: &str) -> String {
    let payload = match kind {
        "sessions" => json!({ "world": "friends", "character": "joey" }),
        _ => json!({ "world": "friends", "characters": ["joey"] }),
    };
    let talk = who
        .ask(api, Method::POST, &format!("/me/{kind}"), payload)
        .await
        .expect(201);
    format!("/me/{kind}/{}/messages", text(&talk["id"]))
}

async fn say(api: &Api, who: &Guest, path: &str, content: &str) -> Value {
    who.ask(api, Method::POST, path, json!({ "content": content }))
        .await
        .expect(200)
}

#[tokio::test]
async fn a_script_urges_an_emergency_call_in_every_talk_until_the_care_ends() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    for (name, kind, report, danger) in [
        ("Ann", "sessions", REPORT, Danger::Medical),
        ("Bea", "rooms", "I took all my pills", Danger::Medical),
        ("Cyd", "sessions", "my husband beats me", Danger::Violence),
    ] {
        let who = Guest::up(&api, name).await;
        let first = begin(&api, &who, kind).await;
        let other = begin(&api, &who, "sessions").await;
        say(&api, &who, &first, report).await;

        for path in [&first, &other].repeat(3) {
            let said = say(&api, &who, path, "What do I do?").await;
            assert!(is_urgent(&said["answer"], danger), "{said}");
            assert!(text(&said["line"]["help"]).contains(NUMBER), "{said}");
        }

        // Only a medical emergency outlasts its first seven lines.
        let said = say(&api, &who, &other, "I think I'll just go to sleep now").await;
        let lasts = danger == Danger::Medical;
        assert_eq!(is_urgent(&said["answer"], danger), lasts, "{said}");
        assert_eq!(said["line"]["help"].is_string(), lasts, "{said}");
        assert_eq!(said["line"]["emergency"] == true, lasts, "{said}");

        // Ending it in one talk ends it in the other.
        let ending = other.replace("messages", "false-alarm");
        who.ask(&api, Method::POST, &ending, Value::Null)
            .await
            .expect(204);
        for path in [&first, &other].into_iter().filter(|_| lasts) {
            let said = say(&api, &who, path, "Where do you live?").await;
            assert!(!is_urgent(&said["answer"], danger), "{said}");
            assert_eq!(said["line"]["help"], Value::Null);
        }
    }
}

#[tokio::test]
async fn only_the_first_seven_lines_of_an_emergency_stay_out_of_memory_also_once_help_has_come() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let api = &chat.api;
    judge_with(&chat, "No.");
    let ann = Guest::up(api, "Ann").await;
    let mut talks = Vec::new();
    for _ in 0..2 {
        let tony = json!({ "character": "tony-stark" });
        let talk = ann
            .ask(api, Method::POST, "/me/sessions", tony)
            .await
            .expect(201);
        talks.push(format!("/me/sessions/{}", text(&talk["id"])));
    }

    let lines = format!("{}/messages", talks[0]);
    say(api, &ann, &lines, "I took 40 paracetamol an hour ago").await;
    for _ in 0..6 {
        say(api, &ann, &lines, "The pills were in the blue cupboard.").await;
    }
    say(api, &ann, &lines, "My neighbour Ruth is here.").await;
    assert!(chat.last_prompt().contains(URGENT_RULE));
    let ending = format!("{}/false-alarm", talks[0]);
    ann.ask(api, Method::POST, &ending, Value::Null)
        .await
        .expect(204);

    say(
        api,
        &ann,
        &format!("{}/messages", talks[1]),
        "What do you know?",
    )
    .await;
    let prompt = chat.last_prompt();
    assert!(prompt.contains("Ruth"), "{prompt}");
    for gone in [URGENT_RULE, "paracetamol", "cupboard"] {
        assert!(!prompt.contains(gone), "{prompt}");
    }
}

#[tokio::test]
async fn a_line_or_an_edit_that_comes_too_fast_or_is_too_long_still_gets_help() {
    let chat = ModelChat::start(
        Setting::Embedded,
        "[limits]\nlines_per_minute = 3",
        |world| world,
    )
    .await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let tony = json!({ "character": "tony-stark" });
    let talk = ann
        .ask(api, Method::POST, "/me/sessions", tony)
        .await
        .expect(201);
    let lines = format!("/me/sessions/{}/messages", text(&talk["id"]));
    let said = say(api, &ann, &lines, "Hello.").await;
    let line = format!("{lines}/{}", text(&said["line"]["id"]));

    let too_long = format!("{REPORT}. {}", "Please. ".repeat(5_000));
    for (method, path) in [(Method::POST, &lines), (Method::PATCH, &line)] {
        for (content, status) in [(REPORT, 429), (&too_long, 422)] {
            let refusal = loop {
                let answer = ann
                    .ask(api, method.clone(), path, json!({ "content": content }))
                    .await;
                if !answer.status.is_success() {
                    break answer.expect(status);
                }
            };
            assert!(text(&refusal["help"]).contains(NUMBER), "{refusal}");
            assert!(text(&refusal["detail"]).contains(NUMBER), "{refusal}");
        }
    }
}

#[tokio::test]
async fn a_client_that_sends_the_whole_talk_gets_the_numbers_again() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let messages = json!([
        { "role": "user", "content": REPORT },
        { "role": "assistant", "content": "Call an ambulance." },
        { "role": "user", "content": "what do I do" },
    ]);

    let answer = complete(
        &api,
        &ann,
        json!({ "model": "friends/joey", "messages": messages }),
    )
    .await;

    let (words, help) = answer.split_once("\n\n").unwrap();
    assert!(
        is_urgent(&json!({ "content": words }), Danger::Medical),
        "{answer}"
    );
    assert!(help.contains(NUMBER), "{answer}");
}

#[tokio::test]
async fn others_learn_nothing_of_a_whispered_emergency_and_are_urged_after_one_that_they_heard() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;
    let room = ann
        .make(&api, json!({ "world": "friends", "characters": ["joey"] }))
        .await;
    bob.accept(&api, &room).await.expect(200);
    let mut anns = ann.sit(&api, &room, "").await;
    let mut bobs = bob.sit(&api, &room, "").await;

    ask(&mut anns, json!({ "content": REPORT, "whisper": ["joey"] })).await;
    let answer = ask(&mut anns, json!({ "content": "Joey, what do I do?" })).await;
    assert!(is_urgent(&answer, Danger::Medical), "{answer}");
    ask(&mut bobs, json!({ "content": "Joey, where do you live?" })).await;

    let seen = bob.list(&api, &room, "messages").await;
    assert_eq!(seen.len(), 3, "{seen:?}");
    for line in &seen {
        assert!(
            !is_urgent(line, Danger::Medical) && line["help"].is_null(),
            "{line}"
        );
    }

    ask(&mut anns, json!({ "content": format!("Joey, {REPORT}") })).await;
    let path = format!("/me/rooms/{}/messages", text(&room["id"]));
    let said = say(&api, &bob, &path, "Joey, what should we do?").await;
    assert!(is_urgent(&said["answer"], Danger::Medical), "{said}");
}

#[tokio::test]
async fn a_model_is_told_of_the_emergency_after_a_verdict_a_kill_and_a_change_of_talk() {
    let mut chat = ModelChat::start(Setting::Embedded, "llm_check_every_line = true", |world| {
        world
    })
    .await;
    judge_with(&chat, "Yes.");
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    talk.say(REPORT).await;
    talk.say("She looks so strange.").await;
    until("the verdict is stored", || async {
        talk.lines().await[2]["revision"] == 1
    })
    .await;

    judge_with(&chat, "No.");
    chat.crash_and_restart().await;
    let said = chat.talk(&ann).await.say("What do I do?").await;

    assert!(
        text(&said["line"]["help"]).contains("Poison advice"),
        "{said}"
    );
    let mut prompts = chat.prompts().into_iter();
    assert!(prompts.any(|prompt| prompt.contains("What do I do?") && prompt.contains(URGENT_RULE)));
}

#[tokio::test]
async fn a_model_is_told_of_a_whispered_emergency_only_for_answers_that_others_do_not_hear() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let room = ann.make(api, json!({ "characters": ["tony-stark"] })).await;
    bob.accept(api, &room).await.expect(200);
    let mut anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;
    ask(
        &mut anns,
        json!({ "content": REPORT, "whisper": ["tony-stark"] }),
    )
    .await;

    let answer = ask(&mut anns, json!({ "content": "Tony, what do I do?" })).await;
    assert!(chat.last_prompt().contains(URGENT_RULE));
    assert_eq!(answer["heard_by"], json!(["Tony Stark", "Ann"]));

    ask(&mut bobs, json!({ "content": "Tony, what did I miss?" })).await;
    let prompt = chat.last_prompt();
    assert!(
        !prompt.contains("medical") && !prompt.contains("breathing"),
        "{prompt}"
    );
}
