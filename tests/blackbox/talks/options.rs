//! A chat and a room have the same options: a title, a greeting, an author's note and a blank start.

use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Setting, Socket};
use reqwest::Method;
use serde_json::{Value, json};

pub(crate) const KINDS: [&str; 2] = ["session", "room"];

/// Starts a server whose characters say one line for each line of a person.
pub(crate) async fn start(setting: Setting) -> ModelChat {
    let with_rooms = |world| format!("{world}\n[mechanics.rooms]\nlines_max = 1\n");
    ModelChat::start(setting, "", with_rooms).await
}

/// A chat or a room with one character, as its owner uses it.
pub(crate) struct OwnTalk<'a> {
    api: &'a Api,
    owner: &'a Guest,
    kind: &'static str,
    character: &'static str,
    /// The response that made it.
    pub(crate) made: Value,
}

impl<'a> OwnTalk<'a> {
    pub(crate) async fn request(
        api: &Api,
        owner: &Guest,
        kind: &str,
        character: &str,
        mut payload: Value,
    ) -> Answer {
        match kind {
            "room" => payload["characters"] = json!([character]),
            _ => payload["character"] = json!(character),
        }
        owner
            .ask(api, Method::POST, &format!("/me/{kind}s"), payload)
            .await
    }

    pub(crate) async fn begin(
        api: &'a Api,
        owner: &'a Guest,
        kind: &'static str,
        character: &'static str,
        payload: Value,
    ) -> Self {
        let made = Self::request(api, owner, kind, character, payload)
            .await
            .expect(201);
        Self {
            api,
            owner,
            kind,
            character,
            made,
        }
    }

    fn path(&self) -> String {
        format!("/me/{}s/{}", self.kind, text(&self.made["id"]))
    }

    /// Sends a request under the talk's path.
    pub(crate) async fn ask(&self, method: Method, path: &str, body: Value) -> Answer {
        let path = format!("{}{path}", self.path());
        self.owner.ask(self.api, method, &path, body).await
    }

    pub(crate) async fn change(&self, payload: Value) -> Answer {
        self.ask(Method::PATCH, "", payload).await
    }

    /// Says a line, and returns the answer.
    pub(crate) async fn say(&self, content: &str) -> Value {
        let id = text(&self.made["id"]);
        let path = match self.kind {
            "room" => format!("rooms/{id}?token={}", self.owner.0.token),
            _ => format!(
                "{}?session={id}&token={}",
                self.character, self.owner.0.token
            ),
        };
        let mut socket = Socket::connect(&self.api.base, &path).await;
        socket.until("connection").await;
        ask(&mut socket, json!({ "content": content })).await
    }

    pub(crate) async fn listed(&self) -> Value {
        let list = self
            .owner
            .0
            .get(self.api, &format!("/me/{}s", self.kind))
            .await
            .expect(200);
        let mut all = list["items"].as_array().unwrap().iter();
        all.find(|talk| talk["id"] == self.made["id"])
            .unwrap()
            .clone()
    }
}

/// Ann, who has made Orla. Greeting 1 of that card is empty.
async fn ann_with_orla(api: &Api) -> Guest {
    let ann = Guest::up(api, "Ann").await;
    let card = json!({ "alternate_greetings": ["", "You are soaked, {{user}}."] });
    let payload = json!({ "name": "Orla", "system_prompt": "An innkeeper.", "greeting": "Mind the cat.", "card": card });
    let orla = ann.ask(api, Method::POST, "/api/characters", payload).await;
    let greetings = json!([{ "number": 0, "text": "Mind the cat." }, { "number": 2, "text": "You are soaked, Ann." }]);
    assert_eq!(orla.expect(201)["greetings"], greetings);
    ann
}

fn options(talk: &Value) -> Value {
    json!(["title", "greeting", "greeting_number", "note", "blank"].map(|field| &talk[field]))
}

