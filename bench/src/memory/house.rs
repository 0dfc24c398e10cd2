//! A server on which people have past talks with a character, and a model that records its prompts.

use super::past::{PastChat, PastTalks};
use crate::logging_model::{LoggingModel, SUMMARY, reply};
use crate::metrics::ServerMetrics;
use crate::people::Person;
use crate::setting::{Servers, Setting};
use anyhow::{Context, ensure};
use chrono::TimeDelta;
use parking_lot::Mutex;
use parlor_model::LineMarks;
use parlor_model::{ConversationId, MessageId, Session, Slug, SpeakerRole};
use parlor_ports::sessions::NewLine;
use parlor_ports::store::Store;
use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::{RunningServer, address_in};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_telemetry::metric;
use serde_json::json;
use std::collections::{BTreeSet, HashMap};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use tempfile::TempDir;

const WORLD: &str = r#"
[world]
name = "memory"
access = "session"
pace = "0"
[routing]
inbox = "shared"
queue = "chat.user.msg"
key = "chat.user.msg"
answers = "chat.ai.msg"
[dialects.model]
kind = "llm"
fallback = "noise"
[dialects.noise]
kind = "gibberish"
[llm]
calls_per_day_max = 1000000
tokens_per_day_max = 1000000000
"#;
const PERSONA: &str = "An old friend who has known the person for years and likes to hear how things are going. Warm, \
    curious and a little teasing; asks one question at a time, and tells of their own days when there is something to tell.";
/// Five copies are about as long as a real summary.
const SUMMARY_SENTENCE: &str =
    "They have talked about this and that, and about how the days go by, and then some more. ";
const SUMMARY_SENTENCES: usize = 5;
const ANSWER_WITHIN: Duration = Duration::from_secs(120);
const EMBEDDING_TIMEOUT: Duration = Duration::from_secs(1_800);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

pub(super) struct MemoryHouse<'a> {
    setting: &'a Setting,
    /// `None` for SQLite.
    postgres: Option<&'a Servers>,
    pub(super) model: LoggingModel,
    /// The prompt behind each reply since the last question. A question may also be checked for danger, with a call of its own.
    prompts: Arc<Mutex<HashMap<String, String>>>,
    dir: TempDir,
}

/// The server while it runs.
pub(super) struct OpenHouse<'a> {
    house: &'a MemoryHouse<'a>,
    pub(super) server: RunningServer,
    address: SocketAddr,
}

/// A person, and the character with whom they have a past.
pub(super) struct Visitor {
    person: Person,
    character: Slug,
}

impl<'a> MemoryHouse<'a> {
    /// Creates one person for each past, identified by the past's index.
    pub(super) async fn with(
        setting: &'a Setting,
        postgres: Option<&'a Servers>,
        pasts: &[&PastTalks],
    ) -> anyhow::Result<Self> {
        let prompts = Arc::new(Mutex::new(HashMap::new()));
        let log = prompts.clone();
        let replies = Arc::new(AtomicUsize::new(1));
        let model = LoggingModel::start(move |turns| {
            if turns
                .first()
                .is_some_and(|system| system.starts_with(SUMMARY))
            {
                return SUMMARY_SENTENCE.repeat(SUMMARY_SENTENCES);
            }
            let reply = reply(replies.fetch_add(1, Ordering::Relaxed));
            log.lock().insert(reply.clone(), turns.join("\n"));
            reply
        });
        let house = Self {
            setting,
            postgres,
            model: model.await?,
            prompts,
            dir: tempfile::tempdir()?,
        };

        let names: BTreeSet<_> = pasts.iter().map(|past| past.character.as_str()).collect();
        let character = |name| {
            format!(
                "[[characters]]\nname = {}\npersona = \"{PERSONA}\"\ndialect = \"model\"\n",
                toml::Value::from(name)
            )
        };
        let cast: String = names
            .into_iter()
            .chain(["Understudy"])
            .map(character)
            .collect();
        std::fs::write(
            house.dir.path().join("memory.toml"),
            format!("{WORLD}{cast}"),
        )?;

        let open = house.open(None).await?;
        let mut first_chats = Vec::new();
        for (number, past) in pasts.iter().enumerate() {
            Person::sign_up(open.address, &username(number), &past.person).await?;
            first_chats.push(open.visitor(number, past).await?.begin(false).await?);
        }
        open.server.stop().await?;
        house
            .write(first_chats.into_iter().zip(pasts.iter().copied()))
            .await?;
        Ok(house)
    }

