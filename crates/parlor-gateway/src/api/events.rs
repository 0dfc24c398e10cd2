//! Live events.

use super::parse_cursor;
use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::described::IntoParams;
use crate::extract::Query;
use crate::live::EventFilter;
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::body::Body;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use futures::StreamExt;
use futures::future::OptionFuture;
use parlor_accounts::SignInWatch;
use parlor_macros::operation;
use parlor_model::{ConversationId, Slug};
use parlor_services::watchers::Watchers;
use parlor_services::worlds::Worlds;
use serde::Deserialize;
use std::convert::Infallible;
use uuid::Uuid;

/// Sent by a browser when it reconnects.
const LAST_EVENT_ID: &str = "last-event-id";
pub(super) const EVENT_STREAM: &str = "text/event-stream";
pub(super) const EVENT_STREAM_HEADERS: [(&str, &str); 3] = [
    ("content-type", EVENT_STREAM),
    ("cache-control", "no-store"),
    // Asks proxies like nginx not to buffer events.
    ("x-accel-buffering", "no"),
];

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct EventsQuery {
    /// Only of this world (its slug).
    world: Option<String>,
    /// Only of this conversation.
    conversation: Option<Uuid>,
    /// Only what came after the event with this id; `Last-Event-ID` takes precedence. `0-0` is the beginning of
    /// everything.
    after: Option<String>,
}

/// What happens, live
///
/// Server-sent events, without end. Each has an `id:` (give the last one as `Last-Event-ID`, as
/// browsers do by themselves, and nothing is missed), an `event:` and its `data:` in one line of
/// JSON:
///
/// | event | data |
/// | --- | --- |
/// | `message` | Message |
/// | `conversation.opened`, `conversation.closed` | Conversation |
/// | `characters.moved` (some set out, or arrive) | Move |
/// | `world.paused`, `world.resumed` | WorldPaused |
///
/// Without `Last-Event-ID` and `after` it begins now. Comments keep the connection alive. Ids grow
/// along the stream. For somebody who is signed in it ends when they are signed out, or their token expires.
#[operation(get, path = "/api/events", tag = "events",
    params(
        EventsQuery,
        ("Last-Event-ID" = Option<String>, Header, description = "Resume after this event."),
    ),
    responses(
        (status = 200, body = String, content_type = "text/event-stream", description = "The stream.",
            example = "id: 0-2a\nevent: world.paused\ndata: {\"world\":\"friends\",\"paused\":true}\n\n"),
        (status = 400, description = "`invalid_cursor`"),
        (status = 404, description = "`unknown_conversation`"),
        (status = 410, description = "`archived`"),
        WorldErrors,
    ))]
pub(crate) async fn events(
    viewer: Viewer,
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    Query(query): Query<EventsQuery>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    // An id that is not ASCII becomes "?", so that it is refused as a cursor rather than ignored.
    let after = headers
        .get(LAST_EVENT_ID)
        .map(|value| value.to_str().unwrap_or("?"))
        .or(query.after.as_deref())
        .map(parse_cursor)
        .transpose()?;

    let world = query
        .world
        .as_deref()
        .map(|name| app.enter(&viewer, name))
        .transpose()?;
    let worlds = app.worlds.all();
    if let Some(first) = worlds.first()
        && viewer.person().is_none()
        && !worlds.iter().any(|world| viewer.may_enter(world))
    {
        return Err(viewer.entry_refusal(first));
    }
    let conversation = query.conversation.map(ConversationId);
    if let Some(id) = conversation {
        // This fails if the viewer may not see the conversation.
        app.conversation(&viewer, id).await?;
    }

    let filter = EventFilter {
        world: world.map(|world| world.name.clone()),
        conversation,
        includes_restricted: viewer.is_admin(),
    };
    let sign_in_watch = viewer.person().map(|person| app.auth.watch(person));
    let watching = keep_watching(app.worlds.clone(), filter.world.clone());
    let permit = allowance.open_stream()?;
    let reader = app.live.join(filter, after).await?;

    let shutdown = app.shutdown.clone();
    let stream_end = async move {
        let _permit = permit;
        let signed_out = OptionFuture::from(sign_in_watch.as_ref().map(SignInWatch::ended));
        tokio::select! {
            () = shutdown.cancelled() => {}
            Some(_) = signed_out => {}
            // This future never ends. It is polled here so that it runs for as long as the stream does.
            () = watching => {}
        }
    };
    let stream = reader
        .stream()
        .map(Ok::<_, Infallible>)
        .take_until(stream_end);
    Ok((EVENT_STREAM_HEADERS, Body::from_stream(stream)).into_response())
}

/// Marks a world, or all worlds, as watched again and again, so that they don't rest. It never returns.
async fn keep_watching(worlds: Worlds, world: Option<Slug>) {
    loop {
        worlds.watchers().note_look(world.as_ref());
        tokio::time::sleep(Watchers::WATCHED_FOR / 2).await;
    }
}
