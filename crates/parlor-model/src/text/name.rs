//! Names: as people read them, and as slugs, their form in URLs, queue templates and files.

use compact_str::CompactString;
use deunicode::deunicode;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::borrow::Borrow;
use uuid::Uuid;

/// Longest name of a character, place or dialect, in characters.
pub const NAME_CHARS_MAX: usize = 60;

/// The display name of a character or person. Up to 24 bytes are stored inline, because every line repeats the names
/// of its speaker and listeners several times.
pub type Name = CompactString;

/// True for a character that is invisible or reverses the reading direction, which can make a name look like another
/// or look empty. Joiners and variation selectors do not count.
pub fn is_hidden(c: char) -> bool {
    matches!(c,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}' | '\u{180e}'
        | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
        | '\u{2800}' | '\u{3164}' | '\u{feff}' | '\u{ffa0}' | '\u{fff9}'..='\u{fffb}'
        | '\u{e0000}'..='\u{e007f}')
}

/// True for a joiner or variation selector, which is invisible on its own.
pub(crate) fn is_joiner(c: char) -> bool {
    matches!(c, '\u{200c}' | '\u{200d}' | '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}')
}

/// True if `text` has at least one visible character.
pub fn has_visible_char(text: &str) -> bool {
    text.chars()
        .any(|c| !(c.is_whitespace() || c.is_control() || is_hidden(c) || is_joiner(c)))
}

/// Longest slug, in bytes. Keeps queue names (AMQP: 255 bytes) and file names (255) well inside
/// their limits.
pub const SLUG_BYTES_MAX: usize = 64;
/// Lengths, in hex digits, of the hash suffixes that distinguish names with the same letters; shortest first.
const HASH_DIGITS: [usize; 3] = [4, 8, 32];

/// A lower-case ASCII name: letters, digits and single hyphens inside (`marla-quince`). Most are short enough to be
/// stored inline, which matters because a crowd's slugs are constantly compared and copied.
#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Slug(CompactString);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "'{0}' is not a slug: use lower-case letters, digits and single hyphens inside, 1 to {SLUG_BYTES_MAX} of them"
)]
pub struct InvalidSlug(pub String);

impl Slug {
    pub fn new(text: impl Into<String>) -> Result<Self, InvalidSlug> {
        let text = text.into();
        if Self::is_valid(&text) {
            Ok(Self(text.into()))
        } else {
            Err(InvalidSlug(text.chars().take(80).collect()))
        }
    }

    pub fn is_valid(text: &str) -> bool {
        (1..=SLUG_BYTES_MAX).contains(&text.len())
            && text
                .bytes()
                .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
            && !text.starts_with('-')
            && !text.ends_with('-')
            && !text.contains("--")
    }

    /// The slug of a name in a world file: lower case, with a hyphen for anything but ASCII letters and digits (`Marla
    /// Quince` → `marla-quince`, `Zoë` → `zo`). Apostrophes are dropped (`O'Brien` → `obrien`). If that leaves nothing,
    /// the name is transliterated first (`Иван` → `ivan`), and failing that it becomes `name-` and a hash. `None` for
    /// an ASCII name without letters or digits (`!!`).
    ///
    /// Addresses and conversations depend on the result, so it must not change; newcomers use [`Slug::candidates`].
    pub fn of_name(name: &str) -> Option<Self> {
        Self::from_ascii_words(name)
            .or_else(|| Self::transliterated(name))
            .or_else(|| (!name.is_ascii()).then(|| Self::hashed("name", name, HASH_DIGITS[1])))
    }

    /// Slugs for a newcomer, best first: the name transliterated to ASCII (`Zoë` → `zoe`, `李白` → `li-bai`, `🦊` →
    /// `fox-face`), then the same with a few digits unique to this name. The same name always gives the same slugs.
    pub fn candidates(name: &str) -> impl Iterator<Item = Self> + use<> {
        let unique_slugs = Self::unique_to_name(name);
        Self::transliterated(name).into_iter().chain(unique_slugs)
    }

    /// Slugs unique to this name, shortest first: the name in ASCII with a hash suffix (`zoe-1f0c`).
    pub fn unique_to_name(name: &str) -> impl Iterator<Item = Self> + use<> {
        let transliterated = Self::transliterated(name);
        let stem = transliterated.as_ref().map_or("name", Self::as_str);
        let slugs = HASH_DIGITS.map(|digits| Self::hashed(stem, name, digits));
        slugs.into_iter()
    }

    /// The name transliterated to ASCII from any script.
    fn transliterated(name: &str) -> Option<Self> {
        Self::from_ascii_words(&deunicode(name))
    }

    /// A stem with the first digits of the name's hash.
    fn hashed(stem: &str, name: &str, digits: usize) -> Self {
        let stem = &stem[..stem.len().min(SLUG_BYTES_MAX - 1 - digits)];
        let hash = hex::encode(Sha256::digest(name.as_bytes()));
        let slug = format!("{}-{}", stem.trim_end_matches('-'), &hash[..digits]);
        Self::new(slug).expect("a slug, a hyphen and digits")
    }

