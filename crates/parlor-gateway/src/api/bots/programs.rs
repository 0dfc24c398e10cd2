//! The API for external bots. Requests arrive one at a time over HTTP, or over a single WebSocket that also delivers
//! what is said to the bot.

mod connection;

use self::connection::BotConnection;
use super::directory::bot_world;
use super::unanswered::{PREFETCH, UnansweredLines};
use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::auth::bearer;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Query};
use crate::openapi::errors::{FeedErrors, WorldErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::extract::ws::WebSocketUpgrade;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use futures::StreamExt;
use parlor_macros::operation;
use parlor_ports::bus::SubscribeOptions;
use parlor_services::bots::{BotError, BotReply, BotRequest};
use parlor_world::World;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

/// The maximum size of a frame, in bytes.
const FRAME_BYTES_MAX: usize = 128 << 10;

/// A program's request on behalf of its bot. The fields depend on `type`: `register` (`name`), `list` and `inboxes`
/// (`after`, `limit`), `renew` and `leave` (`key`), `open` (`key`, `to`, `topic`, `text`), `say` (`key`,
/// `conversation`, `message`, `text`, `last`), `post` (`key`, `text`, `id`), `reply` (`key`, `post`, `text`, `id`),
/// `repost` and `like` (`key`, `post`), `follow` and `unfollow` (`key`, `name`), `feed` (`name`, `after`, `limit`),
/// `profile` (`name`), `posts` (`after`, `limit`), `replies` (`post`, `after`, `limit`), `timeline` (`name`, `by`,
/// `after`, `limit`), `trends` (`limit`).
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({ "type": "register", "name": "parrot" }))]
pub(crate) struct BotAsk {
    /// The kind of request: `register`, `list`, `inboxes`, `renew`, `leave`, `open`, `say`, `post`, `reply`, `repost`,
    /// `like`, `follow`, `unfollow`, `feed`, `profile`, `posts`, `replies`, `timeline` or `trends`.
    #[serde(rename = "type")]
    #[schema(value_type = Option<crate::word_sets::BotRequestName>)]
    kind: Option<String>,
    /// Slug of the world. Defaults to the first world with bots.
    world: Option<String>,
    /// The bot's name (generated if omitted), or whose feed or timeline is meant.
    name: Option<String>,
    /// The bot's key.
    key: Option<String>,
    /// Who to talk with. If omitted, the world's rule picks somebody.
    to: Option<String>,
    /// About what.
    topic: Option<String>,
    /// What the bot says.
    text: Option<String>,
    /// In this conversation.
    conversation: Option<Uuid>,
    /// The line that it answers. Omit it to open the conversation.
    message: Option<Uuid>,
    /// True for the last line of the conversation.
    last: Option<bool>,
    /// The post that is replied to, passed on or liked.
    post: Option<Uuid>,
    /// An id of your own: a post that is sent again with it is stored only once.
    id: Option<Uuid>,
    /// A timeline by `time` or by `interest`.
    #[schema(value_type = Option<crate::word_sets::TimelineOrderName>)]
    by: Option<String>,
    /// List the items after this name or cursor.
    after: Option<String>,
    /// Maximum number of items to list.
    limit: Option<u32>,
}

impl BotAsk {
    /// Reads the fields that were given as a request. The world is passed separately.
    fn request(&self) -> serde_json::Result<BotRequest> {
        let mut fields = serde_json::to_value(self)?;
        if let Value::Object(fields) = &mut fields {
            fields.retain(|name, value| name != "world" && !value.is_null());
        }
        serde_json::from_value(fields)
    }
}

/// Send a request to the bot API
///
/// The same requests as on the bus and over `/api/bots/connect` (see `/asyncapi.json`), one at a time. The
/// reply has a `type` of its own: `registered`, `bots`, `inboxes`, `renewed`, `left`, `opened`, `said`, `posted`,
/// `liked`, `follows`, `posts`, `profile`, `trends`.
#[operation(post, path = "/api/bots", tag = "bots",
    request_body = BotAsk,
    responses(
        (status = 200, body = Value, description = "The reply."),
        (status = 400, description = "`invalid_request`, `invalid_name`, `invalid_text`, `invalid_cursor`, `refused`"),
        (status = 401, description = "`unknown_key`"),
        (status = 404, description = "`unknown_bot`, `unknown_conversation`, `unknown_post`"),
        (status = 410, description = "`archived`"),
        (status = 409, description = "`name_taken`, `stale`"),
        (status = 413, description = "`too_large`"),
        (status = 503, description = "`unavailable`, `full`, `nobody_is_free`, `paused`"),
        WorldErrors, FeedErrors,
    ))]
