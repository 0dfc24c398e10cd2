//! The routes that make, change and delete a person's own characters.

use super::author::CardAuthor;
use super::draft::CharacterDraft;
use super::{FoundCharacter, GalleryCharacter, find_owned};
use crate::auth::Person;
use crate::extract::Path;
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{picture_limit, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use parlor_characters::{CharacterEdit, PictureChange};
use parlor_macros::operation;

/// Maximum size of a picture uploaded for one's own character, in bytes.
const PICTURE_BYTES_MAX: usize = 4 << 20;

/// Make a character
///
/// The character joins the cast of all servers on the store within a second or two.
#[operation(post, path = "/api/characters", tag = "chat", security(("bearer" = []), ("cookie" = [])), request_body(content = CharacterDraft),
    responses(
        (status = 201, body = GalleryCharacter),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`name_taken`, `catalogue_full`"),
        (status = 422, description = "`too_long`, `invalid_character`, `invalid_picture`"),
    ))]
pub(crate) async fn create_character(
    author: CardAuthor,
    request: Request,
) -> Result<Response, Problem> {
    let CardAuthor { person, app, .. } = &author;
    person.require_account()?;
    let (_permit, mut draft) = CharacterDraft::receive(request, person).await?;

    let world = draft.world.take();
    let saved = app
        .characters
        .create(author.owner, world.as_deref(), draft.into_edit()?)
        .await?;
    let shape = author.shape_of(&saved).await?;
    Ok((StatusCode::CREATED, Json(shape)).into_response())
}

/// Change a character of yours
#[operation(patch, path = "/api/characters/id/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    request_body(content = CharacterDraft),
    responses(
        (status = 200, body = GalleryCharacter),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`, `unknown_version`"),
        (status = 409, description = "`changed_meanwhile`, `name_taken`, `catalogue_full`"),
        (status = 422, description = "`too_long`, `invalid_character`, `invalid_picture`"),
    ))]
pub(crate) async fn change_character(
    author: CardAuthor,
    Path(id): Path<String>,
    request: Request,
) -> Result<Json<GalleryCharacter>, Problem> {
    let (_permit, draft) = CharacterDraft::receive(request, &author.person).await?;
    let edit = draft.into_edit()?;
    let found = find_owned(&author.person, &author.app, &id)?;
    apply_edit(&author, found, edit).await
}

async fn apply_edit(
    author: &CardAuthor,
    (world, character): FoundCharacter,
    edit: CharacterEdit,
) -> Result<Json<GalleryCharacter>, Problem> {
    let saved = author
        .app
        .characters
        .change(author.owner, world, &character, edit)
        .await?;
    author.shape_of(&saved).await.map(Json)
}

/// Give a character of yours a picture
///
/// The body is a PNG, JPEG or WebP file of 4 MiB at most, whatever its content type says. A PNG is stripped of
/// everything but the image.
#[operation(put, path = "/api/characters/id/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The picture's file."),
    responses(
        (status = 200, body = GalleryCharacter),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`name_taken`, `catalogue_full`"),
        (status = 422, description = "`invalid_picture`"),
    ))]
pub(crate) async fn change_picture(
    author: CardAuthor,
    Path(id): Path<String>,
    request: Request,
) -> Result<Json<GalleryCharacter>, Problem> {
    let found = find_owned(&author.person, &author.app, &id)?;
    let (_permit, bytes) =
        receive_upload(request, &author.person, picture_limit(PICTURE_BYTES_MAX)).await?;
    let edit = CharacterEdit {
        picture: PictureChange::to(&bytes)?,
        ..CharacterEdit::default()
    };
    apply_edit(&author, found, edit).await
}

/// Delete a character of yours
///
/// People keep their talks with the character.
#[operation(delete, path = "/api/characters/id/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 204, description = "They are gone."),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`"),
    ))]
pub(crate) async fn delete_character(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    let (world, character) = find_owned(&person, &app, &id)?;
    app.characters
        .remove(&world, &character.slug, Some(person.account.0))
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
