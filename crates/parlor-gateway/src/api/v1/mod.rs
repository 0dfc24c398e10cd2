//! The OpenAI-compatible API: the list of models (characters), and the next line of a chat. It follows that API's
//! documented formats, so these routes are not in our own API documents.
//!
//! Internally, errors are a [`Problem`] as everywhere else. [`openai_errors`] wraps all routes and converts them to
//! the format that these clients expect.

mod access;
mod answer;
mod call_id;
mod chat;
mod cut;
mod failure;
mod form;
mod format;
mod help;
mod messages;
mod models;
mod names;
mod request;
mod responses;
mod stream;

use crate::bodies::read_body;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::Router;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use serde_json::json;

pub(crate) const PATH_PREFIX: &str = "/v1/";

/// The routes, which have their own deadlines.
pub(crate) fn router(app: AppState) -> Router {
    let started_at = app.clock.now().timestamp();
    Router::new()
        .route("/v1/models", get(models::list))
        .route("/v1/models/{*id}", get(models::retrieve))
        .route("/v1/chat/completions", post(chat::complete))
        .route("/v1/responses", post(responses::create))
        .with_state(OpenAiState { app, started_at })
}

async fn body_of(request: Request, state: &OpenAiState) -> Result<Vec<u8>, Problem> {
    read_body(request, state.app.limits.body_bytes_max).await
}

#[derive(Clone)]
pub(crate) struct OpenAiState {
    app: AppState,
    /// When the gateway started, in seconds since 1970. It is reported as every character's creation time.
    started_at: i64,
}

/// Converts every problem under `/v1/` to that API's error format, including problems from the surrounding
/// middleware.
pub(crate) async fn openai_errors(request: Request, next: Next) -> Response {
    let is_openai = request.uri().path().starts_with(PATH_PREFIX);
    let mut response = next.run(request).await;
    if !is_openai {
        return response;
    }
    let Some(problem) = response.extensions_mut().remove::<Problem>() else {
        return response;
    };
    let mut converted = (problem.status(), Json(error_json(&problem))).into_response();
    for (name, value) in response.headers() {
        if *name != header::CONTENT_TYPE && *name != header::CONTENT_LENGTH {
            converted.headers_mut().append(name, value.clone());
        }
    }
    converted
}

/// An error in the API's documented format.
fn error_json(problem: &Problem) -> serde_json::Value {
    let kind = match problem.status() {
        StatusCode::TOO_MANY_REQUESTS => "rate_limit_error",
        StatusCode::FORBIDDEN => "permission_error",
        status if status.is_client_error() => "invalid_request_error",
        _ => "server_error",
    };
    let mut error = json!({
        "message": problem.detail(),
        "type": kind,
        "param": problem.fact("param").or(problem.fact("field")),
        "code": problem.code(),
    });
    if let Some(help) = problem.fact("crisis_help") {
        error["crisis_help"] = help.clone();
    }
    json!({ "error": error })
}

/// The error for an invalid value in this field.
fn invalid(param: &str, detail: impl Into<String>) -> Problem {
    Problem::malformed("invalid_value", detail).with("param", param)
}
