//! The readers that follow live events during a load test.

use super::LoadArgs;
use anyhow::{Context, bail};
use futures::StreamExt;
use parking_lot::Mutex;
use parlor_console::sse;
use parlor_model::text::server_url::redact;
use reqwest::Url;
use serde_json::Value;
use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinSet;

#[derive(Default)]
pub(super) struct ReaderCounters {
    /// The number of messages that the first reader saw in the whole world.
    pub(super) messages: AtomicU64,
    /// Events seen by all readers combined.
    pub(super) events: AtomicU64,
    /// Readers whose stream ended early.
    pub(super) lost: AtomicU64,
    /// The ids of the conversations that the first reader saw end, and that have not been counted yet.
    ended: Mutex<HashSet<String>>,
}

/// The readers of a load test, each with its own connection.
pub(super) struct ReaderPool {
    pub(super) counters: Arc<ReaderCounters>,
    /// Changes whenever the first reader sees a conversation end.
    changed: watch::Receiver<u64>,
    _readers: JoinSet<()>,
}

impl ReaderPool {
    /// Connects all readers; they see the events from now on.
    pub(super) async fn connect(base: &Url, args: &LoadArgs) -> anyhow::Result<Self> {
        let client = parlor_console::http::client_for(base.as_str()).build()?;
        let counters = Arc::new(ReaderCounters::default());
        let (end_sender, changed) = watch::channel(0);
        let mut readers = JoinSet::new();

        for n in 0..args.readers {
            let mut request = client
                .get(base.join("/api/events")?)
                .query(&[("world", &args.world)]);
            if let Some(key) = &args.key {
                request = request.bearer_auth(key);
            }
            let answer = request.send().await.with_context(|| {
                format!("no server answers at {base}", base = redact(base.as_str()))
            })?;
            let status = answer.status();
            if !status.is_success() {
                // A proxy's refusal may not be JSON.
                let problem: Value = answer.json().await.unwrap_or_default();
                let detail = problem["detail"].as_str().unwrap_or("no reason given");
                bail!("the live events are refused with {status}: {detail}");
            }
            let end_notifier = (n == 0).then(|| end_sender.clone());
            readers.spawn(read(answer, counters.clone(), end_notifier));
        }

        Ok(Self {
            counters,
            changed,
            _readers: readers,
        })
    }

    /// Waits until the `started` conversations are over, or `patience` runs out. Returns how many are over.
    pub(super) async fn until_over(&self, started: &HashSet<String>, patience: Duration) -> u64 {
        let mut active = started.clone();
        let mut changed = self.changed.clone();
        let all_over = async {
            loop {
                for id in self.counters.ended.lock().drain() {
                    active.remove(&id);
                }
                if active.is_empty() || changed.changed().await.is_err() {
                    break;
                }
            }
        };
        // After a timeout the count is simply lower.
        let _ = tokio::time::timeout(patience, all_over).await;
        (started.len() - active.len()) as u64
    }
}

/// Reads one stream to its end. Only the first reader has an `end_notifier`, and inspects the events; the others
/// only count them.
async fn read(
    answer: reqwest::Response,
    counters: Arc<ReaderCounters>,
    end_notifier: Option<watch::Sender<u64>>,
) {
    let mut events = sse::events(answer);
    while let Some(Ok(event)) = events.next().await {
        counters.events.fetch_add(1, Ordering::Relaxed);
        let Some(end_notifier) = &end_notifier else {
            continue;
        };

        if event.kind == "message" {
            counters.messages.fetch_add(1, Ordering::Relaxed);
        } else if event.kind == "conversation.closed" {
            let data: Value = serde_json::from_str(&event.data).unwrap_or_default();
            if let Some(id) = data["id"].as_str() {
                counters.ended.lock().insert(id.to_owned());
                end_notifier.send_modify(|count| *count += 1);
            }
        }
    }

    // A reader is aborted when the test is over, so it gets here only if its stream has ended early.
    counters.lost.fetch_add(1, Ordering::Relaxed);
}
