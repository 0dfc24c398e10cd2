//! What all measurements share: the program under test, the servers, and names that are unique to a
//! run.

use anyhow::{Context, ensure};
use lapin::options::{ExchangeDeleteOptions, QueueDeleteOptions};
use lapin::types::ShortString;
use lapin::{Channel, Connection, ConnectionProperties};
use parlor_bus::{AmqpBus, KafkaBus};
use parlor_model::steps::topology::Topology;
use parlor_model::{Clock, SystemClock};
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_sandbox::process::{RunningServer, address_in};
use parlor_sandbox::{Scenario, ServerProcess, load, scenario};
use parlor_store_postgres::{PostgresOptions, PostgresStore};
use parlor_world::World;
use sqlx::{AssertSqlSafe, Connection as _, PgConnection};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};
use uuid::Uuid;

/// The number of processes of `parlor up --split` for Friends: the gateway, the relay and four
/// characters.
const ROLES: usize = 6;
/// The same with two workers instead of the characters.
const ROLES_WITH_WORKERS: usize = 4;
/// The size of a PostgreSQL WAL file, and how many to prepare.
const LOG_FILE_BYTES: u32 = 16 << 20;
const LOG_FILES: u32 = 30;
/// The environment variable that names a Kafka.
const KAFKA_BROKERS: &str = "PARLOR_TEST_KAFKA_BROKERS";

/// What all measurements need.
pub(crate) struct Setting {
    pub(crate) program: PathBuf,
    /// The worlds that belong to the program, if they are not those of this version.
    pub(crate) worlds: Option<PathBuf>,
    pub(crate) rounds: u32,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) salt: Uuid,
}

/// The servers of one run: its own database, and a shared broker on which names are unique to each
/// world.
pub(crate) struct Servers {
    pub(crate) amqp_url: String,
    /// The Kafka brokers, if they are used instead of RabbitMQ.
    pub(crate) kafka: Option<String>,
    pub(crate) postgres_url: String,
    pub(crate) store: Arc<dyn Store>,
    admin_url: String,
    database: String,
}

/// A Kafka that runs only while it is needed. Even when idle it uses a tenth of a small machine,
/// which would distort the other measurements.
pub(crate) struct Kafka {
    pub(crate) brokers: String,
    /// The process that keeps it running until its input is closed. `None` if the environment names a Kafka.
    holder: Option<Child>,
}

/// A world of one run.
pub(crate) struct Stageplay {
    pub(crate) world: Arc<World>,
    /// Its file, in a directory that is deleted with it.
    pub(crate) file: PathBuf,
    pub(crate) dir: TempDir,
}

/// How the server's roles are divided among processes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum House {
    /// `parlor up`
    OneProcess,
    /// `parlor up --split`
    Split,
    /// The same with chains: lines skip the broker while a role is behind.
    SplitWithChains,
    /// `parlor up --split --workers 2` with chains: hardly any line goes through the broker.
    WorkersWithChains,
}

impl House {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::OneProcess => "one process",
            Self::Split => "--split",
            Self::SplitWithChains => "--split with chains",
            Self::WorkersWithChains => "--split --workers 2 with chains",
        }
    }

    fn flags(self) -> &'static [&'static str] {
        match self {
            Self::OneProcess => &[],
            Self::Split | Self::SplitWithChains => &["--split"],
            Self::WorkersWithChains => &["--split", "--workers", "2"],
        }
    }

    pub(crate) fn has_chains(self) -> bool {
        matches!(self, Self::SplitWithChains | Self::WorkersWithChains)
    }

    fn variables(self) -> &'static [(&'static str, &'static str)] {
        if self.has_chains() {
            &[("PARLOR_TUNING__CHAIN", "32")]
        } else {
            &[]
        }
    }
}

impl Setting {
    pub(crate) fn new(program: PathBuf, rounds: u32) -> anyhow::Result<Self> {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let salt = load::salt(&*clock)?;
        Ok(Self {
            program,
            worlds: None,
            rounds,
            clock,
            salt,
        })
    }

    /// A bundled world, as the measured program has it.
    pub(crate) fn scenario(&self, name: &str) -> anyhow::Result<Scenario> {
        match &self.worlds {
            Some(dir) => Scenario::read(dir.clone(), name),
            None => Scenario::bundled(name),
        }
    }

    /// A name that no other run has.
    pub(crate) fn name(&self, part: &str) -> String {
        let (high, _) = self.salt.as_u64_pair();
        format!("bench-{part}-{:08x}", high >> 32)
    }

