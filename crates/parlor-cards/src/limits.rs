//! Limits on reading a card. A card that exceeds a memory limit is rejected; one that exceeds a limit on processing
//! time is used up to that limit, with a note in [`super::Card::warnings`].

use super::CardError;
use parlor_model::files::json_extent::JsonExtent;

/// Largest file: JSON, PNG or CHARX.
pub const FILE_BYTES_MAX: usize = 32 << 20;
/// Largest JSON of a card, unpacked.
pub const JSON_BYTES_MAX: usize = 8 << 20;
pub const JSON_DEPTH_MAX: usize = 64;
/// Maximum number of items in one list or object of a card's JSON.
const JSON_ITEMS_MAX: usize = 20_000;
/// Maximum number of chunks in a PNG picture.
pub const PNG_CHUNKS_MAX: usize = 50_000;
pub const ARCHIVE_FILES_MAX: usize = 2_000;
/// Largest picture that is kept.
pub const PICTURE_BYTES_MAX: usize = 16 << 20;
/// Longest side of a picture that is kept, in pixels.
pub const PICTURE_SIDE_MAX: u32 = 8_192;
/// Maximum number of lorebook entries that are used.
pub const LORE_ENTRIES_MAX: usize = 2_000;
/// Maximum number of keys used from a lorebook, across all entries.
pub const LORE_KEYS_MAX: usize = 20_000;
/// Maximum number of keys that a lorebook's file may list, including repeated and unused ones.
pub const LORE_WRITTEN_KEYS_MAX: usize = 100_000;
/// Longest key that is used, in bytes.
pub const LORE_KEY_BYTES_MAX: usize = 1_000;
/// Maximum total size of a lorebook's keys, in bytes.
pub const LORE_KEYS_BYTES_MAX: usize = 256 << 10;
/// Maximum number of regular expressions used from a lorebook, across all entries.
pub const LORE_PATTERNS_MAX: usize = 100;
/// Maximum length of all those regular expressions together, in characters, with each repetition written out. At worst,
/// a search takes this many steps for each byte of text.
pub const LORE_PATTERNS_LENGTH_MAX: usize = 4_000;
/// Maximum number of keys with a name macro (`{{user}}`) used from a lorebook, across all entries.
pub const LORE_NAMED_KEYS_MAX: usize = 100;
/// Largest regular expression, compiled, in bytes.
pub const LORE_PATTERN_BYTES_MAX: usize = 64 << 10;
/// Maximum bytes of a conversation searched for keys, counted from its end.
pub const SCAN_BYTES_MAX: usize = 64 << 10;
/// Maximum bytes of lore entries searched for the keys of other entries.
pub const RECURSION_BYTES_MAX: usize = 128 << 10;
/// Maximum bytes of a conversation searched by each regular expression, counted from its end.
pub const PATTERN_SCAN_BYTES_MAX: usize = 8 << 10;
/// Maximum number of tags that are used.
pub const TAGS_MAX: usize = 2_000;
/// Maximum number of greetings of each kind that are used.
pub const GREETINGS_MAX: usize = 500;
/// Maximum bytes of a card text that is rendered (a greeting, a description); the rest is cut off.
pub const TEXT_BYTES_MAX: usize = 256 << 10;

/// How much structure a card's JSON of this length may have. A lorebook with nothing but SillyTavern's settings has a
/// value in every 15 bytes. Only one of its entries is parsed at a time.
pub(super) fn json_extent(bytes: usize) -> JsonExtent {
    JsonExtent {
        depth_max: JSON_DEPTH_MAX,
        items_max: JSON_ITEMS_MAX,
        values_max: 65_000 + bytes / 12,
    }
}

/// Fails if `bytes` exceeds `max`.
pub fn check(what: &'static str, bytes: usize, max: usize) -> Result<(), CardError> {
    if bytes > max {
        return Err(CardError::TooLarge { what, max });
    }
    Ok(())
}