    /// The ASCII letters and digits of a text, with one hyphen for whatever but an apostrophe is between them.
    fn from_ascii_words(text: &str) -> Option<Self> {
        let mut slug = String::new();
        for c in text.chars().flat_map(char::to_lowercase) {
            if slug.len() >= SLUG_BYTES_MAX {
                break;
            }
            if c.is_ascii_alphanumeric() {
                slug.push(c);
            } else if c != '\'' && c != '’' && !slug.is_empty() && !slug.ends_with('-') {
                slug.push('-');
            }
        }
        Self::new(slug.trim_end_matches('-')).ok()
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Implements the conversions to and from text for a newtype around a string that its `new` validates.
macro_rules! validated_text {
    ($name:ident, $error:ident) => {
        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl std::str::FromStr for $name {
            type Err = $error;
            fn from_str(text: &str) -> Result<Self, $error> {
                Self::new(text)
            }
        }

        impl TryFrom<String> for $name {
            type Error = $error;
            fn try_from(text: String) -> Result<Self, $error> {
                Self::new(text)
            }
        }

        impl From<$name> for String {
            fn from(text: $name) -> Self {
                text.0.into()
            }
        }
    };
}
pub(crate) use validated_text;

validated_text!(Slug, InvalidSlug);

/// Equal, ordered and hashed as its text is.
impl Borrow<str> for Slug {
    fn borrow(&self) -> &str {
        &self.0
    }
}

impl AsRef<str> for Slug {
    fn as_ref(&self) -> &str {
        &self.0
    }
}

impl From<Uuid> for Slug {
    fn from(id: Uuid) -> Self {
        Self(id.hyphenated().to_string().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::HashSet;

    #[test]
    fn a_display_name_gives_its_slug() {
        assert_eq!(
            Slug::of_name("Marla Quince").unwrap().as_str(),
            "marla-quince"
        );
        assert_eq!(
            Slug::of_name("  Hagrid's Hut! ").unwrap().as_str(),
            "hagrids-hut"
        );
        assert_eq!(Slug::of_name("!!"), None);
    }

    #[test]
    fn existing_slugs_are_unchanged_and_other_names_are_transliterated() {
        let kept = [
            ("Zoé", "zo"),
            ("Иван 2", "2"),
            ("李白 v2", "v2"),
            ("Zoé Marín", "zo-mar-n"),
        ];
        let new = [
            ("Иван", "ivan"),
            ("张伟", "zhang-wei"),
            ("🦊", "fox-face"),
            ("שרה", "shrh"),
        ];
        for (name, slug) in kept.into_iter().chain(new) {
            assert_eq!(Slug::of_name(name).unwrap().as_str(), slug);
        }
        // A script that can't be transliterated.
        assert!(Slug::of_name("\u{f8d0}\u{f8d1}").is_some());
    }

    #[test]
    fn newcomers_get_distinct_slugs_in_every_script() {
        let names = [
            "Zoé",
            "Zoë",
            "zoe",
            "李白 v2",
            "杜甫 v2",
            "Иван 2",
            "Анна 2",
            "🦊",
            "🐻",
            "ليلى",
            "שרה",
            "สมชาย",
            "राज",
            "김철수",
            "Νίκος",
            "さくら",
            "!!",
            "??",
            "\u{f8d0}",
            "Ann-Marie",
            "Ann Marie",
        ];
        let mut taken = HashSet::new();
        for name in names {
            let free = Slug::candidates(name).find(|slug| taken.insert(slug.clone()));
            assert!(free.is_some(), "{name}");
        }
        let first = |name: &str| Slug::candidates(name).next().unwrap().to_string();
        assert_eq!(first("Zoë"), "zoe");
        assert_eq!(first("Hagrid's Hut"), "hagrids-hut");
        assert_eq!(first("李白 v2"), "li-bai-v2");
        assert!(Slug::candidates(&"長い".repeat(40)).eq(Slug::candidates(&"長い".repeat(40))));
    }

    #[test]
    fn hidden_characters_exclude_those_that_scripts_and_emoji_need() {
        for hidden in [
            "a\u{202e}b",
            "a\u{200b}",
            "\u{2066}a",
            "\u{3164}a",
            "\u{e0041}a",
        ] {
            assert!(hidden.chars().any(is_hidden), "{hidden:?}");
        }
        for name in ["Zoë", "שרה", "می‌خواهم", "👩‍🚀", "❤️", "葛\u{e0100}城", "ක්‍ෂ"]
        {
            assert!(
                !name.chars().any(is_hidden) && has_visible_char(name),
                "{name:?}"
            );
        }
        for nothing in ["", " \t", "\u{200d}\u{fe0f}", "\u{3164}", "\u{2800}"] {
            assert!(!has_visible_char(nothing), "{nothing:?}");
        }
    }

    #[test]
    fn a_slug_has_no_path_separators_or_upper_case() {
        for bad in [
            "",
            "a/b",
            "..",
            "Ross",
            "a--b",
            "-a",
            "a-",
            "a b",
            &"x".repeat(65),
        ] {
            assert!(Slug::new(bad).is_err(), "{bad}");
        }
    }
}
