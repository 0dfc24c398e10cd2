//! The model gets the story that the screen shows.

mod alarms;
mod both_kinds;
mod busy_day;
mod files;
mod filters;
mod forgetting;
mod long;
mod moving_in;
mod random_talks;
mod scene;
mod separate;
mod sharing;
mod summary;
mod taking_back;

use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::Setting;
use reqwest::Method;
use serde_json::{Value, json};

const KINDS: [&str; 2] = ["sessions", "rooms"];

/// Starts a server whose characters say at most two lines for each line of a person.
async fn start(setting: Setting, settings: &str) -> ModelChat {
    let settings = format!("{settings}\n[limits]\nlines_per_minute = 10000");
    let with_rooms = |world| format!("{world}\n[mechanics.rooms]\nlines_max = 2\npause = \"0\"\n");
    ModelChat::start(setting, &settings, with_rooms).await
}

/// Makes a character from a card with this description.
async fn add_card(chat: &ModelChat, owner: &Guest, name: &str, description: &str) {
    let card = json!({ "name": name, "system_prompt": description });
    owner
        .ask(&chat.api, Method::POST, "/api/characters", card)
        .await
        .expect(201);
}

/// One person's view of a chat or a room, over HTTP.
#[derive(Clone)]
struct Screen<'a> {
    chat: &'a ModelChat,
    who: &'a Guest,
    kind: &'static str,
    id: String,
}

impl<'a> Screen<'a> {
    /// A chat has only the first of the characters.
    async fn begin(
        chat: &'a ModelChat,
        who: &'a Guest,
        kind: &'static str,
        characters: &[&str],
        mut options: Value,
    ) -> Self {
        match kind {
            "rooms" => options["characters"] = json!(characters),
            _ => options["character"] = json!(characters[0]),
        }
        let made = who
            .ask(&chat.api, Method::POST, &format!("/me/{kind}"), options)
            .await
            .expect(201);
        Self {
            chat,
            who,
            kind,
            id: text(&made["id"]),
        }
    }

    async fn request(&self, method: Method, path: &str, body: Value, status: u16) -> Value {
        let path = format!("/me/{}/{}{path}", self.kind, self.id);
        self.who
            .ask(&self.chat.api, method, &path, body)
            .await
            .expect(status)
    }

    async fn invite(&self, who: &'a Guest) -> Self {
        let room = self.request(Method::POST, "/invite", json!({}), 200).await;
        who.accept(&self.chat.api, &room).await.expect(200);
        Self {
            who,
            ..self.clone()
        }
    }

    async fn send(&self, line: Value) -> Value {
        self.request(Method::POST, "/messages", line, 200).await
    }

    async fn say(&self, content: &str) -> Value {
        self.send(json!({ "content": content })).await
    }

    async fn prompt_for(&self, content: &str) -> String {
        self.say(content).await;
        self.chat.last_prompt()
    }

    async fn change(&self, options: Value) -> Value {
        self.request(Method::PATCH, "", options, 200).await
    }

    async fn change_line(&self, line: &Value, change: Value) -> Value {
        self.request(Method::PATCH, &path_of(line), change, 200)
            .await
    }

    async fn branch_at(&self, line: &Value) -> Self {
        let path = format!("{}/branch", path_of(line));
        let made = self.request(Method::POST, &path, json!({}), 201).await;
        Self {
            id: text(&made["id"]),
            ..self.clone()
        }
    }

    /// For each line, why it is withheld, or an empty text.
    async fn marks(&self) -> Vec<String> {
        let lines = self.lines().await;
        lines
            .iter()
            .map(|line| line["withheld"].as_str().unwrap_or_default().to_owned())
            .collect()
    }

    async fn lines(&self) -> Vec<Value> {
        let page = self
            .request(Method::GET, "/messages?limit=200", Value::Null, 200)
            .await;
        page["items"].as_array().unwrap().clone()
    }
}

fn path_of(line: &Value) -> String {
    format!("/messages/{}", text(&line["id"]))
}

#[track_caller]
fn assert_has_only(prompt: &str, present: &[&str], absent: &[&str]) {
    for part in present {
        assert!(prompt.contains(part), "{part:?} is missing in:\n{prompt}");
    }
    for part in absent {
        assert!(!prompt.contains(part), "{part:?} is in:\n{prompt}");
    }
}

#[track_caller]
fn assert_in_order(prompt: &str, parts: &[&str]) {
    let mut rest = prompt;
    for part in parts {
        let Some((_, after)) = rest.split_once(part) else {
            panic!("{part:?} is missing or out of place in:\n{prompt}");
        };
        rest = after;
    }
}
