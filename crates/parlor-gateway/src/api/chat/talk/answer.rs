//! An answer as the body of a response.

use super::awaited::AwaitedAnswer;
use super::connection::HubConnection;
use super::stream;
use crate::api::chat::json::{LineShape, with_help};
use crate::ws::frame::state_in_words;
use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use parlor_model::AnswerState;
use serde::Serialize;
use std::time::Duration;
use utoipa::ToSchema;

/// Shorter than the request deadline and than proxies' idle timeouts.
const WAIT_MAX: Duration = Duration::from_secs(25);

/// A line and the character's answer.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct AnsweredLine {
    /// The line that was answered; for a regenerated or continued line, its previous state.
    line: LineShape,
    /// The character's line; omitted if there is none, or none yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<LineShape>,
    /// Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `refused`, `unavailable` or
    /// `out_of_budget`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    state: Option<AnswerState>,
    /// The same in a sentence for the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<&'static str>,
}

/// Waits for the answer, or streams it as it is written.
pub(super) async fn respond(
    mut connection: HubConnection,
    mut awaited: AwaitedAnswer,
    is_streamed: bool,
) -> Response {
    if is_streamed {
        return stream::respond(connection, Some(awaited));
    }
    let waiting = async {
        while !awaited.is_over
            && let Some(update) = connection.next().await
        {
            awaited.observe(&update);
        }
    };
    // On timeout, the answer is reported as still pending.
    let _ = tokio::time::timeout(WAIT_MAX, waiting).await;
    let (status, state) = match awaited.state {
        state if awaited.is_over => (StatusCode::OK, state),
        state => (StatusCode::ACCEPTED, state.or(Some(AnswerState::Writing))),
    };
    let session = &connection.joined.session;
    let mut line = with_help(&connection.chat.worlds, session, vec![awaited.line]);
    let exchange = AnsweredLine {
        line: line.remove(0),
        answer: awaited.answer.map(LineShape::from),
        state,
        message: state.map(state_in_words),
    };
    (status, Json(exchange)).into_response()
}
