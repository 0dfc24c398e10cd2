//! An answer as the body of a response.

use super::request::{RequestConnection, RequestEvent};
use super::state::RouteFamily;
use super::stream;
use crate::admission::release_slot;
use crate::described::ToSchema;
use crate::problem::Problem;
use crate::ws::frame::state_in_words;
use crate::ws::line::{LineShape, RoomLineShape, ShownLine};
use crate::ws::values::ValuesShape;
use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use chrono::{DateTime, Utc};
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::AnswerState;
use parlor_model::talks::talk::NamedTalkLine;
use parlor_talks::{AwaitedAnswer, SeatRequest};
use serde::Serialize;
use std::time::Duration;

/// Shorter than the request deadline and than proxies' idle timeouts.
const WAIT_MAX: Duration = Duration::from_secs(25);

/// A line and the character's answer.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AnsweredLine {
    /// The line that was answered; for a regenerated or continued line, its previous state.
    line: LineShape,
    /// The character's line; omitted if there is none, or none yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<LineShape>,
    /// Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `cut_off`, `too_slow`, `refused`,
    /// `unavailable` or `out_of_budget`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<crate::word_sets::AnswerStateName>)]
    state: Option<AnswerState>,
    /// The more exact reason for the state, if one is known: `bad_key`, `unknown_model`, `no_credit`, `rate_limited` or
    /// `bad_request`; or, for a provider's content filter, `filtered`, `line_filtered` or `prompt_filtered`. With `out_of_bounds`,
    /// your values have changed while a new version was written. With `outdated`, the talk has changed or moved on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<crate::word_sets::AnswerCauseName>)]
    cause: Option<AnswerState>,
    /// With `no_credit`, when a daily quota at the provider returns; omitted if waiting won't help.
    #[serde(skip_serializing_if = "Option::is_none")]
    quota_returns_at: Option<DateTime<Utc>>,
    /// The same in a sentence for the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<String>,
    /// Your values afterwards; omitted if the world shows its players none.
    #[serde(skip_serializing_if = "ValuesShape::is_empty")]
    #[schema(required = false)]
    values: ValuesShape,
}

/// A line of a room, and what the characters said to it.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AnsweredRoomLine {
    /// The line that was answered; for a regenerated or continued line, its previous state.
    line: RoomLineShape,
    /// The first of `answers`; omitted if there is none, or none yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<RoomLineShape>,
    /// The answers, and what characters said to those; oldest first. Empty if no character felt addressed.
    answers: Vec<RoomLineShape>,
    /// Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `cut_off`, `too_slow`, `refused`,
    /// `unavailable` or `out_of_budget`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<crate::word_sets::AnswerStateName>)]
    state: Option<AnswerState>,
    /// The more exact reason for the state, if one is known: `bad_key`, `unknown_model`, `no_credit`, `rate_limited` or
    /// `bad_request`; or, for a provider's content filter, `filtered`, `line_filtered` or `prompt_filtered`. With `out_of_bounds`,
    /// your values have changed while a new version was written. With `outdated`, the talk has changed or moved on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<crate::word_sets::AnswerCauseName>)]
    cause: Option<AnswerState>,
    /// With `no_credit`, when a daily quota at the provider returns; omitted if waiting won't help.
    #[serde(skip_serializing_if = "Option::is_none")]
    quota_returns_at: Option<DateTime<Utc>>,
    /// The same in a sentence for the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<String>,
    /// Your values afterwards; omitted if the world shows its players none.
    #[serde(skip_serializing_if = "ValuesShape::is_empty")]
    #[schema(required = false)]
    values: ValuesShape,
}

/// Carries out a request that makes a character write. Streams the answer as it is written, or waits for it.
pub(crate) async fn respond(
    mut connection: RequestConnection,
    request: SeatRequest,
    is_streamed: bool,
) -> Result<Response, Problem> {
    let seat = connection.client.subscription.seat.clone();
    let mut awaited = seat.ask(&connection.talk, request).await?;
    if is_streamed {
        return Ok(stream::respond(connection, Some(awaited)));
    }

    // A request that only waits does not count against the limit on requests that are being handled.
    release_slot();
    let waiting = async {
        while !awaited.is_over {
            if let RequestEvent::End = connection.follow(&mut awaited).await {
                break;
            }
        }
    };
    // On timeout, the answer is reported as still pending.
    let _ = tokio::time::timeout(WAIT_MAX, waiting).await;
    let (status, state) = if awaited.is_over {
        (StatusCode::OK, awaited.state)
    } else {
        (
            StatusCode::ACCEPTED,
            awaited.state.or(Some(AnswerState::Writing)),
        )
    };

    let worlds = &connection.client.state.talks.worlds;
    let world = worlds.get(&connection.talk.world);
    // Crisis help is shown once, for the first of the line and its answers that calls for it.
    let crisis = world.as_ref().and_then(|world| world.crisis.as_deref());
    let help = std::iter::once(&awaited.line)
        .chain(&awaited.answers)
        .find_map(|named| ShownHelp::with_line(crisis, seat.slot().seat, &named.line));
    let values = connection.client.values().await;
    Ok((
        status,
        answer_body(&connection, awaited, help, state, values),
    )
        .into_response())
}

/// The person's line with its answers so far, in the shape of the route's family. `state` says why an answer is missing
/// or incomplete.
fn answer_body(
    connection: &RequestConnection,
    awaited: AwaitedAnswer,
    help: Option<ShownHelp>,
    state: Option<AnswerState>,
    values: ValuesShape,
) -> Response {
    let to_shown_line = |named: NamedTalkLine| ShownLine {
        needs_name: !connection.talk.is_chat(),
        ..named.into()
    };
    let line = ShownLine {
        help,
        ..to_shown_line(awaited.line)
    };
    let answers: Vec<_> = awaited.answers.into_iter().map(to_shown_line).collect();
    let answer = answers.first().cloned();
    let message = state.map(state_in_words);
    let cause = state.and_then(AnswerState::cause);
    let quota_returns_at = state.and_then(AnswerState::quota_returns_at);
    let state = state.map(AnswerState::general);

    match connection.family {
        RouteFamily::Sessions => Json(AnsweredLine {
            line: line.into(),
            answer: answer.map(Into::into),
            state,
            cause,
            quota_returns_at,
            message,
            values,
        })
        .into_response(),
        RouteFamily::Rooms => Json(AnsweredRoomLine {
            line: line.into(),
            answer: answer.map(Into::into),
            answers: answers.into_iter().map(Into::into).collect(),
            state,
            cause,
            quota_returns_at,
            message,
            values,
        })
        .into_response(),
    }
}
