//! Lists of conversations: of a world, and of all worlds.

use super::{invalid_query, page_limit, parse_cursor};
use crate::access::Viewer;
use crate::described::IntoParams;
use crate::extract::{Path, Query};
use crate::json::{Conversation, ConversationKind, ConversationStatus, List};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::{self as model, ConversationId, Slug};
use parlor_ports::store::ConversationFilter;
use serde::Deserialize;
use uuid::Uuid;

/// The maximum length of a participant's name, in bytes.
const NAME_BYTES_MAX: usize = 200;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ConversationQuery {
    /// Active or closed ones.
    status: Option<ConversationStatus>,
    /// Of this kind.
    kind: Option<ConversationKind>,
    /// Side threads of this conversation.
    parent: Option<Uuid>,
    /// Only those with a participant of this slug or display name. A page may then hold fewer items than requested, or
    /// none, and still have a `nextCursor`: each request scans 10,000 conversations.
    participant: Option<String>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct AllConversationsQuery {
    /// Only this world (its slug).
    world: Option<String>,
    /// Active or closed ones.
    status: Option<ConversationStatus>,
    /// Of this kind.
    kind: Option<ConversationKind>,
    /// Side threads of this conversation.
    parent: Option<Uuid>,
    /// Only those with a participant of this slug or display name. A page may then hold fewer items than requested, or
    /// none, and still have a `nextCursor`: each request scans 10,000 conversations.
    participant: Option<String>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Conversations of all worlds
///
/// Of those that the caller may enter; newest first.
#[operation(get, path = "/api/conversations", tag = "conversations",
    params(AllConversationsQuery),
    responses((status = 200, body = List<Conversation>, description = "One page of the list."), WorldErrors))]
pub(crate) async fn all_conversations(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<AllConversationsQuery>,
) -> Result<Json<List<model::Conversation>>, Problem> {
    let worlds = app.overhearable_worlds(&viewer, query.world.as_deref())?;
    let list_query = ConversationQuery {
        status: query.status,
        kind: query.kind,
        parent: query.parent,
        participant: query.participant,
        cursor: query.cursor,
        limit: query.limit,
    };
    list(&viewer, &app, worlds, list_query).await
}

/// Conversations of some worlds, newest first.
async fn list(
    viewer: &Viewer,
    app: &AppState,
    mut worlds: Vec<Slug>,
    query: ConversationQuery,
) -> Result<Json<List<model::Conversation>>, Problem> {
    let participant = query
        .participant
        .as_deref()
        .map(|name| display_name(viewer, app, &worlds, name));
    // The store's filter takes a single world as `world`, and any other number of them as `worlds`.
    let world = if worlds.len() == 1 {
        worlds.pop()
    } else {
        None
    };
    let filter = ConversationFilter {
        worlds: world.is_none().then_some(worlds),
        world,
        status: query.status.map(Into::into),
        kind: query.kind.map(Into::into),
        parent: query.parent.map(ConversationId),
        participant: participant.transpose()?,
    };

    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let limit = page_limit(query.limit)?;
    if filter.worlds.as_ref().is_some_and(Vec::is_empty) {
        return Ok(Json(List::whole(Vec::new())));
    }

    let page = app.store.conversations(&filter, after, limit).await?;
    Ok(Json(List::of(page)))
}

/// Resolves a participant to the display name of a character in these worlds, or else returns the name as given.
fn display_name(
    viewer: &Viewer,
    app: &AppState,
    worlds: &[Slug],
    name: &str,
) -> Result<String, Problem> {
    if name.is_empty() || name.len() > NAME_BYTES_MAX || name.contains(char::is_control) {
        let detail =
            format!("participant must be a name of 1 to {NAME_BYTES_MAX} bytes in one line");
        return Err(invalid_query("participant", detail));
    }
    let character = worlds
        .iter()
        .filter_map(|world| app.worlds.get(world))
        .find_map(|world| viewer.find_named(&world, name).cloned());
    Ok(character.map_or_else(|| name.to_owned(), |character| character.name.to_string()))
}

/// Conversations of a world
///
/// Newest first.
#[operation(get, path = "/api/worlds/{world}/conversations", tag = "conversations",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ConversationQuery,
    ),
    responses((status = 200, body = List<Conversation>, description = "One page of the list."), WorldErrors))]
pub(crate) async fn conversations(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
    Query(query): Query<ConversationQuery>,
) -> Result<Json<List<model::Conversation>>, Problem> {
    let worlds = app.overhearable_worlds(&viewer, Some(&world))?;
    list(&viewer, &app, worlds, query).await
}
