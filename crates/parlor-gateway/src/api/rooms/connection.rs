//! `GET /ws/rooms/{id}`: connects a person to a room or a chat over a WebSocket.

use crate::api::chat::endpoint::ChatEndpoint;
use crate::api::talk::client::TalkClient;
use crate::api::talk::requests::last_line;
use crate::api::talk::room_frames::{RoomFrame, RoomFrames};
use crate::api::talk::shapes::RoomMemberShape;
use crate::api::talk::socket::TalkSocket;
use crate::api::talk::state::TalkHandlerState;
use crate::auth::Person;
use crate::extract::{Path, Query};
use crate::ws::handshake::{self, SocketRequest};
use crate::ws::socket::{CloseReason, WebSocket, close};
use axum::Router;
use axum::extract::ws::Utf8Bytes;
use axum::extract::{FromRef, State};
use axum::http::request::Parts;
use axum::response::Response;
use axum::routing::get;
use parlor_model::{ConversationId, TalkKind};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_talks::TalkRef;
use serde::Deserialize;

const ROUTE: &str = "/ws/rooms/{id}";

pub(crate) fn router(endpoint: ChatEndpoint) -> Router {
    Router::new()
        .route(ROUTE, get(upgrade_to_socket))
        .with_state(endpoint)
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

async fn upgrade_to_socket(
    State(endpoint): State<ChatEndpoint>,
    Path(id): Path<String>,
    Query(query): Query<RoomQuery>,
    parts: Parts,
    request: SocketRequest,
) -> Response {
    let token = query.token.as_deref();
    let person = handshake::authenticate(&endpoint.auth, ROUTE, &parts, token).await;

    let config = handshake::socket_config(endpoint.text_bytes_max);
    request.accept(config, move |socket| async move {
        let reason = match (person, id.parse()) {
            (Ok(person), Ok(id)) => return serve(endpoint, socket, person, (id, query)).await,
            (Err(reason), _) => reason,
            (Ok(_), Err(_)) => CloseReason::NOT_IN_ROOM,
        };
        Box::pin(close(socket, reason, endpoint.limits.send_time_max)).await;
    })
}

async fn serve(
    endpoint: ChatEndpoint,
    socket: WebSocket,
    person: Person,
    (id, query): (ConversationId, RoomQuery),
) {
    let signed_in = endpoint.auth.watch(&person);
    // The futures are boxed, so that they take no space in the task while the connection stays open.
    let (client, first_frame) = match Box::pin(join(&endpoint, &person, id, &query)).await {
        Ok(joined) => joined,
        Err(error) => {
            let send_time_max = endpoint.limits.send_time_max;
            return Box::pin(close(socket, close_reason_for(error), send_time_max)).await;
        }
    };
    let connection = TalkSocket::new(socket, client);
    connection.serve(first_frame, &signed_in).await;
}

/// Subscribes the person to the room, after accepting any invitation in the query. Also returns the first frame.
async fn join(
    endpoint: &ChatEndpoint,
    person: &Person,
    room: ConversationId,
    query: &RoomQuery,
) -> TalkResult<(TalkClient, Utf8Bytes)> {
    let visitor = person.visitor(&endpoint.talks).await?;
    if let Some(invitation) = &query.invite {
        endpoint.talks.accept(&visitor, invitation).await?;
    }

    let after = query.after.as_deref().map(last_line);
    let wants_pieces = matches!(query.stream.as_deref(), Some("1" | "true"));
    let requested = TalkRef::new(room, TalkKind::Room);
    let talk_ref = endpoint.talks.locate(visitor.account, requested).await?;
    let (talk, subscription) = endpoint
        .talks
        .subscribe(visitor, talk_ref, after, wants_pieces)
        .await?;

    let connection_frame = RoomFrame::Connection {
        message: "Connected to room",
        title: &talk.state.title,
        you: subscription.seat.slot().seat,
        members: RoomMemberShape::all(&talk),
        username: person.username.as_str(),
        resumed: query.after.is_some(),
        timestamp: endpoint.clock.now(),
    };
    let first_frame = connection_frame.text(room);
    let client = TalkClient::new(
        TalkHandlerState::from_ref(endpoint),
        &talk,
        subscription,
        &RoomFrames,
    );
    Ok((client.with_actions(query.actions.as_deref()), first_frame))
}

fn close_reason_for(error: TalkError) -> CloseReason {
    match error {
        TalkError::RoomFull(_)
        | TalkError::TooManyRooms { .. }
        | TalkError::Full(_)
        | TalkError::TooFast(_) => CloseReason::TOO_MANY_CONNECTIONS,
        TalkError::NoAccount | TalkError::AccountRequired => CloseReason::NOT_SIGNED_IN,
        TalkError::Port(error) => CloseReason::of(&error),
        _ => CloseReason::NOT_IN_ROOM,
    }
}
