//! Decodes a file saved by any program: UTF-8 or UTF-16, with or without a byte order mark.

use parlor_cards::CardError;
use std::borrow::Cow;

pub(super) fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, CardError> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes)?,
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes)?,
        // JSON begins with an ASCII character, which takes two bytes in UTF-16.
        [first, 0, ..] if *first != 0 => utf16(bytes, u16::from_le_bytes)?,
        [0, first, ..] if *first != 0 => utf16(bytes, u16::from_be_bytes)?,
        _ => {
            let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
            let text = std::str::from_utf8(bytes).map_err(|e| {
                let at = e.valid_up_to();
                CardError::Json(format!(
                    "it is not UTF-8 from byte {at} on; save it as UTF-8"
                ))
            })?;
            return Ok(Cow::Borrowed(text));
        }
    };
    Ok(Cow::Owned(text))
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, CardError> {
    let (pairs, rest) = bytes.as_chunks::<2>();
    let units = pairs.iter().map(|pair| unit(*pair));
    let text: Result<String, _> = char::decode_utf16(units).collect();
    match text {
        Ok(text) if rest.is_empty() => Ok(text),
        _ => Err(CardError::Json(
            "it looks like UTF-16, and is damaged".to_owned(),
        )),
    }
}

/// True if the bytes start like JSON in any of these encodings.
pub(super) fn is_json(bytes: &[u8]) -> bool {
    // Zero bytes of UTF-16 and the bytes of byte order marks are skipped.
    let begin = bytes
        .iter()
        .filter(|byte| !matches!(byte, 0 | 0xff | 0xfe | 0xef | 0xbb | 0xbf))
        .find(|byte| !byte.is_ascii_whitespace());
    matches!(begin, Some(b'{' | b'['))
}
