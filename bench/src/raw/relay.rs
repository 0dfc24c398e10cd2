//! A bare relay on axum and reqwest. It forwards a request to a model and streams the reply back,
//! without parsing either.

use crate::part::{self, RunningPart};
use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::routing::post;
use futures::{Stream, StreamExt};
use std::time::Duration;

const PATH: &str = "/v1/chat/completions";

/// How long the gathering relay holds chunks back, the same as Parlor.
const GATHERED_FOR: Duration = Duration::from_millis(50);
const GATHERED_CHUNKS_MAX: usize = 8_192;

/// Runs it until it is killed. Forwarding each chunk at once gives the least delay, and gathering them takes the least
/// processor time.
pub(crate) async fn run(model: &str, gathers: bool) -> anyhow::Result<()> {
    let client = reqwest::Client::builder().no_proxy().build()?;
    let url = format!("{model}{PATH}");
    let relay = move |body: Bytes| {
        let request = client.post(&url).header(CONTENT_TYPE, "application/json");
        async move {
            match request.body(body).send().await {
                Ok(reply) if gathers => Ok(Body::from_stream(gathered(reply))),
                Ok(reply) => Ok(Body::from_stream(reply.bytes_stream())),
                Err(_) => Err(StatusCode::BAD_GATEWAY),
            }
        }
    };
    part::serve(Router::new().route(PATH, post(relay))).await
}

fn gathered(reply: reqwest::Response) -> impl Stream<Item = reqwest::Result<Vec<u8>>> {
    tokio_stream::StreamExt::chunks_timeout(reply.bytes_stream(), GATHERED_CHUNKS_MAX, GATHERED_FOR)
        .map(|chunks| Ok(chunks.into_iter().collect::<Result<Vec<_>, _>>()?.concat()))
}

/// Starts one in front of the model at this URL.
pub(crate) async fn start(model: &str) -> anyhow::Result<RunningPart> {
    RunningPart::start(&["relay", model]).await
}

/// Starts one that gathers chunks.
pub(crate) async fn start_gathering(model: &str) -> anyhow::Result<RunningPart> {
    RunningPart::start(&["relay", model, "--gather"]).await
}
