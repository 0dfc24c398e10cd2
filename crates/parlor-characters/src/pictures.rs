//! The pictures of characters, their thumbnails, and their conversion to PNG.

use crate::{CharacterError, Characters};
use parlor_cards::{Media, Picture, plain_picture};
use parlor_import::pictures::{self, SMALL_PICTURE_BYTES_MAX};
use parlor_model::process::cached::{CachedMap, DataCache};
use parlor_world::{Character, Origin, World};
use ring::digest::{SHA256, digest};
use std::sync::Arc;
use tokio::sync::Semaphore;

/// Converts a server's pictures within a bounded amount of memory.
pub struct PictureConverter {
    cache: DataCache,
    /// Thumbnails by the digest of their picture, with `None` for one that can't be decoded.
    thumbnails: CachedMap<Vec<u8>, Option<Vec<u8>>>,
    /// One picture is decoded at a time, because a small file can take much memory.
    decoding: Arc<Semaphore>,
    /// Limits how many whole pictures wait in memory for their thumbnails.
    waiting: Semaphore,
}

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
            && let Some(thumbnail) = self
                .store
                .kept_thumbnail(&world.name, &character.slug)
                .await?
                .and_then(PictureFile::of)
        {
            return Ok(thumbnail);
        }

        let _waiting = self.converter.waiting.acquire().await;
        let whole = self.picture(world, character).await?;
        let Some(small) = self
            .converter
            .thumbnail(&whole.bytes)
            .await
            .and_then(PictureFile::of)
        else {
            return Ok(whole);
        };

        if is_stored
            && let Err(error) = self
                .store
                .save_thumbnail(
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

impl PictureConverter {
    pub fn new(cache: &DataCache) -> Self {
        Self {
            cache: cache.clone(),
            thumbnails: cache.new_map(),
            decoding: Arc::new(Semaphore::new(1)),
            waiting: Semaphore::new(2),
        }
    }

    async fn thumbnail(&self, file: &[u8]) -> Option<Vec<u8>> {
        if !needs_thumbnail(file) {
            return None;
        }
        let cache_entry = self
            .thumbnails
            .slot(digest(&SHA256, file).as_ref().to_vec());
        if let Some(cached) = cache_entry.get() {
            return Option::clone(&cached);
        }

        let thumbnail = self.convert(file.to_vec(), pictures::thumbnail).await;
        cache_entry.set(
            &Arc::new(thumbnail.clone()),
            thumbnail.as_ref().map_or(0, Vec::len),
        );
        thumbnail
    }

    /// Runs one of the conversions in [`pictures`] as soon as no other is running.
    async fn convert(
        &self,
        file: Vec<u8>,
        conversion: fn(&[u8]) -> Option<Vec<u8>>,
    ) -> Option<Vec<u8>> {
        let permit = self.decoding.clone().acquire_owned().await;
        let reservation = self.cache.new_slot();
        tokio::task::spawn_blocking(move || {
            let _permit = permit;
            // Reserve the memory for the decoded pixels in the cache, which evicts other entries to make space.
            reservation.get_or_insert_with(|| ((), pictures::decoding_bytes(&file)));
            let converted = conversion(&file);
            // The reservation must end before the permit does.
            drop(reservation);
            converted
        })
        .await
        .ok()?
    }

    /// The picture as a PNG, or a plain one if there is none.
    pub(crate) async fn png_of(&self, picture: Option<Vec<u8>>) -> Result<Picture, CharacterError> {
        let png = match picture {
            None => Some(plain_picture()),
            Some(file) if Media::of(&file) == Some(Media::Png) => Some(file),
            Some(file) => self.convert(file, pictures::as_png).await,
        };
        let why = "is damaged or too large for a PNG: download the card as JSON, or choose another picture";
        png.and_then(|file| Picture::stored(&file).ok())
            .ok_or_else(|| CharacterError::InvalidPicture(why.to_owned()))
    }
}
