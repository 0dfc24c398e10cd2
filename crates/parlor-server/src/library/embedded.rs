//! A whole server inside another program.

use super::own_dialect::{DialectRequest, OwnDialect};
use super::people::LibraryParts;
use super::{ParlorError, ParlorTalks};
use crate::config::Config;
use crate::process::lifecycle::Lifecycle;
use crate::process::server::Server;
use crate::process::wiring::{self, ProcessKind};
use crate::process::workers::Starts;
use anyhow::ensure;
use futures::FutureExt;
use parlor_dialect::registry::{self, BuiltDialects};
use parlor_model::{Sampling, Slug};
use parlor_runtime::ids::random_id;
use parlor_services::completion::{
    CharacterCompletion, CompletionListener, CompletionRequest, HistoryLine, HistorySpeaker,
};
use parlor_services::worlds::Worlds;
use parlor_talks::CompletionService;
use parlor_world_files::cast_list;
use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use tokio::task::JoinHandle;
use tokio_util::sync::DropGuard;

/// Says what a [`Parlor`] runs.
#[must_use]
pub struct ParlorBuilder {
    data_dir: PathBuf,
    worlds: Vec<String>,
    settings: Vec<String>,
    dialects: BuiltDialects,
}

impl ParlorBuilder {
    /// Adds a world: the path of its file, or the name of a bundled one.
    pub fn world(mut self, world: impl Into<String>) -> Self {
        self.worlds.push(world.into());
        self
    }

    /// Adds settings, written as in `parlor.toml`. No file and no `PARLOR_..` variable is read for them. Unless they
    /// say otherwise, no language model is asked, and the server listens on a free port of `127.0.0.1`.
    pub fn settings(mut self, toml: impl Into<String>) -> Self {
        self.settings.push(toml.into());
        self
    }

    /// Lets `speak` find the words in place of the worlds' `[dialects.NAME]`. If it returns an error, panics or takes
    /// more than five minutes, it is not asked for that line again. When a person speaks of suicide, self-harm or other
    /// pain, Parlor's own gentle lines answer instead.
    pub fn dialect<F>(
        mut self,
        name: &str,
        speak: impl Fn(DialectRequest) -> F + Send + Sync + 'static,
    ) -> Self
    where
        F: Future<Output = anyhow::Result<String>> + Send + 'static,
    {
        let dialect = Arc::new(OwnDialect(move |request| speak(request).boxed()));
        self.dialects
            .insert(name.to_owned(), registry::adopt(name, dialect));
        self
    }

    /// Starts all roles on the current tokio runtime, as `parlor up --no-start` does. It prints nothing and handles no
    /// signals.
    ///
    /// # Errors
    /// If a world, a setting or the name of a dialect is wrong, or the store or the bus can't be reached.
    pub async fn start(self) -> anyhow::Result<Parlor> {
        ensure!(
            !self.worlds.is_empty(),
            "there is no world to run: name one with .world(..)"
        );
        parlor_llm::install_tls();
        let config = Config::embedded(&self.data_dir, &self.settings)?;
        config.log_warnings();
        let listener = wiring::bind(config.settings.listen).await?;
        let address = listener.local_addr()?;

        // Assemble the server and start its roles. If that fails halfway, the guard stops what has been started.
        let kind = ProcessKind {
            worlds: &self.worlds,
            sweeps_outbox: true,
            own_dialects: self.dialects,
            ..ProcessKind::default()
        };
        let mut server = Server {
            parts: wiring::assemble(&config, kind).await?,
            lifecycle: Lifecycle::without_signals(),
        };
        let stop_on_drop = server.shutdown().drop_guard();
        let bot_count = None;
        let roles = server
            .prepare_all_roles(address, bot_count, Starts::None)
            .await?;
        let (talks, characters) = server.start_all_roles(listener, &roles, None).await?;

        let library = Arc::new(LibraryParts {
            talks,
            characters,
            quota: config.settings.catalogue_quota(),
            auth: server.auth()?,
            clock: server.parts.clock.clone(),
            text_bytes_max: config.settings.limits.message_bytes,
            shutdown: server.shutdown(),
        });

        // The program's handles are weak, so that they can't keep the server from stopping. The task below holds the
        // strong reference until shutdown.
        let talks = ParlorTalks(Arc::downgrade(&library));
        server
            .lifecycle
            .helper(async move { library.shutdown.cancelled().await });

        Ok(Parlor {
            address,
            talks,
            worlds: server.parts.runner.worlds().clone(),
            completion: CompletionService::new(
                server.parts.talks.clone(),
                config.settings.llm_concurrency_max,
            ),
            stop_on_drop,
            running: tokio::spawn(server.finish()),
        })
    }
}

