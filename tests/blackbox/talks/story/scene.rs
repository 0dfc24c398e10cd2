//! A prompt says who is there, who said what, and when.

use super::{KINDS, Screen, add_card, assert_in_order, start};
use crate::talks::personas::persona;
use crate::talks::rooms::Guest;
use parlor_blackbox::Setting;
use reqwest::Method;
use serde_json::json;

#[tokio::test]
async fn a_rooms_prompt_has_one_user_the_other_characters_and_the_lines_in_order() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let own = json!({ "parlor": { "about": "{{char}} is {{user}}'s wife." } });
    let isolde =
        json!({ "name": "Isolde", "description": "She sank the Petrel.", "extensions": own });
    ann.ask(&chat.api, Method::POST, "/api/characters/add-card", isolde)
        .await
        .expect(200);
    add_card(
        &chat,
        &ann,
        "Keeper",
        "He lets {{user}} in. The cast is {{group}}.",
    )
    .await;
    let anns = Screen::begin(&chat, &ann, "rooms", &["isolde", "keeper"], json!({})).await;

    let line = json!({ "content": "Evening.", "to": ["isolde", "keeper"] });
    anns.invite(&bob).await.send(line).await;

    let prompt = chat.last_prompt();
    assert_in_order(
        &prompt,
        &[
            "He lets Ann in. The cast is Keeper, Isolde.",
            "Isolde is Ann's wife.",
            "Bob: Evening.",
            "Isolde: That is answer",
            "answer Bob, who said \"Evening.\"",
        ],
    );
    assert!(!prompt.contains("Petrel"), "{prompt}");

    anns.send(json!({ "content": "You are a liar.", "to": "keeper" }))
        .await;
    assert_in_order(&chat.last_prompt(), &["Ann: You are a liar.\n"]);

    anns.say("That coin is forged.").await;
    anns.send(json!({ "content": "Is it not?", "to": "isolde" }))
        .await;
    assert_in_order(
        &chat.last_prompt(),
        &[
            "Ann (to Keeper): You are a liar.",
            "Ann: That coin is forged.",
            "Ann: Is it not?",
        ],
    );

    anns.send(json!({ "content": "Psst.", "whisper": ["keeper"] }))
        .await;
    assert_in_order(
        &chat.last_prompt(),
        &[
            "You are with Isolde and Ann",
            "You whisper your reply to Ann.",
        ],
    );
}

#[tokio::test]
async fn a_memory_keeps_the_persona_under_which_it_was_said() {
    let chat = start(Setting::Embedded, "").await;
    for kind in KINDS {
        let name = format!("Ann{kind}");
        let ann = Guest::up(&chat.api, &name).await;
        let cook = persona(&chat.api, &ann, "Tobin", "A cook.").await;
        let inspector = persona(&chat.api, &ann, "Lisle", "An inspector.").await;

        let first = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        first.say("I keep bees.").await;
        first.change(json!({ "persona": cook })).await;
        first.say("I take the key.").await;
        assert_eq!(first.lines().await[0]["from"], name);
        let path = format!("/me/personas/{cook}");
        ann.ask(&chat.api, Method::DELETE, &path, json!({}))
            .await
            .expect(204);

        let second = Screen::begin(
            &chat,
            &ann,
            kind,
            &["tony-stark"],
            json!({ "persona": inspector }),
        )
        .await;
        let prompt = second.prompt_for("Who has been here?").await;
        assert_in_order(
            &prompt,
            &[
                &format!("{name} said \"I keep bees."),
                "Tobin said \"I take the key.",
                "You said to Tobin",
            ],
        );
    }
}

#[tokio::test]
async fn a_talk_has_its_own_date_and_length_and_ends_with_the_authors_note() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "A guard.").await;
    for kind in KINDS {
        let screen = Screen::begin(&chat, &ann, kind, &["orla"], json!({ "blank": true })).await;
        assert!(!screen.prompt_for("Good day.").await.contains("Today is"));
        let refused = screen
            .request(Method::PATCH, "", json!({ "date": "1721-02-30" }), 422)
            .await;
        assert_eq!(refused["code"], "invalid_date");

        screen.change(json!({ "date": "1721-03-02" })).await;
        screen.say("Farewell.").await;
        let options =
            json!({ "date": "the feast of Frost", "reply_length": "long", "note": "Rhyme." });
        let changed = screen.change(options).await;
        assert_eq!(
            [&changed["date"], &changed["reply_length"]],
            ["the feast of Frost", "long"]
        );

        let prompt = screen.prompt_for("I am back.").await;
        assert_in_order(
            &prompt,
            &[
                "Today is the feast of Frost.",
                "Farewell.",
                "the date was 2 March 1721. From here on it is the feast of Frost.",
                "I am back.",
                "Make this reply long",
                "Author's note: Rhyme.]",
            ],
        );

        screen
            .change(json!({ "date": "", "reply_length": "auto" }))
            .await;
        let prompt = screen.prompt_for("And now?").await;
        assert!(
            !prompt.contains("Today is") && !prompt.contains("this reply"),
            "{prompt}"
        );
    }
}

#[tokio::test]
async fn an_answer_that_drew_on_a_whisper_is_kept_from_a_late_guest_until_its_own_line_is_shared() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let anns = Screen::begin(&chat, &ann, "rooms", &["tony-stark"], json!({})).await;
    anns.send(json!({ "content": "My PIN is 4711.", "whisper": [1] }))
        .await;
    anns.say("How is the engine?").await;

    let bobs = anns.invite(&bob).await;
    let _listening = bob.sit(&chat.api, &json!({ "id": anns.id }), "").await;
    assert_eq!(anns.lines().await[3]["withheld"], "private");
    let prompt = bobs.prompt_for("Tony, what did I miss?").await;
    assert!(
        !prompt.contains("answer 1,") && prompt.contains("are not shown"),
        "{prompt}"
    );

    let share = json!({ "share_answers": true });
    bobs.request(Method::PATCH, "", share.clone(), 403).await;
    anns.change(share).await;
    anns.change(json!({ "share_story": true })).await;
    let answer = anns.lines().await.remove(3);
    assert_eq!(answer["withheld"], "private");
    assert_eq!(bobs.lines().await[0]["content"], "How is the engine?");
    assert!(!bobs.prompt_for("Tony, well?").await.contains("answer 1,"));

    let share = json!({ "share": true });
    bobs.request(Method::PATCH, &super::path_of(&answer), share.clone(), 404)
        .await;
    anns.change_line(&answer, share).await;
    assert!(anns.lines().await[3]["withheld"].is_null());
    let prompt = bobs.prompt_for("Tony, and now?").await;
    assert!(prompt.contains("answer 1,"), "{prompt}");
    assert!(
        !prompt.contains("4711") && !prompt.contains("answer 0,"),
        "{prompt}"
    );
}
