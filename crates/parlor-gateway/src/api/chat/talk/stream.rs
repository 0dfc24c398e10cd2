//! The frames of a session as server-sent events.

use super::awaited::AwaitedAnswer;
use super::connection::HubConnection;
use crate::api::events::{EVENT_STREAM, EVENT_STREAM_HEADERS};
use crate::ws::encoder::FrameEncoder;
use axum::body::Body;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt, stream};
use parlor_model::SpeakerRole;
use parlor_ports::chat::SessionUpdate;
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
    let mut known = std::mem::take(&mut connection.joined.missed);
    if let Some(awaited) = &awaited
        && awaited.line.role == SpeakerRole::User
        && awaited.line.order <= session.lines
    {
        known.push(awaited.line.clone());
        known.extend(awaited.answer.clone());
    }
    let known = known
        .into_iter()
        .map(|line| events(&mut encoder, &SessionUpdate::Line(line)));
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

/// One event per frame. A line's event carries the line's id, which a client uses to resume.
fn events(encoder: &mut FrameEncoder, update: &SessionUpdate) -> String {
    let id = match update {
        SessionUpdate::Line(line) => format!("id: {}\n", line.id),
        _ => String::new(),
    };
    let frames = encoder.frames(update).into_iter();
    frames.fold(id, |text, frame| text + "data: " + frame.as_str() + "\n\n")
}