    /// The Friends under a unique name. `exact`: without gossip and asides, so that a conversation is ten lines.
    pub(crate) fn friends(&self, part: &str, exact: bool) -> anyhow::Result<Stageplay> {
        let mut friends = self.scenario("friends")?.named(&self.name(part));
        if exact {
            friends = friends.without("gossip").without("aside");
        }
        let dir = tempfile::tempdir()?;
        Ok(Stageplay {
            world: friends.world()?,
            file: friends.write(dir.path())?,
            dir,
        })
    }

    /// The servers that the environment names.
    pub(crate) async fn servers(&self, part: &str) -> anyhow::Result<Servers> {
        let amqp_url = variable("PARLOR_TEST_AMQP_URL")?;
        let admin_url = variable("PARLOR_TEST_POSTGRES_URL")?;
        let database = self.name(part).replace('-', "_");
        let mut admin = PgConnection::connect(&admin_url).await?;
        sqlx::raw_sql(AssertSqlSafe(format!("CREATE DATABASE {database}")))
            .execute(&mut admin)
            .await?;
        settle_log(&mut admin).await?;

        let (server, _) = admin_url
            .rsplit_once('/')
            .context("the PostgreSQL URL has no path")?;
        let postgres_url = format!("{server}/{database}");
        self.migrate(&postgres_url).await?;
        let options = PostgresOptions {
            connections_max: 2,
            ..PostgresOptions::default()
        };
        let store = PostgresStore::connect(&postgres_url, options, self.clock.clone()).await?;

        Ok(Servers {
            amqp_url,
            kafka: None,
            postgres_url,
            store: Arc::new(store),
            admin_url,
            database,
        })
    }

    /// Has the measured program create the tables, because an earlier build refuses those of a later one.
    pub(crate) async fn migrate(&self, store: &str) -> anyhow::Result<()> {
        let dir = tempfile::tempdir()?;
        let ended = Command::new(&self.program)
            .args(["migrate", "--store", store, "--data-dir", "."])
            .env_clear()
            .current_dir(dir.path())
            .output()
            .await?;
        ensure!(
            ended.status.success(),
            "'parlor migrate' failed: {}",
            String::from_utf8_lossy(&ended.stderr)
        );
        Ok(())
    }

    /// Starts `parlor up` on these servers and waits until it is up.
    pub(crate) async fn up(
        &self,
        servers: &Servers,
        play: &Stageplay,
        house: House,
    ) -> anyhow::Result<RunningServer> {
        let (server, _) = self.up_with_address(servers, play, house).await?;
        Ok(server)
    }

    /// Like [`Self::up`], and also returns the gateway's address.
    pub(crate) async fn up_with_address(
        &self,
        servers: &Servers,
        play: &Stageplay,
        house: House,
    ) -> anyhow::Result<(RunningServer, SocketAddr)> {
        let mut args = up_args(play);
        args.extend(["--bus".into(), servers.bus_url()]);
        args.extend(["--store".into(), servers.postgres_url.clone()]);
        let lines = match house {
            House::OneProcess => 1,
            House::Split | House::SplitWithChains => ROLES,
            House::WorkersWithChains => ROLES_WITH_WORKERS,
        };
        args.extend(house.flags().iter().map(|flag| (*flag).to_owned()));

        let dir = play.dir.path();
        let mut server = ServerProcess::start_with(&self.program, &args, dir, house.variables())?;
        let is_split = house != House::OneProcess;
        let mut gateway = None;
        for _ in 0..lines {
            let (line, _) = server
                .line(|line| {
                    address_in(line).is_some() && (!is_split || line.contains(" ready on "))
                })
                .await?;
            if !is_split || line.starts_with("[gateway]") {
                gateway = address_in(&line);
            }
        }
        Ok((server.drain(), gateway.context("no gateway has started")?))
    }
}

impl Kafka {
    /// The one that the environment names, or a new one.
    pub(crate) async fn up() -> anyhow::Result<Self> {
        if let Ok(brokers) = std::env::var(KAFKA_BROKERS) {
            return Ok(Self {
                brokers,
                holder: None,
            });
        }

        let services = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/services");
        let script = format!("echo \"${KAFKA_BROKERS}\"; exec cat");
        let mut holder = Command::new(services)
            .args(["run", "kafka", "--", "sh", "-c", &script])
            // A separate set of servers, so that it can stop regardless of who uses the others.
            .env("PARLOR_SERVICES_INSTANCE", "bench")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;

        let stdout = holder.stdout.take().context("it has an output")?;
        let brokers = BufReader::new(stdout).lines().next_line().await?;
        Ok(Self {
            brokers: brokers.context("Kafka did not start")?,
            holder: Some(holder),
        })
    }

