//! `parlor watch`: follows a running server's live events, reconnecting after an interruption.

use crate::args::TranscriptFormat;
use crate::short_id;
use anyhow::{Context, bail};
use futures::StreamExt;
use parlor_console::http::client_for;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_console::sse::{self, SseEvent};
use parlor_console::{ExitStatus, reader};
use parlor_model::conversations::pace::Pace;
use parlor_model::text::server_url::redact;
use parlor_model::{Conversation, ConversationId};
use parlor_ports::store::Happening;
use parlor_server::flags::ServerArgs;
use serde::Deserialize;
use std::time::{Duration, Instant};

/// Pause before reconnecting.
const RECONNECT_AFTER: Duration = Duration::from_secs(1);

#[derive(Debug, clap::Args)]
pub(crate) struct WatchArgs {
    #[command(flatten)]
    pub(crate) server: ServerArgs,
    /// Only this world
    #[arg(long)]
    world: Option<String>,
    /// Only this conversation
    #[arg(long)]
    conversation: Option<String>,
    /// Output format
    #[arg(long, value_enum, default_value = "text")]
    format: TranscriptFormat,
    /// Stop after this many messages
    #[arg(long)]
    count: Option<u64>,
}

/// The event stream that is followed, and how far it has been printed.
struct WatchTarget {
    url: String,
    query: Vec<(&'static str, String)>,
    format: TranscriptFormat,
    /// The id of the latest event, from which the stream resumes after a reconnection.
    last_id: Option<String>,
    /// How many more messages or moves to print, if `--count` limits them.
    remaining_count: Option<u64>,
}

/// Follows until stopped, or until `count` messages have been printed. A server that is not up yet is retried for as
/// long as `wait`.
pub(crate) async fn run(args: WatchArgs, url: &str, wait: Duration) -> anyhow::Result<ExitStatus> {
    let conversation = match args.conversation {
        Some(text) if text.parse::<ConversationId>().is_err() => {
            Some(full_id(url, &text).await?.to_string())
        }
        full_id_or_none => full_id_or_none,
    };

    let query = [("world", args.world), ("conversation", conversation)];
    let mut watch = WatchTarget {
        url: format!("{}/api/events", url.trim_end_matches('/')),
        query: query
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect(),
        format: args.format,
        last_id: None,
        remaining_count: args.count,
    };

    // The kernel doesn't end the first process of a container on Ctrl-C, so that process has to end by itself.
    let is_first_process = std::process::id() == 1;
    tokio::select! {
        // The reader of the output may go away during a long gap between two events.
        result = reader::while_read(watch.run(wait)) => result,
        Ok(()) = tokio::signal::ctrl_c(), if is_first_process => Ok(ExitStatus::Success),
    }
}

/// Finds the full id with this prefix among the server's latest conversations.
async fn full_id(url: &str, text: &str) -> anyhow::Result<ConversationId> {
    #[derive(serde::Deserialize)]
    struct Latest {
        items: Vec<Conversation>,
    }

    let latest_url = format!("{}/api/conversations?limit=200", url.trim_end_matches('/'));
    let answer = client_for(url)
        .build()?
        .get(&latest_url)
        .send()
        .await
        .with_context(|| no_server(url))?;
    let mut candidates = answer.error_for_status()?.json::<Latest>().await?.items;
    candidates.retain(|conversation| {
        short_id::could_be_id(text) && short_id::has_prefix(conversation.id, text)
    });
    Ok(short_id::single_match(text, candidates)?.id)
}

fn no_server(url: &str) -> String {
    format!(
        "no server answers at {url}: start one with `parlor up`",
        url = redact(url)
    )
}

impl WatchTarget {
    async fn run(&mut self, wait: Duration) -> anyhow::Result<ExitStatus> {
        let began = Instant::now();
        let mut connected_before = false;
        loop {
            match self.follow(&mut connected_before).await {
                Ok(true) => return Ok(ExitStatus::Success),
                Ok(false) => eprintln!("the server ended the stream; trying again"),
                // Only connection errors are retried.
                Err(error) if !error.is::<reqwest::Error>() => return Err(error),
                Err(error) if connected_before => eprintln!("not live: {error:#}; trying again"),
                // The server may still be starting.
                Err(_) if began.elapsed() < wait => {}
                Err(error) => return Err(error),
            }
            tokio::time::sleep(RECONNECT_AFTER).await;
        }
    }

