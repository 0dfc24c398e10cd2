//! Serves the pictures of characters, and their thumbnails.

use crate::access::Viewer;
use crate::extract::Path;
use crate::middleware::etag;
use crate::openapi::errors::WorldErrors;
use crate::problem::{Problem, unknown_character};
use crate::state::AppState;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use parlor_import::pictures::{self, SMALL_PICTURE_BYTES_MAX};
use parlor_macros::operation;
use parlor_model::cached::{Cached, CachedMap};
use parlor_model::card::Media;
use parlor_model::session::character_id;
use parlor_model::{Character, Origin, World};
use ring::digest::{SHA256, digest};
use std::sync::{Arc, LazyLock};
use tokio::sync::Semaphore;

/// The content security policy for pictures: they can only be displayed.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

/// Thumbnails by the digest of their picture, with `None` for one that can't be decoded.
static THUMBNAILS: LazyLock<CachedMap<Vec<u8>, Option<Vec<u8>>>> =
    LazyLock::new(CachedMap::default);
/// A process decodes one picture at a time, because a small file can take much memory.
static DECODING: Semaphore = Semaphore::const_new(1);
/// Limits how many whole pictures wait in memory for their thumbnails.
static WAITING: Semaphore = Semaphore::const_new(2);

pub(crate) struct PictureFile {
    media_type: &'static str,
    bytes: Vec<u8>,
}

impl PictureFile {
    /// Stored pictures were validated, but bytes that aren't a picture are still never served as one.
    fn of(bytes: Vec<u8>) -> Option<Self> {
        let media_type = Media::of(&bytes)?.as_str();
        Some(Self { media_type, bytes })
    }

    /// Responds with 304 if the caller already has it.
    pub(crate) fn respond(self, headers: &HeaderMap) -> Response {
        let policy = [(header::CONTENT_SECURITY_POLICY, POLICY)];
        (policy, etag::answer(headers, self.media_type, self.bytes)).into_response()
    }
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
) -> Result<Response, Problem> {
    let world = app.world(&world)?;
    let character = pictured(&viewer, &world, &slug)?;
    Ok(picture_file(&app, &world, character)
        .await?
        .respond(&headers))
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
    let world = app.world(&world)?;
    let character = pictured(&viewer, &world, &slug)?;
    Ok(thumbnail_file(&app, &world, character)
        .await?
        .respond(&headers))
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

/// Finds a character whose picture the viewer may see.
fn pictured<'a>(viewer: &Viewer, world: &'a World, slug: &str) -> Result<&'a Character, Problem> {
    let character = viewer.find(world, slug);
    let has_face = character.is_some_and(|one| world.visiting.faces.contains_key(&one.slug));
    if !has_face && !viewer.may_meet_cast(world) {
        return Err(viewer.kept_out(world));
    }
    character
        .map(AsRef::as_ref)
        .ok_or_else(|| unknown_character(world, slug))
}

pub(crate) async fn picture_file(
    app: &AppState,
    world: &World,
    character: &Character,
) -> Result<PictureFile, Problem> {
    if let Some(face) = world.visiting.faces.get(&character.slug) {
        return Ok(PictureFile {
            media_type: face.media_type,
            bytes: face.bytes.clone(),
        });
    }

    let bytes = match &character.card {
        _ if character.origin == Origin::Catalogue => {
            app.store.kept_picture(&world.name, &character.slug).await?
        }
        Some(card) => card.picture().map(|picture| picture.bytes().to_vec()),
        None => None,
    };
    bytes.and_then(PictureFile::of).ok_or_else(|| {
        let detail = format!("there is no picture of '{}'", character.address());
        Problem::not_found("no_picture", detail)
    })
}

/// Makes a thumbnail when it is first asked for. Those of the catalogue are then kept in the store.
pub(crate) async fn thumbnail_file(
    app: &AppState,
    world: &World,
    character: &Character,
) -> Result<PictureFile, Problem> {
    let face = world.visiting.faces.get(&character.slug);
    if face.is_some_and(|face| !needs_thumbnail(&face.bytes)) {
        return picture_file(app, world, character).await;
    }
    let is_stored = character.origin == Origin::Catalogue && face.is_none();
    if is_stored
        && let Some(kept) = app
            .store
            .kept_thumbnail(&world.name, &character.slug)
            .await?
            .and_then(PictureFile::of)
    {
        return Ok(kept);
    }

    let _waiting = WAITING.acquire().await;
    let whole = picture_file(app, world, character).await?;
    let Some(small) = cached_thumbnail(&whole.bytes)
        .await
        .and_then(PictureFile::of)
    else {
        return Ok(whole);
    };

    if is_stored
        && let Err(error) = app
            .store
            .keep_thumbnail(
                &world.name,
                &character.slug,
                character.card_version,
                small.bytes.clone(),
            )
            .await
    {
        tracing::debug!(%error, "a thumbnail was not stored, and will be made again");
    }
    Ok(small)
}

/// Drawings and small files are sent as they are.
fn needs_thumbnail(file: &[u8]) -> bool {
    file.len() > SMALL_PICTURE_BYTES_MAX && Media::of(file).is_some()
}

async fn cached_thumbnail(file: &[u8]) -> Option<Vec<u8>> {
    if !needs_thumbnail(file) {
        return None;
    }
    let place = THUMBNAILS.place(digest(&SHA256, file).as_ref().to_vec());
    if let Some(known) = place.get() {
        return Option::clone(&known);
    }

    let made = convert(file.to_vec(), pictures::thumbnail).await;
    place.set(&Arc::new(made.clone()), made.as_ref().map_or(0, Vec::len));
    made
}

/// Runs one of the conversions in [`pictures`] when it is its turn.
pub(crate) async fn convert(
    file: Vec<u8>,
    conversion: fn(&[u8]) -> Option<Vec<u8>>,
) -> Option<Vec<u8>> {
    let turn = DECODING.acquire().await;
    let work = tokio::task::spawn_blocking(move || {
        let _turn = turn;
        // The cache gives way to the pixels.
        let room = Cached::default();
        room.get_or(|| ((), pictures::decoding_bytes(&file)));
        conversion(&file)
    });
    work.await.ok()?
}
