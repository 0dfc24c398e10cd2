//! The chat endpoint: `GET /ws/{character}`.

pub(super) mod seat;

use self::seat::ChatSeat;
use crate::access::Viewer;
use crate::access_log;
use crate::api::talk::client::TalkClient;
use crate::api::talk::encoder::ChatFrames;
use crate::api::talk::socket::TalkSocket;
use crate::auth::{Auth, Person};
use crate::extract::{Path, Query};
use crate::ids::Ids;
use crate::limits::{ChatLimits, RequestLimits};
use crate::problem::Problem;
use crate::ws::frame::{ServerFrame, time};
use crate::ws::handshake;
use crate::ws::socket::{CloseReason, close};
use axum::Router;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{Utf8Bytes, WebSocket, WebSocketUpgrade};
use axum::extract::{FromRef, State};
use axum::http::{HeaderMap, Method};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use parlor_engine::settings::rooms::has_talks;
use parlor_model::nameless::NAMELESS;
use parlor_model::room::TalkSetup;
use parlor_model::session::character_id;
use parlor_model::{Character, Clock, ConversationId, World};
use parlor_ports::PortResult;
use parlor_ports::chat::{Chat, ChatError, JoinRequest, JoinResult, SessionChoice, Visitor};
use parlor_ports::worlds::Worlds;
use serde::Deserialize;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

const ROUTE: &str = "/ws/{character}";

#[derive(Clone)]
pub struct ChatEndpoint {
    /// The worlds whose characters people talk with.
    pub worlds: Worlds,
    pub chat: Arc<dyn Chat>,
    /// Identifies the caller.
    pub auth: Auth,
    pub clock: Arc<dyn Clock>,
    /// Ids of sessions and lines.
    pub ids: Ids,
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
    method: Method,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let Ok(upgrade) = upgrade else {
        return Problem::websocket_required().into_response();
    };
    let token = query.token.as_deref();
    let person = handshake::person(&endpoint.auth, ROUTE, (&method, &headers), token).await;
    let upgrade = handshake::bounded(upgrade, endpoint.text_bytes_max);
    upgrade.on_upgrade(move |socket| async move {
        match person {
            Ok(person) => endpoint.serve(socket, person, &character, query).await,
            Err(end) => close(socket, end, endpoint.limits.send_time_max).await,
        }
    })
}

impl ChatEndpoint {
    async fn serve(self, socket: WebSocket, person: Person, character: &str, query: ChatQuery) {
        let signed_in = self.auth.watch(&person);
        let viewer = Viewer::from(person.clone());
        // What is boxed here takes no room in the task for as long as the connection is open.
        let joining = Box::pin(self.join(&person, &viewer, character, &query));
        let (visitor, joined, greeting) = match joining.await {
            Ok(joined) => joined,
            Err(end) => return Box::pin(close(socket, end, self.limits.send_time_max)).await,
        };
        let session = joined.session.id;
        if access_log::may_log() {
            let character = &joined.session.character;
            tracing::info!(%session, character.slug = %character, "a client joined a session");
        }
        let seat = ChatSeat::new(self, viewer, visitor, &joined, query.has_commands());
        let client = TalkClient::new(seat, joined.connection, query.frame_set())
            .with_actions(query.actions.as_deref());
        let connection = TalkSocket::new(socket, client);
        connection.serve(greeting, &signed_in).await;
        if access_log::may_log() {
            tracing::info!(%session, "a client left a session");
        }
    }

    /// The visitor, with the name that the character may call them.
    pub(crate) async fn visitor(&self, person: &Person) -> PortResult<Visitor> {
        let account = self.auth.store.account(person.account).await?;
        Ok(Visitor {
            account: person.account.0,
            username: person.username.to_string(),
            name: account.and_then(|account| account.called()),
        })
    }

    /// Like [`find`], but also finds a character that another process has just created.
    pub(crate) async fn partner(
        &self,
        viewer: &Viewer,
        world: Option<&str>,
        character: &str,
    ) -> Option<(Arc<World>, Arc<Character>)> {
        if let Some(found) = find(viewer, &self.worlds, world, character) {
            return Some(found);
        }
        self.chat.look_for_newcomers().await;
        find(viewer, &self.worlds, world, character)
    }

    async fn join(
        &self,
        person: &Person,
        viewer: &Viewer,
        character: &str,
        query: &ChatQuery,
    ) -> Result<(Visitor, JoinResult, Utf8Bytes), CloseReason> {
        let visitor = self.visitor(person).await;
        let visitor = visitor.map_err(|error| CloseReason::of(&error))?;
        let found = self.partner(viewer, query.world.as_deref(), character);
        let (world, me) = found.await.ok_or(match query.session {
            Some(_) => CloseReason::LEFT,
            None => CloseReason::UNKNOWN,
        })?;
        let choice = match &query.session {
            None => SessionChoice::New(ConversationId((self.ids)()), TalkSetup::default()),
            Some(session) => SessionChoice::Resume {
                session: session.parse().map_err(|_| CloseReason::UNKNOWN)?,
                after: query.after.as_deref().and_then(|id| id.parse().ok()),
            },
        };
        let join = JoinRequest {
            visitor: visitor.clone(),
            world: world.name.clone(),
            character: me.slug.clone(),
            choice,
            pieces: matches!(query.stream.as_deref(), Some("1" | "true")),
        };
        let joined = self.chat.join(join).await.map_err(|error| match error {
            ChatError::UnknownCharacter(_)
            | ChatError::UnknownSession(_)
            | ChatError::UnknownLine(_)
            | ChatError::NothingSaid
            | ChatError::Impossible(_) => CloseReason::UNKNOWN,
            ChatError::CharacterLeft => CloseReason::LEFT,
            ChatError::NoAccount | ChatError::GuestLinesSpent | ChatError::AccountRequired => {
                CloseReason::NOBODY
            }
            ChatError::Full(_) | ChatError::TooFast(_) => CloseReason::FULL,
            ChatError::Port(error) => CloseReason::of(&error),
        })?;
        let session = &joined.session;
        let first_words = query
            .has_commands()
            .then(|| first_words(&me, session.options.greeting, &visitor));
        let greeting = ServerFrame::Connection {
            message: "Connected to chat",
            session_id: session.id,
            username: &session.username,
            character_id: character_id(&session.world, &session.character),
            character: &me.name,
            resumed: query.session.is_some(),
            timestamp: time(self.clock.now()),
            greeting: first_words.flatten(),
        };
        let greeting = greeting.text();
        Ok((visitor, joined, greeting))
    }
}

/// A character's greeting for this visitor.
fn first_words(character: &Character, number: usize, visitor: &Visitor) -> Option<String> {
    character.greeting(
        number,
        &[visitor.name.as_deref().unwrap_or(NAMELESS).into()],
    )
}

/// Finds a character by id or slug in a world with talks, if the viewer may meet them. The viewer's own characters take
/// precedence, even across worlds, and then those of worlds that are made for chat.
pub(crate) fn find(
    viewer: &Viewer,
    worlds: &Worlds,
    world: Option<&str>,
    character: &str,
) -> Option<(Arc<World>, Arc<Character>)> {
    let worlds = worlds.all();
    let is_meant = |one: &&Arc<World>| {
        has_talks(one)
            && viewer.may_meet_cast(one)
            && world.is_none_or(|name| one.name.as_str() == name)
    };
    let found = worlds.iter().filter(is_meant).filter_map(|world| {
        let found = viewer.find(world, character)?;
        Some((world.clone(), found.clone()))
    });
    found.min_by_key(|(world, found)| (!viewer.owns(found), !world.has_chat()))
}
