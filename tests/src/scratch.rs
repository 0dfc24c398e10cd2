//! An isolated environment for one test.

use crate::binary::{Ended, command, ended};
use crate::broker::Plain;
use crate::ledger::Ledger;
use crate::server::Server;
use crate::services::{Database, amqp_url, apart};
use crate::wait::limit;
use crate::world::TestWorld;
use std::path::{Path, PathBuf};
use std::sync::mpsc::Sender;
use tempfile::TempDir;

/// What a server runs on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Setting {
    /// The embedded default.
    Embedded,
    /// RabbitMQ and PostgreSQL, everything in one process.
    Shared,
    /// RabbitMQ and PostgreSQL, a process per role.
    Split,
}

/// A directory, a world, and for the shared settings a database and queue names that no other test
/// uses. All of it is removed when this is dropped.
#[derive(Debug)]
pub struct Scratch {
    dir: Directory,
    pub world: TestWorld,
    /// What its servers run on.
    pub setting: Setting,
    amqp: Option<String>,
    database: Option<Database>,
}

/// Lives as long as its test runs.
#[derive(Debug)]
struct Directory {
    dir: TempDir,
    _running: Sender<()>,
}

impl Directory {
    fn path(&self) -> &Path {
        self.dir.path()
    }
}

impl Scratch {
    /// An environment with a world whose characters gossip now and then (0.1 per line heard).
    pub async fn new(setting: Setting) -> Self {
        Self::with_gossip(setting, 0.1).await
    }

    /// An environment with a world whose characters gossip with this probability.
    pub async fn with_gossip(setting: Setting, gossip: f64) -> Self {
        let dir = directory();
        let world = TestWorld::write(dir.path(), gossip);
        Self::with(setting, dir, world).await
    }

    /// An environment on the given servers, with a process per role and a world whose characters gossip with this
    /// probability.
    pub fn with_gossip_on(bus: String, database: Database, gossip: f64) -> Self {
        let dir = directory();
        let world = TestWorld::write(dir.path(), gossip);
        Self {
            dir,
            world,
            setting: Setting::Split,
            amqp: Some(bus),
            database: Some(database),
        }
    }

    /// An environment with a world whose characters people talk with.
    pub async fn for_people(setting: Setting) -> Self {
        let dir = directory();
        let world = TestWorld::for_people(dir.path());
        Self::with(setting, dir, world).await
    }

    /// An environment with the bundled Friends. That world's names on the bus are fixed, so at most one test may use it
    /// on a broker.
    pub async fn friends(setting: Setting) -> Self {
        Self::with(setting, directory(), TestWorld::friends()).await
    }

    async fn with(setting: Setting, dir: Directory, world: TestWorld) -> Self {
        let shared = setting != Setting::Embedded;
        let amqp = shared.then(amqp_url);
        let database = if shared {
            Some(Database::fresh().await)
        } else {
            None
        };
        Self {
            dir,
            world,
            setting,
            amqp,
            database,
        }
    }

    /// An environment with a world that bots join, and these lines of `[routing]`. A bot that is silent for four
    /// seconds is removed.
    pub async fn of_bots(setting: Setting, routing: &str) -> Self {
        let quick = "lease_seconds = 4\npatience_seconds = 8";
        Self::of_such_bots(setting, routing, quick).await
    }

    /// An environment with a world that bots join, and these lines of `[routing]` and `[mechanics.bots]`.
    pub async fn of_such_bots(setting: Setting, routing: &str, mechanic: &str) -> Self {
        let dir = directory();
        let world = TestWorld::of_bots(dir.path(), routing, mechanic);
        Self::with(setting, dir, world).await
    }

    /// The same environment, with another broker.
    #[must_use]
    pub fn on_bus(mut self, amqp: String) -> Self {
        self.amqp = Some(amqp);
        self
    }

    /// The same environment, with another database.
    #[must_use]
    pub fn on_store(mut self, database: Database) -> Self {
        self.database = Some(database);
        self
    }

    /// An environment on the given servers.
    pub async fn on(setting: Setting, amqp: String, database: Database) -> Self {
        let dir = directory();
        let world = TestWorld::write(dir.path(), 0.1);
        Self {
            dir,
            world,
            setting,
            amqp: Some(amqp),
            database: Some(database),
        }
    }

    /// Like [`Scratch::for_people_on`], on the servers that the tests share.
    pub async fn for_people_in_roles() -> Self {
        Self::for_people_on(amqp_url(), Database::fresh().await).await
    }

    /// An environment on the given servers, with a process per role and a world whose characters people talk with.
    pub async fn for_people_on(amqp: String, database: Database) -> Self {
        let dir = directory();
        let world = TestWorld::for_people(dir.path());
        Self {
            dir,
            world,
            setting: Setting::Split,
            amqp: Some(amqp),
            database: Some(database),
        }
    }

    /// An environment with a bundled world, whose names on the bus are fixed.
    pub async fn bundled(setting: Setting, world: TestWorld) -> Self {
        Self::with(setting, directory(), world).await
    }

    /// An environment on the given servers, with a world whose characters travel.
    pub async fn journeys(setting: Setting, bus: String, database: Database) -> Self {
        let dir = directory();
        let world = TestWorld::journeys(dir.path());
        Self {
            dir,
            world,
            setting,
            amqp: Some(bus),
            database: Some(database),
        }
    }

    /// The directory in which commands run.
    pub fn dir(&self) -> PathBuf {
        self.dir.path().to_path_buf()
    }

