//! A chat becomes a room when a person is invited to it or a character is brought. Once it is one, these routes do
//! what the room's do, so that a request can be repeated.

use super::json::RoomShape;
use super::members::{RoomNewcomer, bring_character, renew_room_invitation};
use crate::auth::Person;
use crate::extract::{Id, JsonBody};
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_model::room::{Room, RoomCharacter};
use parlor_model::{ConversationId, Name, Session};
use parlor_ports::chat::ChatError;
use std::sync::Arc;

/// Invite a person to a chat
///
/// From now on the talk is the room with the same id, and the chat's connections are closed. Whoever takes the
/// invitation knows nothing of what was said before.
#[utoipa::path(post, path = "/me/sessions/{id}/invite", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses(
        (status = 200, body = RoomShape, description = "The room, with `invite` and `link`."),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_session`, `unknown_character`, `no_rooms_here`"),
        (status = 409, description = "`too_many_rooms`"),
        (status = 429, description = "`too_fast`"),
        IdErrors,
    ))]
pub(crate) async fn invite_to_session(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<Json<RoomShape>, Problem> {
    if still_a_chat(&app, &person, id).await?.is_some() {
        make_room(&app, &person, id, None).await?;
    }
    renew_room_invitation(person, State(app), Id(id)).await
}

/// Bring a character to a chat
///
/// From now on the talk is the room with the same id, and the chat's connections are closed. The newcomer knows nothing
/// of what was said before.
#[utoipa::path(post, path = "/me/sessions/{id}/characters", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")), request_body(content = RoomNewcomer),
    responses(
        (status = 200, body = RoomShape),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_session`, `unknown_character`, `unknown_world`, `no_rooms_here`"),
        (status = 409, description = "`room_full`, `too_many_rooms`"),
        (status = 429, description = "`too_fast`"),
        IdErrors,
    ))]
pub(crate) async fn bring_to_session(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    JsonBody(newcomer): JsonBody<RoomNewcomer>,
) -> Result<Json<RoomShape>, Problem> {
    if let Some(chat) = still_a_chat(&app, &person, id).await? {
        let found = newcomer.clone().find(&app, person.clone(), &chat.world);
        if let Some(room) = make_room(&app, &person, id, Some(found.await?)).await? {
            return Ok(Json(RoomShape::of(&room, person.account.0, &app.worlds)));
        }
    }
    bring_character(person, State(app), Id(id), JsonBody(newcomer)).await
}

/// The person's chat; `None` if it is their room by now.
async fn still_a_chat(
    app: &AppState,
    person: &Person,
    id: ConversationId,
) -> Result<Option<Session>, Problem> {
    let owner = person.account.0;
    let chat = app.store.session(id).await?;
    if let Some(chat) = chat.filter(|chat| chat.owner == owner) {
        return Ok(Some(chat));
    }
    match app.store.room(id).await? {
        Some(room) if room.owner == owner => Ok(None),
        _ => Err(ChatError::UnknownSession(id).into()),
    }
}

/// `None` if another request has made the room meanwhile.
async fn make_room(
    app: &AppState,
    person: &Person,
    id: ConversationId,
    newcomer: Option<(RoomCharacter, Name)>,
) -> Result<Option<Arc<Room>>, Problem> {
    let owner = app.visitor(person).await?;
    let room = match app.rooms()?.make_of_chat(&owner, id, newcomer).await {
        Ok(room) => Some(room),
        Err(_) if still_a_chat(app, person, id).await?.is_none() => None,
        Err(error) => return Err(error.into()),
    };
    if let Some(chat) = &app.chat {
        chat.disconnect_all(id).await;
    }
    Ok(room)
}
