//! A person's characters are there, and go on talking, whichever worlds are open.

use crate::store::formats::{parlor, signed_in, unpacked};
use crate::talks::rooms::{Guest, ask, send};
use crate::with_model::text;
use parlor_blackbox::{Answer, Api, Server, Socket, until};
use parlor_fake_provider::{FakeProvider, RecordedRequest};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;
use tempfile::TempDir;

const ADD: &str = "/api/characters/add-card";
const MILL: &str = r#"
[world]
name = "mill"
title = "The mill"
pace = "0"

[routing]
inbox = "shared"
queue = "mill.user.msg"
key = "mill.user.msg"
answers = "mill.ai.msg"

[llm]
model = "MODEL"

[dialects.voice]
kind = "llm"
fallback = "plain"

[dialects.plain]
kind = "gibberish"

[[characters]]
name = "Miller"
persona = "Grinds corn."
dialect = "voice"
"#;

/// A data directory with a model, and the file of a world that names another model.
pub(super) struct House {
    pub(super) dir: TempDir,
    provider: FakeProvider,
}

impl House {
    pub(super) async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let provider = FakeProvider::start().await;
        provider.reply_with(|_| "So it is.".to_owned());
        let settings = format!(
            "llm = \"{}\"\nllm_endpoints = [\"{}\"]\n",
            provider.spec(Provider::Ollama, "the-servers-model"),
            provider.url(Provider::Ollama)
        );
        std::fs::write(dir.path().join("parlor.toml"), settings).unwrap();
        let model = provider.spec(Provider::Ollama, "the-millers-model");
        let mill = MILL.replace("MODEL", &model.to_string());
        std::fs::write(dir.path().join("mill.toml"), mill).unwrap();
        Self { dir, provider }
    }

    pub(super) async fn up(&self, worlds: &str) -> (Server, Api) {
        up(&self.dir, worlds).await
    }

    /// The latest request that holds these words.
    fn asked_about(&self, words: &str) -> RecordedRequest {
        let mut asked = self.provider.requests().into_iter();
        asked
            .rfind(|asked| asked.system.contains("Orla") && asked.body.to_string().contains(words))
            .unwrap()
    }
}

async fn up(dir: &TempDir, worlds: &str) -> (Server, Api) {
    let command = parlor(dir, &format!("up {worlds} --no-start --listen=127.0.0.1:0"));
    let mut server = Server::start("parlor up", command);
    let api = server.ready().await.api().await;
    (server, api)
}

/// Sends a request as if it came from another machine.
pub(super) async fn from_afar(
    api: &Api,
    who: &Guest,
    method: Method,
    path: &str,
    body: Value,
) -> Answer {
    let request = api.request(method, path).bearer_auth(&who.0.token);
    Api::send(request.header("via", "1.1 proxy").json(&body)).await
}

async fn add(api: &Api, owner: &Guest, name: &str) -> Value {
    let card = json!({ "name": name, "description": format!("{name} keeps an inn.") });
    owner.ask(api, Method::POST, ADD, card).await.expect(200)["character"].take()
}

async fn begin_chat(api: &Api, owner: &Guest, character: &Value) -> String {
    let chat = owner.ask(
        api,
        Method::POST,
        "/me/sessions",
        json!({ "character": character }),
    );
    format!(
        "/me/sessions/{}/messages",
        text(&chat.await.expect(201)["id"])
    )
}

async fn say(api: &Api, owner: &Guest, chat: &str, content: &str) -> Answer {
    owner
        .ask(api, Method::POST, chat, json!({ "content": content }))
        .await
}

