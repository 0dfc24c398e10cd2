//! A fixture: a server on which people talk with Tony Stark, who speaks through a model that
//! records its prompts.

use parlor_blackbox::{Answer, Api, Scratch, Server, Setting, Signed, Socket, ended, python_with};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, RecordedRequest};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;

/// What others use with a server: generators of clients, tokens, webhooks.
const PACKAGES: [&str; 4] = [
    "openapi-python-client==0.29.1",
    "openapi-spec-validator==0.9.0",
    "pyjwt[crypto]==2.16.0",
    "standardwebhooks==1.4.2",
];
const ROLES: [&str; 7] = [
    "gateway",
    "auth",
    "characters",
    "relay",
    "mind",
    "chat-ws",
    "dispatcher",
];
/// How the model sums up whatever it is given.
pub(crate) const SUMMARY: &str = "They have talked about this and that.";

pub(crate) struct ModelChat {
    pub(crate) server: Server,
    pub(crate) api: Api,
    pub(crate) provider: FakeProvider,
    pub(crate) scratch: Scratch,
}

/// One person in one session, over HTTP.
pub(crate) struct Talk<'a> {
    chat: &'a ModelChat,
    who: &'a Signed,
    pub(crate) id: String,
}

impl ModelChat {
    /// With more settings, and the world file as `change` makes it.
    pub(crate) async fn start(
        setting: Setting,
        settings: &str,
        change: impl FnOnce(String) -> String,
    ) -> Self {
        Self::start_with(setting, (Provider::OpenAi, "gpt-test"), settings, change).await
    }

    pub(crate) async fn with_model(of: Provider, model: &str) -> Self {
        Self::start_with(Setting::Embedded, (of, model), "", |world| world).await
    }

    pub(crate) async fn start_with(
        setting: Setting,
        (of, model): (Provider, &str),
        settings: &str,
        change: impl FnOnce(String) -> String,
    ) -> Self {
        let scratch = Scratch::for_people(setting).await;
        let provider = FakeProvider::start().await;
        let said = std::sync::atomic::AtomicUsize::new(0);
        provider.reply_with(move |asked| match is_summary(asked) {
            true => SUMMARY.to_owned(),
            false => format!(
                "That is answer {}, and there is more.",
                said.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
            ),
        });
        let spec = provider.spec(of, model);
        std::fs::write(
            scratch.dir().join("parlor.toml"),
            format!("llm = \"{spec}\"\n{settings}\n"),
        )
        .unwrap();
        std::fs::write(
            scratch.dir().join(".env"),
            format!("{}={FAKE_KEY}\n", of.key_variable()),
        )
        .unwrap();
        let world = std::fs::read_to_string(&scratch.world.source).unwrap();
        let model = "[dialects.model]\nkind = \"llm\"\nfallback = \"talk\"\n\n[[characters]]";
        let world = world.replace(
            "dialect = \"talk\"",
            "dialect = \"model\"\nstyle = \"roleplay\"",
        );
        std::fs::write(
            &scratch.world.source,
            change(world.replacen("[[characters]]", model, 1)),
        )
        .unwrap();
        let (server, api) = launch(&scratch).await;
        Self {
            server,
            api,
            provider,
            scratch,
        }
    }

    pub(crate) async fn plain(setting: Setting) -> Self {
        Self::start(setting, "", |world| world).await
    }

    pub(crate) async fn crash_and_restart(&mut self) {
        self.server.kill();
        (self.server, self.api) = launch(&self.scratch).await;
    }

    pub(crate) async fn ask(&self, token: &str, method: Method, path: &str, body: Value) -> Answer {
        Api::send(
            self.api
                .request(method, path)
                .bearer_auth(token)
                .json(&body),
        )
        .await
    }

    pub(crate) async fn talk<'a>(&'a self, who: &'a Signed) -> Talk<'a> {
        let begun = self.ask(
            &who.token,
            Method::POST,
            "/me/sessions",
            json!({"character": "tony-stark"}),
        );
        let id = text(&begun.await.expect(201)["id"]);
        Talk {
            chat: self,
            who,
            id,
        }
    }

    /// All that the model read for each line that it said.
    pub(crate) fn prompts(&self) -> Vec<String> {
        let asked = self.provider.requests().into_iter();
        let lines = asked.filter(|asked| {
            asked.body["messages"].is_array() && !is_summary(asked) && !is_question(asked)
        });
        let contents = |asked: RecordedRequest| {
            asked.body["messages"]
                .as_array()
                .unwrap()
                .iter()
                .map(|turn| text(&turn["content"]) + "\n")
                .collect()
        };
        lines.map(contents).collect()
    }

    pub(crate) fn last_prompt(&self) -> String {
        self.prompts().pop().unwrap()
    }
}

impl Talk<'_> {
    /// Sends a request under the session's path.
    pub(crate) async fn ask(&self, method: Method, path: &str, body: Value) -> Answer {
        let path = format!("/me/sessions/{}{path}", self.id);
        self.chat.ask(&self.who.token, method, &path, body).await
    }

    pub(crate) async fn say(&self, content: &str) -> Value {
        self.ask(Method::POST, "/messages", json!({"content": content}))
            .await
            .expect(200)
    }

    /// Says a line, and returns the model's prompt for the answer.
    pub(crate) async fn prompt_for(&self, content: &str) -> String {
        self.say(content).await;
        self.chat.last_prompt()
    }

    pub(crate) async fn lines(&self) -> Vec<Value> {
        let lines = self
            .ask(Method::GET, "/messages?limit=200", Value::Null)
            .await
            .expect(200);
        lines["items"].as_array().unwrap().clone()
    }

    pub(crate) async fn socket(&self, query: &str) -> Socket {
        let path = format!(
            "tony-stark?token={}&session={}{query}",
            self.who.token, self.id
        );
        let mut socket = Socket::connect(&self.chat.api.base, &path).await;
        socket.until("connection").await;
        socket
    }
}

async fn launch(scratch: &Scratch) -> (Server, Api) {
    if scratch.setting != Setting::Split {
        let server = scratch.up(&[]).await;
        let api = server.api().await;
        return (server, api);
    }
    let server = scratch.launch(&["--no-start", &scratch.shared_cache()]);
    server.roles_ready(&ROLES).await;
    let api = Api::new(server.roles()["gateway"].address.clone().unwrap());
    (server, api)
}

pub(crate) fn is_summary(asked: &RecordedRequest) -> bool {
    asked.system.starts_with("You keep a summary")
}

pub(crate) fn text(value: &Value) -> String {
    value
        .as_str()
        .unwrap_or_else(|| panic!("{value} is no text"))
        .to_owned()
}

/// The output of a script that runs with [`PACKAGES`].
pub(crate) async fn python(dir: &Path, script: &str, args: &[&str]) -> String {
    let program = tokio::task::spawn_blocking(|| python_with(&PACKAGES))
        .await
        .unwrap();
    let mut python = Command::new(program);
    python.args(["-c", script]).args(args).current_dir(dir);
    ended(python).await.well()
}

/// True if the model is asked for a yes or a no.
pub(crate) fn is_question(asked: &RecordedRequest) -> bool {
    asked.body["messages"][0]["content"]
        .as_str()
        .is_some_and(|system| system.contains("yes or no"))
}
