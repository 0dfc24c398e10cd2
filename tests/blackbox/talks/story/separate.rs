//! A separate talk recalls no other, and is recalled in none.

use super::{KINDS, Screen, start};
use crate::talks::rooms::Guest;
use parlor_blackbox::Setting;
use serde_json::json;

#[tokio::test]
async fn a_separate_talk_stays_apart_until_that_is_undone() {
    let chat = start(Setting::Embedded, "").await;
    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        let begin = |options| Screen::begin(&chat, &ann, kind, &["tony-stark"], options);
        let first = begin(json!({})).await;
        first.say("My boat is called Petrel.").await;

        let apart = begin(json!({ "separate": true })).await;
        let prompt = apart.prompt_for("My boat is called Gannet.").await;
        assert!(!prompt.contains("Petrel"), "{prompt}");

        let recalled = async || {
            let prompt = begin(json!({}))
                .await
                .prompt_for("What is my boat called?")
                .await;
            (prompt.contains("Petrel"), prompt.contains("Gannet"))
        };
        assert_eq!(recalled().await, (true, false));
        assert!(apart.change(json!({ "separate": false })).await["separate"].is_null());
        assert_eq!(recalled().await, (true, true));
        assert_eq!(
            first.change(json!({ "separate": true })).await["separate"],
            true
        );
        assert_eq!(recalled().await, (false, true));
    }
}
