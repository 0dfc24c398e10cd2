//! Very many bots in one process: how many fit, and how many messages they exchange. The world is the
//! bundled Chatter with other rates.

use crate::metrics::ServerMetrics;
use crate::raw::amqp::RawBroker;
use crate::report::{Figure, Report, Target};
use crate::setting::{Setting, Stageplay};
use anyhow::{Context, ensure};
use parlor_model::Slug;
use parlor_sandbox::process::{RunningServer, address_in};
use parlor_sandbox::{Samples, ServerProcess};
use std::time::{Duration, Instant};
use toml::{Table, Value};

/// The metric that counts messages.
const MESSAGES_METRIC: &str = "parlor_world_messages_total";
/// Idle bots.
const REGISTERED: u32 = 1_000_000;
/// Bots that talk, in one process.
const ACTIVE: u32 = 100_000;
/// Bots that talk over RabbitMQ.
const ON_RABBITMQ: u32 = 5_000;
/// Size of a body: about that of a bot's line.
const BODY_BYTES: usize = 400;
/// The number of messages that the bare client sends.
const BARE: usize = 50_000;
/// The wait between nearly all bots talking and the start of counting, so that the last to start can
/// settle. Fewer than [`ACTIVE`] bots need less.
const SETTLED: Duration = Duration::from_secs(15);
/// How long messages are counted.
const COUNTED: Duration = Duration::from_secs(10);
/// How often the server is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long bots may take to join and find each other.
const TIMEOUT: Duration = Duration::from_secs(900);
const MIB: f64 = 1_048_576.0;

/// The tuning that docs/program/bots.md recommends for a crowd in one process: larger batches and large
/// memory pages.
const FOR_A_CROWD: [(&str, &str); 3] = [
    ("PARLOR_TUNING__PREFETCH", "4096"),
    ("PARLOR_TUNING__BATCH", "512"),
    LARGE_PAGES,
];
const LARGE_PAGES: (&str, &str) = ("MIMALLOC_ALLOW_LARGE_OS_PAGES", "1");

/// The bots' settings for one run.
struct Crowd<'a> {
    bots: u32,
    /// Whether they open conversations.
    talks: bool,
    /// Pause between lines.
    pace: &'a str,
    /// `[routing] inbox`.
    inbox: &'a str,
    /// Which bus they use and what is stored.
    servers: Vec<String>,
    /// Environment variables for the server.
    tuning: &'a [(&'a str, &'a str)],
}

/// A server whose bots have all joined.
pub(crate) struct Running {
    server: RunningServer,
    address: String,
    /// From the start of the program until the last bot has joined.
    came: Duration,
    play: Stageplay,
}

/// Runs the benchmark.
pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    registered(setting, report).await?;
    let mut not_stored = Vec::new();
    let mut stored = Vec::new();
    for _ in 0..setting.rounds {
        not_stored.push(in_one_process(setting, "memory").await?);
        stored.push(in_one_process(setting, "sqlite").await?);
    }

    let name = format!("{ACTIVE} bots talk in one process");
    let figure = Figure::new(
        format!("{name}, not stored"),
        "messages/s",
        spread(not_stored),
    );
    report.add(figure.target(Target::AtLeast(100_000.0)));
    let figure = Figure::new(format!("{name}, stored"), "messages/s", spread(stored));
    report.add(figure.target(Target::AtLeast(20_000.0)));
    on_rabbitmq(setting, report).await
}

async fn registered(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let crowd = Crowd {
        bots: REGISTERED,
        talks: false,
        pace: "0",
        inbox: "character",
        servers: vec!["--store".into(), "memory".into()],
        tuning: &[LARGE_PAGES],
    };

    let running = crowd.start(setting, "registered").await?;
    let peak = running.server.peak_rss_bytes()?;
    let came = running.came;
    // Kill the server: a clean shutdown with a million bots would be slow.
    drop(running);

    let name = format!("{REGISTERED} bots registered in one process");
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
    let figure = Figure::new(
        format!("{name}: peak memory"),
        "MiB",
        spread(vec![peak as f64 / MIB]),
    );
    report.add(figure.target(Target::AtMost(4_096.0)));
    let figure = Figure::new(
        format!("{name}: until all are there"),
        "s",
        spread(vec![came.as_secs_f64()]),
    );
    report.add(figure);
    Ok(())
}

