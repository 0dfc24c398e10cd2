//! Writes a card to a file that [`super::read_card`] can read back. It names no file that it lacks.

use super::charx::CARD_FILE;
use parlor_cards::{Card, CardError, Media, Picture, into_png};
use serde_json::{Value, json};
use std::io::{Cursor, Write};
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// A card in the format that can hold its picture.
#[derive(Debug)]
pub struct CardFile {
    /// `png`, `charx` or `json`.
    pub ending: &'static str,
    pub bytes: Vec<u8>,
}

impl CardFile {
    pub fn of(card: &Card) -> Result<Self, CardError> {
        let card = &card.without_packed_assets();
        let (ending, bytes) = match card.picture() {
            None => ("json", card.to_v3_json().into_bytes()),
            Some(picture) if picture.media() == Media::Png => {
                ("png", into_png(picture.bytes(), card)?)
            }
            Some(picture) => ("charx", archive(card, picture)?),
        };
        Ok(Self { ending, bytes })
    }
}

fn archive(card: &Card, picture: &Picture) -> Result<Vec<u8>, CardError> {
    let ending = picture.media().as_str().trim_start_matches("image/");
    let path = format!("assets/icon/images/main.{ending}");

    let mut json: Value =
        serde_json::from_str(card.clone().into_v3_without_picture().to_raw().get())
            .map_err(|error| CardError::Json(error.to_string()))?;
    let mut assets = json["data"]["assets"]
        .as_array()
        .cloned()
        .unwrap_or_default();
    assets.retain(|asset| asset["type"] != "icon" || asset["name"] != "main");
    // The card format itself spells the scheme like this.
    let uri = format!("embeded://{path}");
    assets.push(json!({ "type": "icon", "name": "main", "ext": ending, "uri": uri }));
    json["data"]["assets"] = assets.into();

    write_archive(&json, &path, picture).map_err(|error| CardError::Charx(error.to_string()))
}

fn write_archive(json: &Value, picture_path: &str, picture: &Picture) -> ZipResult<Vec<u8>> {
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    archive.start_file(CARD_FILE, options)?;
    archive.write_all(json.to_string().as_bytes())?;
    archive.start_file(picture_path, options)?;
    archive.write_all(picture.bytes())?;
    archive.finish().map(Cursor::into_inner)
}
