//! A model in the benchmark's own process, which hands every prompt to a function.

use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use serde_json::{Value, json};
use std::hash::{DefaultHasher, Hash, Hasher};
use tokio::task::JoinSet;

/// How the prompt for a summary of a person or a story begins.
pub(crate) const SUMMARY: &str = "You keep a summary of ";
/// The same number as all-MiniLM-L6-v2.
const DIMENSIONS: usize = 384;

/// Puts a reply into the frame that Parlor asks for if the request is for a summary. Without it, Parlor would ask again
/// and then give up, which is not what a benchmark should measure.
pub(crate) fn in_requested_frame(request: &Value, reply: String) -> String {
    match request["messages"][0]["content"].as_str() {
        Some(system) if system.starts_with(SUMMARY) => format!("<summary>{reply}</summary>"),
        _ => reply,
    }
}

/// It also serves fake embeddings, which are deterministic for each text but meaningless.
pub(crate) struct LoggingModel {
    pub(crate) url: String,
    _serving: JoinSet<std::io::Result<()>>,
}

impl LoggingModel {
    /// `answer` gets the texts of a prompt's turns.
    pub(crate) async fn start(
        answer: impl Fn(&[&str]) -> String + Clone + Send + Sync + 'static,
    ) -> anyhow::Result<Self> {
        let complete = move |Json(request): Json<Value>| async move {
            let turns = request["messages"].as_array().into_iter().flatten();
            let turns: Vec<_> = turns.filter_map(|turn| turn["content"].as_str()).collect();
            let text = in_requested_frame(&request, answer(&turns));
            respond(&text, request["stream"] == true)
        };
        let app = Router::new()
            .route("/v1/chat/completions", post(complete))
            .route("/v1/models", get(list))
            .route("/v1/embeddings", post(embed));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}", listener.local_addr()?);
        let mut serving = JoinSet::new();
        serving.spawn(axum::serve(listener, app).into_future());
        Ok(Self {
            url,
            _serving: serving,
        })
    }
}

/// What the model says the `n`-th time.
pub(crate) fn reply(n: usize) -> String {
    format!("That gives me something to think about, for the {n}th time today. Do go on.")
}

fn respond(text: &str, is_streamed: bool) -> Response {
    let words = json!({ "role": "assistant", "content": text });
    if !is_streamed {
        let whole =
            json!({ "choices": [{ "index": 0, "finish_reason": "stop", "message": words }] });
        return Json(whole).into_response();
    }
    let piece = json!({ "choices": [{ "index": 0, "delta": words }] });
    let end = json!({ "choices": [{ "index": 0, "delta": {}, "finish_reason": "stop" }] });
    let events = format!("data: {piece}\n\ndata: {end}\n\ndata: [DONE]\n\n");
    ([(CONTENT_TYPE, "text/event-stream")], events).into_response()
}

/// Under the name `hosted`, it reports a context as large as those of the big providers.
async fn list() -> Json<Value> {
    Json(json!({ "data": [{ "id": "hosted", "context_length": 1_000_000 }, { "id": "stub" }] }))
}

async fn embed(Json(request): Json<Value>) -> Json<Value> {
    let embedding = |text: &Value| {
        let mut hasher = DefaultHasher::new();
        text.as_str().hash(&mut hasher);
        let next = |place: usize| {
            place.hash(&mut hasher);
            hasher.finish().to_le_bytes()[0].cast_signed()
        };
        json!({ "embedding": (0..DIMENSIONS).map(next).collect::<Vec<_>>() })
    };
    let texts = request["input"].as_array().into_iter().flatten();
    Json(json!({ "data": texts.map(embedding).collect::<Vec<_>>() }))
}
