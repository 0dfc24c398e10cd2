//! What only rooms have: choosing a cast, members, and gossip. The routes that they share with chats are in
//! [`super::talk`].

pub(crate) mod connection;
pub(crate) mod members;
pub(crate) mod operations;

use crate::access::Viewer;
use crate::api::talk::door::TalkPath;
use crate::api::talk::options::RoomRequest;
use crate::api::talk::requests::RoomLinesQuery;
use crate::api::talk::shapes::{LastWords, RoomList, RoomShape};
use crate::auth::Person;
use crate::extract::{JsonBody, Query};
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::line::{RoomLineList, RoomLineShape, with_help};
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::ConversationId;
use parlor_services::talk::error::TalkError;
use parlor_talks::RoomCast;

/// Make a room, or join in
///
/// You talk in it with `POST /me/rooms/{id}/messages`, or over the WebSocket `/ws/rooms/{id}`, which `/asyncapi.json`
/// describes.
#[operation(post, path = "/me/rooms", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    request_body(content = RoomRequest),
    responses(
        (status = 201, body = RoomShape, description = "The room, with `invite` and `link`."),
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
    let owner = app.talks.visitor(person.account.0).await?;
    let choices = request.take_choices(&app.talks, owner.account).await?;
    let cast = match (request.characters, request.conversation, request.place) {
        (Some(wanted), None, None) => RoomCast::Characters(wanted),
        (None, Some(id), None) => {
            let viewer = Viewer::from(person);
            let conversation = app.conversation(&viewer, ConversationId(id)).await?;
            RoomCast::Conversation(Box::new(conversation))
        }
        (None, None, Some(place)) => RoomCast::Place(place),
        _ => return Err(TalkError::NoCast.into()),
    };

    let world = request.world.as_deref();
    let (room, code) = app.talks.begin_room(&owner, world, cast, choices).await?;
    let shape = RoomShape::of(&room, owner.account, &app.worlds).with_invitation(code);
    Ok((StatusCode::CREATED, Json(shape)))
}

/// Your rooms
#[operation(get, path = "/me/rooms", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = RoomList, description = "All in which you have a seat.")))]
pub(crate) async fn list_rooms(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<RoomList>, Problem> {
    let account = person.account.0;
    let rooms = app.talks.rooms_of(account).await?;
    let items = rooms.into_iter().map(|listed| {
        let mut shape = RoomShape::of(&listed.talk.room, account, &app.worlds);
        let last = listed.last;
        shape.last = last.map(|last| LastWords::of(last.line.role, &last.from, &last.line.text));
        shape
    });
    let items = items.collect();
    Ok(Json(RoomList { items }))
}

/// A room of yours
#[operation(get, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    responses(
        (status = 200, body = RoomShape),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn read_room(
    person: Person,
    State(app): State<AppState>,
    TalkPath(_, room): TalkPath,
) -> Result<Json<RoomShape>, Problem> {
    let room = app.talks.find(person.account.0, room).await?.room;
    Ok(Json(RoomShape::of(&room, person.account.0, &app.worlds)))
}

/// What became of your lines where you joined in
#[operation(get, path = "/me/rooms/{id}/gossip", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), RoomLinesQuery),
    responses(
        (status = 200, body = RoomLineList, description = "What characters told others of your lines."),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn room_gossip(
    person: Person,
    State(app): State<AppState>,
    TalkPath(_, room): TalkPath,
    Query(query): Query<RoomLinesQuery>,
) -> Result<Json<RoomLineList>, Problem> {
    let account = person.account.0;
    let talk = app.talks.find(account, room).await?;
    let gossip = app.talks.gossip(&talk, account, query.page()?).await?;

    let (lines, origins): (Vec<_>, Vec<_>) = gossip.into_iter().unzip();
    let lines = with_help(&app.worlds, &talk.room, account, lines).zip(origins);
    let items =
        lines.map(|(line, origin)| RoomLineShape::from(line).with_origin(origin.map(|id| id.0)));
    let items = items.collect();
    Ok(Json(RoomLineList { items }))
}
