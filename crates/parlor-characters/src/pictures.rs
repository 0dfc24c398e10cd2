//! The pictures of characters, their thumbnails, and their conversion to PNG.

use crate::{CharacterError, Characters};
use parlor_cards::{Media, Picture, plain_picture};
use parlor_import::pictures::{self, SMALL_PICTURE_BYTES_MAX};
use parlor_model::process::cached::{Cached, CachedMap};
use parlor_world::{Character, Origin, World};
use ring::digest::{SHA256, digest};
use std::sync::{Arc, LazyLock};
use tokio::sync::Semaphore;

/// Thumbnails by the digest of their picture, with `None` for one that can't be decoded.
static THUMBNAILS: LazyLock<CachedMap<Vec<u8>, Option<Vec<u8>>>> =
    LazyLock::new(CachedMap::default);
/// A process decodes one picture at a time, because a small file can take much memory.
static DECODING: Semaphore = Semaphore::const_new(1);
/// Limits how many whole pictures wait in memory for their thumbnails.
static WAITING: Semaphore = Semaphore::const_new(2);

#[derive(Debug)]
pub struct PictureFile {
    pub media_type: &'static str,
    pub bytes: Vec<u8>,
}

impl PictureFile {
    /// Stored pictures were validated, but bytes that aren't a picture are still never served as one.
    fn of(bytes: Vec<u8>) -> Option<Self> {
        let media_type = Media::of(&bytes)?.as_str();
        Some(Self { media_type, bytes })
    }
}

impl Characters {
    /// The picture of a card, or the face beside a world's file.
    pub async fn picture(
        &self,
        world: &World,
        character: &Character,
    ) -> Result<PictureFile, CharacterError> {
        if let Some(face) = world.visiting.faces.get(&character.slug) {
            return Ok(PictureFile {
                media_type: face.media_type,
                bytes: face.bytes.clone(),
            });
        }

        let bytes = match &character.card {
            _ if character.origin == Origin::Catalogue => {
                self.store
                    .kept_picture(&world.name, &character.slug)
                    .await?
            }
            Some(card) => card.picture().map(|picture| picture.bytes().to_vec()),
            None => None,
        };
        bytes
            .and_then(PictureFile::of)
            .ok_or_else(|| CharacterError::NoPicture(character.address().clone()))
    }

    /// Makes a thumbnail when it is first asked for. Those of the catalogue are then kept in the store.
    pub async fn thumbnail(
        &self,
        world: &World,
        character: &Character,
    ) -> Result<PictureFile, CharacterError> {
        let face = world.visiting.faces.get(&character.slug);
        if face.is_some_and(|face| !needs_thumbnail(&face.bytes)) {
            return self.picture(world, character).await;
        }
        let is_stored = character.origin == Origin::Catalogue && face.is_none();
        if is_stored
            && let Some(kept) = self
                .store
                .kept_thumbnail(&world.name, &character.slug)
                .await?
                .and_then(PictureFile::of)
        {
            return Ok(kept);
        }

        let _waiting = WAITING.acquire().await;
        let whole = self.picture(world, character).await?;
        let Some(small) = cached_thumbnail(&whole.bytes)
            .await
            .and_then(PictureFile::of)
        else {
            return Ok(whole);
        };

        if is_stored
            && let Err(error) = self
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
async fn convert(file: Vec<u8>, conversion: fn(&[u8]) -> Option<Vec<u8>>) -> Option<Vec<u8>> {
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

/// The picture as a PNG, or a plain one if there is none.
pub(crate) async fn png_of(picture: Option<Vec<u8>>) -> Result<Picture, CharacterError> {
    let png = match picture {
        None => Some(plain_picture()),
        Some(file) if Media::of(&file) == Some(Media::Png) => Some(file),
        Some(file) => convert(file, pictures::as_png).await,
    };
    let why =
        "is damaged or too large for a PNG: download the card as JSON, or choose another picture";
    let picture = png.and_then(|file| Picture::stored(&file).ok());
    picture.ok_or_else(|| CharacterError::InvalidPicture(why.to_owned()))
}