pub(super) async fn names(api: &Api, seeker: &Guest, query: &str) -> Vec<String> {
    let path = format!("/api/characters/search?order=name&{query}");
    let found = from_afar(api, seeker, Method::GET, &path, Value::Null)
        .await
        .expect(200);
    found["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| text(&one["label"]))
        .collect()
}

#[tokio::test]
async fn a_chat_keeps_the_model_and_the_memory_of_a_home_that_is_closed() {
    let house = House::new().await;
    let (mut server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = add(&api, &ann, "Orla").await;
    let chat = begin_chat(&api, &ann, &orla["id"]).await;
    say(&api, &ann, &chat, "My dog is called Biscuit.")
        .await
        .expect(200);
    let while_open = house.asked_about("Biscuit");
    let with_miller = begin_chat(&api, &ann, &json!("miller")).await;
    say(&api, &ann, &with_miller, "Good day.").await.expect(200);
    server.kill();

    let (server, api) = house.up("friends").await;
    assert!(
        server
            .log_with("mill.toml")
            .await
            .contains("nothing is lost")
    );
    assert_eq!(names(&api, &ann, "own=true").await, ["Orla"]);
    say(&api, &ann, &chat, "Are you still there?")
        .await
        .expect(200);
    let asked = house.asked_about("Are you still there?");
    assert_eq!(asked.body["model"], "the-millers-model");
    assert_eq!(asked.system, while_open.system);

    let another = begin_chat(&api, &ann, &orla["id"]).await;
    say(&api, &ann, &another, "What is my dog called?")
        .await
        .expect(200);
    assert!(
        house
            .asked_about("What is my dog called?")
            .body
            .to_string()
            .contains("Biscuit")
    );

    for refused in [
        say(&api, &ann, &with_miller, "Hello?").await,
        api.get("/api/worlds/mill").await,
    ] {
        let refusal = refused.expect(404);
        assert!(
            text(&refusal["detail"]).starts_with("the world 'mill' is closed"),
            "{refusal}"
        );
    }
}

#[tokio::test]
async fn a_character_whose_home_is_gone_talks_and_shares_a_table_with_one_from_elsewhere() {
    let house = House::new().await;
    let (mut server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = add(&api, &ann, "Orla").await;
    let chat = begin_chat(&api, &ann, &orla["id"]).await;
    server.kill();
    std::fs::remove_file(house.dir.path().join("mill.toml")).unwrap();

    let (server, api) = house.up("friends").await;
    server.log_with("mill   (its file is gone").await;
    say(&api, &ann, &chat, "The mill has burnt down.")
        .await
        .expect(200);
    assert_eq!(
        house.asked_about("burnt down").body["model"],
        "the-servers-model"
    );
    let download = format!("/api/characters/id/{}/card", text(&orla["id"]));
    assert_eq!(ann.0.get(&api, &download).await.status, 200);

    let bo = add(&api, &ann, "Bo").await;
    assert_eq!(bo["world"], "own-characters");
    let room = ann
        .make(&api, json!({ "characters": [orla["id"], bo["id"]] }))
        .await;
    let mut seat = ann.sit(&api, &room, "").await;
    for name in ["Orla", "Bo"] {
        let line = json!({ "content": format!("{name}, how is business?") });
        let mut answer = ask(&mut seat, line).await;
        while answer["from"] != name {
            answer = seat.until("ai_response").await;
        }
        assert_eq!(answer["content"], "So it is.");
    }

    let with_ross = json!({ "characters": ["ross", orla["id"]] });
    let refusal = ann
        .ask(&api, Method::POST, "/me/rooms", with_ross)
        .await
        .expect(404);
    assert_eq!(refusal["code"], "unknown_character");
    assert!(
        text(&refusal["detail"]).contains("can't sit at this table"),
        "{refusal}"
    );
}

#[tokio::test]
async fn a_character_that_forgets_somebody_also_forgets_their_tables_in_other_worlds() {
    let house = House::new().await;
    let (mut server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = add(&api, &ann, "Orla").await;
    server.kill();

    let (_server, api) = house.up("companions").await;
    let table = json!({ "characters": ["tony-stark", orla["id"]] });
    let is_dog_recalled = async |line: &str| {
        let room = ann.make(&api, table.clone()).await;
        let mut seat = ann.sit(&api, &room, "").await;
        ask(&mut seat, json!({ "content": line, "to": "Orla" })).await;
        let mut asked = house.provider.requests().into_iter();
        let asked = asked.find(|asked| asked.body.to_string().contains(line));
        asked.unwrap().body.to_string().contains("Biscuit")
    };
    is_dog_recalled("My dog is called Biscuit.").await;
    assert!(is_dog_recalled("What is my dog called?").await);

    let memory = format!("/me/memories/{}", text(&orla["id"]));
    let forgotten = ann.ask(&api, Method::DELETE, &memory, Value::Null).await;
    assert_eq!(forgotten.status, 204);
    assert!(!is_dog_recalled("Do you know the name of my dog?").await);
}

#[tokio::test]
async fn a_mistake_in_the_file_of_a_closed_home_sends_its_talks_to_no_other_model() {
    let house = House::new().await;
    let (mut server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = add(&api, &ann, "Orla").await;
    let chat = begin_chat(&api, &ann, &orla["id"]).await;
    server.kill();
    std::fs::write(house.dir.path().join("mill.toml"), "broken = =").unwrap();

    let (server, api) = house.up("friends").await;
    server.log_with("until its file is corrected").await;
    say(&api, &ann, &chat, "This stays between us.")
        .await
        .expect(200);
    let mut asked = house.provider.requests().into_iter();
    assert!(!asked.any(|asked| asked.body.to_string().contains("between us")));
}

#[tokio::test]
async fn opening_and_closing_a_world_leaves_own_characters_alone() {
    let house = House::new().await;
    let (mut server, api) = house.up("companions").await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = add(&api, &ann, "Orla").await;
    let chat = begin_chat(&api, &ann, &orla["id"]).await;
    server.kill();

    let (_server, api) = house.up("friends").await;
    let switch = async |method| {
        let answer = Api::send(api.request(method, "/api/bundled-worlds/companions")).await;
        assert!(answer.status.is_success(), "{}", answer.status);
    };
    switch(Method::PUT).await;
    let bo = add(&api, &ann, "Bo").await;
    assert_eq!(bo["world"], "own-characters");
    say(&api, &ann, &chat, "It is open.").await.expect(200);
    let room = ann
        .make(
            &api,
            json!({ "characters": [bo["id"], orla["id"], "tony-stark"] }),
        )
        .await;
    let path = format!("/me/rooms/{}", text(&room["id"]));

    switch(Method::DELETE).await;
    assert_eq!(names(&api, &ann, "").await, ["Bo", "Orla"]);
    say(&api, &ann, &chat, "It is closed.").await.expect(200);
    let waiting = ann.0.get(&api, &path).await.expect(200);
    assert_eq!(
        (&waiting["world_closed"], &waiting["members"]),
        (&json!(true), &room["members"])
    );
    let refusal = say(&api, &ann, &format!("{path}/messages"), "Tony?")
        .await
        .expect(404);
    assert!(
        text(&refusal["detail"]).contains("'companions' is closed"),
        "{refusal}"
    );

    switch(Method::PUT).await;
    say(&api, &ann, &format!("{path}/messages"), "Tony?")
        .await
        .expect(200);
}

#[tokio::test]
async fn a_server_without_a_world_for_chats_takes_and_shows_no_cards_of_strangers() {
    let house = House::new().await;
    let (mut server, api) = house.up("companions").await;
    let ann = Guest::up(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;
    let public =
        json!({ "name": "Orla", "system_prompt": "An innkeeper.", "visibility": "public" });
    let orla = ann
        .ask(&api, Method::POST, "/api/characters", public)
        .await
        .expect(201);
    server.kill();

    let (_server, api) = house.up("friends").await;
    let card = json!({ "name": "Cy", "description": "A stranger." });
    let refusal = from_afar(&api, &bob, Method::POST, ADD, card)
        .await
        .expect(404);
    assert_eq!(refusal["code"], "unknown_world");

    assert_eq!(names(&api, &ann, "").await, ["Orla"]);
    assert_eq!(names(&api, &bob, "").await, [""; 0]);
    let id = text(&orla["id"]);
    bob.0
        .get(&api, &format!("/api/characters/id/{id}"))
        .await
        .expect(404);
    bob.ask(
        &api,
        Method::POST,
        "/me/rooms",
        json!({ "characters": [id] }),
    )
    .await
    .expect(404);
}

#[tokio::test]
async fn a_line_to_a_character_of_a_closed_world_is_answered_after_a_kill() {
    let house = House::new().await;
    let (mut server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = add(&api, &ann, "Orla").await;
    let partners = [text(&orla["id"]), "miller".to_owned()];
    house.provider.set_latency(Duration::from_secs(600));
    let mut chats = Vec::new();
    for partner in partners {
        let mut socket =
            Socket::connect(&api.base, &format!("{partner}?token={}", ann.0.token)).await;
        let session = socket.until("connection").await["session_id"].take();
        send(&mut socket, json!({ "content": "Anybody there?" })).await;
        socket.until("echo").await;
        chats.push((format!("/me/sessions/{}/messages", text(&session)), socket));
    }
    server.kill();
    house.provider.set_latency(Duration::ZERO);

    let is_answered = async |api: &Api, chat: &str| {
        let lines = ann.0.get(api, chat).await.expect(200);
        lines["items"].as_array().unwrap().len() == 2
    };
    let (mut server, api) = house.up("friends").await;
    until("Orla has answered", || is_answered(&api, &chats[0].0)).await;
    server.kill();

    let (_server, api) = house.up("mill.toml").await;
    until("the miller has answered", || is_answered(&api, &chats[1].0)).await;
}

/// Format 1 has a character whose slug is not an id yet.
#[tokio::test]
async fn the_characters_of_old_stores_go_on_without_their_world() {
    for format in ["format-1", "format-23"] {
        let dir = unpacked(format);
        let (_server, api) = up(&dir, "friends").await;
        let marla = Guest(signed_in(&api, "marla").await);
        let chats = marla.0.get(&api, "/me/sessions").await.expect(200);
        let old = &chats["items"][0];
        let own = marla.0.get(&api, "/characters?own=true").await.expect(200);
        assert_eq!(own["items"][0]["id"], old["character_id"], "{format}");

        let chat = format!("/me/sessions/{}/messages", text(&old["id"]));
        say(&api, &marla, &chat, "Hello again.").await.expect(200);

        let bo = add(&api, &marla, "Bo").await;
        let room = marla
            .make(
                &api,
                json!({ "characters": [bo["id"], old["character_id"]] }),
            )
            .await;
        assert_eq!(
            room["members"][1]["character_id"], old["character_id"],
            "{room}"
        );
    }
}