/// Messages per second of a crowd in one process.
async fn in_one_process(setting: &Setting, store: &str) -> anyhow::Result<f64> {
    let crowd = Crowd {
        bots: ACTIVE,
        talks: true,
        pace: "100ms",
        inbox: "character",
        servers: vec!["--store".into(), store.into()],
        tuning: &FOR_A_CROWD,
    };
    let (per_s, _killed) = crowd.messages_per_s(setting, store).await?;
    Ok(per_s)
}

/// Messages per second of bots in one process who answer at once, with the default settings.
pub(crate) async fn without_pauses(
    setting: &Setting,
    bots: u32,
    store: &str,
) -> anyhow::Result<f64> {
    let crowd = Crowd {
        bots,
        talks: true,
        pace: "0",
        inbox: "character",
        servers: vec!["--store".into(), store.into()],
        tuning: &[],
    };
    let (per_s, _killed) = crowd.messages_per_s(setting, store).await?;
    Ok(per_s)
}

async fn on_rabbitmq(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let servers = setting.servers("bots").await?;
    let mut bare = Vec::new();
    let mut shared = Vec::new();
    let mut own = Vec::new();
    let mut ratios = Vec::new();

    for _ in 0..setting.rounds {
        let broker = RawBroker::open(&servers, &setting.name("bots"), BODY_BYTES).await?;
        let baseline = broker.messages_per_s(BARE).await?;
        broker.close().await?;
        for (inbox, measured) in [("shared", &mut shared), ("character", &mut own)] {
            let crowd = Crowd {
                bots: ON_RABBITMQ,
                talks: true,
                pace: "0",
                inbox,
                servers: vec![
                    "--bus".into(),
                    servers.amqp_url.clone(),
                    "--store".into(),
                    servers.postgres_url.clone(),
                ],
                tuning: &[LARGE_PAGES],
            };
            let (per_s, running) = crowd.messages_per_s(setting, inbox).await?;
            measured.push(per_s);

            // When the bots leave, their queues are deleted.
            running.server.stop().await?;
            let world = &running.play.world;
            let mut left = world.topology();
            let shared = world.topology_of_bots(&[Slug::new("anybody")?]);
            left.inboxes.extend(shared.inboxes);
            servers.remove(&left).await?;
        }
        ratios.extend(shared.last().map(|per_s| per_s / baseline));
        bare.push(baseline);
    }
    servers.end().await?;

    let name = format!("bare client: publish, confirm, consume, acknowledge ({BODY_BYTES} B)");
    report.add(Figure::new(name, "messages/s", spread(bare)));
    let name = format!("{ON_RABBITMQ} bots on RabbitMQ + PostgreSQL");
    let name_shared = format!("{name}, shared inbox");
    report.add(Figure::new(
        name_shared.clone(),
        "messages/s",
        spread(shared),
    ));
    let ratio = Figure::new(format!("{name_shared} ÷ bare client"), "", spread(ratios));
    report.add(ratio.target(Target::AtLeast(0.6)).share_of_bare_rate());
    let name = format!("{name}, a queue each");
    report.add(Figure::new(name, "messages/s", spread(own)));
    Ok(())
}