    /// Follows one connection, and sets `connected` as soon as the server accepts it. Returns true once enough has been
    /// printed, and false if the server ends the stream before that.
    async fn follow(&mut self, connected: &mut bool) -> anyhow::Result<bool> {
        if self.remaining_count == Some(0) {
            return Ok(true);
        }

        let client = client_for(&self.url).build()?;
        let mut request = client.get(&self.url).query(&self.query);
        if let Some(id) = &self.last_id {
            request = request.header("last-event-id", id);
        }
        let response = request.send().await.with_context(|| no_server(&self.url))?;
        if !response.status().is_success() {
            let status = response.status();
            let body: serde_json::Value = response.json().await.unwrap_or_default();
            bail!(
                "the server says {status}: {}",
                body["detail"].as_str().unwrap_or("no reason given")
            );
        }

        *connected = true;
        let mut events = sse::events(response);
        while let Some(event) = events.next().await {
            if self.print_event(event?)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Prints one event; true when it was the last one wanted.
    fn print_event(&mut self, event: SseEvent) -> anyhow::Result<bool> {
        if event.id.is_some() {
            self.last_id = event.id;
        }
        if event.kind == "characters.moved" {
            return self.print_move(&event.data);
        }

        let kind = &event.kind;
        let Some(what) = parse_happening(kind, &event.data)
            .with_context(|| format!("the server sent a '{kind}' event that can't be read"))?
        else {
            return Ok(false);
        };
        match (self.format, &what) {
            (TranscriptFormat::Jsonl, Happening::Message(_)) => say(&event.data)?,
            _ => super::play::show(&what, self.format)?,
        }
        if matches!(what, Happening::Message(_)) {
            return Ok(self.count_one());
        }
        Ok(false)
    }

    /// Prints a departing move. Returns true if it was the last one wanted.
    fn print_move(&mut self, data: &str) -> anyhow::Result<bool> {
        let moved: MoveEvent =
            serde_json::from_str(data).context("the server sent a move that can't be read")?;
        if moved.state != "sent" {
            return Ok(false);
        }
        let Some(from) = moved.from else {
            return Ok(false);
        };
        let characters: Vec<_> = moved.characters.iter().map(String::as_str).collect();
        match self.format {
            TranscriptFormat::Jsonl => say(data)?,
            TranscriptFormat::Text => {
                let terminal = Terminal::stdout();
                let heading = moved.storyline.map_or_else(String::new, |storyline| {
                    terminal.storyline_heading(&storyline.title, storyline.part, storyline.parts)
                });
                // The consequence is shown only if a language model has written it.
                let outcome = Some(moved.consequence.as_str())
                    .filter(|text| moved.by == "model" && !text.is_empty());
                say(&(heading
                    + &terminal.owl_post(
                        &from,
                        &characters,
                        &moved.scene,
                        outcome,
                        &moved.queue,
                    )))?;
            }
        }
        Ok(self.count_one())
    }

    /// Counts a message or a move towards `--count`. Returns true if it was the last one wanted.
    fn count_one(&mut self) -> bool {
        self.remaining_count = self.remaining_count.map(|left| left - 1);
        self.remaining_count == Some(0)
    }
}

/// What is shown of a `characters.moved` event.
#[derive(Debug, Deserialize)]
struct MoveEvent {
    from: Option<String>,
    characters: Vec<String>,
    scene: String,
    consequence: String,
    by: String,
    storyline: Option<parlor_model::conversations::travel::StorylineProgress>,
    queue: String,
    state: String,
}

/// Parses a live event. Returns `None` for kinds that are not shown.
fn parse_happening(kind: &str, data: &str) -> anyhow::Result<Option<Happening>> {
    Ok(Some(match kind {
        "message" => Happening::Message(serde_json::from_str(data)?),
        "conversation.opened" => Happening::Opened(serde_json::from_str(data)?),
        "conversation.closed" => Happening::Closed(serde_json::from_str(data)?),
        "world.paused" => Happening::Paused(true),
        "world.resumed" => Happening::Paused(false),
        "world.changed" => Happening::Paced(parse_pace(data)?),
        _ => return Ok(None),
    }))
}

fn parse_pace(data: &str) -> anyhow::Result<Pace> {
    let data: serde_json::Value = serde_json::from_str(data)?;
    Ok(data["pace"].as_str().unwrap_or_default().parse()?)
}
