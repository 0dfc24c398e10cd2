//! Messages per second as an operator measures them: `parlor load` starts conversations of the bundled Friends over
//! HTTP, and counts their messages in the live events.

use crate::peers;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::{House, Setting, Stageplay, up_args};
use anyhow::{Context, ensure};
use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::address_in;
use serde::Deserialize;
use std::net::SocketAddr;
use tokio::process::Command;

const CONVERSATIONS: &str = "5000";

/// The part of the command's report that is used here.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LoadReport {
    messages_per_second: f64,
}

/// Runs the benchmark.
pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let mut embedded = Vec::new();
    let mut split = Vec::new();
    let mut peer = Vec::new();
    for round in 0..setting.rounds {
        embedded.push(on_embedded_default(setting, round).await?);
        split.push(with_split(setting, round).await?);
        peer.push(peers::agentscope_on_redis().await?);
    }

    let ratios: Vec<_> = split
        .iter()
        .zip(&peer)
        .map(|(own, peer)| own / peer)
        .collect();
    for (name, rates) in [
        ("parlor load, embedded default", embedded),
        ("parlor load, --split on RabbitMQ and PostgreSQL", split),
        ("beside parlor load: agentscope 2.0.10, Redis bus", peer),
    ] {
        report.add(Figure::new(name, "messages/s", spread(&rates)));
    }
    let ratio = Figure::new("parlor load, --split ÷ agentscope", "", spread(&ratios));
    report.add(ratio.target(Target::AtLeast(0.7)));
    Ok(())
}

async fn on_embedded_default(setting: &Setting, round: u32) -> anyhow::Result<f64> {
    let play = setting.friends(&format!("le{round}"), false)?;
    let mut args = up_args(&play);
    args.extend(["--data-dir".into(), "data".into()]);
    let mut server = ServerProcess::start(&setting.program, &args, play.dir.path())?;
    let (banner, _) = server.line(|line| address_in(line).is_some()).await?;
    let address = address_in(&banner).context("the banner has an address")?;
    let server = server.drain();

    let rate = load(setting, &play, address).await?;
    server.stop().await?;
    Ok(rate)
}

async fn with_split(setting: &Setting, round: u32) -> anyhow::Result<f64> {
    let part = format!("ls{round}");
    let servers = setting.servers(&part).await?;
    let play = setting.friends(&part, false)?;
    let (server, address) = setting
        .up_with_address(&servers, &play, House::Split)
        .await?;

    let rate = load(setting, &play, address).await?;
    server.stop().await?;
    servers.remove(&play.world.topology()).await?;
    servers.end().await?;
    Ok(rate)
}

/// Runs the command, which fails unless every conversation has started and ended.
async fn load(setting: &Setting, play: &Stageplay, address: SocketAddr) -> anyhow::Result<f64> {
    let output = Command::new(&setting.program)
        .args(["load", "--json", "--conversations", CONVERSATIONS])
        .args(["--url", &format!("http://{address}")])
        .args(["--world", play.world.name.as_str()])
        .env_clear()
        .current_dir(play.dir.path())
        .kill_on_drop(true)
        .output()
        .await?;
    ensure!(
        output.status.success(),
        "'parlor load' failed: {}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );

    let report: LoadReport = serde_json::from_slice(&output.stdout)?;
    Ok(report.messages_per_second)
}
