//! `POST /v1/chat/completions`: the next line of a chat.

use super::OpenAiState;
use super::access::Caller;
use super::answer::answer;
use super::reply::Chunks;
use super::request::TalkRequest;
use crate::extract::read_body;
use crate::problem::Problem;
use axum::extract::{Request, State};
use axum::response::Response;

pub(super) async fn complete(
    State(state): State<OpenAiState>,
    Caller(viewer): Caller,
    request: Request,
) -> Result<Response, Problem> {
    let body = read_body(request, state.app.options.limits).await?;
    let talk = TalkRequest::of_chat(&body)?;
    let with_usage = talk.usage_in_stream;
    let chunks = |header| Chunks { header, with_usage };
    answer(&state, &viewer, talk, chunks).await
}