async fn options_are_kept_changed_and_obeyed(setting: Setting) {
    let mut chat = start(setting).await;
    let ann = ann_with_orla(&chat.api).await;
    for kind in KINDS {
        let payload =
            json!({ "title": "Inn", "greeting": 2, "note": " A storm is raging. ", "blank": true });
        let talk = OwnTalk::begin(&chat.api, &ann, kind, "orla", payload).await;
        let chosen = json!(["Inn", "You are soaked, Ann.", 2, "A storm is raging.", true]);
        assert_eq!(options(&talk.made), chosen, "{kind}");
        let answer = talk.say("A bed, please.").await;
        assert_eq!(options(&talk.listed().await), chosen, "{kind}");
        let prompt = chat.last_prompt();
        assert!(
            prompt.contains("A storm is raging.") && prompt.contains("You are soaked"),
            "{kind}: {prompt}"
        );

        let path = format!("/messages/{}/branch", text(&answer["id"]));
        let branch = talk.ask(Method::POST, &path, json!({})).await.expect(201);
        assert_eq!(options(&branch), chosen, "{kind}");

        let renamed = talk.change(json!({ "title": "Attic" })).await.expect(200);
        assert_eq!(
            options(&renamed),
            json!([
                "Attic",
                "You are soaked, Ann.",
                2,
                "A storm is raging.",
                true
            ])
        );
        let changed = talk
            .change(json!({ "greeting": 0, "note": "It snows." }))
            .await
            .expect(200);
        assert_eq!(
            options(&changed),
            json!(["Attic", "Mind the cat.", 0, "It snows.", true])
        );
        talk.say("And soup.").await;
        let prompt = chat.last_prompt();
        assert!(
            prompt.contains("It snows.") && !prompt.contains("A storm"),
            "{kind}: {prompt}"
        );
        assert_eq!(
            talk.change(json!({ "note": "" })).await.expect(200)["note"],
            ""
        );
    }

    if setting == Setting::Embedded {
        chat.crash_and_restart().await;
    }
    let export = ann.0.get(&chat.api, "/me/export").await.expect(200);
    let rooms = export["rooms"].as_array().unwrap().iter();
    let all = rooms
        .map(|room| &room["room"])
        .chain(export["sessions"].as_array().unwrap());
    let mut kept: Vec<_> = all
        .map(|talk| format!("{} {}", talk["note"], talk["blank"]))
        .collect();
    kept.sort();
    let [removed, of_branch] = [r#""" true"#, r#""A storm is raging." true"#];
    assert_eq!(kept, [removed, removed, of_branch, of_branch]);
}

#[tokio::test]
async fn options_are_kept_changed_and_obeyed_on_sqlite() {
    options_are_kept_changed_and_obeyed(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn options_are_kept_changed_and_obeyed_on_postgres() {
    options_are_kept_changed_and_obeyed(Setting::Shared).await;
}

#[tokio::test]
async fn an_invalid_option_is_refused_alike_in_every_api() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = ann_with_orla(&chat.api).await;
    let wrong = [
        ("title", json!("x".repeat(81))),
        ("greeting", json!(1)),
        ("greeting", json!(3)),
        ("note", json!("ü".repeat(2_001))),
        ("note", json!("a\u{0}b")),
    ];
    for kind in KINDS {
        let payload = json!({ "title": "Inn", "note": "ü".repeat(2_000) });
        let talk = OwnTalk::begin(api, &ann, kind, "orla", payload).await;
        for (field, value) in &wrong {
            let payload = json!({ *field: value });
            let at_start = OwnTalk::request(api, &ann, kind, "orla", payload.clone()).await;
            let at_start = at_start.expect(422);
            assert_eq!(at_start["code"], format!("invalid_{field}"), "{kind}");
            assert_eq!(at_start["field"], *field, "{kind}");
            assert_eq!(
                talk.change(payload).await.expect(422)["detail"],
                at_start["detail"]
            );
        }
        talk.change(json!({ "title": " ", "note": "" }))
            .await
            .expect(422);
        talk.change(json!({ "blank": true })).await.expect(400);
        talk.change(json!({})).await.expect(400);
        assert_eq!(options(&talk.listed().await), options(&talk.made), "{kind}");
    }
}

#[tokio::test]
async fn only_the_owner_sees_the_note_and_only_members_see_a_new_title() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let [ann, bob] = [Guest::up(api, "Ann").await, Guest::up(api, "Bob").await];
    let payload = json!({ "title": "Chess", "note": "Bob is the murderer." });
    let room = OwnTalk::begin(api, &ann, "room", "tony-stark", payload).await;
    let seen = bob.accept(api, &room.made).await.expect(200);
    assert_eq!(seen["note"], "");
    let refused = bob
        .ask(api, Method::PATCH, &room.path(), json!({ "title": "Mine" }))
        .await;
    assert_eq!(refused.expect(403)["code"], "not_owner");

    let mut bobs = bob.sit(api, &room.made, "").await;
    let answer = ask(&mut bobs, json!({ "content": "Tony, your move." })).await;
    let path = format!("{}/messages/{}/branch", room.path(), text(&answer["id"]));
    bob.ask(api, Method::POST, &path, json!({}))
        .await
        .expect(201);
    room.ask(
        Method::DELETE,
        &format!("/members/{}", seen["you"]),
        Value::Null,
    )
    .await
    .expect(204);
    room.change(json!({ "title": "Without that bore" }))
        .await
        .expect(200);
    let export = bob.0.get(api, "/me/export").await.text;
    assert!(export.contains("your move"), "{export}");
    assert!(
        !export.contains("murderer") && !export.contains("that bore"),
        "{export}"
    );
}
