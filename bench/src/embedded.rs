//! Messages per second of the embedded default, against bare SQLite.
//!
//! Before the server starts, the conversations' opening events are written to its data directory,
//! already due, and its relay picks them up. Timing starts when the server prints its address and
//! stops when no conversation is active any more.

use crate::raw::sqlite;
use crate::report::{Figure, Report, Target};
use crate::setting::{Setting, Stageplay, up_args};
use anyhow::ensure;
use parlor_engine::Engine;
use parlor_model::Clock;
use parlor_ports::store::Store;
use parlor_sandbox::process::{RunningServer, address_in};
use parlor_sandbox::{Openings, Samples, ServerProcess, load, scenario};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_world::World;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Conversations of one run.
const CONVERSATIONS: usize = 5_000;
/// The number of lines in a Friends conversation.
const LINES: usize = 10;
/// Size of a bare row's text: about that of a line with its names.
const BODY_BYTES: usize = 160;
/// How often to check whether the run has finished.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long a run may take.
const TIMEOUT: Duration = Duration::from_secs(300);

/// Runs the benchmark.
pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let mut bare = Vec::new();
    let mut exact = (Vec::new(), Vec::new());
    let mut chatty = Vec::new();
    for round in 0..setting.rounds {
        let baseline = bare_inserts()?;
        let play = setting.friends(&format!("e{round}"), true)?;
        let (per_s, counts) = run(setting, &play, CONVERSATIONS).await?;
        ensure!(
            counts.lines == (CONVERSATIONS * LINES) as u64,
            "not every message is stored: {counts:?}"
        );
        exact.0.push(per_s);
        exact.1.push(per_s / baseline);
        bare.push(baseline);

        let play = setting.friends(&format!("g{round}"), false)?;
        chatty.push(run(setting, &play, CONVERSATIONS).await?.0);
    }

    let spread = |values: Vec<f64>| values.into_iter().collect::<Samples>().spread();
    let name = "bare SQLite: batched inserts, one index beside the primary key";
    report.add(Figure::new(name, "rows/s", spread(bare)));
    let name = format!("embedded, {CONVERSATIONS} conversations, gossip and asides off");
    let figure = Figure::new(name.clone(), "messages/s", spread(exact.0));
    report.add(figure.target(Target::AtLeast(20_000.0)));
    report.add(
        Figure::new(format!("{name} ÷ bare SQLite"), "", spread(exact.1)).share_of_bare_rate(),
    );
    let name = format!("embedded, {CONVERSATIONS} conversations, gossip and asides on");
    report.add(Figure::new(name, "messages/s", spread(chatty)));
    Ok(())
}

fn bare_inserts() -> anyhow::Result<f64> {
    let dir = tempfile::tempdir()?;
    sqlite::rows_per_s(
        &dir.path().join("bare.db"),
        CONVERSATIONS * LINES,
        BODY_BYTES,
    )
}

/// Runs this many conversations. Returns the messages per second and the counts of what was stored.
pub(crate) async fn run(
    setting: &Setting,
    play: &Stageplay,
    conversations: usize,
) -> anyhow::Result<(f64, load::Counts)> {
    let house = Embedded::prepare(setting, play, conversations, Duration::ZERO).await?;
    let (server, started) = house.start(setting, play, "0").await?;
    let store = house.store(setting).await?;
    load::until_closed(&*store, &play.world.name, POLL_INTERVAL, TIMEOUT).await?;
    let took = started.elapsed();

    load::until_sent(&*store, &play.world.name, TIMEOUT).await?;
    let counts = load::count(&*store, &play.world.name).await?;
    load::check(&counts)?;
    server.stop().await?;
    store.close().await;

    #[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
    let messages = counts.messages() as f64;
    Ok((messages / took.as_secs_f64(), counts))
}

/// A data directory with conversations about to begin.
pub(crate) struct Embedded {
    data: PathBuf,
}

impl Embedded {
    /// Writes the conversations' opening events to a new data directory.
    pub(crate) async fn prepare(
        setting: &Setting,
        play: &Stageplay,
        conversations: usize,
        pace: Duration,
    ) -> anyhow::Result<Self> {
        let house = Self {
            data: play.dir.path().join("data"),
        };
        std::fs::create_dir_all(&house.data)?;
        setting
            .migrate(&format!(
                "sqlite:{}",
                house.data.join("parlor.db").display()
            ))
            .await?;

        let store = house.store(setting).await?;
        let world: Arc<World> = play.world.clone();
        let engine = Engine::new(world, scenario::SEED, pace)?;
        let clock: &dyn Clock = &*setting.clock;
        Openings::write(&engine, &*store, clock, conversations, setting.salt, true).await?;
        store.close().await;
        Ok(house)
    }

    /// Starts the server and returns the time at which it was up.
    pub(crate) async fn start(
        &self,
        setting: &Setting,
        play: &Stageplay,
        pace: &str,
    ) -> anyhow::Result<(RunningServer, Instant)> {
        let mut args = up_args(play);
        args.extend(["--data-dir".into(), self.data.display().to_string()]);
        if let Some(value) = args
            .iter()
            .position(|a| a == "--pace")
            .and_then(|i| args.get_mut(i + 1))
        {
            pace.clone_into(value);
        }

        let mut server = ServerProcess::start(&setting.program, &args, play.dir.path())?;
        server.line(|line| address_in(line).is_some()).await?;
        Ok((server.drain(), Instant::now()))
    }

    /// A second connection to the server's store.
    pub(crate) async fn store(&self, setting: &Setting) -> anyhow::Result<Arc<dyn Store>> {
        open(&self.data.join("parlor.db"), &setting.clock).await
    }
}

async fn open(path: &Path, clock: &Arc<dyn Clock>) -> anyhow::Result<Arc<dyn Store>> {
    Ok(Arc::new(
        SqliteStore::open(SqliteOptions::file(path), clock.clone()).await?,
    ))
}
