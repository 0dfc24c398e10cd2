//! `parlor load`: measures how much load your own installation can handle. Starts conversations over HTTP at a given
//! rate, as clients do, follows them, and reports the results.

mod readers;
mod report;

use crate::running_worlds::DEFAULT_WORLD;
use anyhow::{Context, bail};
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::http::{client_for, is_this_machine};
use parlor_console::output::say;
use parlor_model::text::server_url::redact;
use parlor_runtime::ids::random_id;
use parlor_server::flags::{ServerArgs, SettingsArgs};
use readers::ReaderPool;
use report::LoadCounters;
use reqwest::{Client, Url};
use serde_json::Value;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

/// The timeout of one request.
const ANSWER_WITHIN: Duration = Duration::from_secs(30);

#[derive(Debug, Args)]
pub(crate) struct LoadArgs {
    #[command(flatten)]
    pub(crate) server: ServerArgs,
    /// The world in which to start conversations
    #[arg(long, default_value = DEFAULT_WORLD)]
    world: String,
    /// Conversations to start
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    conversations: u32,
    /// Conversations to start per second [default: as fast as the server accepts them]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    rate: Option<u32>,
    /// Concurrent requests
    #[arg(long, value_name = "N", default_value_t = 32, value_parser = clap::value_parser!(u16).range(1..=4096))]
    at_once: u16,
    /// Clients that follow the live events meanwhile
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=10_000))]
    readers: u16,
    /// Wait at most this many seconds for the last conversation to end
    #[arg(long, value_name = "SECONDS", default_value_t = 300)]
    patience: u64,
    /// An API key, which a server on another machine or in a container needs for a large load
    #[arg(
        long,
        value_name = "KEY",
        env = "PARLOR_API_KEY",
        hide_env_values = true
    )]
    key: Option<String>,
    /// Allow a server that is not on this machine; use it only on your own
    #[arg(long)]
    yes_i_own_this: bool,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// Runs the load test. The exit status shows problems if a request failed or a conversation did not end.
pub(crate) async fn run(
    args: &LoadArgs,
    settings: &SettingsArgs,
    url: &str,
) -> anyhow::Result<ExitStatus> {
    let base: Url = url
        .parse()
        .with_context(|| format!("'{url}' is not a URL", url = redact(url)))?;
    if !args.yes_i_own_this && !is_this_machine(&base) {
        bail!(
            "{base} is not this machine. Load costs its owner money and may take it down: if that is \
             you, add --yes-i-own-this",
            base = redact(base.as_str())
        );
    }

    if settings.pace.is_some() {
        eprintln!(
            "warning: --pace has no effect here: start the server with it, as in  parlor up --pace 0"
        );
    }

    let client = client_for(url)
        .timeout(ANSWER_WITHIN)
        .pool_max_idle_per_host(args.at_once.into())
        .build()?;
    let readers = ReaderPool::connect(&base, args).await?;

    let started = Instant::now();
    let counters = start_all(&client, &base, args).await?;
    let patience = Duration::from_secs(args.patience);
    let ended_count = readers.until_over(&counters.started, patience).await;

    let report = counters.report(started.elapsed(), &readers.counters, ended_count);
    if args.json {
        say(&serde_json::to_string_pretty(&report)?)?;
    } else {
        report.print()?;
    }
    Ok(ExitStatus::success_if(report.is_success()))
}

/// Starts the conversations, at most `at_once` at a time and at the requested rate. Returns when every request has been
/// answered.
async fn start_all(client: &Client, base: &Url, args: &LoadArgs) -> anyhow::Result<LoadCounters> {
    let url = base.join(&format!("/api/worlds/{}/conversations", args.world))?;
    let request_permits = Arc::new(Semaphore::new(args.at_once.into()));
    let mut ticker = args.rate.map(|rate| {
        let mut ticker = tokio::time::interval(Duration::from_secs(1) / rate);
        // Missed ticks are caught up, so the rate is the requested one, or as much as the server accepts.
        ticker.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Burst);
        ticker
    });

    let mut counters = LoadCounters::default();
    let mut requests = JoinSet::new();
    for _ in 0..args.conversations {
        if let Some(ticker) = &mut ticker {
            ticker.tick().await;
        }
        let permit = request_permits.clone().acquire_owned().await?;

        let mut request = client
            .post(url.clone())
            .header("idempotency-key", random_id().to_string())
            .json(&serde_json::json!({}));
        if let Some(key) = &args.key {
            request = request.bearer_auth(key);
        }
        requests.spawn(async move {
            let _permit = permit;
            let sent_at = Instant::now();
            (start_one(request).await, sent_at.elapsed())
        });

        // Finished requests are counted as they come, so that they don't pile up.
        while let Some(done) = requests.try_join_next() {
            counters.count(done?);
        }
    }

    while let Some(done) = requests.join_next().await {
        counters.count(done?);
    }
    Ok(counters)
}

/// Starts a conversation. Returns its id, or the reason for the failure.
async fn start_one(request: reqwest::RequestBuilder) -> Result<String, String> {
    let answer = request.send().await.map_err(|error| {
        let error = error.without_url();
        if error.is_timeout() {
            "no answer in time".to_owned()
        } else if error.is_connect() {
            "no connection".to_owned()
        } else {
            error.to_string()
        }
    })?;

    let status = answer.status();
    let body: Value = answer.json().await.unwrap_or_default();
    match body["conversationId"].as_str() {
        Some(id) if status.is_success() => Ok(id.to_owned()),
        _ => Err(format!(
            "{} {}",
            status.as_u16(),
            body["code"].as_str().unwrap_or("without a reason")
        )),
    }
}
