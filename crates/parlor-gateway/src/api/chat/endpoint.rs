//! The chat endpoint: `GET /ws/{character}`.

use crate::access_log;
use crate::api::talk::client::TalkClient;
use crate::api::talk::encoder::ChatFrames;
use crate::api::talk::socket::TalkSocket;
use crate::api::talk::state::TalkHandlerState;
use crate::auth::Person;
use crate::extract::{Path, Query};
use crate::limits::{ChatLimits, RequestLimits};
use crate::ws::frame::ServerFrame;
use crate::ws::handshake::{self, SocketRequest};
use crate::ws::line::frame_time;
use crate::ws::socket::{CloseReason, WebSocket, close};
use axum::Router;
use axum::extract::ws::Utf8Bytes;
use axum::extract::{FromRef, State};
use axum::http::request::Parts;
use axum::response::Response;
use axum::routing::get;
use parlor_accounts::Auth;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{TalkOptions, TalkSetup};
use parlor_model::{Clock, ConversationId};
use parlor_services::chat::SessionChoice;
use parlor_services::talk::error::TalkError;
use parlor_talks::Talks;
use serde::Deserialize;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

const ROUTE: &str = "/ws/{character}";

#[derive(Clone)]
pub struct ChatEndpoint {
    pub talks: Talks,
    /// Identifies the caller.
    pub auth: Auth,
    pub clock: Arc<dyn Clock>,
    pub limits: ChatLimits,
    /// Longest text of a line, in bytes.
    pub text_bytes_max: usize,
    /// Closes the connections when cancelled.
    pub shutdown: CancellationToken,
}

impl FromRef<ChatEndpoint> for RequestLimits {
    fn from_ref(endpoint: &ChatEndpoint) -> Self {
        Self {
            body_bytes_max: handshake::frame_bytes_max(endpoint.text_bytes_max),
            ..Self::default()
        }
    }
}

impl FromRef<ChatEndpoint> for Auth {
    fn from_ref(endpoint: &ChatEndpoint) -> Self {
        endpoint.auth.clone()
    }
}

impl FromRef<ChatEndpoint> for TalkHandlerState {
    fn from_ref(endpoint: &ChatEndpoint) -> Self {
        Self {
            talks: endpoint.talks.clone(),
            auth: endpoint.auth.clone(),
            limits: endpoint.limits,
            text_bytes_max: endpoint.text_bytes_max,
            shutdown: endpoint.shutdown.clone(),
        }
    }
}

/// `GET /ws/{character}`, without the gateway's middleware.
pub(crate) fn router(endpoint: ChatEndpoint) -> Router {
    Router::new()
        .route(ROUTE, get(upgrade_connection))
        .with_state(endpoint)
}

#[derive(Debug, Default, Deserialize)]
struct ChatQuery {
    token: Option<String>,
    session: Option<String>,
    after: Option<String>,
    stream: Option<String>,
    actions: Option<String>,
    world: Option<String>,
    /// The version of the set of frames that the client understands. From 2 on, it has commands as well as lines.
    frames: Option<u32>,
}

impl ChatQuery {
    fn has_commands(&self) -> bool {
        self.frames.is_some_and(|set| set >= 2)
    }

    fn frame_set(&self) -> &'static ChatFrames {
        if self.has_commands() {
            ChatFrames::ALL
        } else {
            ChatFrames::LINES
        }
    }
}

async fn upgrade_connection(
    State(endpoint): State<ChatEndpoint>,
    Path(character): Path<String>,
    Query(query): Query<ChatQuery>,
    parts: Parts,
    request: SocketRequest,
) -> Response {
    let token = query.token.as_deref();
    let person = handshake::authenticate(&endpoint.auth, ROUTE, &parts, token).await;
    let config = handshake::socket_config(endpoint.text_bytes_max);
    request.accept(config, move |socket| async move {
        match person {
            Ok(person) => endpoint.serve(socket, person, &character, query).await,
            Err(reason) => close(socket, reason, endpoint.limits.send_time_max).await,
        }
    })
}

impl ChatEndpoint {
    async fn serve(self, socket: WebSocket, person: Person, character: &str, query: ChatQuery) {
        let sign_in_watch = self.auth.watch(&person);
        // The future is boxed, so that it takes no space in the task while the connection stays open.
        let (session, client, first_frame) = match Box::pin(self.join(&person, character, &query))
            .await
        {
            Ok(joined) => joined,
            Err(reason) => return Box::pin(close(socket, reason, self.limits.send_time_max)).await,
        };

        let connection = TalkSocket::new(socket, client);
        connection.serve(first_frame, &sign_in_watch).await;
        if access_log::may_log() {
            tracing::info!(%session, "a client left a session");
        }
    }

    /// Subscribes the person to a new or an existing chat. Also returns its id, and the first frame.
    async fn join(
        &self,
        person: &Person,
        character: &str,
        query: &ChatQuery,
    ) -> Result<(ConversationId, TalkClient, Utf8Bytes), CloseReason> {
        let state = TalkHandlerState::from_ref(self);
        let visitor = state.visitor(person).await.map_err(close_reason_for)?;
        let partner = state
            .talks
            .partner(&visitor, query.world.as_deref(), character)
            .await
            // If a chat is resumed, its character once existed, but has since been removed or its world closed.
            .map_err(|_| match query.session {
                Some(_) => CloseReason::CHARACTER_GONE,
                None => CloseReason::UNKNOWN,
            })?;

        let choice = match &query.session {
            None => {
                let setup = TalkSetup {
                    title: None,
                    options: TalkOptions::greeted_by(&*partner.character),
                };
                SessionChoice::New(ConversationId((self.talks.ids)()), Box::new(setup))
            }
            Some(session) => SessionChoice::Resume {
                session: session.parse().map_err(|_| CloseReason::UNKNOWN)?,
                after: query.after.as_deref().and_then(|id| id.parse().ok()),
            },
        };
        let username = visitor.username.clone();
        let wants_pieces = matches!(query.stream.as_deref(), Some("1" | "true"));
        let (chat, subscription) = state
            .talks
            .join_chat(visitor, &partner, choice, wants_pieces)
            .await
            .map_err(close_reason_for)?;

        let slug = &partner.character.slug;
        if access_log::may_log() {
            tracing::info!(session = %chat.id, character.slug = %slug, "a client joined a session");
        }
        let first_frame = ServerFrame::Connection {
            message: "Connected to chat",
            session_id: chat.id,
            username: &username,
            character_id: character_id(&chat.world, slug),
            character: &partner.character.name,
            resumed: query.session.is_some(),
            timestamp: frame_time(self.clock.now()),
            greeting: partner
                .world
                .greeting_in(&chat)
                .filter(|_| query.has_commands())
                .map(|(_, words)| words),
        };

        let client = TalkClient::new(state, &chat, subscription, query.frame_set())
            .with_actions(query.actions.as_deref());
        Ok((chat.id, client, first_frame.text()))
    }
}

fn close_reason_for(error: TalkError) -> CloseReason {
    match error {
        TalkError::CharacterLeft | TalkError::TalkInClosedWorld { .. } => {
            CloseReason::CHARACTER_GONE
        }
        TalkError::NoAccount | TalkError::GuestLinesSpent | TalkError::AccountRequired => {
            CloseReason::NOT_SIGNED_IN
        }
        TalkError::Full(_) | TalkError::TooFast(_) => CloseReason::TOO_MANY_CONNECTIONS,
        TalkError::StorageFull(_) => CloseReason::NO_STORAGE,
        TalkError::Port(error) => CloseReason::of(&error),
        _ => CloseReason::UNKNOWN,
    }
}
