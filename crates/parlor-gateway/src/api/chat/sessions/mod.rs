//! A person's own sessions, and what was said in them.

pub(crate) mod admin;

use super::json::{LastWords, LineList, SessionList, SessionShape, with_help};
use crate::api::talk::options::TalkWish;
use crate::api::{cursor, limit};
use crate::auth::{NamedPerson, Person};
use crate::extract::{Id, JsonBody, Query};
use crate::json::List;
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_model::{ConversationId, Session};
use parlor_ports::sessions::SessionFilter;
use serde::Deserialize;
use std::sync::Arc;
use utoipa::IntoParams;
use uuid::Uuid;

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ListQuery {
    /// Only those with this character (id).
    character_id: Option<Uuid>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Page size, 1 to 200. Defaults to 50.
    limit: Option<u32>,
}

/// Your talks with characters
#[utoipa::path(get, path = "/me/sessions", tag = "chat", security(("bearer" = []), ("cookie" = [])), params(ListQuery),
    responses((status = 200, body = SessionList)))]
pub(crate) async fn my_sessions(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    Query(query): Query<ListQuery>,
) -> Result<Json<SessionList>, Problem> {
    let mut list = sessions_page(&app, person.account.0, person.name.as_deref(), &query).await?;
    let latest = |one: &SessionShape| {
        let after = one.lines.saturating_sub(LastWords::AMONG);
        (ConversationId(one.id), after)
    };
    let latest: Vec<_> = list.items.iter().map(latest).collect();
    let lines = app.store.lines_since(&latest).await?;
    for session in &mut list.items {
        let last = lines
            .iter()
            .rfind(|(id, line)| id.0 == session.id && !line.changes.deleted);
        session.last =
            last.map(|(_, line)| LastWords::of(line.role, session.speaker(line.role), &line.text));
    }
    Ok(Json(list))
}

async fn sessions_page(
    app: &AppState,
    owner: Uuid,
    name: Option<&str>,
    query: &ListQuery,
) -> Result<SessionList, Problem> {
    let worlds = app.worlds.all();
    let with = query.character_id.map(|id| {
        worlds.iter().find_map(|world| {
            let character = world.character_of_id(id)?;
            Some((world.name.clone(), character.slug.clone()))
        })
    });
    if matches!(with, Some(None)) {
        // No character here has this id.
        return Ok(SessionList::default());
    }
    let with = with.flatten();
    let filter = SessionFilter { owner, with };
    let after = query.cursor.as_deref().map(cursor).transpose()?;
    let store = &app.store;
    let page = store.sessions(&filter, after, limit(query.limit)?).await?;
    let shape = |session| SessionShape::of(session, &app.worlds, name);
    let List { items, next_cursor } = List::mapped(page, shape);
    Ok(SessionList { items, next_cursor })
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct LinesQuery {
    /// Only lines after this order.
    after: Option<u32>,
    /// Only lines before this order; without `after`, the latest of them.
    before: Option<u32>,
    /// Page size, 1 to 200. Defaults to 50.
    limit: Option<u32>,
}

/// What was said in a talk of yours
#[utoipa::path(get, path = "/me/sessions/{id}/messages", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), LinesQuery),
    responses(
        (status = 200, body = LineList),
        (status = 404, description = "`unknown_session`"),
        IdErrors,
    ))]
pub(crate) async fn session_messages(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    Query(query): Query<LinesQuery>,
) -> Result<Json<LineList>, Problem> {
    let session = owned(&app, &person, id).await?;
    lines_page(&app, &session, &query).await.map(Json)
}

async fn lines_page(
    app: &AppState,
    session: &Session,
    query: &LinesQuery,
) -> Result<LineList, Problem> {
    let limit = limit(query.limit)?;
    let before = query.before.map(|before| before.min(session.lines + 1));
    // `order` has no gaps, so the start of the page can be computed.
    let after = query
        .after
        .or(before.map(|before| before.saturating_sub(limit + 1)));
    let after = after.unwrap_or(0).min(i32::MAX.unsigned_abs());
    let store = &app.store;
    let mut lines = store.session_lines(session.id, after, limit).await?;
    lines.retain(|line| before.is_none_or(|before| line.order < before));
    let more = lines.len() == limit as usize;
    Ok(LineList {
        next_after: lines.last().filter(|_| more).map(|line| line.order),
        items: with_help(&app.worlds, session, lines),
    })
}

/// Rename a talk of yours, or change its greeting or its note
#[utoipa::path(patch, path = "/me/sessions/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    request_body(content = TalkWish),
    responses(
        (status = 200, body = SessionShape),
        (status = 404, description = "`unknown_session`"),
        (status = 422, description = "`invalid_title`, `invalid_greeting`, `invalid_note`"),
        IdErrors,
    ))]
pub(crate) async fn rename_session(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    JsonBody(wish): JsonBody<TalkWish>,
) -> Result<Json<SessionShape>, Problem> {
    let session = owned(&app, &person, id).await?;
    let world = app.worlds.get(&session.world);
    let greeter = world
        .as_ref()
        .and_then(|world| world.character(&session.character));
    let greeter = greeter.filter(|me| me.is_for(Some(session.owner)));
    let change = wish.change(greeter.map(Arc::as_ref))?;
    if !app.store.change_session(id, session.owner, &change).await? {
        return Err(unknown(id));
    }
    let session = owned(&app, &person, id).await?;
    Ok(Json(SessionShape::of(
        session,
        &app.worlds,
        person.name.as_deref(),
    )))
}

/// Delete a talk of yours, with everything said in it
#[utoipa::path(delete, path = "/me/sessions/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses(
        (status = 204, description = "It is deleted, and its connections are closed."),
        (status = 404, description = "`unknown_session`"),
        IdErrors,
    ))]
pub(crate) async fn delete_session(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    let account = person.account.0;
    let deleted = match &app.chat {
        Some(chat) => chat.delete(account, id).await?,
        None => app.store.delete_session(id, account).await?,
    };
    if !deleted {
        return Err(unknown(id));
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Loads one of the person's sessions. Somebody else's session is reported as unknown.
pub(super) async fn owned(
    app: &AppState,
    person: &Person,
    id: ConversationId,
) -> Result<Session, Problem> {
    let session = app.store.session(id).await?;
    session
        .filter(|session| session.owner == person.account.0)
        .ok_or_else(|| unknown(id))
}

fn unknown(id: ConversationId) -> Problem {
    Problem::not_found("unknown_session", format!("you have no session {id}"))
}
