//! The picture and the thumbnail of a character who is named by id.

use super::{FoundCharacter, find_visible_to_anybody};
use crate::api::pictures::respond_with;
use crate::auth::Person;
use crate::extract::Path;
use crate::problem::Problem;
use crate::responses::LargeRead;
use crate::state::AppState;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use parlor_macros::operation;
use parlor_services::rooms::ROOMS_LISTED_MAX;

/// Picture of a character
#[operation(get, path = "/api/characters/id/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 200, content((Vec<u8> = "image/png"), (Vec<u8> = "image/jpeg"), (Vec<u8> = "image/webp"), (Vec<u8> = "image/svg+xml")),
            description = "Their picture."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 404, description = "`unknown_character`, `no_picture`"),
    ))]
pub(crate) async fn gallery_picture(
    person: Result<Person, Problem>,
    State(app): State<AppState>,
    Path(id): Path<String>,
    headers: HeaderMap,
    _: LargeRead,
) -> Result<Response, Problem> {
    let (world, character) = find_visible_to_anybody(&person, &app, &id)?;
    let file = app.characters.picture(&world, &character).await?;
    Ok(respond_with(file, &headers))
}

/// Thumbnail of a character
///
/// A square of at most 256 pixels. A picture that is small already, or that can't be decoded, is sent as it is.
#[operation(get, path = "/api/characters/id/{id}/thumbnail", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 200, content((Vec<u8> = "image/png"), (Vec<u8> = "image/jpeg"), (Vec<u8> = "image/webp"), (Vec<u8> = "image/svg+xml")),
            description = "Their picture."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 404, description = "`unknown_character`, `no_picture`"),
    ))]
pub(crate) async fn gallery_thumbnail(
    person: Result<Person, Problem>,
    State(app): State<AppState>,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (world, character) = match (find_visible_to_anybody(&person, &app, &id), &person) {
        (Err(refusal), Ok(person)) => find_met_in_room(&app, person, &id).await?.ok_or(refusal)?,
        (found, _) => found?,
    };
    let file = app.characters.thumbnail(&world, &character).await?;
    Ok(respond_with(file, &headers))
}

/// A private character whose owner has seated them in a room with this person, who may therefore see their face.
async fn find_met_in_room(
    app: &AppState,
    person: &Person,
    id: &str,
) -> Result<Option<FoundCharacter>, Problem> {
    let rooms = app
        .store
        .rooms_of(person.account.0, ROOMS_LISTED_MAX)
        .await?;
    Ok(rooms.iter().find_map(|room| {
        // Only rooms in which the person has a seat count.
        room.seat_of(person.account.0)?;
        let world = app.worlds.get(&room.world)?;
        let uuid = id.parse().ok()?;
        let character = world
            .character_of_id(uuid)
            .or_else(|| world.character(&uuid.into()))?
            .clone();
        let is_seated = room
            .seated()
            .filter_map(|member| member.character.as_ref())
            .any(|seated| seated.slug == character.slug);
        (is_seated && character.owner == Some(room.owner)).then_some((world, character))
    }))
}
