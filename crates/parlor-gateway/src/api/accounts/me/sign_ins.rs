//! Listing and ending a person's sign-ins.

use crate::api::accounts::json::{Grant, SignIn};
use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::Id;
use crate::limits::ChatLimits;
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::handshake::SocketRequest;
use crate::ws::socket::WebSocket;
use crate::ws::{CloseReason, close};
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use axum::response::Response;
use axum::routing::get;
use axum::{Json, Router};
use futures::{SinkExt, StreamExt};
use parlor_accounts::SignInWatch;
use parlor_macros::operation;
use parlor_ports::accounts::GrantFilter;
use serde::Serialize;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::Semaphore;
use tokio::time::{MissedTickBehavior, interval, timeout};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Maximum number of pages that are notified of a sign-out. Any others have to poll.
const WATCHES_MAX: usize = 50_000;
/// The read buffer size and maximum frame size of such a connection, which carries no messages.
const FRAME_BYTES_MAX: usize = 128;

/// `GET /me/watch`: a WebSocket that carries no messages and closes when the person is signed out.
pub(crate) fn watch_router(app: AppState) -> Router {
    let permits = Arc::new(Semaphore::new(WATCHES_MAX));
    Router::new()
        .route("/me/watch", get(watch))
        .with_state(app)
        .layer(Extension(permits))
}

/// Where somebody is signed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct SignInList {
    /// The latest first.
    items: Vec<SignIn>,
}

/// Where you are signed in
#[operation(get, path = "/me/sign-ins", tag = "people", security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = SignInList)))]
pub(crate) async fn sign_ins(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<SignInList>, Problem> {
    let now = app.clock.now();
    let grants = app.store.grants(person.account).await?;
    let items = grants
        .into_iter()
        .filter(|grant| now < grant.expires_at)
        .map(|grant| SignIn {
            current: grant.id == person.sign_in,
            grant: Grant::of(grant),
        });
    Ok(Json(SignInList {
        items: items.collect(),
    }))
}

/// Sign out everywhere else
#[operation(delete, path = "/me/sign-ins", tag = "people", security(("bearer" = []), ("cookie" = [])),
    responses((status = 204, description = "Only the sign-in of this request is left.")))]
pub(crate) async fn end_others(
    person: Person,
    State(app): State<AppState>,
) -> Result<StatusCode, Problem> {
    app.auth
        .end_sign_ins(&person, GrantFilter::Others(person.sign_in))
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// End one sign-in
#[operation(delete, path = "/me/sign-ins/{id}", tag = "people", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the sign-in.")),
    responses(
        (status = 204, description = "It has ended, with every token and connection that came from it."),
        (status = 404, description = "`unknown_sign_in`"),
        IdErrors,
    ))]
pub(crate) async fn end_one(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<Uuid>,
) -> Result<StatusCode, Problem> {
    let ended_count = app.auth.end_sign_ins(&person, GrantFilter::One(id)).await?;
    if ended_count == 0 {
        let detail = format!("you have no sign-in {id}: GET /me/sign-ins lists them");
        return Err(Problem::not_found("unknown_sign_in", detail));
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Opens a WebSocket that carries no messages, and is closed with a reason when the person's sign-in ends.
async fn watch(
    person: Result<Person, Problem>,
    State(app): State<AppState>,
    Extension(permits): Extension<Arc<Semaphore>>,
    request: Result<SocketRequest, Problem>,
) -> Result<Response, Problem> {
    let Ok(request) = request else {
        // A failed sign-in is reported in preference to the missing upgrade.
        person?;
        return Err(Problem::websocket_required());
    };

    let permit = permits.try_acquire_owned().map_err(|_| {
        Problem::unavailable(
            "too many pages are watching for a sign-out: poll GET /session instead",
        )
    })?;

    let config = WebSocketConfig::default()
        .read_buffer_size(FRAME_BYTES_MAX)
        .write_buffer_size(0)
        .max_message_size(Some(FRAME_BYTES_MAX))
        .max_frame_size(Some(FRAME_BYTES_MAX));
    let sign_in_watch = person.map(|person| app.auth.watch(&person));
    let limits = app.limits.chat;
    let shutdown = app.shutdown.clone();

    Ok(request.accept(config, move |mut socket| async move {
        let close_reason = match &sign_in_watch {
            Ok(sign_in_watch) => wait_for_end(&mut socket, sign_in_watch, limits, &shutdown).await,
            // Browser scripts can only detect a refusal through the close code.
            Err(problem) => Some(CloseReason::refusing(problem)),
        };
        if let Some(close_reason) = close_reason {
            close(socket, close_reason, limits.send_time_max).await;
        }
        drop(permit);
    }))
}

/// Waits for a reason to close the connection. Returns `None` if the client is gone.
async fn wait_for_end(
    socket: &mut WebSocket,
    sign_in_watch: &SignInWatch,
    limits: ChatLimits,
    shutdown: &CancellationToken,
) -> Option<CloseReason> {
    let mut ping = interval(limits.ping_every);
    ping.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut heard_at = Instant::now();

    loop {
        tokio::select! {
            () = shutdown.cancelled() => return Some(CloseReason::SHUTTING_DOWN),
            end = sign_in_watch.ended() => return Some(end.into()),
            heard = socket.next() => match heard {
                Some(Ok(Message::Ping(_) | Message::Pong(_))) => heard_at = Instant::now(),
                _ => return None,
            },
            _ = ping.tick() => {
                if heard_at.elapsed() > limits.silence_max {
                    return None;
                }
                let sending = socket.send(Message::Ping(bytes::Bytes::new()));
                // A ping that times out or fails means that the client is gone.
                timeout(limits.send_time_max, sending).await.ok()?.ok()?;
            }
        }
    }
}
