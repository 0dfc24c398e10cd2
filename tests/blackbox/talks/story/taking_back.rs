//! Nothing leaves a story unnoticed.

use super::{KINDS, Screen, add_card, path_of, start};
use crate::talks::personas::persona;
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::Setting;
use reqwest::Method;
use serde_json::{Value, json};

/// Says a line to which the model gives this answer. It answers later lines without naming anything.
async fn exchange(screen: &Screen<'_>, line: &str, answer: &'static str) -> Value {
    screen.chat.provider.reply_with(move |_| answer.to_owned());
    let said = screen.say(line).await;
    screen.chat.provider.reply_with(|_| "I see.".to_owned());
    said
}

async fn with_tony<'a>(chat: &'a ModelChat, who: &'a Guest, kind: &'static str) -> Screen<'a> {
    Screen::begin(chat, who, kind, &["tony-stark"], json!({})).await
}

#[tokio::test]
async fn an_edit_withholds_only_an_answer_that_repeats_what_the_line_introduced() {
    const ANSWER: &str = "Room four. Fenwick left Brennock in the blizzard.";
    let chat = start(Setting::Embedded, "").await;
    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        add_card(
            &chat,
            &ann,
            &format!("Maud {kind}"),
            "The innkeeper of Brennock.",
        )
        .await;
        let note = json!({ "note": "A blizzard rages.", "story": false });
        let screen = Screen::begin(&chat, &ann, kind, &[&format!("maud-{kind}")], note).await;
        let said = exchange(
            &screen,
            "A rooom, for Fenwick, in Brennock, in this blizzard.",
            ANSWER,
        )
        .await;

        screen
            .change_line(&said["line"], json!({ "content": "A room, for Fenwick." }))
            .await;
        assert!(screen.prompt_for("Well?").await.contains(ANSWER));

        screen
            .change_line(&said["line"], json!({ "content": "A room." }))
            .await;
        assert_eq!(screen.lines().await[1]["withheld"], "taken_back");
        assert!(!screen.prompt_for("And?").await.contains("Fenwick"));

        let restored = screen
            .change_line(&said["answer"], json!({ "restore": true }))
            .await;
        assert_eq!(restored["withheld"], Value::Null);
        assert!(screen.prompt_for("So?").await.contains(ANSWER));

        screen
            .request(Method::DELETE, &path_of(&said["line"]), Value::Null, 204)
            .await;
        assert_eq!(screen.lines().await[1]["withheld"], "taken_back");
    }
}

#[tokio::test]
async fn in_a_story_of_ones_own_a_change_only_keeps_an_answer_from_being_recalled() {
    const ANSWER: &str = "Room four. Fenwick has left.";
    let chat = start(Setting::Embedded, "").await;
    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        let story =
            Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({ "story": true })).await;
        let said = exchange(&story, "A room, for Fenwick.", ANSWER).await;

        story
            .change_line(&said["line"], json!({ "content": "A room." }))
            .await;
        assert!(story.prompt_for("Well?").await.contains(ANSWER));
        story
            .request(Method::DELETE, &path_of(&said["line"]), Value::Null, 204)
            .await;
        assert_eq!(story.lines().await[1]["withheld"], Value::Null);
        assert!(story.prompt_for("And?").await.contains(ANSWER));

        let other = with_tony(&chat, &ann, kind).await;
        assert!(
            !other
                .prompt_for("Who has room four?")
                .await
                .contains("Fenwick")
        );
    }
}

#[tokio::test]
async fn deleting_a_talk_changes_what_is_recalled_but_not_the_history_of_another() {
    let chat = start(Setting::Embedded, "").await;
    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        let first = with_tony(&chat, &ann, kind).await;
        exchange(&first, "My sister is Ottilie.", "Good.").await;
        let second = with_tony(&chat, &ann, kind).await;
        exchange(&second, "Good morning.", "How is Ottilie?").await;
        first.request(Method::DELETE, "", Value::Null, 204).await;

        assert!(second.prompt_for("Fine.").await.contains("How is Ottilie?"));
        assert_eq!(second.lines().await[1]["withheld"], Value::Null);
        let third = with_tony(&chat, &ann, kind).await;
        assert!(
            !third
                .prompt_for("What do you know of me?")
                .await
                .contains("Ottilie")
        );
    }
}

#[tokio::test]
async fn a_line_that_was_removed_from_the_notebook_is_marked_and_can_be_restored() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let screen = with_tony(&chat, &ann, "sessions").await;
    let said = exchange(&screen, "My sister is Ottilie.", "Good.").await;

    let notebook = "/me/memories/tony-stark";
    let entry = text(&ann.0.get(&chat.api, notebook).await.expect(200)["entries"][0]["id"]);
    ann.ask(
        &chat.api,
        Method::DELETE,
        &format!("{notebook}/entries/{entry}"),
        Value::Null,
    )
    .await
    .expect(204);
    assert_eq!(screen.lines().await[0]["withheld"], "removed");

    screen
        .change_line(&said["line"], json!({ "restore": true }))
        .await;
    assert!(screen.prompt_for("Who is she?").await.contains("Ottilie"));
}

#[tokio::test]
async fn a_persona_is_taken_back_from_other_peoples_prompts() {
    let chat = start(Setting::Embedded, "").await;
    let api = &chat.api;
    for way in ["edit", "persona", "account", "command"] {
        let ann = Guest::up(api, &format!("Ann{way}")).await;
        let bob = Guest::up(api, &format!("Bob{way}")).await;
        let vex = persona(api, &ann, "Vex", "A smuggler. I have lupus.").await;
        let bobs = with_tony(&chat, &bob, "rooms").await;
        let room = bobs
            .invite(&ann)
            .await
            .change(json!({ "persona": vex }))
            .await;
        let socket = ann.sit(api, &room, "").await;
        exchange(&bobs, "Tony, who is that?", "That is Vex.").await;
        exchange(&bobs, "Tony, tell me more.", "She has lupus.").await;
        drop(socket);

        let path = format!("/me/personas/{vex}");
        match way {
            "edit" => ann
                .ask(
                    api,
                    Method::PATCH,
                    &path,
                    json!({ "description": "A smuggler." }),
                )
                .await
                .expect(200),
            "persona" => ann
                .ask(api, Method::DELETE, &path, Value::Null)
                .await
                .expect(204),
            "command" => chat
                .scratch
                .parlor(&["account", "remove", &ann.0.username, "--yes"])
                .await
                .well()
                .into(),
            _ => ann
                .ask(api, Method::DELETE, "/me", Value::Null)
                .await
                .expect(204),
        };

        assert_eq!(bobs.lines().await[3]["withheld"], "taken_back", "{way}");
        for screen in [&bobs, &with_tony(&chat, &bob, "sessions").await] {
            let prompt = screen.prompt_for("Tony, what do you know of her?").await;
            assert!(
                prompt.contains("That is Vex.") && !prompt.contains("lupus"),
                "{way}: {prompt}"
            );
        }
    }
}