    /// Stops it, if we started it.
    pub(crate) async fn end(self) -> anyhow::Result<()> {
        if let Some(mut holder) = self.holder {
            drop(holder.stdin.take());
            holder.wait().await?;
        }
        Ok(())
    }
}

/// The arguments for a `parlor up WORLD` that starts no conversations by itself, and uses the same
/// seed as the scenarios.
pub(crate) fn up_args(play: &Stageplay) -> Vec<String> {
    let seed = scenario::SEED.to_string();
    let file = play.file.display().to_string();
    let words = [
        "up",
        &file,
        "--pace",
        "0",
        "--seed",
        &seed,
        "--listen",
        "127.0.0.1:0",
        "--quiet",
        "--no-start",
    ];
    words.map(str::to_owned).to_vec()
}

impl Servers {
    fn bus_url(&self) -> String {
        self.kafka.as_ref().map_or_else(
            || self.amqp_url.clone(),
            |brokers| format!("kafka://{brokers}"),
        )
    }

    /// Opens a bus connection for the benchmark itself, and declares the world's inboxes.
    pub(crate) async fn bus(
        &self,
        world: &World,
        clock: &Arc<dyn Clock>,
    ) -> anyhow::Result<Arc<dyn Bus>> {
        let url = self.bus_url();
        let bus: Arc<dyn Bus> = match self.kafka {
            Some(_) => Arc::new(KafkaBus::connect(&url, clock.clone()).await?),
            None => Arc::new(AmqpBus::connect(&url, clock.clone()).await?),
        };
        bus.declare(&world.topology()).await?;
        Ok(bus)
    }

    /// A plain connection to the broker, and a channel of it.
    pub(crate) async fn channel(&self) -> anyhow::Result<(Connection, Channel)> {
        let connection =
            Connection::connect(&self.amqp_url, ConnectionProperties::default()).await?;
        let channel = connection.create_channel().await?;
        Ok((connection, channel))
    }

    /// Deletes what a world left on the broker.
    pub(crate) async fn remove(&self, topology: &Topology) -> anyhow::Result<()> {
        if let Some(brokers) = &self.kafka {
            return crate::raw::kafka::remove(brokers, topology.world.as_str()).await;
        }
        let (connection, channel) = self.channel().await?;
        let queues = topology.inboxes.iter().map(|binding| &binding.inbox);
        for queue in queues.chain([&topology.dead_letters]) {
            channel
                .queue_delete(short(queue)?, QueueDeleteOptions::default())
                .await?;
        }
        let exchange = short(&topology.exchange)?;
        channel
            .exchange_delete(exchange, ExchangeDeleteOptions::default())
            .await?;
        Ok(connection.close(200, short("done")?).await?)
    }

    /// Deletes the database.
    pub(crate) async fn end(self) -> anyhow::Result<()> {
        self.store.close().await;
        let mut admin = PgConnection::connect(&self.admin_url).await?;
        let drop = format!("DROP DATABASE {} WITH (FORCE)", self.database);
        sqlx::raw_sql(AssertSqlSafe(drop))
            .execute(&mut admin)
            .await?;
        Ok(())
    }
}

/// Makes PostgreSQL recycle its WAL files, as a long-running server does. A new server first fills each
/// file with 16 MB of zeros, and commits wait for that.
async fn settle_log(admin: &mut PgConnection) -> anyhow::Result<()> {
    let fill = format!(
        "SELECT pg_logical_emit_message(false, 'bench', repeat('x', {LOG_FILE_BYTES}))
         FROM generate_series(1, {LOG_FILES}); CHECKPOINT"
    );
    sqlx::raw_sql(AssertSqlSafe(fill)).execute(admin).await?;
    Ok(())
}

/// A name as the AMQP client's string type.
pub(crate) fn short(text: &str) -> anyhow::Result<ShortString> {
    ShortString::try_new(text)
        .ok()
        .with_context(|| format!("'{text}' is too long for AMQP"))
}

pub(crate) fn variable(name: &str) -> anyhow::Result<String> {
    std::env::var(name).with_context(|| {
        format!("{name} is not set: use bench/run, or eval \"$(tests/services env)\"")
    })
}