/// A running server. Dropping it stops it, without waiting.
pub struct Parlor {
    address: SocketAddr,
    talks: ParlorTalks,
    worlds: Worlds,
    completion: CompletionService,
    stop_on_drop: DropGuard,
    running: JoinHandle<anyhow::Result<()>>,
}

impl fmt::Debug for Parlor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Parlor")
            .field("address", &self.address)
            .field("worlds", &self.worlds.names())
            .finish_non_exhaustive()
    }
}

impl Parlor {
    /// `data_dir` holds the database and the server's key. It is created if it is missing.
    pub fn builder(data_dir: impl Into<PathBuf>) -> ParlorBuilder {
        ParlorBuilder {
            data_dir: data_dir.into(),
            worlds: Vec::new(),
            settings: Vec::new(),
            dialects: BuiltDialects::default(),
        }
    }

    /// Where the page and the HTTP API are served.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Chats and rooms that are stored and remembered.
    pub fn talks(&self) -> ParlorTalks {
        self.talks.clone()
    }

    /// Says one line to a character, named by slug or name, and returns the answer. Neither is stored or remembered:
    /// for that, use [`Self::talks`].
    ///
    /// # Errors
    /// If the dialect fails, or if there is no such world or character, in which case it holds a [`ParlorError`].
    pub async fn say(&self, world: &str, character: &str, line: &str) -> anyhow::Result<String> {
        let world = Slug::new(world)
            .ok()
            .and_then(|name| self.worlds.get_open(&name))
            .ok_or_else(|| {
                ParlorError::UnknownWorld(format!(
                    "no world '{world}' is running: give the name under [world] in its file"
                ))
            })?;
        let character = world.find_character(character).ok_or_else(|| {
            let cast = cast_list(&world);
            ParlorError::UnknownCharacter(format!(
                "there is no character '{character}' in '{}'; its cast: {cast}",
                world.name
            ))
        })?;
        let request = CompletionRequest {
            id: random_id(),
            world: world.name.clone(),
            character: character.slug.clone(),
            person: None,
            lines: vec![HistoryLine {
                by: HistorySpeaker::Person(None),
                text: line.to_owned(),
            }],
            note: None,
            seed: None,
            payer: None,
            sampling: Sampling::default(),
            client: None,
        };
        let answer = self
            .completion
            .answer(request, CompletionListener::default())
            .await?;
        Ok(answer.text)
    }

    /// Finishes the work in hand and closes the store.
    ///
    /// # Errors
    /// Why the server had to end, if it did so by itself.
    pub async fn stop(self) -> anyhow::Result<()> {
        drop(self.stop_on_drop);
        self.running.await?
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use anyhow::Context;

    async fn echo(request: DialectRequest) -> anyhow::Result<String> {
        let heard = request.heard().context("nothing was said")?;
        Ok(format!("{} heard: {heard}", request.speaker))
    }

    #[tokio::test]
    async fn a_program_speaks_for_a_character_and_can_start_again_after_stopping() {
        let directory = tempfile::tempdir().unwrap();
        for _ in 0..2 {
            let builder = Parlor::builder(directory.path()).world("friends");
            let parlor = builder.dialect("voice", echo).start().await.unwrap();
            let answer = parlor.say("friends", "ross", "Hello.").await.unwrap();
            assert_eq!(answer, "Ross heard: Hello.");
            let stranger = parlor.say("friends", "Gandalf", "Hello.").await;
            assert!(stranger.unwrap_err().to_string().contains("rachel"));
            parlor.stop().await.unwrap();
        }
    }

    #[tokio::test]
    async fn a_builder_error_names_the_wrong_setting() {
        let directory = tempfile::tempdir().unwrap();
        let friends = || Parlor::builder(directory.path()).world("friends");
        for (builder, named) in [
            (Parlor::builder(directory.path()), ".world("),
            (friends().dialect("pirate", echo), "[dialects.pirate]"),
            (friends().settings("stoer = 'memory'"), "stoer"),
        ] {
            let error = builder.start().await.err().unwrap().to_string();
            assert!(error.contains(named), "{error}");
        }
    }
}
