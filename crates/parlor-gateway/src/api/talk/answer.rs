//! An answer as the body of a response.

use super::request::{RequestConnection, RequestEvent};
use super::seat::{ClientRequest, TalkSeat};
use super::stream;
use crate::problem::Problem;
use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use parlor_model::AnswerState;
use parlor_model::room::NamedRoomLine;
use parlor_model::shown_help::ShownHelp;
use serde::Serialize;
use std::time::Duration;

/// Shorter than the request deadline and than proxies' idle timeouts.
const WAIT_MAX: Duration = Duration::from_secs(25);

/// A line, and what has come of it.
pub(crate) struct AnswerOutcome {
    pub(crate) line: NamedRoomLine,
    /// Where to get help, if the line calls for that.
    pub(crate) help: Option<String>,
    /// Oldest first.
    pub(crate) answers: Vec<NamedRoomLine>,
    /// `None` if all went well.
    pub(crate) state: Option<AnswerState>,
}

/// Carries out a request that makes a character write. Streams the answer as it is written, or waits for it and
/// responds with a `Body`.
pub(crate) async fn respond<Body: From<AnswerOutcome> + Serialize>(
    mut connection: RequestConnection<impl TalkSeat>,
    request: ClientRequest,
    is_streamed: bool,
) -> Result<Response, Problem> {
    let mut awaited = connection.ask(request).await?;
    if is_streamed {
        return Ok(stream::respond(connection, Some(awaited)));
    }
    let waiting = async {
        while !awaited.is_over {
            if let RequestEvent::End = connection.follow(&mut awaited).await {
                break;
            }
        }
    };
    // On timeout, the answer is reported as still pending.
    let _ = tokio::time::timeout(WAIT_MAX, waiting).await;
    let (status, state) = match awaited.state {
        state if awaited.is_over => (StatusCode::OK, state),
        state => (StatusCode::ACCEPTED, state.or(Some(AnswerState::Writing))),
    };
    let seat = &connection.client.seat;
    let world = seat.parts().worlds.get(&connection.talk.world);
    let crisis = world.as_ref().and_then(|world| world.crisis.as_deref());
    let help = std::iter::once(&awaited.line)
        .chain(&awaited.answers)
        .find_map(|named| ShownHelp::with_line(crisis, seat.slot().seat, &named.line));
    let outcome = AnswerOutcome {
        line: awaited.line,
        help: help.map(|help| help.text),
        answers: awaited.answers,
        state,
    };
    Ok((status, Json(Body::from(outcome))).into_response())
}
