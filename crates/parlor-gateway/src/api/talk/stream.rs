//! The frames of a talk as server-sent events.

use super::request::{RequestConnection, RequestEvent};
use crate::api::events::{EVENT_STREAM, EVENT_STREAM_HEADERS};
use axum::body::Body;
use axum::extract::ws::Utf8Bytes;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use futures::{StreamExt, stream};
use parlor_model::talks::talk::NamedTalkLine;
use parlor_model::{MessageId, SpeakerRole};
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::AwaitedAnswer;
use std::convert::Infallible;
use std::time::{Duration, Instant};

/// After this much silence, a comment is sent to keep the stream alive.
const KEEP_ALIVE: Duration = Duration::from_secs(10);
const EMPTY_COMMENT: &str = ":\n\n";

/// True if a request asks for events, in its `stream` field or else in its `Accept` header.
pub(crate) fn is_wanted(stream_field: Option<bool>, headers: &HeaderMap) -> bool {
    let accepted = headers
        .get(header::ACCEPT)
        .and_then(|value| value.to_str().ok());
    stream_field.unwrap_or_else(|| accepted.is_some_and(|types| types.starts_with(EVENT_STREAM)))
}

/// The id of the last line that a reconnecting client received, from its `Last-Event-ID` header.
pub(crate) fn last_event_id(headers: &HeaderMap) -> Option<MessageId> {
    headers.get("last-event-id")?.to_str().ok()?.parse().ok()
}

struct TalkStream {
    connection: RequestConnection,
    /// The stream ends once this answer is complete.
    awaited: Option<AwaitedAnswer>,
    last_update_at: Instant,
}

/// Streams the lines that the caller missed, then its live updates.
pub(crate) fn respond(
    mut connection: RequestConnection,
    awaited: Option<AwaitedAnswer>,
) -> Response {
    connection.is_endless = awaited.is_none();
    let mut live = TalkStream {
        connection,
        awaited,
        last_update_at: Instant::now(),
    };

    let first = format!("{EMPTY_COMMENT}{}", live.earlier_events());
    let rest = stream::unfold(live, |mut live| async move {
        live.next().await.map(|text| (text, live))
    });
    let body = stream::iter([first]).chain(rest).map(Ok::<_, Infallible>);
    (EVENT_STREAM_HEADERS, Body::from_stream(body)).into_response()
}

impl TalkStream {
    /// For a repeated request, the events of its line and of the answers that already existed when it connected.
    fn earlier_events(&mut self) -> String {
        let Some(awaited) = &self.awaited else {
            return String::new();
        };

        let known_through = self.connection.talk.state.lines;
        let earlier: Vec<_> = Some(&awaited.line)
            .filter(|named| named.line.role == SpeakerRole::User)
            .into_iter()
            .chain(&awaited.answers)
            .filter(|named| named.line.order <= known_through)
            .cloned()
            .collect();
        earlier.iter().map(|line| self.line_events(line)).collect()
    }

    /// The next text to send: events, or a comment that keeps the stream alive. `None` ends the stream.
    async fn next(&mut self) -> Option<String> {
        // If the missed lines can't be read, the stream ends, and the client reconnects with its last event id.
        let missed = self.connection.client.subscription.missed().await.ok()?;
        if !missed.is_empty() {
            return Some(missed.iter().map(|line| self.line_events(line)).collect());
        }

        let idle_max = self.connection.client.state.limits.idle_max;
        let silent_since = Instant::now();
        while !self.is_complete() && self.last_update_at.elapsed() <= idle_max {
            let event = match &mut self.awaited {
                Some(awaited) => self.connection.follow(awaited).await,
                None => self.connection.next(KEEP_ALIVE).await,
            };
            match event {
                RequestEvent::Update(update) => {
                    self.last_update_at = Instant::now();
                    let events = self.events(&update);
                    let values = self.connection.client.values_after(&update).await;
                    return Some(append_events(events, Vec::from_iter(values)));
                }
                RequestEvent::ValuesDue => {
                    if let Some(values) = self.connection.client.changed_values().await {
                        return Some(append_events(String::new(), vec![values]));
                    }
                }
                RequestEvent::Silence => {}
                RequestEvent::End => break,
            }
            if silent_since.elapsed() >= KEEP_ALIVE {
                return Some(EMPTY_COMMENT.to_owned());
            }
        }
        None
    }

    /// True once the awaited answer is complete and has been sent. A line can be in the store before its update
    /// reaches this connection.
    fn is_complete(&self) -> bool {
        let encoder = &self.connection.client.encoder;
        self.awaited.as_ref().is_some_and(|awaited| {
            let last = awaited.answers.last().unwrap_or(&awaited.line);
            awaited.is_over && encoder.has_passed(&last.line)
        })
    }

    /// One event per frame.
    fn events(&mut self, update: &TalkUpdate) -> String {
        match update {
            TalkUpdate::Lines(lines) => lines.iter().map(|line| self.line_events(line)).collect(),
            _ => append_events(String::new(), self.connection.client.encoder.frames(update)),
        }
    }

    /// A line's event carries the line's id, which a client uses to resume.
    fn line_events(&mut self, named: &NamedTalkLine) -> String {
        let frames = self.connection.client.encoder.line(named);
        append_events(format!("id: {}\n", named.line.id), frames)
    }
}

/// Appends one event for each frame to `head`. Any fields in `head` belong to the first of these events.
fn append_events(head: String, frames: Vec<Utf8Bytes>) -> String {
    frames.iter().fold(head, |text, frame| {
        text + "data: " + frame.as_str() + "\n\n"
    })
}
