//! `POST /v1/responses`: that API's newer way to ask for the next line of a talk. Nothing is stored, so the caller
//! sends the history, including earlier answers as they were returned.

mod events;
mod request;

use super::OpenAiState;
use super::access::Caller;
use super::answer::answer;
use super::body_of;
use crate::problem::Problem;
use axum::extract::{Request, State};
use axum::response::Response;
use events::ResponseEvents;

pub(super) async fn create(
    State(state): State<OpenAiState>,
    caller: Caller,
    request: Request,
) -> Result<Response, Problem> {
    let body = body_of(request, &state).await?;
    let (talk, echo) = request::read(&body)?;
    answer(&state, &caller, talk, |header| {
        ResponseEvents::new(header, echo)
    })
    .await
}