    /// Writes the settings file that all commands in this environment read.
    ///
    /// # Panics
    /// The file can't be written.
    pub fn configure(&self, settings: &str) {
        std::fs::write(self.dir.path().join("parlor.toml"), settings)
            .expect("a test can write into its directory");
    }

    /// Adds top-level settings to those that are configured already.
    ///
    /// # Panics
    /// The file can't be read or written.
    pub fn configure_also(&self, settings: &str) {
        let earlier = std::fs::read_to_string(self.dir.path().join("parlor.toml"))
            .expect("the test has written its settings");
        self.configure(&format!("{settings}\n{earlier}"));
    }

    /// The broker.
    ///
    /// # Panics
    /// The embedded default has none.
    pub fn amqp(&self) -> &str {
        self.amqp
            .as_deref()
            .expect("the embedded default has no broker")
    }

    /// The flags that point a command to this environment's bus and store.
    pub fn flags(&self) -> Vec<String> {
        let mut flags = vec![format!(
            "--data-dir={}",
            self.dir.path().join("data").display()
        )];
        flags.extend(self.amqp.iter().map(|url| format!("--bus={url}")));
        flags.extend(
            self.database
                .iter()
                .map(|database| format!("--store={}", database.url)),
        );
        flags
    }

    /// The address of its database.
    ///
    /// # Panics
    /// It has none.
    pub fn database_url(&self) -> &str {
        &self.database.as_ref().expect("a shared setting").url
    }

    /// The flag for a cache that this environment's processes share.
    ///
    /// # Panics
    /// No Redis is running for the tests.
    pub fn shared_cache(&self) -> String {
        let redis = std::env::var("PARLOR_TEST_REDIS_URL").expect("run it by 'make test-all'");
        format!("--cache={redis}?prefix={}", self.world.name)
    }

    /// Runs a command of the binary to its end.
    pub async fn parlor(&self, args: &[&str]) -> Ended {
        let mut command = command(self.dir.path());
        command.args(args).args(self.flags());
        ended(command).await
    }

    /// Runs `parlor dead-letters` for this world.
    pub async fn dead_letters(&self, args: &[&str]) -> Ended {
        let mut words = vec!["dead-letters"];
        words.extend(args);
        words.extend(["--world", &self.world.source]);
        self.parlor(&words).await
    }

    /// Starts a server with all roles, without waiting for it to be ready.
    pub fn launch(&self, args: &[&str]) -> Server {
        let mut command = command(self.dir.path());
        command.args(["up", &self.world.source, "--listen=127.0.0.1:0"]);
        if self.setting == Setting::Split {
            command.arg("--split");
        }
        command.args(args).args(self.flags());
        Server::start("parlor up", command)
    }

    /// Starts a server that begins no conversation by itself, and waits until it is ready.
    pub async fn up(&self, args: &[&str]) -> Server {
        let mut args = args.to_vec();
        args.push("--no-start");
        let mut server = self.launch(&args);
        if self.setting == Setting::Split {
            server.roles_ready(&self.roles()).await;
        } else {
            server.ready().await;
        }
        server
    }

    /// The roles of `up --split --no-start`.
    pub fn roles(&self) -> [&'static str; 7] {
        [
            "gateway", "auth", "relay", "ross", "rachel", "joey", "chandler",
        ]
    }

    /// Starts one role and waits until it is ready.
    pub async fn role(&self, role: &str, args: &[&str]) -> Server {
        let mut command = command(self.dir.path());
        command.args([
            "run",
            role,
            "--world",
            &self.world.source,
            "--listen=127.0.0.1:0",
        ]);
        command.args(args).args(self.flags());
        let mut server = Server::start(&format!("parlor run {role} {}", args.join(" ")), command);
        server.ready().await;
        server
    }

    /// What is stored.
    ///
    /// # Panics
    /// The store can't be read.
    pub async fn ledger(&self) -> Ledger {
        self.try_ledger()
            .await
            .unwrap_or_else(|e| panic!("the store can't be read: {e:#}"))
    }

    /// Whether all conversations have ended and no message is in flight.
    ///
    /// # Errors
    /// The store is unreachable.
    pub async fn is_over(&self) -> anyhow::Result<bool> {
        match &self.database {
            Some(database) => Ledger::is_over_in_postgres(&database.url).await,
            None => Ok(self.try_ledger().await?.is_over()),
        }
    }

    /// What is stored, if it can be read now.
    ///
    /// # Errors
    /// The store is unreachable.
    pub async fn try_ledger(&self) -> anyhow::Result<Ledger> {
        match &self.database {
            Some(database) => Ledger::of_postgres(&database.url).await,
            None => Ledger::of_sqlite(&self.dir.path().join("data").join("parlor.db")),
        }
    }
}

fn directory() -> Directory {
    let dir = tempfile::Builder::new()
        .prefix("parlor-test-")
        .tempdir()
        .expect("a test can have a directory");
    Directory {
        dir,
        _running: limit(),
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // Tests on Kafka have their own broker, which is removed with them, so there is nothing to clean up.
        let amqp = self.amqp.clone().filter(|url| url.starts_with("amqp"));
        let Some(url) = amqp else { return };
        let world = self.world.clone();
        let name = world.name.clone();
        let removed = apart(async move { Plain::connect(&url).await.forget(&world).await });
        if let Err(error) = removed {
            eprintln!("queues of {name} stay behind: {error:#}");
        }
    }
}
