//! What only rooms have: choosing a cast, members, and gossip. The routes that they share with chats are in
//! [`super::talk`].

pub(crate) mod addressees;
pub(crate) mod connection;
pub(crate) mod members;
pub(crate) mod operations;

use crate::access::Viewer;
use crate::api::talk::lines::{LinesQuery, next_cursor};
use crate::api::talk::options::RoomRequest;
use crate::api::talk::shapes::{LastWords, RoomList, RoomShape};
use crate::api::talk::state::{TalkHandlerState, TalkPath};
use crate::api::{page_limit, parse_cursor};
use crate::auth::Person;
use crate::described::IntoParams;
use crate::extract::{JsonBody, Query};
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::line::{RoomLineList, RoomLineShape, with_help};
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::{ConversationId, EventId};
use parlor_ports::talks::TalkSelection;
use parlor_services::rooms::ROOMS_LISTED_MAX;
use parlor_services::talk::error::TalkError;
use parlor_talks::RoomCast;
use serde::Deserialize;

/// Make a room, or join in
///
/// You talk in it with `POST /me/rooms/{id}/messages`, or over the WebSocket `/ws/rooms/{id}`, which `/asyncapi.json`
/// describes.
#[operation(post, path = "/me/rooms", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    request_body(content = RoomRequest),
    responses(
        (status = 201, body = RoomShape, description = "The room, with `invite` and `link` unless the world has `players_only_play`."),
        (status = 403, description = "`account_required`, `not_admin`"),
        (status = 404,
            description = "`no_rooms_here`, `unknown_world`, `unknown_character`, `unknown_conversation`, `unknown_place`, `unknown_persona`"),
        (status = 409, description = "`room_full`, `too_many_rooms`, `nobody_there`"),
        (status = 422, description = "`invalid_room`, `invalid_title`, `invalid_greeting`, `invalid_note`, `invalid_date`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn make_room(
    person: Person,
    State(app): State<AppState>,
    JsonBody(mut request): JsonBody<RoomRequest>,
) -> Result<(StatusCode, Json<RoomShape>), Problem> {
    let owner = person.visitor(&app.talks).await?;
    let choices = request.take_choices(&app.talks, owner.account).await?;
    let cast = match (request.characters, request.conversation, request.place) {
        (Some(names), None, None) => RoomCast::Characters(names),
        (None, Some(id), None) => {
            let viewer = Viewer::from(person);
            let conversation = app.conversation(&viewer, ConversationId(id)).await?;
            RoomCast::Conversation {
                conversation: Box::new(conversation),
                through: request.through,
            }
        }
        (None, None, Some(slug)) => RoomCast::Place {
            slug,
            scene: request.scene.map(EventId),
        },
        _ => return Err(TalkError::NoCast.into()),
    };

    let world = request.world.as_deref();
    let (room, code) = app.talks.begin_room(&owner, world, cast, choices).await?;
    let shape = RoomShape::of(&room, owner.account, &app.worlds).with_invitation(code);
    Ok((StatusCode::CREATED, Json(shape)))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct RoomListQuery {
    /// True: list your chats too, after the rooms.
    chats: Option<bool>,
    /// Maximum number of items. Without any of these parameters, all rooms are on one page.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
    /// The `nextCursor` of the previous page, asked for with the same `chats`.
    cursor: Option<String>,
}

/// Your rooms, or all your talks
#[operation(get, path = "/me/rooms", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(RoomListQuery),
    responses(
        (status = 200, body = RoomList, description = "Those in which you have a seat."),
        (status = 400, description = "`invalid_query`, `invalid_cursor`"),
    ))]
pub(crate) async fn list_rooms(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<RoomListQuery>,
) -> Result<Json<RoomList>, Problem> {
    let account = person.account.0;
    let includes_chats = query.chats == Some(true);
    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    // A request without `chats`, `cursor` or `limit` gets all rooms at once.
    let is_paged = includes_chats || after.is_some() || query.limit.is_some();
    let limit = if is_paged {
        page_limit(query.limit)?
    } else {
        ROOMS_LISTED_MAX
    };
    // A chat may lack its owner's name, which is then taken from the account.
    let (selection, account_name) = if includes_chats {
        (TalkSelection::All, app.talks.visitor(account).await?.name)
    } else {
        (TalkSelection::Rooms, None)
    };

    let page = app
        .talks
        .talks_of(account, &selection, after, limit)
        .await?;
    let last_lines = app.talks.last_lines(&page.items, account).await?;
    let items = page
        .items
        .into_iter()
        .zip(last_lines)
        .map(|(mut talk, last_line)| {
            talk.fill_in_owner_name(account_name.as_deref());
            let mut shape = RoomShape::of(&talk, account, &app.worlds);
            shape.last = last_line.map(|line| {
                LastWords::of(line.role, &talk.name_at(line.seat, line.at), &line.text)
            });
            shape
        });
    Ok(Json(RoomList {
        items: items.collect(),
        next_cursor: page.next.map(|next| next.to_string()),
    }))
}

/// A room or a chat of yours
#[operation(get, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    responses(
        (status = 200, body = RoomShape),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn read_room(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
) -> Result<Json<RoomShape>, Problem> {
    let room = state.find(&person, path).await?;
    Ok(Json(RoomShape::of(
        &room,
        person.account.0,
        &state.talks.worlds,
    )))
}

/// What became of your lines where you joined in
#[operation(get, path = "/me/rooms/{id}/gossip", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), LinesQuery),
    responses(
        (status = 200, body = RoomLineList, description = "What characters told others of your lines."),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn room_gossip(
    person: Person,
    State(app): State<AppState>,
    path: TalkPath,
    Query(query): Query<LinesQuery>,
) -> Result<Json<RoomLineList>, Problem> {
    let account = person.account.0;
    let talk_ref = path.locate(&app.talks, &person).await?;
    let talk = app.talks.find(account, talk_ref).await?;
    let page = query.page()?;
    let gossip = app.talks.gossip(&talk, account, page).await?;

    let (lines, origins): (Vec<_>, Vec<_>) = gossip.into_iter().unzip();
    let next_cursor = next_cursor(&talk, page, &lines);
    let items = with_help(&app.worlds, &talk, account, lines)
        .zip(origins)
        .map(|(line, origin)| RoomLineShape::from(line).with_origin(origin.map(|id| id.0)))
        .collect();
    Ok(Json(RoomLineList { items, next_cursor }))
}