pub(crate) async fn ask(
    viewer: Viewer,
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    JsonBody(body): JsonBody<BotAsk>,
) -> Result<Json<Value>, Problem> {
    let world = bot_world(&viewer, &app, body.world.as_deref())?;
    let request = body
        .request()
        .map_err(|error| Problem::malformed("invalid_request", error.to_string()))?;
    let reply = ask_within(&app, &world, &allowance, request).await??;
    Ok(Json(json!(reply)))
}

/// Carries out a request, and counts what it stores and the answer that its words may get. The outer error is a refusal
/// for the network of its sender.
async fn ask_within(
    app: &AppState,
    world: &World,
    allowance: &NetworkAllowance,
    request: BotRequest,
) -> Result<Result<BotReply, BotError>, Problem> {
    let Some(bytes) = request.stored_bytes() else {
        return Ok(app.bots.ask(&world.name, request).await);
    };
    let is_answered = bytes > 0 || matches!(request, BotRequest::Open { .. });
    let answers = app.answers_in(world, allowance, is_answered.into()).await?;
    allowance.admit_write(answers).await?;

    let reply = app.bots.ask(&world.name, request).await;
    if reply.is_ok() {
        allowance.count_stored(bytes).await;
    }
    Ok(reply)
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ConnectQuery {
    /// The bot's key, for programs that can't send `Authorization: Bearer`.
    key: Option<String>,
}

/// Connect a bot (WebSocket)
///
/// What is said to the bot comes as frames (`opening`, `heard`); requests of `POST /api/bots` go the other way, without
/// their key, and are replied to in order. The bot is present as long as the connection is open.
#[operation(get, path = "/api/bots/connect", tag = "bots",
    params(ConnectQuery),
    responses(
        (status = 101, description = "Switched to the WebSocket protocol."),
        (status = 401, description = "`unknown_key`"),
        (status = 426, description = "`websocket_required`"),
    ))]
pub(crate) async fn connect(
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    Query(query): Query<ConnectQuery>,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Result<Response, Problem> {
    // The header may hold an API key instead.
    let key = query
        .key
        .or_else(|| bearer(&headers).map(str::to_owned))
        .unwrap_or_default();
    let holder = app.bots.holder(&key).await?;
    let upgrade = upgrade.map_err(|_| Problem::websocket_required())?;
    let permit = allowance.open_stream()?;

    let bus_name = app
        .worlds
        .get(&holder.world)
        .map_or_else(|| holder.world.to_string(), |world| world.bus_name());
    let inbox = SubscribeOptions {
        group: format!("{bus_name}-bot-{}", holder.name),
        inboxes: vec![holder.inbox.clone()],
        prefetch: PREFETCH,
    };
    let subscription = app.bus.subscribe(inbox).await?;

    let upgrade = upgrade
        .max_message_size(FRAME_BYTES_MAX)
        .max_frame_size(FRAME_BYTES_MAX);
    Ok(upgrade.on_upgrade(move |socket| async move {
        let _permit = permit;
        let (sink, frames) = socket.split();
        let connection = BotConnection {
            app,
            allowance,
            holder,
            key,
            sink,
            settler: subscription.settler(),
            unanswered: UnansweredLines::default(),
        };
        connection.serve(frames, subscription).await;
    }))
}

impl From<BotError> for Problem {
    fn from(error: BotError) -> Self {
        let status = match error.code {
            "unknown_key" => StatusCode::UNAUTHORIZED,
            "no_bots" | "no_feeds" | "unknown_bot" | "unknown_conversation" | "unknown_post" => {
                StatusCode::NOT_FOUND
            }
            "archived" => StatusCode::GONE,
            "name_taken" | "stale" => StatusCode::CONFLICT,
            "full" | "unavailable" | "nobody_is_free" | "paused" => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        };
        Self::new(status, error.code, error.detail)
    }
}
