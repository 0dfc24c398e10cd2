//! Serves the pictures of characters, and their thumbnails.

use crate::access::Viewer;
use crate::extract::Path;
use crate::middleware::etag;
use crate::openapi::errors::WorldErrors;
use crate::problem::{Problem, unknown_character};
use crate::responses::LargeRead;
use crate::state::AppState;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use parlor_characters::PictureFile;
use parlor_macros::operation;
use parlor_model::talks::session::character_id;
use parlor_world::{Character, World};

/// The content security policy for pictures: they can only be displayed.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

/// Responds with 304 if the caller already has the picture.
pub(crate) fn respond_with(file: PictureFile, headers: &HeaderMap) -> Response {
    let policy = [(header::CONTENT_SECURITY_POLICY, POLICY)];
    (policy, etag::respond(headers, file.media_type, file.bytes)).into_response()
}

/// Picture of a character
#[operation(get, path = "/api/worlds/{world}/characters/{slug}/picture", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("slug" = String, Path, description = "Slug of the character.", example = "marla-quince"),
    ),
    responses(
        (status = 200, content((Vec<u8> = "image/png"), (Vec<u8> = "image/jpeg"), (Vec<u8> = "image/webp"), (Vec<u8> = "image/svg+xml")),
            description = "The picture of their card, or their face beside the world's file."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 404, description = "`unknown_character`, `no_picture`"),
        WorldErrors,
    ))]
pub(crate) async fn picture(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, slug)): Path<(String, String)>,
    headers: HeaderMap,
    _: LargeRead,
) -> Result<Response, Problem> {
    let world = app.world_of_talks(&world)?;
    let character = find_pictured_character(&viewer, &world, &slug)?;
    let file = app.characters.picture(&world, character).await?;
    Ok(respond_with(file, &headers))
}

/// Thumbnail of a character
///
/// A square of at most 256 pixels. A picture that is small already, or that can't be decoded, is sent as it is.
#[operation(get, path = "/api/worlds/{world}/characters/{slug}/thumbnail", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("slug" = String, Path, description = "Slug of the character.", example = "marla-quince"),
    ),
    responses(
        (status = 200, content((Vec<u8> = "image/png"), (Vec<u8> = "image/jpeg"), (Vec<u8> = "image/webp"), (Vec<u8> = "image/svg+xml")),
            description = "The picture of their card, or their face beside the world's file."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 404, description = "`unknown_character`, `no_picture`"),
        WorldErrors,
    ))]
pub(crate) async fn thumbnail(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, slug)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let world = app.world_of_talks(&world)?;
    let character = find_pictured_character(&viewer, &world, &slug)?;
    let file = app.characters.thumbnail(&world, character).await?;
    Ok(respond_with(file, &headers))
}

/// The URL of a character's thumbnail. It changes with the card, because pages keep faces by their URLs.
pub(crate) fn thumbnail_url(world: &World, character: &Character) -> Option<String> {
    character.picture.then(|| {
        let id = character_id(&world.name, &character.slug);
        format!(
            "/api/characters/id/{id}/thumbnail?version={}",
            character.card_version
        )
    })
}

/// The URL at which this viewer can fetch a character's thumbnail, if they may. Without an account, that is under its world.
pub(crate) fn thumbnail_for(
    viewer: &Viewer,
    world: &World,
    character: &Character,
) -> Option<String> {
    if viewer.account().is_some() && viewer.may_meet_cast(world) {
        return thumbnail_url(world, character);
    }
    let may_see = viewer.may_meet_cast(world) || world.visiting.faces.contains_key(&character.slug);
    (character.picture && may_see).then(|| {
        format!(
            "/api/worlds/{}/characters/{}/thumbnail?version={}",
            world.name,
            character.address(),
            character.card_version
        )
    })
}

/// Finds a character whose picture the viewer may see.
fn find_pictured_character<'a>(
    viewer: &Viewer,
    world: &'a World,
    slug: &str,
) -> Result<&'a Character, Problem> {
    let character = viewer.find(world, slug);
    // A face that comes with the world's file is shown even to those who may not meet the cast.
    let has_face =
        character.is_some_and(|character| world.visiting.faces.contains_key(&character.slug));
    if !has_face && !viewer.may_meet_cast(world) {
        return Err(viewer.entry_refusal(world));
    }
    character
        .map(AsRef::as_ref)
        .ok_or_else(|| unknown_character(world, slug))
}
