//! Operations on a single line of a room, stopping the characters, and dismissing an alarm.

use super::json::{RoomLineShape, RoomShape, with_help};
use crate::api::chat::talk::lines::{LineChange, LinePath};
use crate::auth::Person;
use crate::extract::{Id, JsonBody};
use crate::openapi::errors::{IdErrors, RoomErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_model::{ConversationId, LineEdit};
use parlor_ports::rooms::RoomError;
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};

async fn command(
    app: &AppState,
    person: &Person,
    room: ConversationId,
    command: TalkCommand,
) -> Result<TalkOutcome, Problem> {
    let visitor = app.visitor(person).await?;
    let rooms = app.rooms()?;
    Ok(rooms
        .talk_command(&visitor, room, (app.ids)(), command)
        .await?)
}

/// Edit a line of a room, or choose one of its versions
///
/// Your own, or a character's that was said because of you or in a room that you made. Everybody who heard it is
/// notified.
#[utoipa::path(patch, path = "/me/rooms/{id}/messages/{line}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = LineChange),
    responses(
        (status = 200, body = RoomLineShape),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_line`"),
        (status = 422, description = "`invalid_content`, `too_long`, `impossible`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn change_room_line(
    person: Person,
    State(app): State<AppState>,
    LinePath(room, line): LinePath,
    JsonBody(change): JsonBody<LineChange>,
) -> Result<Json<RoomLineShape>, Problem> {
    let edit = change.edit(app.limits.text_bytes_max)?;
    let done = command(&app, &person, room, TalkCommand::Edit(line, edit)).await?;
    let TalkOutcome::Changed(line) = done else {
        return Err(Problem::internal());
    };
    let room = app.room(&person, room).await?;
    let shape = with_help(&app.worlds, &room, person.account.0, [line]).pop();
    shape.map(Json).ok_or_else(Problem::internal)
}

/// Delete a line of a room
///
/// Its text is deleted permanently, with its copies in branches and the gossip that passed it on. Its position remains.
/// You can delete your own lines even after you have lost your seat.
#[utoipa::path(delete, path = "/me/rooms/{id}/messages/{line}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 204, description = "It is gone."),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_line`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn delete_room_line(
    person: Person,
    State(app): State<AppState>,
    LinePath(room, line): LinePath,
) -> Result<StatusCode, Problem> {
    command(
        &app,
        &person,
        room,
        TalkCommand::Edit(line, LineEdit::Delete),
    )
    .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Regenerate an answer in a room
///
/// As in a chat. It comes as `changed` to those who heard it.
#[utoipa::path(post, path = "/me/rooms/{id}/messages/{line}/regenerate", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 202, description = "The character is asked."),
        (status = 403, description = "`not_owner`, `guest_lines_spent`"),
        (status = 404, description = "`unknown_line`"),
        (status = 422, description = "`impossible`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn regenerate_room_line(
    person: Person,
    State(app): State<AppState>,
    LinePath(room, line): LinePath,
) -> Result<StatusCode, Problem> {
    command(&app, &person, room, TalkCommand::Regenerate(line)).await?;
    Ok(StatusCode::ACCEPTED)
}

/// Have a character continue a line in a room
///
/// As in a chat. It is written while somebody who heard it is connected, and comes to them as `changed`.
#[utoipa::path(post, path = "/me/rooms/{id}/messages/{line}/continue", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 202, description = "The character is asked."),
        (status = 403, description = "`not_owner`, `guest_lines_spent`"),
        (status = 404, description = "`unknown_line`"),
        (status = 422, description = "`impossible`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn continue_room_line(
    person: Person,
    State(app): State<AppState>,
    LinePath(room, line): LinePath,
) -> Result<StatusCode, Problem> {
    command(&app, &person, room, TalkCommand::Continue(line)).await?;
    Ok(StatusCode::ACCEPTED)
}

/// Begin a room of your own from this line
///
/// With the same characters and what you heard up to the line, which is answered there if it is yours. Nobody else
/// has a seat in it.
#[utoipa::path(post, path = "/me/rooms/{id}/messages/{line}/branch", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 201, body = RoomShape, description = "The new room."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`"),
        (status = 409, description = "`too_many_rooms`"),
        (status = 422, description = "`impossible` (more than 4 MB to copy)"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn branch_room(
    person: Person,
    State(app): State<AppState>,
    LinePath(room, line): LinePath,
) -> Result<(StatusCode, Json<RoomShape>), Problem> {
    let branch = match command(&app, &person, room, TalkCommand::Branch(line)).await? {
        TalkOutcome::Branched(branch) => branch,
        _ => return Err(Problem::internal()),
    };
    let made = app
        .store
        .room(branch)
        .await?
        .ok_or(RoomError::UnknownRoom)?;
    Ok((
        StatusCode::CREATED,
        Json(RoomShape::of(&made, person.account.0, &app.worlds)),
    ))
}

/// Stop the characters of a room
///
/// They say no more until somebody speaks.
#[utoipa::path(post, path = "/me/rooms/{id}/stop", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    responses((status = 204, description = "They have stopped."), IdErrors, RoomErrors))]
pub(crate) async fn stop_room(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    command(&app, &person, id, TalkCommand::Stop).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Say that an alarm in a room was false
///
/// The help under your latest alarming lines is withdrawn, and the characters answer as usual again, here and in your
/// other talks. The lines come again as `changed`. A later line can raise a new alarm.
#[utoipa::path(post, path = "/me/rooms/{id}/false-alarm", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    responses((status = 204, description = "The alarm is dismissed, if there was one."), IdErrors, RoomErrors))]
pub(crate) async fn dismiss_room_alarm(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    command(&app, &person, id, TalkCommand::FalseAlarm).await?;
    Ok(StatusCode::NO_CONTENT)
}
