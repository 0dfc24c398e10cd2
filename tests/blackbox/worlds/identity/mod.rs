//! What people have in a world survives an edit, a rename, an upload and a move.

mod editing;
mod moving;
mod uploading;

use parlor_blackbox::{Answer, Api, Ended, Server, Signed, command, ended};
use reqwest::Method;
use serde_json::{Value, json};
use std::process::Command;
use tempfile::TempDir;

const INN: &str = r#"[world]
name = "inn"
access = "session"
pace = "0"

[routing]
inbox = "shared"
answers = "inn.answers"

[dialects.voice]
kind = "llm"
fallback = "script"

[dialects.script]
kind = "gibberish"

[[characters]]
name = "Odda"
persona = "She keeps the inn."
dialect = "voice"

[[characters]]
name = "Bram"
persona = "He drives the coach."
dialect = "voice"

[[facts]]
id = "bridge"
text = "The bridge was washed away on Monday."
known_by = ["odda"]
"#;
const FILE: &str = "/api/world-files/inn";

/// A directory in which an operator runs Parlor, with its store.
struct Machine {
    dir: TempDir,
    store: String,
}

impl Machine {
    fn new(store: &str) -> Self {
        Self {
            dir: tempfile::tempdir().unwrap(),
            store: store.to_owned(),
        }
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.dir.path().join(name), text).unwrap();
    }

    fn command(&self, args: &str) -> Command {
        let mut parlor = command(self.dir.path());
        parlor.args(args.split(' '));
        parlor.args(["--data-dir=data", "--store", &self.store]);
        parlor.env("PATH", std::env::var_os("PATH").unwrap());
        parlor
    }

    async fn parlor(&self, args: &str) -> Ended {
        ended(self.command(args)).await
    }

    async fn up(&self, world: &str) -> (Server, Api) {
        let up = self.command(&format!(
            "up {world} --quiet --no-start --listen=127.0.0.1:0"
        ));
        let mut server = Server::start("parlor up", up);
        let api = server.ready().await.api().await;
        (server, api)
    }
}

async fn send(api: &Api, method: Method, path: &str, body: Value) -> Answer {
    Api::send(api.request(method, path).json(&body)).await
}

async fn upload(api: &Api, query: &str, bytes: impl Into<Vec<u8>>) -> Answer {
    let request = api.request(Method::POST, &format!("/api/world-uploads{query}"));
    Api::send(request.body(bytes.into())).await
}

async fn download(api: &Api, world: &str) -> Vec<u8> {
    let request = api.request(Method::GET, &format!("/api/world-files/{world}/archive"));
    let response = request.send().await.unwrap().error_for_status().unwrap();
    assert_eq!(response.headers().get("parlor-upload-obstacle"), None);
    response.bytes().await.unwrap().into()
}

async fn saved_text(api: &Api) -> String {
    api.get(FILE).await.expect(200)["text"]
        .as_str()
        .unwrap()
        .to_owned()
}

async fn check(api: &Api, text: &str, changes: Value) -> Value {
    let body = json!({ "text": text, "changes": changes });
    let draft = send(api, Method::POST, &format!("{FILE}/check"), body)
        .await
        .expect(200);
    assert_eq!(draft["problems"], json!([]));
    draft
}

async fn save(api: &Api, text: &Value) -> Value {
    let body = json!({ "text": text, "version": api.get(FILE).await.expect(200)["version"] });
    send(api, Method::PUT, FILE, body).await.expect(200)
}

/// Somebody who has a chat with Odda, has learned about the bridge in it, and has saved.
struct Lodger {
    person: Signed,
    chat: String,
}

impl Lodger {
    async fn arrive(api: &Api) -> Self {
        let mut lodger = Self {
            person: Signed::up(api, "ann").await,
            chat: String::new(),
        };
        lodger.chat = lodger
            .begin(
                api,
                "/me/sessions",
                json!({ "world": "inn", "character": "odda" }),
            )
            .await;
        lodger
            .say(api, &lodger.chat, "What happened to the bridge?")
            .await
            .expect(200);
        assert!(lodger.notes(api).await.contains("washed away"));

        let save = lodger.send(
            api,
            Method::PUT,
            "/me/playthroughs/inn/saves/first",
            json!({}),
        );
        save.await.expect(200);
        lodger
    }

    async fn send(&self, api: &Api, method: Method, path: &str, body: Value) -> Answer {
        let request = api.request(method, path).bearer_auth(&self.person.token);
        Api::send(request.json(&body)).await
    }

    /// Returns the path of a new talk.
    async fn begin(&self, api: &Api, list: &str, payload: Value) -> String {
        let talk = self
            .send(api, Method::POST, list, payload)
            .await
            .expect(201);
        format!("{list}/{}", talk["id"].as_str().unwrap())
    }

    async fn say(&self, api: &Api, talk: &str, words: &str) -> Answer {
        let line = json!({ "content": words });
        self.send(api, Method::POST, &format!("{talk}/messages"), line)
            .await
    }

    async fn notes(&self, api: &Api) -> String {
        self.person
            .get(api, "/me/cases/inn")
            .await
            .expect(200)
            .to_string()
    }

    /// Checks that the chat goes on, and that the save loads with its note.
    async fn assert_has_everything(&self, api: &Api) {
        self.say(api, &self.chat, "I am back.").await.expect(200);
        let load = self.send(
            api,
            Method::POST,
            "/me/playthroughs/inn/saves/first/load",
            json!({}),
        );
        load.await.expect(200);
        assert!(self.notes(api).await.contains("washed away"));
    }
}

#[track_caller]
fn assert_says(said: &impl ToString, parts: &[&str]) {
    let said = said.to_string();
    for part in parts {
        assert!(said.contains(part), "'{part}' is not in: {said}");
    }
}
