//! `parlor fault`: switches a fault of a running server on or off, or lists them.

use super::direct_client;
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::plain;
use parlor_model::steps::injected_fault::FaultKind;
use parlor_model::text::server_url::redact;
use parlor_server::flags::ServerArgs;
use serde::Deserialize;
use serde_json::{Value, json};
use std::time::Duration;

const ANSWER_WITHIN: Duration = Duration::from_secs(10);
const OFF: &str = "off";

#[derive(Debug, clap::Args)]
pub(crate) struct FaultArgs {
    /// The fault: delay, double, reorder, lose, cut, disk-full, slow or broker-away. `off` ends all
    /// faults, and `off FAULT` ends one. Without an argument, the faults are listed
    #[arg(value_name = "FAULT", num_args = 0..=2)]
    words: Vec<String>,
    /// How long it lasts [default: 30s]
    #[arg(long = "for", value_name = "TIME")]
    lasts: Option<String>,
    /// How long delay, reorder, lose and slow hold a message
    #[arg(long, value_name = "TIME")]
    by: Option<String>,
    /// The share of messages that delay, double, reorder and lose affect: 0.25 is one in four
    #[arg(long)]
    share: Option<f64>,
    #[command(flatten)]
    pub(crate) server: ServerArgs,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct FaultLine {
    kind: String,
    about: String,
    /// For how long the fault stays on, if it is on.
    seconds_left: Option<u64>,
    /// How long it is until the fault begins, if it is scheduled.
    seconds_ahead: Option<u64>,
}

/// Sends the server the request that the arguments stand for, and prints the faults from its answer.
pub(crate) async fn run(args: &FaultArgs, url: &str) -> anyhow::Result<ExitStatus> {
    let client = direct_client(ANSWER_WITHIN)?;
    let faults_url = format!("{}/api/faults", url.trim_end_matches('/'));

    let words: Vec<_> = args.words.iter().map(String::as_str).collect();
    let request = match words[..] {
        [] => client.get(&faults_url),
        [OFF] => client.delete(&faults_url),
        [OFF, kind] | [kind, OFF] => client.delete(fault_url(&faults_url, kind)?),
        [kind] => client
            .put(fault_url(&faults_url, kind)?)
            .json(&json!({"for": args.lasts, "by": args.by, "share": args.share})),
        _ => {
            bail!("name one fault at a time, and its time with --for: parlor fault delay --for 20s")
        }
    };

    let answer: Value = request
        .send()
        .await
        .with_context(|| {
            format!(
                "nobody answers at {url}: start a server with parlor up --faults",
                url = redact(url)
            )
        })?
        .json()
        .await
        .with_context(|| format!("the server at {url} is not Parlor", url = redact(url)))?;
    if answer["enabled"] != true {
        let detail = answer["detail"].as_str();
        bail!(plain(detail.unwrap_or(
            "this server was not started for faults: start one with parlor up --faults"
        )));
    }

    let mut lines = Vec::<FaultLine>::deserialize(&answer["items"])?;
    // After a change, only the faults that are on or scheduled are listed.
    let is_listing = words.is_empty();
    lines.retain(|line| is_listing || line.seconds_left.or(line.seconds_ahead).is_some());
    print_faults(&lines)?;
    Ok(ExitStatus::Success)
}

/// Prints each fault with its state: on, scheduled or off.
fn print_faults(lines: &[FaultLine]) -> anyhow::Result<()> {
    if lines.is_empty() {
        say("all faults are off")?;
    }
    for line in lines {
        let state = match (line.seconds_left, line.seconds_ahead) {
            (Some(left), _) => format!("on for {left} s"),
            (None, Some(ahead)) => format!("in {ahead} s"),
            (None, None) => OFF.to_owned(),
        };
        say(&plain(&format!(
            "{:<12} {state:<14} {}",
            line.kind, line.about
        )))?;
    }
    Ok(())
}

fn fault_url(faults_url: &str, name: &str) -> anyhow::Result<String> {
    let kind = FaultKind::from_name(name).map_err(anyhow::Error::msg)?;
    Ok(format!("{faults_url}/{}", kind.name()))
}
