//! Lets an administrator read somebody's chats with characters. Every access is logged with both account ids, but
//! never with the content.

use super::{LastLines, ListQuery, list_chats};
use crate::api::talk::lines::{LinesQuery, lines_json};
use crate::api::talk::session_shapes::SessionList;
use crate::api::talk::state::{RouteFamily, TalkHandlerState};
use crate::auth::Admin;
use crate::extract::{Id, Path, Query};
use crate::openapi::errors::{AdminErrors, IdErrors};
use crate::problem::Problem;
use crate::responses::ReadPermit;
use crate::state::AppState;
use crate::ws::line::LineList;
use axum::Json;
use axum::extract::State;
use axum::response::Response;
use parlor_macros::operation;
use parlor_model::people::account::Username;
use parlor_model::{ConversationId, TalkKind};
use parlor_talks::TalkRef;

/// Somebody's talks with characters
///
/// For administrators. The server's log says who looked.
#[operation(get, path = "/api/accounts/{username}/sessions", tag = "operation",
    security(("bearer" = []), ("cookie" = [])),
    params(("username" = String, Path, description = "The name that they sign in with.", example = "marla"), ListQuery),
    responses(
        (status = 200, body = SessionList),
        (status = 404, description = "`unknown_account`"),
        AdminErrors,
    ))]
pub(crate) async fn sessions_of(
    Admin(admin): Admin,
    State(app): State<AppState>,
    Path(username): Path<String>,
    Query(query): Query<ListQuery>,
) -> Result<Json<SessionList>, Problem> {
    let found = match Username::new(username) {
        Ok(username) => app.store.account_named(&username).await?,
        Err(_) => None,
    };
    let (account, _) = found.ok_or_else(|| {
        Problem::not_found("unknown_account", "there is no account with this username")
    })?;
    let name = account.chosen_name();
    let list = list_chats(
        &app.talks,
        account.id.0,
        name.as_deref(),
        &query,
        LastLines::LeftOut,
    )
    .await?;
    tracing::warn!(admin = %admin.account, account = %account.id,
        "an administrator looked at somebody's list of sessions");
    Ok(Json(list))
}

/// The lines of somebody's talk
///
/// For administrators. The server's log says who looked.
#[operation(get, path = "/api/sessions/{id}/messages", tag = "operation",
    security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), LinesQuery),
    responses(
        (status = 200, body = LineList),
        (status = 404, description = "`unknown_session`"),
        AdminErrors, IdErrors,
    ))]
pub(crate) async fn messages_of(
    Admin(admin): Admin,
    State(state): State<TalkHandlerState>,
    Id(id): Id<ConversationId>,
    Query(query): Query<LinesQuery>,
    permit: ReadPermit,
) -> Result<Response, Problem> {
    let session = state
        .talks
        .load(TalkRef::new(id, TalkKind::Chat))
        .await?
        .ok_or_else(|| {
            Problem::not_found("unknown_session", format!("there is no session {id}"))
        })?;
    let owner = session.owner;
    let lines = lines_json(
        &state,
        &session,
        owner,
        query.page()?,
        RouteFamily::Sessions,
        &permit,
    )
    .await?;
    tracing::warn!(admin = %admin.account, account = %owner, session = %id,
        "an administrator looked at what was said in somebody's session");
    Ok(lines)
}
