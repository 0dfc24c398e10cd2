//! A card plays alike in a chat and in a room.

use crate::talks::options::{KINDS, OwnTalk, start};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, until};
use reqwest::Method;
use serde_json::json;

/// Ann, who lives in Tokyo and has made Orla.
async fn ann_with_orla(chat: &ModelChat) -> Guest {
    let ann = Guest::up(&chat.api, "Ann").await;
    ann.ask(
        &chat.api,
        Method::PATCH,
        "/me",
        json!({ "zone": "Asia/Tokyo" }),
    )
    .await
    .expect(200);

    let place = "{{.now = {{time}}}}{{if {{.now == {{time::UTC+9}}}}}}Tokyo{{/if}}";
    let entry = json!({ "keys": ["mill"], "content": format!("<mill>\n  {place}\n</mill>") });
    let orla = json!({
        "name": "Orla",
        "system_prompt": "Her number is {{.lot}}/Tokyo.",
        "greeting": "{{.lot = {{roll:99999}}}}{{.lot}}/".to_owned() + place,
        "card": { "character_book": { "entries": [entry] } },
    });
    ann.ask(&chat.api, Method::POST, "/api/characters", orla)
        .await
        .expect(201);
    ann
}

#[tokio::test]
async fn macros_and_lore_follow_the_talk_and_the_persons_zone() {
    let mut chat = start(Setting::Embedded).await;
    let ann = ann_with_orla(&chat).await;
    for kind in KINDS {
        let talk = OwnTalk::begin(&chat.api, &ann, kind, "orla", json!({})).await;
        talk.say("Where is the mill?").await;
        let prompt = chat.last_prompt();
        assert!(
            prompt.contains(&format!("Her number is {}.", text(&talk.made["greeting"]))),
            "{kind}: {prompt}"
        );
        assert!(
            prompt.contains("<mill>\n  Tokyo\n</mill>"),
            "{kind}: {prompt}"
        );

        talk.say("Thank you.").await;
        assert!(!chat.last_prompt().contains("<mill>"), "{kind}");
    }

    chat.scratch.configure_also("lore_scan_depth = 2000");
    chat.crash_and_restart().await;
    let talk = OwnTalk::begin(&chat.api, &ann, "session", "orla", json!({})).await;
    talk.say("Where is the mill?").await;
    talk.say("Thank you.").await;
    assert!(chat.last_prompt().contains("<mill>"));
}

#[tokio::test]
async fn an_instruction_applies_to_one_version_of_an_answer() {
    let chat = start(Setting::Embedded).await;
    let ann = ann_with_orla(&chat).await;
    for kind in KINDS {
        let talk = OwnTalk::begin(&chat.api, &ann, kind, "orla", json!({})).await;
        let answer = talk.say("A room, please.").await;
        let path = format!("/messages/{}/regenerate", text(&answer["id"]));

        let too_long = json!({ "instruction": "a".repeat(1_001) });
        assert_eq!(
            talk.ask(Method::POST, &path, too_long).await.expect(422)["code"],
            "invalid_instruction"
        );

        talk.ask(
            Method::POST,
            &path,
            json!({ "instruction": "{{char}} refuses." }),
        )
        .await;
        until("the instruction", || async {
            chat.last_prompt().contains("Orla refuses.")
        })
        .await;
        talk.say("Why not?").await;
        assert!(!chat.last_prompt().contains("refuses"), "{kind}");
    }
}
