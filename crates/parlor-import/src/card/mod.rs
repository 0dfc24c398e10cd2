//! Reads character cards and lorebooks from JSON, PNG pictures and CHARX archives, and from the formats of some other
//! programs.
//!
//! Cards are untrusted input. Everything here works on bytes in memory, within [`limits`].

mod charx;
mod file;
mod foreign;
mod lorebook;
mod png;
mod text;
mod yaml;

pub use file::CardFile;
pub use lorebook::{read_lorebook, read_uploaded_lorebook};

use crate::archives::unpacked_upload_bytes_max;
use parlor_cards::{Card, CardError, Media, Members, limits};
use parlor_world::vocabulary::CardReaders;
use std::borrow::Cow;

/// Maximum size of a CHARX archive. It may be larger than other files, because only the card and one picture are
/// unpacked.
pub const ARCHIVE_BYTES_MAX: usize = 512 << 20;

/// The readers for the cards and lorebooks that a world file refers to.
pub const READERS: CardReaders = CardReaders {
    card: read_card,
    lorebook: read_lorebook,
};

/// Reads a card from a file's bytes: JSON, PNG or CHARX, detected from the content.
pub fn read_card(bytes: &[u8]) -> Result<Card, CardError> {
    read_unpacking(bytes, usize::MAX)
}

/// Like [`read_card`], for a server: the card may only unpack to a small multiple of the file's size.
pub fn read_uploaded_card(bytes: &[u8]) -> Result<Card, CardError> {
    read_unpacking(bytes, unpacked_upload_bytes_max(bytes.len()))
}

fn read_unpacking(bytes: &[u8], unpacked_max: usize) -> Result<Card, CardError> {
    check_size(bytes)?;
    match Media::of(bytes) {
        Some(Media::Png) => png::read(bytes, unpacked_max),
        _ if charx::is_zip(bytes) => charx::read(bytes, unpacked_max),
        _ if text::is_json(bytes) => from_json(bytes),
        Some(media) => charx::read_appended(bytes, media, unpacked_max),
        None => from_json(yaml::to_json(bytes)?.as_bytes()),
    }
}

/// Reads all cards of a file: a list of them, or the one that [`read_card`] finds.
///
/// # Errors
/// [`CardError`] when the file holds no card; an error in the list is about that one card.
pub fn read_cards(bytes: &[u8]) -> Result<Vec<Result<Card, CardError>>, CardError> {
    check_size(bytes)?;
    if !text::is_json(bytes) {
        return read_card(bytes).map(|card| vec![Ok(card)]);
    }
    let mut objects: Vec<_> = objects(&decode(bytes)?)?.collect();
    match objects.len() {
        1 => card_of(objects.remove(0)).map(|card| vec![Ok(card)]),
        _ => Ok(objects.into_iter().map(card_of).collect()),
    }
}

fn check_size(bytes: &[u8]) -> Result<(), CardError> {
    let may_be_archive = charx::is_zip(bytes) || Media::of(bytes) == Some(Media::Jpeg);
    let max = if may_be_archive {
        ARCHIVE_BYTES_MAX
    } else {
        limits::FILE_BYTES_MAX
    };
    limits::check("the file", bytes.len(), max)
}

/// Reads a card from any program's JSON.
pub fn from_json(json: &[u8]) -> Result<Card, CardError> {
    let text = decode(json)?;
    let mut objects = objects(&text)?;
    let first = objects.next().ok_or(CardError::Unknown)?;
    match objects.count() {
        0 => card_of(first),
        others => Err(CardError::Several(1 + others)),
    }
}

fn decode(json: &[u8]) -> Result<Cow<'_, str>, CardError> {
    limits::check("the card's JSON", json.len(), limits::JSON_BYTES_MAX)?;
    text::decode(json)
}

/// The objects in a JSON file: a single one, or those of a list. Never empty.
fn objects(json: &str) -> Result<impl Iterator<Item = Members>, CardError> {
    let mut objects = Members::parse_all(json)?.peekable();
    let first = objects.peek().ok_or(CardError::Unknown)?;
    if lorebook::is_entry(first) {
        return Err(foreign::lorebook_error());
    }
    match foreign::chat_error(first) {
        Some(error) => Err(error),
        None => Ok(objects),
    }
}

fn card_of(object: Members) -> Result<Card, CardError> {
    if lorebook::is_lorebook(&object) {
        return Err(foreign::lorebook_error());
    }
    // A card of version 2 or 3 has its fields under `data`. Any other object may be another program's format.
    if object.object("data").is_none()
        && let Some(card) = foreign::read(&object)?
    {
        return Ok(card);
    }
    Card::from_members(object)
}
