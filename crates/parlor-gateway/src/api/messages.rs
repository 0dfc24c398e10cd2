//! Messages of a world and of a conversation.

use super::{page_limit, parse_cursor};
use crate::access::Viewer;
use crate::described::IntoParams;
use crate::extract::{Id, Path, Query};
use crate::json::{List, Message};
use crate::openapi::errors::{IdErrors, WorldErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::{self as model, ConversationId, MessageId};
use parlor_ports::archive::Month;
use parlor_ports::store::MessageCursor;
use serde::Deserialize;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct WorldMessagesQuery {
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Messages of a world
///
/// Newest first, of all its conversations.
#[operation(get, path = "/api/worlds/{world}/messages", tag = "messages",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        WorldMessagesQuery,
    ),
    responses((status = 200, body = List<Message>, description = "One page of the list."), WorldErrors))]
pub(crate) async fn world_messages(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
    Query(query): Query<WorldMessagesQuery>,
) -> Result<Json<List<model::Message>>, Problem> {
    let worlds = app.overhearable_worlds(&viewer, Some(&world))?;
    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let limit = page_limit(query.limit)?;
    let Some(world) = worlds.first() else {
        return Ok(Json(List::whole(Vec::new())));
    };
    let page = app.store.world_messages(world, after, limit).await?;
    Ok(Json(List::of(page)))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ConversationMessagesQuery {
    /// Only what came after: a `nextCursor`, the `order` of a line, or the id of a message.
    #[serde(alias = "cursor")]
    after: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Messages of a conversation
///
/// In the order in which they were said, asides among them.
#[operation(get, path = "/api/conversations/{id}/messages", tag = "messages",
    params(
        ("id" = Uuid, Path, description = "Id of the conversation."),
        ConversationMessagesQuery,
    ),
    responses(
        (status = 200, body = List<Message>, description = "One page of the list."),
        (status = 400, description = "`invalid_cursor`"),
        (status = 404, description = "`unknown_conversation`"),
        (status = 410, description = "`archived`"),
        IdErrors,
    ))]
pub(crate) async fn conversation_messages(
    viewer: Viewer,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    Query(query): Query<ConversationMessagesQuery>,
) -> Result<Json<List<model::Message>>, Problem> {
    let after = parse_message_cursor(query.after.as_deref())?;
    let limit = page_limit(query.limit)?;
    let conversation = app.conversation(&viewer, id).await?;
    let page = app.store.messages(id, after, limit).await?;

    // Archives in the first format removed the lines, but left their conversation in the store.
    let had_lines = conversation.line_count() > 0
        && !conversation.is_active()
        && conversation.kind != model::ConversationKind::Feed;
    let has_no_stored_lines = page.items.is_empty() && after == MessageCursor::Start;
    if had_lines && has_no_stored_lines && app.store.keeps_lines() {
        return Err(crate::removed::archived(
            id,
            Month::of(conversation.created_at),
        ));
    }

    Ok(Json(List::of(page)))
}

/// Parses `after`. An order is all digits, an id has four hyphens and a cursor has one, so the
/// forms are unambiguous.
fn parse_message_cursor(text: Option<&str>) -> Result<MessageCursor, Problem> {
    let Some(text) = text else {
        return Ok(MessageCursor::Start);
    };
    if let Ok(order) = text.parse::<u32>() {
        return Ok(MessageCursor::Order(order));
    }
    if let Ok(id) = text.parse::<MessageId>() {
        return Ok(MessageCursor::Message(id));
    }
    parse_cursor(text).map(MessageCursor::Cursor)
}
