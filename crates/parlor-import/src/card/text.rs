//! The text of a card or a lorebook in JSON.

use parlor_cards::CardError;
use parlor_model::files::encoding;
use std::borrow::Cow;

pub(super) fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, CardError> {
    encoding::decode(bytes).map_err(|error| CardError::Json(error.to_string()))
}

/// True if the bytes start like JSON, in UTF-8 or in UTF-16.
pub(super) fn is_json(bytes: &[u8]) -> bool {
    // Zero bytes of UTF-16 and the bytes of byte order marks are skipped.
    let begin = bytes
        .iter()
        .filter(|byte| !matches!(byte, 0 | 0xff | 0xfe | 0xef | 0xbb | 0xbf))
        .find(|byte| !byte.is_ascii_whitespace());
    matches!(begin, Some(b'{' | b'['))
}
