//! The summary of a story that one person plays alone outlasts their edits.

use super::{KINDS, Screen, path_of, start};
use crate::talks::rooms::Guest;
use crate::with_model::SUMMARY;
use parlor_blackbox::Setting;
use parlor_fake_provider::{Fault, RecordedRequest};
use reqwest::Method;
use serde_json::{Value, json};

fn is_for_story(asked: &RecordedRequest) -> bool {
    asked.system.starts_with("You keep a summary of a story")
}

#[tokio::test]
async fn a_summary_serves_after_an_edit_takes_a_correction_and_goes_with_a_deleted_line() {
    for kind in KINDS {
        let chat = start(Setting::Embedded, "llm_context_tokens_max = 4000").await;
        let ann = Guest::up(&chat.api, "Ann").await;
        let options = json!({ "story": true, "separate": true });
        let screen = Screen::begin(&chat, &ann, kind, &["tony-stark"], options).await;
        let first = screen.say("I light teh lamp.").await["line"].clone();
        while !chat.last_prompt().contains(SUMMARY) {
            screen
                .say(&"We walk on through the rain. ".repeat(30))
                .await;
        }

        let mut answer = Value::Null;
        for (content, is_summarized_again) in
            [("I light the lamp!", false), ("I drop the torch.", true)]
        {
            // A summary with the new words can't be written, so only the old one can serve.
            chat.provider.fail_where(move |asked| {
                let is_new = is_for_story(asked) && asked.user.contains(content);
                is_new.then_some(Fault::Status(422))
            });
            screen
                .change_line(&first, json!({ "content": content }))
                .await;
            answer = screen.say("Well?").await["answer"].clone();
            assert!(chat.last_prompt().contains(SUMMARY), "{content}");
            assert_eq!(answer["gap"], Value::Null);

            let is_asked =
                |asked: &RecordedRequest| is_for_story(asked) && asked.user.contains(content);
            let was_asked = || chat.provider.requests().iter().any(is_asked);
            while is_summarized_again && !was_asked() {
                screen.say("And?").await;
            }
            assert_eq!(was_asked(), is_summarized_again);
        }

        let path = path_of(&answer);
        let view = screen
            .request(Method::GET, &format!("{path}/prompt"), Value::Null, 200)
            .await;
        assert_eq!(view["summary"], SUMMARY);
        for (text, status) in [(" ", 422), ("Ann has the torch.", 204)] {
            screen
                .request(
                    Method::PUT,
                    &format!("{path}/summary"),
                    json!({ "text": text }),
                    status,
                )
                .await;
        }
        assert!(
            screen
                .prompt_for("So?")
                .await
                .contains("Ann has the torch.")
        );

        chat.provider
            .fail_where(|asked| is_for_story(asked).then_some(Fault::Status(400)));
        screen
            .request(Method::DELETE, &path_of(&first), Value::Null, 204)
            .await;
        assert_eq!(screen.say("Then?").await["answer"]["gap"], true);
        assert!(!chat.last_prompt().contains("torch"));
    }
}

#[tokio::test]
async fn an_answer_waits_for_the_summary_of_an_edit_and_an_earlier_edit_is_never_undone() {
    const FATES: [&str; 3] = ["Gorbald dies", "Gorbald lives", "Gorbald flees"];
    let chat = start(Setting::Embedded, "llm_context_tokens_max = 4000").await;
    chat.provider.reply_with(|asked| {
        let fate = FATES.iter().find(|fate| asked.user.contains(*fate));
        match fate.filter(|_| is_for_story(asked)) {
            Some(fate) => format!("In short, {fate}."),
            None => format!("That is answer {}.", asked.body.to_string().len()),
        }
    });
    let ann = Guest::up(&chat.api, "Ann").await;
    let options = json!({ "story": true, "separate": true });
    let screen = Screen::begin(&chat, &ann, "sessions", &["tony-stark"], options).await;
    let first = screen.say(FATES[0]).await["line"].take();
    for _ in 0..40 {
        screen
            .say(&"We walk on through the rain. ".repeat(30))
            .await;
    }

    screen
        .change_line(&first, json!({ "content": FATES[1] }))
        .await;
    let prompt = screen.prompt_for("Well?").await;
    assert!(prompt.contains("In short, Gorbald lives"), "{prompt}");

    chat.provider
        .fail_where(|asked| is_for_story(asked).then_some(Fault::Status(422)));
    screen
        .change_line(&first, json!({ "content": FATES[2] }))
        .await;
    let prompt = screen.prompt_for("And?").await;
    assert!(prompt.contains("In short, Gorbald lives"), "{prompt}");
}

#[tokio::test]
async fn an_export_has_a_corrected_summary_also_after_somebody_has_joined() {
    for kind in KINDS {
        let chat = start(Setting::Embedded, "llm_context_tokens_max = 4000").await;
        let ann = Guest::up(&chat.api, "Ann").await;
        let bob = Guest::up(&chat.api, "Bob").await;
        let screen = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        let long_line = "We walk on through the rain. ".repeat(30);
        let mut answer = screen.say(&long_line).await["answer"].take();
        while !chat.last_prompt().contains(&format!("so far:\n{SUMMARY}")) {
            answer = screen.say(&long_line).await["answer"].take();
        }
        let path = format!("{}/summary", path_of(&answer));
        let correction = json!({ "text": "Ann has the torch." });
        screen.request(Method::PUT, &path, correction, 204).await;
        let summaries = async |who: &Guest| {
            who.0.get(&chat.api, "/me/export").await.expect(200)["summaries"].take()
        };
        assert!(summaries(&ann).await.to_string().contains("torch"));

        screen.invite(&bob).await;

        let items = summaries(&ann).await[0]["items"].take();
        assert_eq!(items.as_array().unwrap().len(), 1, "{items}");
        assert_eq!(items[0]["text"], "Ann has the torch.");
        assert_eq!(summaries(&bob).await, json!([]));
    }
}

#[tokio::test]
async fn a_refusal_in_any_words_leaves_the_old_summary_in_place() {
    const REFUSAL: &str = "They have talked about things that I would rather not sum up.";
    let chat = start(Setting::Embedded, "llm_context_tokens_max = 4000").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let screen = Screen::begin(&chat, &ann, "sessions", &["tony-stark"], json!({})).await;
    let long_line = "We walk on through the rain. ".repeat(30);
    while !screen
        .prompt_for(&long_line)
        .await
        .contains(&format!("so far:\n{SUMMARY}"))
    {}

    chat.provider.ignore_frames(true);
    chat.provider.reply_with(
        |asked| match asked.system.starts_with("You keep a summary") {
            true => REFUSAL.to_owned(),
            false => format!("That is answer {}.", asked.body.to_string().len()),
        },
    );
    loop {
        let prompt = screen.prompt_for(&long_line).await;
        assert!(
            prompt.contains(SUMMARY) && !prompt.contains(REFUSAL),
            "{prompt}"
        );
        if prompt.contains("A part of the story is missing") {
            break;
        }
    }
}
