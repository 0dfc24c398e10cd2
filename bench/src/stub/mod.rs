//! A stub language model. It either waits and then reports how long it took, or streams a long
//! answer that the request ordered.

mod events;
mod order;

pub(crate) use self::order::AnswerOrder;

use crate::logging_model::in_requested_frame;
use crate::part::{self, RunningPart};
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::{Clock, Dice, SystemClock};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// When the stub began each ordered answer, by its number.
type BegunAnswers = BTreeMap<usize, DateTime<Utc>>;

/// The prefix of a reply, which is followed by the time in microseconds.
const TOOK: &str = "It took ";

/// How long the stub takes.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(crate) struct StubOptions {
    /// At least so many milliseconds
    #[arg(long)]
    least_ms: u64,
    /// At most so many milliseconds
    #[arg(long)]
    most_ms: u64,
}

struct Shared {
    options: StubOptions,
    asked: AtomicU64,
    running: AtomicU64,
    running_max: AtomicU64,
    begun: Mutex<BegunAnswers>,
}

/// Runs the stub until it is killed.
pub(crate) async fn run(options: StubOptions) -> anyhow::Result<()> {
    let shared = Arc::new(Shared {
        options,
        asked: AtomicU64::new(0),
        running: AtomicU64::new(0),
        running_max: AtomicU64::new(0),
        begun: Mutex::default(),
    });
    let app = Router::new()
        .route("/v1/chat/completions", post(complete))
        .route("/running-max", get(running_max))
        .route("/begun", get(begun))
        .with_state(shared);
    part::serve(app).await
}

/// The order in a request's last message.
fn order_in(request: &Value) -> Option<AnswerOrder> {
    let last = request["messages"].as_array()?.last()?;
    AnswerOrder::find_in(last["content"].as_str()?)
}

async fn complete(State(shared): State<Arc<Shared>>, Json(request): Json<Value>) -> Response {
    if let Some(order) = order_in(&request) {
        let now = SystemClock.now();
        shared.begun.lock().entry(order.number).or_insert(now);
        return events::streamed(order.text(), order.piece_chars, order.pause);
    }

    let started = Instant::now();
    let number = shared.asked.fetch_add(1, Ordering::Relaxed);
    let running = shared.running.fetch_add(1, Ordering::Relaxed) + 1;
    shared.running_max.fetch_max(running, Ordering::Relaxed);
    let StubOptions { least_ms, most_ms } = shared.options;
    let share = Dice::new(0, Uuid::from_u128(number.into()))
        .roll("took")
        .unit();
    let spread = Duration::from_millis(most_ms.saturating_sub(least_ms)).mul_f64(share);
    tokio::time::sleep(Duration::from_millis(least_ms) + spread).await;
    shared.running.fetch_sub(1, Ordering::Relaxed);

    let text = format!("{TOOK}{} microseconds.", started.elapsed().as_micros());
    let text = in_requested_frame(&request, text);
    if request["stream"] == true {
        let chars = text.len();
        return events::streamed(text, chars, Duration::ZERO);
    }
    Json(json!({
        "id": format!("stub-{number}"), "object": "chat.completion", "created": 0, "model": "stub",
        "choices": [{
            "index": 0, "finish_reason": "stop",
            "message": { "role": "assistant", "content": text },
        }],
        "usage": { "prompt_tokens": 100, "completion_tokens": 10, "total_tokens": 110 },
    }))
    .into_response()
}

async fn running_max(State(shared): State<Arc<Shared>>) -> String {
    shared.running_max.load(Ordering::Relaxed).to_string()
}

async fn begun(State(shared): State<Arc<Shared>>) -> Json<BegunAnswers> {
    Json(shared.begun.lock().clone())
}

/// The duration that the stub reported.
pub(crate) fn took(reply: &str) -> Option<Duration> {
    let rest = reply.strip_prefix(TOOK)?;
    let digits = rest.split(' ').next()?;
    digits.parse().ok().map(Duration::from_micros)
}

/// A stub in a process of its own; killed when dropped.
pub(crate) struct Stub {
    _part: RunningPart,
    /// Its URL, without a trailing slash.
    pub(crate) url: String,
}

impl Stub {
    /// Starts a stub whose delay is uniformly distributed between `least` and `most`.
    pub(crate) async fn start(least: Duration, most: Duration) -> anyhow::Result<Self> {
        let least = format!("--least-ms={}", least.as_millis());
        let most = format!("--most-ms={}", most.as_millis());
        let part = RunningPart::start(&["stub", &least, &most]).await?;
        Ok(Self {
            url: format!("http://{}", part.address),
            _part: part,
        })
    }

    /// The peak number of concurrent requests.
    pub(crate) async fn running_max(&self) -> anyhow::Result<u64> {
        self.get("running-max").await
    }

    pub(crate) async fn begun(&self) -> anyhow::Result<BegunAnswers> {
        self.get("begun").await
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> anyhow::Result<T> {
        let url = format!("{}/{path}", self.url);
        let client = reqwest::Client::builder().no_proxy().build()?;
        Ok(client.get(url).send().await?.json().await?)
    }
}