impl Crowd<'_> {
    /// Starts a server and waits until all bots have joined.
    async fn start(&self, setting: &Setting, part: &str) -> anyhow::Result<Running> {
        let play = self.play(setting, part)?;
        let file = play.file.display().to_string();
        let bots = self.bots.to_string();
        let words = [
            "up",
            &file,
            "--bots",
            &bots,
            "--listen",
            "127.0.0.1:0",
            "--quiet",
        ];
        let mut args = words.map(str::to_owned).to_vec();
        let data = play.dir.path().join("data");
        args.extend(["--data-dir".into(), data.display().to_string()]);
        args.extend(self.servers.iter().cloned());

        let started = Instant::now();
        let dir = play.dir.path();
        let mut server = ServerProcess::start_with(&setting.program, &args, dir, self.tuning)?;
        let (line, _) = server.line(|line| address_in(line).is_some()).await?;
        let address = address_in(&line).context("an address was found a moment ago")?;
        let mut running = Running {
            server: server.drain(),
            address: format!("http://{address}"),
            came: Duration::ZERO,
            play,
        };

        let all = f64::from(self.bots);
        running
            .until("parlor_bots_came_total", |came| came >= all)
            .await?;
        running.came = started.elapsed();
        Ok(running)
    }

    /// Returns messages per second and the server, which is still running.
    async fn messages_per_s(
        &self,
        setting: &Setting,
        part: &str,
    ) -> anyhow::Result<(f64, Running)> {
        let running = self.start(setting, part).await?;
        // Wait until nearly every bot is in a conversation. Each conversation has two.
        let most = f64::from(self.bots) * 0.45;
        running
            .until("parlor_conversations_opened_total", |opened| opened >= most)
            .await?;

        tokio::time::sleep(SETTLED.mul_f64((f64::from(self.bots) / f64::from(ACTIVE)).max(0.2)))
            .await;

        let before = running.figure(MESSAGES_METRIC).await?;
        let began = Instant::now();
        tokio::time::sleep(COUNTED).await;
        let said = running.figure(MESSAGES_METRIC).await? - before;
        let per_s = said / began.elapsed().as_secs_f64();
        ensure!(said > 0.0, "nobody said anything");
        Ok((per_s, running))
    }

    fn play(&self, setting: &Setting, part: &str) -> anyhow::Result<Stageplay> {
        let chatter = setting.scenario("chatter")?.named(&setting.name(part));
        let chatter = chatter.with(|file| {
            set(file, "world", "pace", self.pace);
            set(file, "routing", "inbox", self.inbox);
            let queue = match self.inbox {
                "shared" => "{world}.all",
                _ => "{world}.{slug}",
            };
            set(file, "routing", "queue", queue);
            set(file, "routing", "key", queue);
            let mechanics = file.get_mut("mechanics").and_then(Value::as_table_mut);
            if let Some(mechanics) = mechanics {
                let rate = if self.talks { 600.0 } else { 0.0 };
                set(mechanics, "bots", "opens_per_minute", rate);
                set(mechanics, "bots", "bored", 0.0);
                set(mechanics, "bots", "dialect", "gibberish");
                set(mechanics, "exchange_limit", "max", 1_000_000);
                // Only messages between bots are measured.
                mechanics.remove("feed");
            }
        });

        let dir = tempfile::tempdir()?;
        Ok(Stageplay {
            world: chatter.world()?,
            file: chatter.write(dir.path())?,
            dir,
        })
    }
}

impl Running {
    /// Waits until a server counter meets the condition.
    async fn until(&self, name: &str, wanted: impl Fn(f64) -> bool) -> anyhow::Result<()> {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let now = self.figure(name).await?;
            if wanted(now) {
                return Ok(());
            }
            ensure!(
                Instant::now() < deadline,
                "{name} is {now} after {TIMEOUT:?}"
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns the sum of a server counter over all its labels, or 0 if it has not been reported
    /// yet.
    async fn figure(&self, name: &str) -> anyhow::Result<f64> {
        Ok(ServerMetrics::read(&self.address)
            .await?
            .sum(name)?
            .unwrap_or(0.0))
    }
}

pub(crate) fn set(file: &mut Table, part: &str, key: &str, value: impl Into<Value>) {
    let part = file.entry(part).or_insert_with(|| Table::new().into());
    if let Some(part) = part.as_table_mut() {
        part.insert(key.into(), value.into());
    }
}

fn spread(values: Vec<f64>) -> parlor_sandbox::Spread {
    values.into_iter().collect::<Samples>().spread()
}
