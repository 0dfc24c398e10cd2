//! The alternatives to Parlor, measured in the same run: the programs in `bench/peers`, whose bots
//! repeat what they hear. Each is compared with Parlor in the same setup (one process or several,
//! stored or not).

use crate::bots;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::{House, Kafka, Setting};
use crate::throughput::across_processes;
use anyhow::{Context, bail};
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use tokio::process::Command;

/// How long a program may take, its start and warming up included.
const TIMEOUT: Duration = Duration::from_secs(180);
/// The number of conversations that Parlor runs across processes, enough for several seconds of
/// work.
const CONVERSATIONS: usize = 5_000;
const CONVERSATIONS_WITH_CHAINS: usize = 20_000;
/// The number of bots that Parlor runs in one process. Like the peers' bots, they answer without a
/// pause.
const BOTS: u32 = 1_000;

/// Where bots talk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Place {
    /// In one process; nothing is stored.
    Process,
    /// In one process; what is said is stored in SQLite.
    Stored,
    /// In several processes.
    Across,
}

impl Place {
    const ALL: [Self; 3] = [Self::Process, Self::Stored, Self::Across];

    /// Parlor's equivalents in that setup.
    fn contenders(self) -> &'static [Contender] {
        match self {
            Self::Process => &[Contender::Memory],
            Self::Stored => &[Contender::Sqlite],
            Self::Across => &[Contender::RabbitMq, Contender::Kafka, Contender::Chains],
        }
    }
}

/// A way to run Parlor.
#[derive(Debug, Clone, Copy)]
enum Contender {
    Memory,
    Sqlite,
    RabbitMq,
    Kafka,
    Chains,
}

impl Contender {
    fn name(self) -> &'static str {
        match self {
            Self::Memory => "Parlor, one process, not stored",
            Self::Sqlite => "Parlor, one process, stored in SQLite",
            Self::RabbitMq => "Parlor, --split, every line on RabbitMQ, stored in PostgreSQL",
            Self::Kafka => "Parlor, --split, every line on Kafka, stored in PostgreSQL",
            Self::Chains => "Parlor, --split with chains that skip RabbitMQ, stored in PostgreSQL",
        }
    }

    /// The target ratio of Parlor's rate to a peer's. Chains have no target, because they gain only
    /// by skipping the broker.
    fn ahead(self) -> Option<Target> {
        match self {
            Self::Memory | Self::Sqlite => Some(Target::AtLeast(10.0)),
            Self::RabbitMq => Some(Target::AtLeast(1.0)),
            Self::Kafka => Some(Target::AtLeast(2.0)),
            Self::Chains => None,
        }
    }

    async fn messages_per_s(self, setting: &Setting) -> anyhow::Result<f64> {
        match self {
            Self::Memory => bots::without_pauses(setting, BOTS, "memory").await,
            Self::Sqlite => bots::without_pauses(setting, BOTS, "sqlite").await,
            Self::RabbitMq => across_processes(setting, House::Split, None, CONVERSATIONS).await,
            Self::Kafka => {
                let kafka = Kafka::up().await?;
                let rate = across_processes(
                    setting,
                    House::Split,
                    Some(kafka.brokers.clone()),
                    CONVERSATIONS,
                )
                .await;
                kafka.end().await?;
                rate
            }
            Self::Chains => {
                across_processes(
                    setting,
                    House::SplitWithChains,
                    None,
                    CONVERSATIONS_WITH_CHAINS,
                )
                .await
            }
        }
    }
}

/// A program of `bench/peers`.
struct Peer {
    name: &'static str,
    /// Its environment, made by `bench/peers/install`.
    environment: &'static str,
    program: &'static str,
    part: &'static str,
    place: Place,
}

const fn peer(
    name: &'static str,
    environment: &'static str,
    program: &'static str,
    part: &'static str,
    place: Place,
) -> Peer {
    Peer {
        name,
        environment,
        program,
        part,
        place,
    }
}

const PEERS: [Peer; 7] = [
    peer(
        "autogen-core 0.7.5, pairs",
        "autogen",
        "autogen.py",
        "pairs",
        Place::Process,
    ),
    peer(
        "autogen-core 0.7.5, rooms of ten",
        "autogen",
        "autogen.py",
        "rooms",
        Place::Process,
    ),
    peer(
        "agentscope 1.0.21, hub, rooms of ten",
        "agentscope1",
        "agentscope_hub.py",
        "rooms",
        Place::Process,
    ),
    peer(
        "gdm-concordia 2.1.0, mock model",
        "concordia",
        "concordia_mock.py",
        "talk",
        Place::Process,
    ),
    peer(
        "camel-oasis 0.2.5, channel and SQLite",
        "oasis",
        "oasis_channel.py",
        "groups",
        Place::Stored,
    ),
    peer(
        "autogen-core 0.7.5, gRPC runtime",
        "autogen",
        "autogen.py",
        "across",
        Place::Across,
    ),
    AGENTSCOPE_ON_REDIS,
];

