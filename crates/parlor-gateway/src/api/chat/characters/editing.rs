//! The routes that make, change and delete a person's own characters.

use super::draft::{CharacterDraft, PictureChange, check_fit, nameless};
use super::saving::CardAuthor;
use super::{GalleryCharacter, owned, world_of};
use crate::auth::Person;
use crate::extract::Path;
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{picture_limit, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use parlor_macros::operation;
use parlor_model::card::Visibility;
use serde_json::json;
use std::sync::Arc;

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
    let (_turn, mut draft) = CharacterDraft::receive(request, person).await?;
    if !draft.is_complete() {
        return Err(nameless());
    }

    let world = world_of(app, draft.world.as_deref())?;
    let own = json!({ "likes": [], "owner": person.account.0, "visibility": Visibility::Private });
    let data = json!({ "first_mes": "", "extensions": { "parlor": own } });
    let card = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": data });
    let mut card = draft.applied_to(&card.to_string())?;
    if let PictureChange::Replace(picture) = draft.take_picture()? {
        card = Arc::new(Arc::unwrap_or_clone(card).with_picture(Some(Arc::new(picture))));
    }
    check_fit(app, &world, &card, None).await?;

    let shape = author.add(&world, &card).await?;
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
    let (_turn, mut draft) = CharacterDraft::receive(request, &author.person).await?;
    let picture = draft.take_picture()?;

    let (world, character) = owned(&author.person, &author.app, &id)?;
    // The card may spell the same name differently, and that is not a change.
    draft
        .name
        .take_if(|name| name.trim() == character.name && draft.restore.is_none());
    author
        .change((world, character), &draft, &picture)
        .await
        .map(Json)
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
    let found = owned(&author.person, &author.app, &id)?;
    let (_turn, bytes) =
        receive_upload(request, &author.person, picture_limit(PICTURE_BYTES_MAX)).await?;
    let picture = PictureChange::to(&bytes)?;
    let unchanged = CharacterDraft::default();
    author.change(found, &unchanged, &picture).await.map(Json)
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
    let (world, character) = owned(&person, &app, &id)?;
    let world = &world.name;
    let slug = &character.slug;
    let store = &app.store;
    let owner = Some(person.account.0);
    store.remove_character(world, slug, owner).await?;
    app.director.look_for_newcomers(world).await;
    Ok(StatusCode::NO_CONTENT)
}
