//! A model that notes which facts each prompt holds, and answers without any.

use super::day::{CAST, PEOPLE, TABLES, cast_name, fact_asked_in, facts_in, person_name};
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::collections::HashSet;
use std::sync::Arc;
use tokio::task::JoinSet;

/// How the prompt for a character's summary of a person begins. It is searched like any other of that character.
const SUMMARY: &str = "You keep a summary of what ";

/// What is recorded about a prompt.
#[derive(Clone)]
pub(super) struct SeenPrompt {
    /// An index into the cast.
    pub(super) speaker: usize,
    /// The table of the person who is spoken to.
    pub(super) table: Option<usize>,
    pub(super) facts: HashSet<usize>,
    /// The fact that its last line asks for.
    pub(super) asked: Option<usize>,
}

type PromptLog = Arc<Mutex<Vec<SeenPrompt>>>;

pub(super) struct LoggingModel {
    pub(super) url: String,
    log: PromptLog,
    _serving: JoinSet<std::io::Result<()>>,
}

impl LoggingModel {
    pub(super) async fn start() -> anyhow::Result<Self> {
        let (log, mut serving) = (PromptLog::default(), JoinSet::new());
        let app = Router::new()
            .route("/v1/chat/completions", post(complete))
            .with_state(log.clone());
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}", listener.local_addr()?);
        serving.spawn(axum::serve(listener, app).into_future());
        Ok(Self {
            url,
            log,
            _serving: serving,
        })
    }

    pub(super) fn prompts(&self) -> Vec<SeenPrompt> {
        self.log.lock().clone()
    }
}

/// What the model says the `n`-th time.
pub(super) fn reply(n: usize) -> String {
    format!("That gives me something to think about, for the {n}th time today. Do go on.")
}

async fn complete(State(log): State<PromptLog>, Json(request): Json<Value>) -> Response {
    let turns = request["messages"].as_array().into_iter().flatten();
    let turns: Vec<_> = turns.filter_map(|turn| turn["content"].as_str()).collect();
    let (system, last) = (turns.first().unwrap_or(&""), turns.last().unwrap_or(&""));
    // A prompt that belongs to no character is treated as if its character had witnessed nothing.
    let is_for = |n: &usize| {
        let name = cast_name(*n);
        system.starts_with(&format!("You are {name}"))
            || system.starts_with(SUMMARY) && system.contains(&format!(" has told {name}:"))
    };
    let speaker = (0..CAST).find(is_for).unwrap_or(CAST);
    let is_with = |name: String| {
        system.contains(&format!("You talk to {name}."))
            || system.starts_with(&format!("{SUMMARY}{name} has told "))
    };
    let is_at = |table: &usize| (0..PEOPLE).any(|n| is_with(person_name(*table, n)));
    let line = last
        .split("\n[Note:")
        .next()
        .and_then(|said| said.lines().last());
    let seen = SeenPrompt {
        speaker,
        table: (0..TABLES).find(is_at),
        facts: turns.iter().flat_map(|turn| facts_in(turn)).collect(),
        asked: line.and_then(fact_asked_in),
    };
    let mut log = log.lock();
    log.push(seen);
    let words = json!({ "role": "assistant", "content": reply(log.len()) });
    if request["stream"] != true {
        return Json(
            json!({ "choices": [{ "index": 0, "finish_reason": "stop", "message": words }] }),
        )
        .into_response();
    }
    let piece = json!({ "choices": [{ "index": 0, "delta": words }] });
    let end = json!({ "choices": [{ "index": 0, "delta": {}, "finish_reason": "stop" }] });
    (
        [(CONTENT_TYPE, "text/event-stream")],
        format!("data: {piece}\n\ndata: {end}\n\ndata: [DONE]\n\n"),
    )
        .into_response()
}
