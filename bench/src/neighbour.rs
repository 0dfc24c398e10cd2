//! Measures how long one person waits for a scripted answer while another sends 30 expensive requests at once.

mod strangers;

use crate::memory_load::serve;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::{Context, ensure};
use futures::future::try_join_all;
use parlor_blackbox::memory_load::chat_of_lines;
use parlor_blackbox::{Api, Signed};
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

const AT_ONCE: usize = 30;
/// Nearly as many as an import may have.
const LONG_CHAT_LINES: usize = 19_000;
/// About as many as a branch may copy.
const SHORT_CHAT_LINES: usize = 10_000;
const WAIT_MAX_MS: f64 = 1_000.0;
const PAUSE_BETWEEN_LINES: Duration = Duration::from_millis(100);
const REQUEST_TIME_MAX: Duration = Duration::from_secs(600);
const IMPORT: &str = "/me/sessions/import?character=tony-stark&summaries=false";
const SAVES: &str = "/me/playthroughs/companions/saves";

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    measure_store(setting, "SQLite", "", report).await?;

    let servers = setting.servers("neighbour").await?;
    let store = format!("store = {:?}\n", servers.postgres_url);
    measure_store(setting, "PostgreSQL", &store, report).await?;
    servers.end().await
}

async fn measure_store(
    setting: &Setting,
    store: &str,
    settings: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let dir = tempfile::tempdir()?;
    let settings = format!("llm = \"none\"\n{settings}");
    let (server, api) = serve(setting, dir.path(), &settings).await?;
    let mut neighbours = Neighbours::meet(api, ["busy", "quiet"], store, report).await?;

    let idle = async {
        tokio::time::sleep(Duration::from_secs(3)).await;
        Ok(())
    };
    neighbours.talk_beside("nothing", idle).await?;
    neighbours.use_one_long_chat().await?;
    neighbours.use_many_chats().await?;
    server.stop().await?;

    strangers::measure(setting, store, &settings, report).await
}

/// A busy person, and a quiet one whose waits are reported.
struct Neighbours<'a> {
    api: Api,
    busy: Signed,
    quiet: Signed,
    /// The path to which the quiet person sends lines.
    quiet_chat: String,
    store: &'a str,
    report: &'a mut Report,
}

impl<'a> Neighbours<'a> {
    async fn meet(
        api: Api,
        [busy, quiet]: [&str; 2],
        store: &'a str,
        report: &'a mut Report,
    ) -> anyhow::Result<Self> {
        let busy = Signed::up(&api, busy).await;
        let quiet = Signed::up(&api, quiet).await;
        let begin = api
            .request(Method::POST, "/me/sessions")
            .bearer_auth(&quiet.token)
            .json(&json!({ "character": "tony-stark" }));
        let chat = Api::send(begin).await.expect(201);

        Ok(Self {
            quiet_chat: format!("/me/sessions/{}/messages", id_of(&chat)?),
            api,
            busy,
            quiet,
            store,
            report,
        })
    }

    async fn use_one_long_chat(&mut self) -> anyhow::Result<()> {
        let import = self
            .request(Method::POST, IMPORT)
            .body(chat_of_lines(LONG_CHAT_LINES));
        let imported = Api::send(import).await.expect(201);
        let export = format!("/me/sessions/{}/export", id_of(&imported["session"])?);

        self.rush("saves", Method::PUT, |_| format!("{SAVES}/all"))
            .await?;
        self.rush("exports of a chat", Method::GET, |_| export.clone())
            .await?;
        self.rush("loads", Method::POST, |_| format!("{SAVES}/all/load"))
            .await
    }

    async fn use_many_chats(&mut self) -> anyhow::Result<()> {
        let file = chat_of_lines(SHORT_CHAT_LINES);
        let imports =
            (0..AT_ONCE).map(|_| send(self.request(Method::POST, IMPORT).body(file.clone())));
        let imports = try_join_all(imports);
        let mut chats = Vec::new();
        for imported in self.talk_beside("30 imports", imports).await? {
            let imported: Value = serde_json::from_slice(&imported)?;
            chats.push(format!("/me/sessions/{}", id_of(&imported["session"])?));
        }

        self.rush("exports of an account", Method::GET, |_| {
            "/me/export".to_owned()
        })
        .await?;
        self.rush("searches", Method::GET, |number| {
            format!("/me/search?q=zebra{number}")
        })
        .await?;
        self.rush("searches in a memory", Method::GET, |_| {
            "/me/memories/tony-stark/entries?q=herring".to_owned()
        })
        .await?;

        let latest = format!("{}/messages?limit=1&before={SHORT_CHAT_LINES}", chats[0]);
        let latest = self.busy.get(&self.api, &latest).await.expect(200);
        let branch = format!(
            "{}/messages/{}/branch",
            chats[0],
            id_of(&latest["items"][0])?
        );
        self.rush("branches", Method::POST, |_| branch.clone())
            .await?;
        self.rush("deletions", Method::DELETE, |number| chats[number].clone())
            .await
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.api
            .request(method, path)
            .bearer_auth(&self.busy.token)
            .timeout(REQUEST_TIME_MAX)
    }

    /// Sends the busy person's requests, whose paths are made from their numbers.
    async fn rush(
        &mut self,
        what: &str,
        method: Method,
        path: impl Fn(usize) -> String,
    ) -> anyhow::Result<()> {
        let requests = (0..AT_ONCE).map(|number| {
            let request = self.request(method.clone(), &path(number));
            let request = if method.is_safe() {
                request
            } else {
                request.json(&json!({}))
            };
            send_and_discard(request)
        });
        let rush = try_join_all(requests);
        self.talk_beside(&format!("{AT_ONCE} {what}"), rush).await?;
        Ok(())
    }

    /// Lets the quiet person talk until `work` is done, and reports their longest wait.
    async fn talk_beside<T: Send + 'static>(
        &mut self,
        what: &str,
        work: impl Future<Output = anyhow::Result<T>> + Send + 'static,
    ) -> anyhow::Result<T> {
        let work = tokio::spawn(work);
        let mut longest = Duration::ZERO;
        loop {
            let line = self
                .api
                .request(Method::POST, &self.quiet_chat)
                .bearer_auth(&self.quiet.token)
                .json(&json!({ "content": "Where did you grow up?" }));
            let began = Instant::now();
            Api::send(line).await.expect(200);
            longest = longest.max(began.elapsed());
            if work.is_finished() {
                break;
            }
            tokio::time::sleep(PAUSE_BETWEEN_LINES).await;
        }

        let name = format!(
            "longest wait for an answer beside {what}, on {}",
            self.store
        );
        let figure = Figure::new(name, "ms", spread(&[longest.as_secs_f64() * 1e3]));
        self.report.add(figure.target(Target::AtMost(WAIT_MAX_MS)));
        work.await?
    }
}

async fn send(request: RequestBuilder) -> anyhow::Result<Vec<u8>> {
    Ok(request
        .send()
        .await?
        .error_for_status()?
        .bytes()
        .await?
        .into())
}

/// Reads a response without keeping it. The server may refuse a request that has waited too long.
async fn send_and_discard(request: RequestBuilder) -> anyhow::Result<()> {
    let mut response = request.send().await?;
    let status = response.status();
    ensure!(
        status.is_success() || status == reqwest::StatusCode::SERVICE_UNAVAILABLE,
        "{} got {status}",
        response.url()
    );
    while response.chunk().await?.is_some() {}
    Ok(())
}

fn id_of(stored: &Value) -> anyhow::Result<&str> {
    stored["id"].as_str().context("it has an id")
}
