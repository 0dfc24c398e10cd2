//! Room membership: accepting invitations, coming and going.

use crate::api::talk::shapes::RoomShape;
use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::{Id, JsonBody, Path, parse_id};
use crate::openapi::errors::{IdErrors, RoomErrors};
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::ConversationId;
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::error::TalkError;
use serde::{Deserialize, Serialize};

/// An invitation to a room.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"invite": "/invite/0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}))]
pub(crate) struct RoomInvitation {
    /// Its code, or the whole link.
    invite: String,
}

/// What an invitation tells before it is accepted.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"host": "Ann", "characters": ["Ross", "Rachel"]}))]
pub(crate) struct InvitationPreview {
    /// The name of the room's owner at its table.
    host: String,
    /// The names of the characters who have a seat.
    characters: Vec<String>,
}

/// See who an invitation is from
///
/// It needs no sign-in, and takes no seat. Other people in the room are not named.
#[operation(post, path = "/api/invitations/preview", tag = "rooms",
    request_body(content = RoomInvitation),
    responses(
        (status = 200, body = InvitationPreview),
        (status = 404, description = "`unknown_invitation`, `no_rooms_here`"),
    ))]
pub(crate) async fn preview_room_invitation(
    State(app): State<AppState>,
    JsonBody(invitation): JsonBody<RoomInvitation>,
) -> Result<Json<InvitationPreview>, Problem> {
    let room = app.talks.invited_to(&invitation.invite).await?;
    let host = room
        .seat_of(room.owner)
        .ok_or(TalkError::UnknownInvitation)?;
    let characters = room.seated().filter(|member| !member.is_person());
    Ok(Json(InvitationPreview {
        host: room.name_of(host).to_string(),
        characters: characters.map(|member| member.name.to_string()).collect(),
    }))
}

/// Take the seat that an invitation gives
///
/// You know nothing of what was said before. Asking again changes nothing.
#[operation(post, path = "/me/rooms/join", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    request_body(content = RoomInvitation),
    responses(
        (status = 200, body = RoomShape),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_invitation`, `no_rooms_here`"),
        (status = 409, description = "`room_full`, `too_many_rooms`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn accept_room_invitation(
    person: Person,
    State(app): State<AppState>,
    JsonBody(invitation): JsonBody<RoomInvitation>,
) -> Result<Json<RoomShape>, Problem> {
    let visitor = person.visitor(&app.talks).await?;
    let room = app.talks.accept(&visitor, &invitation.invite).await?;
    Ok(Json(RoomShape::of(&room, person.account.0, &app.worlds)))
}

/// Revoke the invitation
///
/// Whoever has a seat keeps it.
#[operation(delete, path = "/me/rooms/{id}/invite", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    responses(
        (status = 204, description = "It no longer gives a seat."),
        (status = 403, description = "`not_owner`"),
        (status = 422, description = "`impossible` (it is a chat)"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn revoke_room_invitation(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    app.talks
        .rearrange(person.account.0, id, RoomCommand::RevokeInvitation)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Whether somebody is at the table.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"present": false}))]
pub(crate) struct RoomPresence {
    /// False: they hear nothing until they are back.
    present: bool,
}

/// Send a character away or call them back; leave the table or return
#[operation(patch, path = "/me/rooms/{id}/members/{seat}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("seat" = u32, Path, description = "Seat of the member.")), request_body(content = RoomPresence),
    responses(
        (status = 200, body = RoomShape),
        (status = 404, description = "`unknown_member`"),
        (status = 422, description = "`impossible` (the seat is another person's)"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn set_member_present(
    person: Person,
    State(app): State<AppState>,
    Path((id, seat)): Path<(String, String)>,
    JsonBody(presence): JsonBody<RoomPresence>,
) -> Result<Json<RoomShape>, Problem> {
    let command = RoomCommand::SetPresent(Some(seat), presence.present);
    let id = parse_id(&id)?;
    let room = app.talks.rearrange(person.account.0, id, command).await?;
    Ok(Json(RoomShape::of(&room, person.account.0, &app.worlds)))
}

/// Remove a member, or give up your seat
///
/// A person who is removed is disconnected at once, and the invitation ends for everybody.
#[operation(delete, path = "/me/rooms/{id}/members/{seat}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("seat" = u32, Path, description = "Seat of the member.")),
    responses(
        (status = 204, description = "They have no seat any more."),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_member`"),
        (status = 422, description = "`impossible` (the seat is the owner's)"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn remove_member(
    person: Person,
    State(app): State<AppState>,
    Path((id, seat)): Path<(String, String)>,
) -> Result<StatusCode, Problem> {
    let id = parse_id(&id)?;
    let seat_number = seat
        .parse()
        .map_err(|_| TalkError::UnknownMember(excerpt(&seat)))?;
    let command = RoomCommand::Remove(seat_number);
    app.talks.rearrange(person.account.0, id, command).await?;
    Ok(StatusCode::NO_CONTENT)
}
