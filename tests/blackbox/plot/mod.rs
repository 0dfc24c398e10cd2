//! Facts, secrets and actions, as a game and its players meet them.

mod actions;
mod backend;
mod facts;
mod mystery;
mod players;
mod saves;
mod smallest;
pub(crate) mod solutions;
mod steering;
mod tavern;
mod values;

use crate::with_model::{ModelChat, is_question, text};
use parlor_blackbox::{Answer, Api, Setting, Signed};
use parlor_fake_provider::RecordedRequest;
use reqwest::Method;
use serde_json::{Value, json};

const TONY: &str = "tony-stark";
const INES: &str = "ines";
const PLOT: &str = r#"
[mechanics.rooms]
lines_max = 1

[[facts]]
id = "flood"
text = "The mill flooded on Tuesday."
known_by = ["Ines"]

[[facts]]
text = "The sluice key is hidden in the cuckoo clock."
known_by = ["tony-stark"]
secret = true
tell_if = { knows = ["flood"] }

[[actions]]
name = "give"
description = "Hand something over."
by = ["tony-stark"]
parameters = { required = ["item"], properties = { item = { enum = ["key", "map"] } } }

[[actions]]
name = "bow"
description = "Bow."
"#;

/// A model says what follows `Say:` in the last line. It confirms that it has told a fact, unless its reply
/// begins with "Never" or "Answer".
async fn start(setting: Setting) -> ModelChat {
    start_with(setting, |world| world).await
}

/// Like [`start`], in a world whose file is changed first.
async fn start_with(setting: Setting, change: fn(String) -> String) -> ModelChat {
    let settings = "[limits]\nlines_per_minute = 1000";
    let chat = ModelChat::start(setting, settings, |world| change(world) + PLOT).await;
    let count = std::sync::atomic::AtomicUsize::new(0);
    chat.provider
        .reply_with(move |asked| match asked.user.split_once("Say: ") {
            _ if is_question(asked) => verdict(asked),
            Some((_, words)) => words.lines().next().unwrap().to_owned(),
            None => format!(
                "Answer {}.",
                count.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
            ),
        });
    chat
}

fn verdict(question: &RecordedRequest) -> String {
    let is_denial =
        question.user.contains("Reply: \"Never") || question.user.contains("Reply: \"Answer");
    if is_denial { "No." } else { "Yes." }.to_owned()
}

/// A game's backend, with its key.
struct Backend {
    api: Api,
    key: String,
    world: String,
}

impl Backend {
    async fn of(chat: &ModelChat) -> Self {
        let key = chat.scratch.parlor(&["key", "create", "--people"]).await;
        Self {
            api: Api::new(&chat.api.base),
            key: key.well().trim().to_owned(),
            world: chat.scratch.world.name.clone(),
        }
    }

    /// Sends a request to a path below the world's.
    async fn send(&self, method: Method, path: &str, body: Value) -> Answer {
        let request = self
            .api
            .request(method, &format!("/api/worlds/{}/{path}", self.world));
        Api::send(request.bearer_auth(&self.key).json(&body)).await
    }

    async fn tokens(&self, body: Value) -> Value {
        let request = self
            .api
            .request(Method::POST, "/api/tokens")
            .bearer_auth(&self.key);
        Api::send(request.json(&body)).await.expect(200)
    }

    async fn player(&self, user: &str) -> Detective {
        self.player_with(&self.tokens(json!({"user": user, "name": user})).await)
    }

    fn player_with(&self, tokens: &Value) -> Detective {
        Detective {
            api: Api::new(&self.api.base),
            token: text(&tokens["access_token"]),
            world: self.world.clone(),
        }
    }
}

struct Detective {
    api: Api,
    token: String,
    world: String,
}

impl Detective {
    async fn up(api: &Api, world: &str, name: &str) -> Self {
        Self {
            api: Api::new(&api.base),
            token: Signed::up(api, name).await.token,
            world: world.to_owned(),
        }
    }

    async fn send(&self, method: Method, path: &str, body: Value) -> Answer {
        Api::send(
            self.api
                .request(method, path)
                .bearer_auth(&self.token)
                .json(&body),
        )
        .await
    }

    async fn post(&self, path: &str, body: Value) -> Answer {
        self.send(Method::POST, path, body).await
    }

    async fn get(&self, path: &str) -> Answer {
        Api::send(self.api.request(Method::GET, path).bearer_auth(&self.token)).await
    }

    /// The path of a new chat with one character, or of a room with several.
    async fn talk(&self, with: &[&str]) -> String {
        let (path, body) = match with {
            [one] => (
                "/me/sessions",
                json!({"world": self.world, "character": one}),
            ),
            _ => (
                "/me/rooms",
                json!({"world": self.world, "characters": with}),
            ),
        };
        format!(
            "{path}/{}",
            text(&self.post(path, body).await.expect(201)["id"])
        )
    }

    async fn say(&self, talk: &str, words: &str) -> Value {
        self.post(&format!("{talk}/messages"), json!({"content": words}))
            .await
            .expect(200)["answer"]
            .take()
    }

    /// The prompt of a character's first answer in a new chat.
    async fn prompt_of(&self, chat: &ModelChat, character: &str) -> String {
        self.say(&self.talk(&[character]).await, "Well?").await;
        chat.last_prompt()
    }

    /// The path of a new room with both characters, in which another person has a seat too.
    async fn room_with(&self, other: &Self) -> String {
        let room = self.talk(&[TONY, INES]).await;
        let invitation =
            self.post(&format!("{room}/invite"), json!({})).await.json["invite"].take();
        other
            .post("/me/rooms/join", json!({"invite": invitation}))
            .await
            .expect(200);
        room
    }

    /// Keeps the person at the table of a room for as long as the response is open.
    async fn sit_in(&self, room: &str) -> reqwest::Response {
        let events = self.api.request(Method::GET, &format!("{room}/events"));
        events.bearer_auth(&self.token).send().await.unwrap()
    }

    async fn case(&self) -> Value {
        self.get(&format!("/me/cases/{}", self.world))
            .await
            .expect(200)
    }
}

fn id_in(talk: &str) -> &str {
    talk.rsplit('/').next().unwrap()
}
