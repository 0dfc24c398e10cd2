//! The chunks of a PNG picture (PNG, third edition, section 5), some of which may hold a card. No pixel is decoded.

use super::limits::{PICTURE_BYTES_MAX, PNG_CHUNKS_MAX};
use super::{Card, CardError};
use base64::Engine as _;
use base64::engine::DecodePaddingMode;
use base64::engine::general_purpose::{GeneralPurpose, GeneralPurposeConfig};
use parlor_model::text::with_thousands_separators;
use std::io::Read;

const SIGNATURE: &[u8; 8] = b"\x89PNG\r\n\x1a\n";
/// Keywords of text chunks that hold a card, the preferred one first.
pub const CARD_KEYWORDS: [&str; 2] = ["ccv3", "chara"];
/// Keyword prefix of text chunks that hold a card's assets.
const ASSET_KEYWORD: &str = "chara-ext-asset_";

/// Base64 as found in real cards: with or without padding.
pub const BASE64: GeneralPurpose = GeneralPurpose::new(
    &base64::alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

pub fn is_png(bytes: &[u8]) -> bool {
    bytes.starts_with(SIGNATURE)
}

/// The picture without any card chunks or trailing data.
pub(super) fn picture(bytes: &[u8]) -> Result<Vec<u8>, String> {
    let mut chunks = chunks(bytes).map_err(|reason| format!("is damaged: {reason}"))?;
    chunks.retain(|chunk| !chunk.is_of_card());
    Ok(assemble(&chunks))
}

/// Embeds `card` in the PNG `picture`, replacing any existing card: `chara` (version 2) for older programs, and
/// `ccv3` (version 3). Fails if the picture is damaged.
pub fn into_png(picture: &[u8], card: &Card) -> Result<Vec<u8>, CardError> {
    let texts = [("chara", card.to_v2_json()), ("ccv3", card.to_v3_json())];
    let bodies = texts.map(|(keyword, json)| format!("{keyword}\0{}", BASE64.encode(json)));
    let mut all_chunks = chunks(picture).map_err(CardError::Png)?;
    all_chunks.retain(|chunk| !chunk.is_of_card());

    // The card goes before the pixels, because some readers look no further.
    let index = all_chunks
        .iter()
        .position(|chunk| &chunk.kind == b"IDAT")
        .unwrap_or(all_chunks.len() - 1);
    let added = bodies.iter().map(|body| Chunk {
        kind: *b"tEXt",
        data: body.as_bytes(),
    });
    all_chunks.splice(index..index, added);
    Ok(assemble(&all_chunks))
}

/// A solid-colour picture to carry a card that has no picture of its own.
pub fn plain_picture() -> Vec<u8> {
    let width = 400_u32;
    let height = 600_u32;
    let colour = [0x6f_u8, 0x4e, 0x37];
    let mut header = Vec::with_capacity(13);
    header.extend(width.to_be_bytes());
    header.extend(height.to_be_bytes());
    // 8 bits a channel, colour type 2 (RGB), deflate, adaptive filters, not interlaced.
    header.extend([8, 2, 0, 0, 0]);

    // Each row starts with its filter type, and 0 means none.
    let row: Vec<u8> = std::iter::once(0)
        .chain((0..width).flat_map(|_| colour))
        .collect();
    let rows = row.repeat(height as usize);
    let mut pixels = Vec::new();
    flate2::read::ZlibEncoder::new(rows.as_slice(), flate2::Compression::best())
        .read_to_end(&mut pixels)
        .expect("reading from memory cannot fail");

    let chunks = [
        (*b"IHDR", &header[..]),
        (*b"IDAT", &pixels),
        (*b"IEND", &[]),
    ];
    assemble(&chunks.map(|(kind, data)| Chunk { kind, data }))
}

/// One chunk: four letters and its data.
#[derive(Debug)]
pub struct Chunk<'a> {
    /// `IHDR`, `tEXt`, ..
    pub kind: [u8; 4],
    /// The data, without the length and the checksum.
    pub data: &'a [u8],
}

