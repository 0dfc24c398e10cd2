//! A bare relay on axum and reqwest. It forwards a request to a model and streams the reply back,
//! without parsing either.

use crate::part::{self, RunningPart};
use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::routing::post;

const PATH: &str = "/v1/chat/completions";

/// Runs it until it is killed.
pub(crate) async fn run(model: &str) -> anyhow::Result<()> {
    let client = reqwest::Client::builder().no_proxy().build()?;
    let url = format!("{model}{PATH}");
    let relay = move |body: Bytes| {
        let request = client.post(&url).header(CONTENT_TYPE, "application/json");
        async move {
            match request.body(body).send().await {
                Ok(reply) => Ok(Body::from_stream(reply.bytes_stream())),
                Err(_) => Err(StatusCode::BAD_GATEWAY),
            }
        }
    };
    part::serve(Router::new().route(PATH, post(relay))).await
}

/// Starts one in front of the model at this URL.
pub(crate) async fn start(model: &str) -> anyhow::Result<RunningPart> {
    RunningPart::start(&["relay", model]).await
}
