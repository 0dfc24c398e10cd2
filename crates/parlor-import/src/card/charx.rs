//! Cards in CHARX archives: a zip with `card.json` and the card's assets.
//!
//! Only two files are ever unpacked, into memory and each with a size limit: the card and the character's picture.
//! Paths in the archive never refer to anything outside it, so a hostile one (`../..`, `/etc/passwd`, a link) is
//! just a name that is never looked up.
//!
//! The archive may be appended to a JPEG picture, which is how Risu writes cards that look like pictures.

use crate::archives::{has_more_files_than, read_declared};
use parlor_cards::limits::{self, ARCHIVE_FILES_MAX, JSON_BYTES_MAX, PICTURE_BYTES_MAX};
use parlor_cards::{Card, CardError, Media};
use std::io::Cursor;
use zip::ZipArchive;

/// The card's name in the archive.
pub(super) const CARD_FILE: &str = "card.json";
/// Maximum compression ratio of a file.
const RATIO_MAX: u64 = 1_000;
/// Signature at the start of a file in the archive.
const FILE_SIGNATURE: &[u8; 4] = b"PK\x03\x04";
/// Maximum number of offsets in a picture that are tried as the start of an archive.
const STARTS_MAX: usize = 8;

type Charx<'a> = ZipArchive<Cursor<&'a [u8]>>;

pub(super) fn is_zip(bytes: &[u8]) -> bool {
    // The second signature starts an empty archive.
    bytes.starts_with(FILE_SIGNATURE) || bytes.starts_with(b"PK\x05\x06")
}

/// Reads the card from an archive appended to a picture.
pub(super) fn read_appended(
    bytes: &[u8],
    media: Media,
    unpacked_max: usize,
) -> Result<Card, CardError> {
    check_file_count(bytes)?;
    let Some(start) = memchr::memmem::find_iter(bytes, FILE_SIGNATURE)
        .take(STARTS_MAX)
        .find(|start| ZipArchive::new(Cursor::new(&bytes[*start..])).is_ok())
    else {
        let kind = media.as_str().trim_start_matches("image/").to_uppercase();
        let what = if has_card_in_exif(bytes) {
            "with a card in its EXIF data, which is not read"
        } else {
            "without a card in it"
        };
        return Err(CardError::NoCharacter(format!(
            "a {kind} picture {what}: take the PNG, JSON or CHARX that the card's program exports"
        )));
    };

    let mut card = read(&bytes[start..], unpacked_max)?;
    if card.picture().is_none() {
        card.take_picture(&bytes[..start]);
    }
    Ok(card)
}

/// True if the bytes contain EXIF data and a card's JSON, whether as plain text, decimal bytes or base64.
fn has_card_in_exif(bytes: &[u8]) -> bool {
    contains_any(bytes, &["EXIF", "Exif"])
        // These are a `name` key in plain text, `{"` in decimal, and `{"name` and `{"spec` in base64.
        && contains_any(bytes, &["name\":", "123,34,", "eyJuYW1l", "eyJzcGVj"])
}

fn contains_any(bytes: &[u8], parts: &[&str]) -> bool {
    parts
        .iter()
        .any(|part| memchr::memmem::find(bytes, part.as_bytes()).is_some())
}

/// Reads the card in an archive, with its picture. No file is unpacked to more than `unpacked_max` bytes.
pub(super) fn read(bytes: &[u8], unpacked_max: usize) -> Result<Card, CardError> {
    check_file_count(bytes)?;
    let mut archive =
        ZipArchive::new(Cursor::new(bytes)).map_err(|e| CardError::Charx(e.to_string()))?;
    if archive.has_duplicate_names() {
        return Err(CardError::Charx(
            "it has two files of the same name".to_owned(),
        ));
    }

    if !has_path(&archive, CARD_FILE)
        && has_path(&archive, "manifest.json")
        && has_path(&archive, "characters/")
    {
        let what = "an archive of Backyard AI (.byaf), which is not read: export the character as PNG or JSON";
        return Err(CardError::NoCharacter(what.to_owned()));
    }

    let json = unpack(&mut archive, CARD_FILE, JSON_BYTES_MAX, unpacked_max)?;
    let mut card = super::from_json(&json)?;
    let icon = card
        .fields()
        .icon()
        .and_then(|icon| icon.embedded_path().map(str::to_owned));
    if let Some(path) = &icon {
        match unpack(&mut archive, path, PICTURE_BYTES_MAX, unpacked_max) {
            Ok(picture) => card.take_picture(&picture),
            Err(error) => card.warn(format!("the picture is left out: {error}")),
        }
    }

    warn_of_unused_files(&archive, &mut card);
    Ok(card)
}

/// Warns if the archive has more files than the card's JSON and its picture.
fn warn_of_unused_files(archive: &Charx<'_>, card: &mut Card) {
    let used_files = 1 + usize::from(card.picture().is_some());
    let files = archive
        .file_names_raw()
        .filter(|name| !name.ends_with(b"/"))
        .count();
    if files > used_files {
        card.warn(format!(
            "other files in the archive, which are not kept: {}",
            files - used_files
        ));
    }
}

/// True if the name of any file in the archive begins with `prefix`.
fn has_path(archive: &Charx<'_>, prefix: &str) -> bool {
    archive
        .file_names_raw()
        .any(|name| name.starts_with(prefix.as_bytes()))
}

fn check_file_count(bytes: &[u8]) -> Result<(), CardError> {
    if has_more_files_than(bytes, ARCHIVE_FILES_MAX) {
        return Err(CardError::Charx(format!(
            "it has more than {ARCHIVE_FILES_MAX} files: export the card as PNG or JSON"
        )));
    }
    Ok(())
}

/// Unpacks the file at `path`. The sizes in the directory are checked but not trusted.
fn unpack(
    archive: &mut Charx<'_>,
    path: &str,
    file_bytes_max: usize,
    unpacked_max: usize,
) -> Result<Vec<u8>, CardError> {
    let shown: String = path.chars().filter(|c| !c.is_control()).take(100).collect();
    let damaged = |reason: String| CardError::Charx(format!("'{shown}': {reason}"));
    let file = archive.by_name(path).map_err(|error| match error {
        zip::result::ZipError::FileNotFound => damaged("there is no such file in it".to_owned()),
        other => damaged(other.to_string()),
    })?;

    if !file.is_file() {
        return Err(damaged(
            "it is not a file, but a directory or a link".to_owned(),
        ));
    }
    if file.size() / RATIO_MAX > file.compressed_size() {
        return Err(damaged(format!(
            "it is compressed by a factor of more than {RATIO_MAX}: export the card as PNG or JSON"
        )));
    }

    let size = usize::try_from(file.size()).unwrap_or(usize::MAX);
    limits::check("a file of the CHARX archive", size, file_bytes_max)?;
    if size > unpacked_max {
        return Err(CardError::TooCompressed(unpacked_max));
    }
    read_declared(file, size).map_err(|e| damaged(e.to_string()))
}