const AGENTSCOPE_ON_REDIS: Peer = peer(
    "agentscope 2.0.10, Redis bus",
    "agentscope2",
    "agentscope_bus.py",
    "across",
    Place::Across,
);

/// What a program reports.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct PeerResult {
    messages_per_second: f64,
}

/// Runs the benchmark. A peer that isn't installed is skipped, and the table says so.
pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let installed = std::env::var("PARLOR_BENCH_PEERS")
        .context("PARLOR_BENCH_PEERS is not set: use bench/run --only peers")?;
    let installed = PathBuf::from(installed);
    for place in Place::ALL {
        let peers = PEERS.iter().filter(|peer| peer.place == place);
        let mut peers: Vec<_> = peers.map(|peer| (peer, Vec::new())).collect();
        peers.retain(|(peer, ..)| {
            let there = installed.join(peer.environment).join("ready").exists();
            if !there {
                println!(
                    "{} is not installed: bench/peers/install {}",
                    peer.name, peer.environment
                );
            }
            there
        });

        let mut ours: Vec<_> = place
            .contenders()
            .iter()
            .map(|contender| (*contender, Vec::new()))
            .collect();

        for _ in 0..setting.rounds {
            for (contender, rates) in &mut ours {
                rates.push(contender.messages_per_s(setting).await?);
            }
            for (peer, mut rates) in std::mem::take(&mut peers) {
                match peer.messages_per_s(&installed).await {
                    Ok(rate) => {
                        rates.push(rate);
                        peers.push((peer, rates));
                    }
                    Err(error) => println!("{} is left out: {error:#}", peer.name),
                }
            }
        }
        compare(report, &ours, &peers);
    }
    Ok(())
}

/// Measures the messages per second of the fastest peer across processes.
pub(crate) async fn agentscope_on_redis() -> anyhow::Result<f64> {
    let environment = installed(AGENTSCOPE_ON_REDIS.environment)?;
    let peers = environment.parent().context("a peer is inside a folder")?;
    AGENTSCOPE_ON_REDIS.messages_per_s(peers).await
}

/// Reports the rates of all rounds, and their ratios round by round.
fn compare(report: &mut Report, ours: &[(Contender, Vec<f64>)], peers: &[(&Peer, Vec<f64>)]) {
    for (peer, theirs) in peers {
        report.add(Figure::new(peer.name, "messages/s", spread(theirs)));
    }
    for (contender, own) in ours {
        report.add(Figure::new(contender.name(), "messages/s", spread(own)));
        for (peer, theirs) in peers {
            let ratios: Vec<_> = own
                .iter()
                .zip(theirs)
                .map(|(own, theirs)| own / theirs)
                .collect();
            let ratio = Figure::new(
                format!("{} ÷ {}", contender.name(), peer.name),
                "",
                spread(&ratios),
            );
            report.add(match contender.ahead() {
                Some(target) => ratio.target(target),
                None => ratio,
            });
        }
    }
}

impl Peer {
    async fn messages_per_s(&self, installed: &Path) -> anyhow::Result<f64> {
        let programs = Path::new(env!("CARGO_MANIFEST_DIR")).join("peers");
        // Some write logs to their working directory.
        let dir = tempfile::tempdir()?;
        let mut command = Command::new(installed.join(self.environment).join("bin/python"));
        command
            .args([&programs.join(self.program), Path::new(self.part)])
            .current_dir(dir.path())
            .env("PYTHONPYCACHEPREFIX", installed.join("cache"))
            .stdin(Stdio::null())
            .kill_on_drop(true);

        let output = match tokio::time::timeout(TIMEOUT, command.output()).await {
            Ok(output) => output.with_context(|| format!("{} can't be started", self.name))?,
            Err(_) => bail!("{} did not end within {TIMEOUT:?}", self.name),
        };

        let said = String::from_utf8_lossy(&output.stdout);
        let result = said
            .lines()
            .rev()
            .find_map(|line| serde_json::from_str::<PeerResult>(line).ok());
        match result {
            Some(result) if output.status.success() => Ok(result.messages_per_second),
            _ => bail!("{}: {}", self.name, String::from_utf8_lossy(&output.stderr)),
        }
    }
}

/// The folder of a peer's Python environment.
pub(crate) fn installed(name: &str) -> anyhow::Result<std::path::PathBuf> {
    let peers = std::env::var_os("PARLOR_BENCH_PEERS")
        .context("PARLOR_BENCH_PEERS is not set: use bench/run")?;
    let folder = Path::new(&peers).join(name);
    anyhow::ensure!(
        folder.join("ready").exists(),
        "it is not installed: bench/peers/install {name}"
    );
    Ok(folder)
}
