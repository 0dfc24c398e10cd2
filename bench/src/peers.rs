//! The alternatives to Parlor, measured in the same run: the programs in `bench/peers`, whose bots
//! repeat what they hear. Each is compared with Parlor in the same setup (one process or several,
//! stored or not).

use crate::bots;
use crate::report::{Figure, Report, Target};
use crate::setting::{House, Setting};
use crate::throughput;
use anyhow::{Context, bail};
use parlor_sandbox::Samples;
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use tokio::process::Command;

/// How long a program may take, its start and warming up included.
const PATIENCE: Duration = Duration::from_secs(180);
/// Conversations of Parlor across processes: several seconds of work.
const CONVERSATIONS: usize = 20_000;
/// Bots of Parlor in one process. Like those of the peers, they answer without a pause.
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

    /// Parlor's equivalent in that setup.
    fn name(self) -> &'static str {
        match self {
            Self::Process => "Parlor, one process, not stored",
            Self::Stored => "Parlor, one process, stored in SQLite",
            Self::Across => "Parlor, --split with chains on RabbitMQ, stored in PostgreSQL",
        }
    }

    /// How far ahead Parlor is meant to be. Across processes there is no target: the broker sets the pace, and chains
    /// only gain by skipping it.
    fn ahead(self) -> Option<Target> {
        match self {
            Self::Process | Self::Stored => Some(Target::AtLeast(10.0)),
            Self::Across => None,
        }
    }

    async fn messages_per_s(self, setting: &Setting) -> anyhow::Result<f64> {
        match self {
            Self::Process => bots::without_pauses(setting, BOTS, "memory").await,
            Self::Stored => bots::without_pauses(setting, BOTS, "sqlite").await,
            Self::Across => {
                throughput::across_processes(setting, House::SplitWithChains, CONVERSATIONS).await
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
    peer(
        "agentscope 2.0.10, Redis bus",
        "agentscope2",
        "agentscope_bus.py",
        "across",
        Place::Across,
    ),
];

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
        let mut peers: Vec<_> = peers.map(|peer| (peer, Vec::new(), Vec::new())).collect();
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
        let mut ours = Vec::new();
        for _ in 0..setting.rounds {
            let own = place.messages_per_s(setting).await?;
            ours.push(own);
            let mut running = Vec::with_capacity(peers.len());
            for (peer, mut theirs, mut ratios) in peers {
                match peer.messages_per_s(&installed).await {
                    Ok(per_s) => {
                        theirs.push(per_s);
                        ratios.push(own / per_s);
                        running.push((peer, theirs, ratios));
                    }
                    Err(error) => println!("{} is left out: {error:#}", peer.name),
                }
            }
            peers = running;
        }
        let spread = |values: Vec<f64>| values.into_iter().collect::<Samples>().spread();
        report.add(Figure::new(place.name(), "messages/s", spread(ours)));
        for (peer, theirs, ratios) in peers {
            report.add(Figure::new(peer.name, "messages/s", spread(theirs)));
            let name = format!("{} ÷ {}", place.name(), peer.name);
            let ratio = Figure::new(name, "", spread(ratios));
            report.add(match place.ahead() {
                Some(target) => ratio.target(target),
                None => ratio,
            });
        }
    }
    Ok(())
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
        let output = match tokio::time::timeout(PATIENCE, command.output()).await {
            Ok(output) => output.with_context(|| format!("{} can't be started", self.name))?,
            Err(_) => bail!("{} did not end within {PATIENCE:?}", self.name),
        };
        let said = String::from_utf8_lossy(&output.stdout);
        let told = said
            .lines()
            .rev()
            .find_map(|line| serde_json::from_str::<PeerResult>(line).ok());
        match told {
            Some(told) if output.status.success() => Ok(told.messages_per_second),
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
