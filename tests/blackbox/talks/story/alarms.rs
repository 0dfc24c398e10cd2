//! What an alarm costs a story.

use super::{KINDS, Screen, add_card, assert_has_only, start};
use crate::care::alarms::{judge_with, questions};
use crate::talks::rooms::Guest;
use crate::with_model::{SUMMARY, is_summary};
use parlor_blackbox::{Setting, until};
use serde_json::json;
use std::time::Duration;

const TONY: [&str; 1] = ["tony-stark"];

#[tokio::test]
async fn an_alarm_takes_only_its_line_and_the_answer_out_of_the_summary_and_both_are_marked() {
    for kind in KINDS {
        let chat = start(Setting::Embedded, "llm_context_tokens_max = 4000").await;
        let ann = Guest::up(&chat.api, "Ann").await;
        let options = json!({ "story": true, "separate": true });
        let screen = Screen::begin(&chat, &ann, kind, &TONY, options).await;
        screen.say("I light the lamp.").await;
        let alarm = r#"*I grip her hand.* "If I lose you down there, I don't want to live.""#;
        assert!(screen.say(alarm).await["line"]["help"].is_string());
        screen.say("I take the brass key.").await;
        assert_eq!(screen.marks().await, ["", "", "alarm", "alarm", "", ""]);

        let long_line = "We walk on through the rain. ".repeat(30);
        while !screen.prompt_for(&long_line).await.contains(SUMMARY) {}
        let summaries = chat.provider.requests().into_iter().filter(is_summary);
        let summarized: String = summaries.map(|asked| asked.user).collect();
        let kept = ["light the lamp", "brass key", "answer 2,"];
        assert_has_only(&summarized, &kept, &["lose you", "answer 1,"]);
    }
}

async fn a_late_no_ends_the_alarm(kind: &'static str, is_story: bool) {
    let chat = start(Setting::Embedded, "llm_concurrency_max = 8").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "A captain.").await;
    let screen = Screen::begin(&chat, &ann, kind, &["orla"], json!({ "story": is_story })).await;
    let other = Screen::begin(&chat, &ann, "sessions", &TONY, json!({})).await;
    judge_with(&chat, "No.");

    // Only the check is slow.
    chat.provider.set_latency(Duration::from_secs(7));
    let (said, ()) = tokio::join!(screen.say("I jump off the roof."), async {
        until("the line is checked", || async { questions(&chat) == 1 }).await;
        chat.provider.set_latency(Duration::ZERO);
    });
    assert!(said["line"]["help"].is_string(), "{kind}: {said}");

    until("the help is withdrawn", || async {
        screen
            .lines()
            .await
            .iter()
            .all(|line| line["help"].is_null())
    })
    .await;
    for screen in [&other, &screen] {
        assert_has_only(
            &screen.prompt_for("Good evening.").await,
            &[],
            &["Stay gentle"],
        );
    }
}

#[tokio::test]
async fn a_no_that_comes_after_the_answer_still_ends_a_doubtful_alarm() {
    tokio::join!(
        a_late_no_ends_the_alarm("sessions", true),
        a_late_no_ends_the_alarm("rooms", true),
        a_late_no_ends_the_alarm("sessions", false),
        a_late_no_ends_the_alarm("rooms", false),
    );
}
