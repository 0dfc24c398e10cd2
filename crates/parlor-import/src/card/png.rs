//! Cards in PNG pictures.
//!
//! The card is the base64 of its JSON in a text chunk: `ccv3`, or `chara`. Other programs write
//! `tEXt`; the compressed and the international form (`zTXt`, `iTXt`) are read as well.

use base64::Engine as _;
use flate2::read::ZlibDecoder;
use parlor_cards::limits::{self, JSON_BYTES_MAX};
use parlor_cards::png::{self, CARD_KEYWORDS, Chunk};
use parlor_cards::{BASE64, Card, CardError};
use std::io::Read;

/// The size of the largest JSON in base64, plus some whitespace.
const TEXT_BYTES_MAX: usize = JSON_BYTES_MAX / 3 * 4 + 1024;

/// Reads the card embedded in a picture, along with the picture itself.
pub(super) fn read(bytes: &[u8], unpacked_max: usize) -> Result<Card, CardError> {
    let chunks = png::chunks(bytes).map_err(CardError::Png)?;
    let mut first_error = None;
    for keyword in CARD_KEYWORDS {
        let Some(chunk) = chunks.iter().find(|chunk| chunk.is_text(keyword)) else {
            continue;
        };
        match card_of(chunk, unpacked_max) {
            Ok(mut card) => {
                if let Some(reason) = first_error {
                    card.warn(format!("{reason}; the older 'chara' was read instead"));
                }
                warn_of_assets(&chunks, &mut card);
                // `ccdefault:` is the card format's name for the picture that contains the card.
                let uses_own_file = card
                    .fields()
                    .icon()
                    .is_none_or(|icon| icon.uri == "ccdefault:");
                if uses_own_file || card.picture().is_none() {
                    card.take_picture(bytes);
                }
                return Ok(card);
            }
            Err(error) => first_error = first_error.or(Some(error)),
        }
    }
    Err(first_error.unwrap_or(CardError::PngWithoutCard))
}

fn split_nul(data: &[u8]) -> Option<(&[u8], &[u8])> {
    let at = data.iter().position(|byte| *byte == 0)?;
    Some((&data[..at], &data[at + 1..]))
}

fn inflate(packed: &[u8], unpacked_max: usize) -> Result<Vec<u8>, CardError> {
    let mut text = Vec::new();
    ZlibDecoder::new(packed)
        .take(TEXT_BYTES_MAX.min(unpacked_max) as u64 + 1)
        .read_to_end(&mut text)
        .map_err(|e| CardError::Png(format!("a packed text chunk can't be unpacked: {e}")))?;
    limits::check("a packed text chunk", text.len(), TEXT_BYTES_MAX)?;
    if text.len() > unpacked_max {
        return Err(CardError::TooCompressed(unpacked_max));
    }
    Ok(text)
}

fn card_of(chunk: &Chunk<'_>, unpacked_max: usize) -> Result<Card, CardError> {
    let mut text = text_of(chunk, unpacked_max)?;
    limits::check("the card's text chunk", text.len(), TEXT_BYTES_MAX)?;
    if text.trim_ascii_start().starts_with(b"{") {
        return super::from_json(&text);
    }
    text.retain(|byte| !byte.is_ascii_whitespace());
    let json = BASE64
        .decode(&text)
        .map_err(|e| CardError::PngCard(format!("it is not base64: {e}")))?;
    drop(text);
    super::from_json(&json)
}

fn warn_of_assets(chunks: &[Chunk<'_>], card: &mut Card) {
    let assets = chunks.iter().filter(|chunk| chunk.is_asset()).count();
    if assets > 0 {
        card.warn(format!(
            "other files in the picture, which are not kept: {assets}"
        ));
    }
}

/// The text of a chunk, unpacked.
fn text_of(chunk: &Chunk<'_>, unpacked_max: usize) -> Result<Vec<u8>, CardError> {
    let (_, rest) = split_nul(chunk.data).ok_or_else(truncated_text)?;
    match &chunk.kind {
        b"tEXt" => Ok(rest.to_vec()),
        // The skipped byte names the compression method.
        b"zTXt" => inflate(rest.get(1..).ok_or_else(truncated_text)?, unpacked_max),
        _ => {
            // In iTXt, a compression flag, a method, a language and a translated keyword come before the text.
            let packed = *rest.first().ok_or_else(truncated_text)? == 1;
            let rest = rest.get(2..).ok_or_else(truncated_text)?;
            let (_, rest) = split_nul(rest).ok_or_else(truncated_text)?;
            let (_, text) = split_nul(rest).ok_or_else(truncated_text)?;
            if packed {
                inflate(text, unpacked_max)
            } else {
                Ok(text.to_vec())
            }
        }
    }
}

fn truncated_text() -> CardError {
    CardError::Png("a text chunk ends too early".to_owned())
}
