//! The individual entries in a character's memory of the caller.

use super::acquaintance::{MemoryQuery, find_editable, find_notebook};
use super::notebook::{EntryList, EntryShape, NotebookChange, entries, unknown_entry};
use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query, parse_id};
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::responses::RecallingRead;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::LineKey;
use parlor_ports::notebook::{Notebook, NotebookEntry, NotebookQuery};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct EntrySearch {
    /// Words to look for, in what you said and what was answered. Without any, the entries of `GET /me/memories/{id}`.
    q: Option<String>,
    /// Slug of the world, if several have a character with this slug.
    world: Option<String>,
    /// Id of a chat or a room, for the memory that this talk uses. One that recalls no other talk has its own.
    talk: Option<Uuid>,
}

/// Search what a character remembers of you
#[operation(get, path = "/me/memories/{id}/entries", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), EntrySearch),
    responses(
        (status = 200, body = EntryList, description = "Best first."),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`"),
        (status = 409, description = "`ambiguous_character`"),
    ))]
pub(crate) async fn search_entries(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(EntrySearch { q, world, talk }): Query<EntrySearch>,
    _: RecallingRead,
) -> Result<Json<EntryList>, Problem> {
    let notebook = find_notebook(&app, &person, &id, &MemoryQuery { world, talk }).await?;
    let query = q
        .filter(|words| !words.trim().is_empty())
        .map_or(NotebookQuery::Overview, NotebookQuery::Search);
    Ok(Json(entries(&app, &notebook, query).await?.into()))
}

/// Something for the character to remember.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"text": "I use a wheelchair.", "pinned": true}))]
pub(crate) struct NewEntry {
    /// At most 20,000 characters.
    text: String,
    /// True: it is always in mind.
    #[serde(default)]
    pinned: bool,
}

/// Add to what a character remembers of you
///
/// The same words make one entry.
#[operation(post, path = "/me/memories/{id}/entries", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    request_body(content = NewEntry),
    responses(
        (status = 201, body = EntryShape),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`"),
        (status = 409, description = "`ambiguous_character`, `notebook_full`"),
        (status = 422, description = "`invalid_text`"),
    ))]
pub(crate) async fn add_entry(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
    JsonBody(new_entry): JsonBody<NewEntry>,
) -> Result<(StatusCode, Json<EntryShape>), Problem> {
    let notebook = find_editable(&app, &person, &id, &query).await?;
    let mut change = NotebookChange::default();
    let key = change.add(
        &notebook,
        &new_entry.text,
        new_entry.pinned,
        app.clock.now(),
    )?;
    change.store(&app, &notebook).await?;
    Ok((
        StatusCode::CREATED,
        Json(own_entry(&app, &notebook, key).await?.into()),
    ))
}

/// A change to one entry. What is left out stays.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"text": "I live in Glasgow."}))]
pub(crate) struct EntryChange {
    /// What is remembered in its place; at most 20,000 characters.
    text: Option<String>,
    /// True: it is always in mind.
    pinned: Option<bool>,
}

/// Correct or pin one thing that is remembered
///
/// A correction takes the place of the line and of the answers to it. The talk itself stays as it is.
#[operation(patch, path = "/me/memories/{id}/entries/{entry}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), ("entry" = Uuid, Path, description = "Id of the entry."), MemoryQuery),
    request_body(content = EntryChange),
    responses(
        (status = 200, body = EntryShape),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`, `unknown_entry`"),
        (status = 409, description = "`ambiguous_character`, `notebook_full`"),
        (status = 422, description = "`invalid_text`"),
        IdErrors,
    ))]
pub(crate) async fn change_entry(
    person: Person,
    State(app): State<AppState>,
    Path((id, entry)): Path<(String, String)>,
    Query(query): Query<MemoryQuery>,
    JsonBody(request): JsonBody<EntryChange>,
) -> Result<Json<EntryShape>, Problem> {
    let key = LineKey(parse_id(&entry)?);
    let notebook = find_editable(&app, &person, &id, &query).await?;
    let mut change = NotebookChange::default();
    change.change(
        &own_entry(&app, &notebook, key).await?,
        request.text.as_deref(),
        request.pinned,
    )?;
    change.store(&app, &notebook).await?;
    Ok(Json(own_entry(&app, &notebook, key).await?.into()))
}

/// Have a character forget one thing
///
/// It forgets the line and the answers to it. The talk itself stays as it is.
#[operation(delete, path = "/me/memories/{id}/entries/{entry}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), ("entry" = Uuid, Path, description = "Id of the entry."), MemoryQuery),
    responses(
        (status = 204, description = "It is forgotten."),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`, `unknown_entry`"),
        (status = 409, description = "`ambiguous_character`, `notebook_full`"),
        IdErrors,
    ))]
pub(crate) async fn delete_entry(
    person: Person,
    State(app): State<AppState>,
    Path((id, entry)): Path<(String, String)>,
    Query(query): Query<MemoryQuery>,
) -> Result<StatusCode, Problem> {
    let key = LineKey(parse_id(&entry)?);
    let notebook = find_editable(&app, &person, &id, &query).await?;
    let mut change = NotebookChange::default();
    change.delete(&own_entry(&app, &notebook, key).await?);
    change.store(&app, &notebook).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The entry with this key. One that is not the person's to change is reported as unknown.
async fn own_entry(
    app: &AppState,
    notebook: &Notebook,
    key: LineKey,
) -> Result<NotebookEntry, Problem> {
    let found = entries(app, notebook, NotebookQuery::Keys(vec![key]))
        .await?
        .pop();
    found
        .filter(|entry| entry.is_editable)
        .ok_or_else(|| unknown_entry(key.0))
}
