//! Rooms of several people and characters: creating them, and reading what the caller heard. The talking itself
//! happens in [`connection`] and [`talk`].

pub(crate) mod connection;
pub(crate) mod from_chat;
pub(crate) mod json;
pub(crate) mod lines;
pub(crate) mod members;
mod planner;
pub(crate) mod talk;

use super::limit;
use crate::api::chat::json::LastWords;
use crate::api::talk::options::TalkWish;
use crate::auth::Person;
use crate::extract::{Id, JsonBody, Query};
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use json::{RoomLineList, RoomList, RoomShape, with_help};
use parlor_engine::rooms::GOSSIP_LINES_MAX;
use parlor_model::room::Room;
use parlor_model::{ConversationId, MessageId};
use parlor_ports::room_store::RoomLineFilter;
use parlor_ports::rooms::{ROOMS_LISTED_MAX, RoomCommand};
use planner::{RoomPlanner, RoomRequest};
use serde::Deserialize;
use utoipa::IntoParams;

/// How many of the latest rooms are listed with their last line.
const WITH_LAST_WORDS: usize = 50;

/// Make a room, or join in
///
/// You talk in it with `POST /me/rooms/{id}/messages`, or over the WebSocket `/ws/rooms/{id}`, which `/asyncapi.json`
/// describes.
#[utoipa::path(post, path = "/me/rooms", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    request_body(content = RoomRequest),
    responses(
        (status = 201, body = RoomShape, description = "The room, with `invite` and `link`."),
        (status = 403, description = "`account_required`, `not_admin`"),
        (status = 404,
            description = "`no_rooms_here`, `unknown_world`, `unknown_character`, `unknown_conversation`, `unknown_place`"),
        (status = 409, description = "`room_full`, `too_many_rooms`, `nobody_there`"),
        (status = 422, description = "`invalid_room`, `invalid_title`, `invalid_greeting`, `invalid_note`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn make_room(
    person: Person,
    State(app): State<AppState>,
    JsonBody(request): JsonBody<RoomRequest>,
) -> Result<(StatusCode, Json<RoomShape>), Problem> {
    let visitor = app.visitor(&person).await?;
    let planner = RoomPlanner {
        app: &app,
        account: person.account,
        viewer: person.into(),
    };
    let rooms = app.rooms()?;
    let (room, code) = rooms.create(&visitor, planner.plan(request).await?).await?;
    let shape = RoomShape::of(&room, visitor.account, &app.worlds).with_invitation(code);
    Ok((StatusCode::CREATED, Json(shape)))
}

/// Your rooms
#[utoipa::path(get, path = "/me/rooms", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = RoomList, description = "All in which you have a seat.")))]
pub(crate) async fn list_rooms(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<RoomList>, Problem> {
    let store = &app.store;
    let account = person.account.0;
    let rooms = store.rooms_of(account, ROOMS_LISTED_MAX).await?;
    let mut items = Vec::new();
    for room in &rooms {
        let Some(seat) = room.seat_of(account) else {
            continue;
        };
        let mut shape = RoomShape::of(room, account, &app.worlds);
        if items.len() < WITH_LAST_WORDS {
            let latest = RoomLineFilter::latest_of(room.id, seat, LastWords::AMONG);
            let lines = store.room_lines(latest).await?;
            let last = lines.iter().rfind(|line| !line.changes.deleted);
            shape.last =
                last.map(|line| LastWords::of(line.role, &room.name_of(line.seat), &line.text));
        }
        items.push(shape);
    }
    Ok(Json(RoomList { items }))
}

/// A room of yours
#[utoipa::path(get, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    responses(
        (status = 200, body = RoomShape),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn read_room(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<Json<RoomShape>, Problem> {
    let room = app.room(&person, id).await?;
    Ok(Json(RoomShape::of(&room, person.account.0, &app.worlds)))
}

/// Rename a room that you made, or change its greeting or its note
#[utoipa::path(patch, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    request_body(content = TalkWish),
    responses(
        (status = 200, body = RoomShape),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_room`, `no_rooms_here`"),
        (status = 422, description = "`invalid_title`, `invalid_greeting`, `invalid_note`"),
        (status = 429, description = "`too_fast`"),
        IdErrors,
    ))]
pub(crate) async fn change_room(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    JsonBody(wish): JsonBody<TalkWish>,
) -> Result<Json<RoomShape>, Problem> {
    let room = app.room(&person, id).await?;
    let world = app.worlds.get(&room.world);
    let greeter = world.as_ref().and_then(|world| room.greeter(world));
    let change = RoomCommand::Change(wish.change(greeter.map(|(_, me)| me))?);
    let room = app.rooms()?.command(person.account.0, id, change).await?;
    Ok(Json(RoomShape::of(&room, person.account.0, &app.worlds)))
}

/// Delete a room that you made
///
/// Permanently deletes it, with everything that anybody said in it.
#[utoipa::path(delete, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    responses(
        (status = 204, description = "It is gone."),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_room`, `no_rooms_here`"),
        IdErrors,
    ))]
pub(crate) async fn delete_room(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    app.rooms()?.delete(person.account.0, id).await?;
    Ok(StatusCode::NO_CONTENT)
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct RoomLinesQuery {
    /// The earliest with a greater order than this.
    after: Option<u32>,
    /// The latest with a smaller order than this.
    before: Option<u32>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

impl RoomLinesQuery {
    fn filter(&self, room: ConversationId) -> Result<RoomLineFilter, Problem> {
        Ok(RoomLineFilter {
            after: self.after.unwrap_or(0),
            before: self.before.unwrap_or(u32::MAX),
            latest: self.before.is_some() && self.after.is_none(),
            ..RoomLineFilter::first(room, limit(self.limit)?)
        })
    }
}

/// What you said and heard in a room
#[utoipa::path(get, path = "/me/rooms/{id}/messages", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), RoomLinesQuery),
    responses(
        (status = 200, body = RoomLineList, description = "Nothing that was said while you were away, or whispered to others."),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn room_lines(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    Query(query): Query<RoomLinesQuery>,
) -> Result<Json<RoomLineList>, Problem> {
    let room = app.room(&person, id).await?;
    let mut filter = query.filter(id)?;
    filter.heard_by = room.seat_of(person.account.0);
    lines(&app, &person, &room, filter).await
}

/// What became of your lines where you joined in
#[utoipa::path(get, path = "/me/rooms/{id}/gossip", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), RoomLinesQuery),
    responses(
        (status = 200, body = RoomLineList, description = "What characters told others of your lines."),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn room_gossip(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    Query(query): Query<RoomLinesQuery>,
) -> Result<Json<RoomLineList>, Problem> {
    let room = app.room(&person, id).await?;
    let mut filter = query.filter(id)?;
    filter.gossip_about = Some(person.account.0);
    let mut list = lines(&app, &person, &room, filter).await?;
    for gossip in &mut list.items {
        let mut cause = gossip.passes_on.map(MessageId);
        for _ in 0..GOSSIP_LINES_MAX {
            let Some(line) = cause else { break };
            gossip.origin = Some(line.0);
            let line = app.store.room_line(id, line).await?;
            cause = line.and_then(|line| line.passes_on);
        }
    }
    Ok(list)
}

async fn lines(
    app: &AppState,
    person: &Person,
    room: &Room,
    filter: RoomLineFilter,
) -> Result<Json<RoomLineList>, Problem> {
    let lines = app.store.room_lines(filter).await?.into_iter();
    let lines = lines.map(|line| room.named(line));
    Ok(Json(RoomLineList {
        items: with_help(&app.worlds, room, person.account.0, lines),
    }))
}
