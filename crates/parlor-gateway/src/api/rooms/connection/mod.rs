//! `GET /ws/rooms/{id}`: the way into a room over a WebSocket.

pub(super) mod frames;
pub(super) mod seat;

use self::frames::{RoomFrame, RoomFrames};
use self::seat::{RoomEntry, RoomSeat};
use crate::api::rooms::json::RoomMemberShape;
use crate::api::talk::client::TalkClient;
use crate::api::talk::socket::TalkSocket;
use crate::auth::Person;
use crate::extract::{Path, Query};
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::handshake;
use crate::ws::socket::{CloseReason, close};
use axum::Router;
use axum::extract::State;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{Utf8Bytes, WebSocket, WebSocketUpgrade};
use axum::http::{HeaderMap, Method};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use parlor_model::ConversationId;
use parlor_ports::chat::ChatError;
use parlor_ports::rooms::{LastLine, RoomApi, RoomError};
use serde::Deserialize;
use std::sync::Arc;

const ROUTE: &str = "/ws/rooms/{id}";

pub(crate) fn router(app: AppState) -> Router {
    Router::new().route(ROUTE, get(enter)).with_state(app)
}

#[derive(Debug, Deserialize)]
struct RoomQuery {
    token: Option<String>,
    after: Option<String>,
    stream: Option<String>,
    actions: Option<String>,
    invite: Option<String>,
    /// Accepted because chat clients send it, but a room has only one set of frames.
    #[serde(rename = "frames")]
    _frames: Option<String>,
}

async fn enter(
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<RoomQuery>,
    method: Method,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let Ok(upgrade) = upgrade else {
        return Problem::websocket_required().into_response();
    };
    let token = query.token.as_deref();
    let person = handshake::person(&app.auth, ROUTE, (&method, &headers), token).await;
    let limits = app.limits;
    handshake::bounded(upgrade, limits.text_bytes_max).on_upgrade(move |socket| async move {
        match (person, id.parse(), app.rooms.clone()) {
            (Ok(person), Ok(id), Some(rooms)) => {
                serve(app, rooms, socket, person, (id, query)).await
            }
            (person, ..) => {
                let reason = person.err().unwrap_or(CloseReason::NO_ROOM);
                Box::pin(close(socket, reason, limits.chat.send_time_max)).await
            }
        }
    })
}

async fn serve(
    app: AppState,
    rooms: Arc<dyn RoomApi>,
    socket: WebSocket,
    person: Person,
    (id, query): (ConversationId, RoomQuery),
) {
    let signed_in = app.auth.watch(&person);
    // What is boxed here takes no space in the task for as long as the connection is open.
    let (client, first) = match Box::pin(join(&app, rooms, &person, id, &query)).await {
        Ok(joined) => joined,
        Err(error) => {
            let send_time_max = app.limits.chat.send_time_max;
            return Box::pin(close(socket, refusal(error), send_time_max)).await;
        }
    };
    let connection = TalkSocket::new(socket, client);
    connection.serve(first, &signed_in).await;
}

/// Connects somebody to the room's table. Returns their first frame too.
async fn join(
    app: &AppState,
    rooms: Arc<dyn RoomApi>,
    person: &Person,
    room: ConversationId,
    query: &RoomQuery,
) -> Result<(TalkClient<RoomSeat>, Utf8Bytes), RoomError> {
    let visitor = app.visitor(person).await?;
    if let Some(invitation) = &query.invite {
        rooms.accept(&visitor, invitation).await?;
    }
    let entry = RoomEntry {
        visitor,
        room,
        after: query.after.as_deref().map(last_line),
        pieces: matches!(query.stream.as_deref(), Some("1" | "true")),
    };
    let (seat, connection) = RoomSeat::take(app.clone(), rooms, entry).await?;
    let first = RoomFrame::Connection {
        message: "Connected to room",
        title: &connection.room.state.title,
        you: connection.slot.seat,
        members: RoomMemberShape::all(&connection.room),
        username: person.username.as_str(),
        resumed: query.after.is_some(),
        timestamp: app.clock.now(),
    };
    let first = first.text(room);
    let client = TalkClient::new(seat, connection, &RoomFrames);
    Ok((client.with_actions(query.actions.as_deref()), first))
}

/// Parses `after` as an id or an order. Anything else matches no line of the room.
pub(super) fn last_line(after: &str) -> LastLine {
    match after.parse() {
        Ok(id) => LastLine::Id(id),
        Err(_) => LastLine::Order(after.parse().unwrap_or(0)),
    }
}

fn refusal(error: RoomError) -> CloseReason {
    match error {
        RoomError::Full(_)
        | RoomError::TooManyRooms
        | RoomError::Chat(ChatError::Full(_) | ChatError::TooFast(_)) => CloseReason::FULL,
        RoomError::Chat(ChatError::NoAccount | ChatError::AccountRequired) => CloseReason::NOBODY,
        RoomError::Chat(ChatError::Port(error)) => CloseReason::of(&error),
        _ => CloseReason::NO_ROOM,
    }
}
