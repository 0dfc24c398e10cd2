//! Every talk can be downloaded with what its reader heard, and imported again.

use super::{KINDS, Screen, add_card, start};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Setting};
use reqwest::Method;
use serde_json::{Value, json};

const FORMATS: [&str; 2] = ["parlor", "sillytavern"];

impl<'a> Screen<'a> {
    async fn download(&self, format: &str) -> String {
        let path = format!("/me/rooms/{}/export?format={format}", self.id);
        let file = self.who.0.get(&self.chat.api, &path).await;
        assert!(file.status.is_success(), "{}", file.text);
        file.text
    }

    /// Imports a file for the character Orla. Also returns the import's notes.
    async fn import(chat: &'a ModelChat, who: &'a Guest, file: String) -> (Self, String) {
        let request = chat
            .api
            .request(Method::POST, "/me/sessions/import?character=orla")
            .bearer_auth(&who.0.token);
        let made = Api::send(request.body(file)).await.expect(201);
        let screen = Self {
            chat,
            who,
            kind: "rooms",
            id: text(&made.get("room").unwrap_or(&made["session"])["id"]),
        };
        (screen, made["notes"].to_string())
    }

    /// The line that has these words, as the routes of rooms show it.
    async fn line_with(&self, words: &str) -> Option<Value> {
        let lines = self.lines().await;
        lines
            .into_iter()
            .find(|line| text(&line["content"]).contains(words))
    }
}

#[tokio::test]
async fn each_line_keeps_the_name_that_its_speaker_had() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;

    for kind in KINDS {
        let persona = ann
            .ask(
                &chat.api,
                Method::POST,
                "/me/personas",
                json!({ "name": "Sir Bors" }),
            )
            .await
            .expect(201);
        let screen = Screen::begin(
            &chat,
            &ann,
            kind,
            &["orla"],
            json!({ "persona": persona["id"] }),
        )
        .await;
        screen.say("I killed the old king.").await;
        screen.change(json!({ "persona": "" })).await;
        screen.say("I only bake bread.").await;

        for format in FORMATS {
            let (copy, _) = Screen::import(&chat, &ann, screen.download(format).await).await;
            let talk = copy.request(Method::GET, "", Value::Null, 200).await;
            assert_eq!(talk["chat"] == true, kind == "sessions", "{format}: {talk}");
            assert_eq!(
                copy.line_with("old king").await.unwrap()["from"],
                "Sir Bors",
                "{kind}, {format}"
            );
            assert_eq!(
                copy.line_with("bread").await.unwrap()["from"],
                "Ann",
                "{kind}, {format}"
            );
            assert_eq!(copy.say("Who am I?").await["line"]["from"], "Ann");
        }
    }
}

#[tokio::test]
async fn a_whisper_keeps_its_audience_and_a_friends_line_is_not_the_importers() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let ben = Guest::up(&chat.api, "Ben").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    let options = json!({ "note": "Ann is the thief.", "separate": true });
    let table = Screen::begin(&chat, &ann, "rooms", &["orla", "tony-stark"], options).await;
    let bens = table.invite(&ben).await;
    let room = json!({ "id": table.id });
    let _present = (
        ann.sit(&chat.api, &room, "").await,
        ben.sit(&chat.api, &room, "").await,
    );

    table
        .send(json!({ "content": "The amber is under the bench.", "whisper": ["Orla"] }))
        .await;
    bens.send(json!({ "content": "I keep nine goats.", "to": ["Orla"] }))
        .await;
    bens.send(json!({ "content": "I owe the miller.", "whisper": ["Orla"] }))
        .await;
    bens.send(json!({ "content": "Orla waters the ale.", "whisper": ["Ann"] }))
        .await;

    for format in FORMATS {
        let guests_file = bens.download(format).await;
        assert!(
            guests_file.contains("miller")
                && !guests_file.contains("amber")
                && !guests_file.contains("thief"),
            "{guests_file}"
        );

        let file = table.download(format).await;
        assert!(
            file.contains("waters the ale") && !file.contains("miller"),
            "{file}"
        );
        let (copy, notes) = Screen::import(&chat, &ann, file).await;
        copy.change(json!({ "separate": true })).await;
        assert!(notes.contains("left out: 1."), "{format}: {notes}");
        assert_eq!(copy.line_with("waters the ale").await, None);
        let goats = copy.line_with("goats").await.unwrap();
        assert_eq!(goats["content"], "Ben — I keep nine goats.");
        assert_ne!(goats["role"], "user");

        for (asked, knows) in [("Tony Stark", false), ("Orla", true)] {
            copy.send(json!({ "content": "Any news?", "whisper": [asked] }))
                .await;
            let prompt = chat.last_prompt();
            assert_eq!(
                prompt.contains("amber"),
                knows,
                "{format}, {asked}: {prompt}"
            );
            assert!(prompt.contains("nine goats"), "{format}, {asked}: {prompt}");
        }
    }
}

#[tokio::test]
async fn the_lines_of_a_former_chat_stay_private_in_files_and_after_an_import() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let ben = Guest::up(&chat.api, "Ben").await;
    add_card(&chat, &ann, "Orla", "An innkeeper.").await;
    let former = Screen::begin(&chat, &ann, "sessions", &["orla"], json!({})).await;
    former.say("The amber is under the bench.").await;
    let table = Screen {
        kind: "rooms",
        ..former.clone()
    };
    let bens = table.invite(&ben).await;

    let by_old_route = former
        .request(Method::GET, "/export", Value::Null, 200)
        .await;
    assert_eq!(by_old_route["characters"], json!(["Orla"]));
    for format in FORMATS {
        assert!(!bens.download(format).await.contains("amber"));

        let (copy, _) = Screen::import(&chat, &ann, table.download(format).await).await;
        assert!(copy.line_with("amber").await.is_some());
        let prompt = copy
            .invite(&ben)
            .await
            .prompt_for("Orla, what did I miss?")
            .await;
        assert!(!prompt.contains("amber"), "{format}: {prompt}");
    }
}