    /// Writes the pasts directly to the store, so that their lines can have their original dates.
    async fn write(
        &self,
        pasts: impl Iterator<Item = (ConversationId, &PastTalks)>,
    ) -> anyhow::Result<()> {
        let store: Arc<dyn Store> = match self.postgres {
            Some(servers) => servers.store.clone(),
            None => {
                let options = SqliteOptions::file(self.dir.path().join("data/parlor.db"));
                Arc::new(SqliteStore::open(options, self.setting.clock.clone()).await?)
            }
        };

        for (first_chat, past) in pasts {
            let like = store
                .session(first_chat)
                .await?
                .context("the chat is stored")?;
            for (number, chat) in past.chats.iter().enumerate() {
                let id = ConversationId(MessageId::derive(first_chat.0, &number.to_string()).0);
                let session = Session {
                    id,
                    created_at: chat.at,
                    updated_at: chat.at,
                    ..like.clone()
                };
                store.begin_session(&session, chat.at).await?;
                store.append_lines(new_lines(id, chat)).await?;
                store.close_session(id, chat.at).await?;
            }
        }
        if self.postgres.is_none() {
            store.close().await;
        }
        Ok(())
    }

    /// Starts the server. With an embedding model, returns when all lines are embedded.
    pub(super) async fn open(&self, embeddings: Option<&str>) -> anyhow::Result<OpenHouse<'_>> {
        let settings = format!(
            "data_dir = \"data\"\nstore = \"{}\"\nllm = \"openai:hosted@{}/v1\"\nembeddings = \"{}\"\n\
             [limits]\nlines_per_minute = 100000000\n",
            self.postgres
                .map_or("sqlite", |servers| &servers.postgres_url),
            self.model.url,
            embeddings.unwrap_or_default(),
        );
        std::fs::write(self.dir.path().join("parlor.toml"), settings)?;

        let args = [
            "up",
            "memory.toml",
            "--listen=127.0.0.1:0",
            "--quiet",
            "--no-start",
        ]
        .map(str::to_owned);
        let mut server = ServerProcess::start(&self.setting.program, &args, self.dir.path())?;
        let (banner, _) = server.line(|line| address_in(line).is_some()).await?;
        let open = OpenHouse {
            house: self,
            server: server.drain(),
            address: address_in(&banner).context("it has an address")?,
        };

        let began = Instant::now();
        while embeddings.is_some()
            && open.metrics().await?.sum(metric::LINES_TO_EMBED)? != Some(0.0)
        {
            ensure!(
                began.elapsed() < EMBEDDING_TIMEOUT,
                "the old lines are still not embedded"
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(open)
    }
}

impl OpenHouse<'_> {
    pub(super) async fn visitor(&self, number: usize, past: &PastTalks) -> anyhow::Result<Visitor> {
        Ok(Visitor {
            person: Person::sign_in(self.address, &username(number)).await?,
            character: Slug::of_name(&past.character).context("the name makes a slug")?,
        })
    }

    pub(super) async fn metrics(&self) -> anyhow::Result<ServerMetrics> {
        ServerMetrics::read(&format!("http://{}", self.address)).await
    }

    /// Asks in a new chat, which is then deleted. Returns the prompt, and how long the answer took.
    pub(super) async fn ask(
        &self,
        visitor: &Visitor,
        question: &str,
        is_blank: bool,
    ) -> anyhow::Result<(String, Duration)> {
        let path = format!("/me/sessions/{}", visitor.begin(is_blank).await?);
        let began = Instant::now();
        let messages = format!("{path}/messages");
        let mut said = visitor
            .person
            .post(&messages, json!({ "content": question }))
            .await?;
        // With a long past, the first answer may outlast a request's wait, so repeat the request.
        while said["answer"].is_null() && began.elapsed() < ANSWER_WITHIN {
            let again = json!({ "content": question, "id": said["line"]["id"] });
            said = visitor.person.post(&messages, again).await?;
        }
        let took = began.elapsed();
        visitor.person.delete(&path).await?;

        let prompt = std::mem::take(&mut *self.house.prompts.lock())
            .remove(said["answer"]["content"].as_str().unwrap_or_default())
            .with_context(|| format!("the model did not answer: {said}"))?;
        Ok((prompt, took))
    }
}

impl Visitor {
    async fn begin(&self, is_blank: bool) -> anyhow::Result<ConversationId> {
        let request = json!({ "character": self.character, "blank": is_blank });
        let begun = self.person.post("/me/sessions", request).await?;
        Ok(serde_json::from_value(begun["id"].clone())?)
    }
}

fn username(number: usize) -> String {
    format!("person-{number}")
}

fn new_lines(session: ConversationId, chat: &PastChat) -> Vec<NewLine> {
    let lines = (0..).zip(&chat.lines).map(|(place, line)| NewLine {
        session,
        id: MessageId::derive(session.0, &format!("line {place}")),
        role: if line.is_by_person {
            SpeakerRole::User
        } else {
            SpeakerRole::Ai
        },
        text: line.text.clone(),
        at: chat.at + TimeDelta::seconds(place),
        title: None,
        event: None,
        marks: LineMarks::default(),
    });
    lines.collect()
}
