//! Lets an administrator read somebody's chats with characters. Every access is logged with both account ids, but
//! never with the content.

use super::{LineList, LinesQuery, ListQuery, SessionList, lines_page, sessions_page};
use crate::auth::Admin;
use crate::extract::{Id, Path, Query};
use crate::openapi::errors::{AdminErrors, IdErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_model::ConversationId;
use parlor_model::account::Username;

/// Somebody's talks with characters
///
/// For administrators. The server's log says who looked.
#[utoipa::path(get, path = "/api/accounts/{username}/sessions", tag = "operation",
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
    let list = sessions_page(&app, account.id.0, account.called().as_deref(), &query).await?;
    tracing::warn!(admin = %admin.account, account = %account.id,
        "an administrator looked at somebody's list of sessions");
    Ok(Json(list))
}

/// The lines of somebody's talk
///
/// For administrators. The server's log says who looked.
#[utoipa::path(get, path = "/api/sessions/{id}/messages", tag = "operation",
    security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), LinesQuery),
    responses(
        (status = 200, body = LineList),
        (status = 404, description = "`unknown_session`"),
        AdminErrors, IdErrors,
    ))]
pub(crate) async fn messages_of(
    Admin(admin): Admin,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    Query(query): Query<LinesQuery>,
) -> Result<Json<LineList>, Problem> {
    let session = app.store.session(id).await?;
    let session = session.ok_or_else(|| {
        Problem::not_found("unknown_session", format!("there is no session {id}"))
    })?;
    let lines = lines_page(&app, &session, &query).await?;
    tracing::warn!(admin = %admin.account, account = %session.owner, session = %id,
        "an administrator looked at what was said in somebody's session");
    Ok(Json(lines))
}
