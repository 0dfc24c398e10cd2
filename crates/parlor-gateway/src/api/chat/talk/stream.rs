//! The frames of a session as server-sent events.

use super::awaited::AwaitedAnswer;
use super::connection::HubConnection;
use crate::api::events::{EVENT_STREAM, EVENT_STREAM_HEADERS};
use crate::ws::encoder::FrameEncoder;
use axum::body::Body;
use axum::extract::ws::Utf8Bytes;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt, stream};
use parlor_model::SpeakerRole;
use parlor_model::room::RoomLine;
use parlor_ports::talk::connection::TalkUpdate;
use std::convert::Infallible;
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// After this much silence, a comment is sent to keep the stream alive.
const KEEP_ALIVE: Duration = Duration::from_secs(10);
const COMMENT: &str = ":\n\n";

/// True if a request asks for events, in its `stream` field or else in its `Accept` header.
pub(super) fn is_wanted(field: Option<bool>, headers: &HeaderMap) -> bool {
    let accepted = headers
        .get(header::ACCEPT)
        .and_then(|value| value.to_str().ok());
    field.unwrap_or_else(|| accepted.is_some_and(|types| types.starts_with(EVENT_STREAM)))
}

struct SessionStream {
    connection: HubConnection,
    encoder: FrameEncoder,
    /// The stream ends once this answer is complete.
    awaited: Option<AwaitedAnswer>,
    heard_at: Instant,
}

/// Streams the lines that the caller missed, then its live updates.
pub(super) fn respond(mut connection: HubConnection, awaited: Option<AwaitedAnswer>) -> Response {
    connection.is_endless = awaited.is_none();
    let session = &connection.joined.session;
    let world = connection.chat.worlds.get(&session.world);
    let crisis = world.and_then(|world| world.crisis.clone());
    let mut encoder = FrameEncoder::new(session.id, crisis, true);
    let missed = std::mem::take(&mut connection.joined.connection.missed.latest);
    let mut known = Vec::from_iter(missed.into_iter().map(|one| one.line));
    if let Some(awaited) = &awaited
        && awaited.line.role == SpeakerRole::User
        && awaited.line.order <= session.lines
    {
        let lines = [&awaited.line].into_iter().chain(&awaited.answer);
        known.extend(lines.map(|line| RoomLine::of_chat(line.clone(), session.owner)));
    }
    let known = known
        .into_iter()
        .map(|line| line_events(&mut encoder, &line));
    let first = format!("{COMMENT}{}", known.collect::<String>());
    let live = SessionStream {
        connection,
        encoder,
        awaited,
        heard_at: Instant::now(),
    };
    let rest = stream::unfold(live, |mut rest| async {
        rest.next().await.map(|text| (text, rest))
    });
    let body = stream::iter([first]).chain(rest).map(Ok::<_, Infallible>);
    (EVENT_STREAM_HEADERS, Body::from_stream(body)).into_response()
}

impl SessionStream {
    async fn next(&mut self) -> Option<String> {
        let is_idle = self.heard_at.elapsed() > self.connection.chat.limits.idle_max;
        if is_idle || self.awaited.as_ref().is_some_and(|awaited| awaited.is_over) {
            return None;
        }
        let Ok(update) = timeout(KEEP_ALIVE, self.connection.next()).await else {
            return Some(COMMENT.to_owned());
        };
        let update = update?;
        self.heard_at = Instant::now();
        if let Some(awaited) = &mut self.awaited {
            awaited.observe(&update);
        }
        Some(events(&mut self.encoder, &update))
    }
}

/// One event per frame.
fn events(encoder: &mut FrameEncoder, update: &TalkUpdate) -> String {
    match update {
        TalkUpdate::Lines(lines) => lines
            .iter()
            .map(|one| line_events(encoder, &one.line))
            .collect(),
        _ => with_data(String::new(), encoder.frames(update)),
    }
}

/// A line's event carries the line's id, which a client uses to resume.
fn line_events(encoder: &mut FrameEncoder, line: &RoomLine) -> String {
    with_data(format!("id: {}\n", line.id), encoder.line(line))
}

fn with_data(head: String, frames: Vec<Utf8Bytes>) -> String {
    let frames = frames.iter();
    frames.fold(head, |text, frame| {
        text + "data: " + frame.as_str() + "\n\n"
    })
}