impl Chunk<'_> {
    /// The keyword of a text chunk of any form.
    fn keyword(&self) -> Option<&[u8]> {
        let is_text = matches!(&self.kind, b"tEXt" | b"zTXt" | b"iTXt");
        if !is_text {
            return None;
        }
        self.data.split(|byte| *byte == 0).next()
    }

    /// True for a text of any form under this keyword.
    pub fn is_text(&self, keyword: &str) -> bool {
        self.keyword()
            .is_some_and(|k| k.eq_ignore_ascii_case(keyword.as_bytes()))
    }

    /// True for a text that holds a file of a card.
    pub fn is_asset(&self) -> bool {
        self.keyword()
            .is_some_and(|k| k.starts_with(ASSET_KEYWORD.as_bytes()))
    }

    fn is_of_card(&self) -> bool {
        self.is_asset() || CARD_KEYWORDS.iter().any(|keyword| self.is_text(keyword))
    }
}

/// The chunks up to the end of the picture, each with the right checksum. The first is a whole `IHDR`, and the
/// last is `IEND`.
///
/// # Errors
/// How the picture is damaged.
pub fn chunks(bytes: &[u8]) -> Result<Vec<Chunk<'_>>, String> {
    let mut rest = bytes
        .strip_prefix(SIGNATURE)
        .ok_or("it does not begin as a PNG")?;
    let mut chunks = Vec::new();
    loop {
        let (chunk, after) = chunk(rest, bytes.len() - rest.len())?;
        if chunks.is_empty() && (&chunk.kind != b"IHDR" || chunk.data.len() != 13) {
            return Err("it does not begin with its size (IHDR)".to_owned());
        }
        if chunks.len() == PNG_CHUNKS_MAX {
            let max = with_thousands_separators(PNG_CHUNKS_MAX);
            return Err(format!(
                "it has more than {max} chunks: save it again with another program"
            ));
        }
        let is_last = &chunk.kind == b"IEND";
        chunks.push(chunk);
        if is_last {
            return Ok(chunks);
        }
        rest = after;
    }
}

/// Parses the chunk at the start of `rest` (file offset `at`); returns it and the remaining bytes.
fn chunk(rest: &[u8], at: usize) -> Result<(Chunk<'_>, &[u8]), String> {
    let cut_off = || format!("it is cut off at byte {at}, before its end (IEND)");
    let (length, rest) = rest.split_first_chunk::<4>().ok_or_else(cut_off)?;
    let length = u32::from_be_bytes(*length) as usize;
    let (kind, _) = rest.split_first_chunk::<4>().ok_or_else(cut_off)?;
    if !kind.iter().all(u8::is_ascii_alphabetic) {
        return Err(format!("there is no chunk at byte {at}"));
    }

    let name = String::from_utf8_lossy(kind);
    let too_long =
        || format!("chunk {name} at byte {at} claims {length} bytes, more than the file has");
    let (body, rest) = rest.split_at_checked(4 + length).ok_or_else(too_long)?;
    let (sum, after) = rest.split_first_chunk::<4>().ok_or_else(too_long)?;
    if crc32fast::hash(body) != u32::from_be_bytes(*sum) {
        return Err(format!(
            "the checksum (CRC) of chunk {name} at byte {at} is wrong"
        ));
    }
    let data = &body[4..];
    Ok((Chunk { kind: *kind, data }, after))
}

fn assemble(chunks: &[Chunk<'_>]) -> Vec<u8> {
    // A chunk's length, kind and checksum take four bytes each.
    let size: usize = chunks.iter().map(|chunk| chunk.data.len() + 12).sum();
    let mut bytes = Vec::with_capacity(SIGNATURE.len() + size);
    bytes.extend(SIGNATURE);
    for chunk in chunks {
        let length = u32::try_from(chunk.data.len()).expect("a chunk is far below 4 GiB");
        bytes.extend(length.to_be_bytes());
        let start = bytes.len();
        bytes.extend(chunk.kind);
        bytes.extend(chunk.data);
        let sum = crc32fast::hash(&bytes[start..]);
        bytes.extend(sum.to_be_bytes());
    }
    bytes
}

const _: () = assert!(PICTURE_BYTES_MAX < u32::MAX as usize);
