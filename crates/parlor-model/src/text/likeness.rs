//! Whether one name can pass for another, on a page or in a prompt.
//!
//! Names are alike if they differ only in case, spaces, punctuation, invisible characters, compatibility forms or
//! letters that look the same (the skeleton of UTS 39), or only in the part that a prompt cuts off. Accents count.

use crate::text::name::{Name, is_hidden, is_joiner};
use std::sync::LazyLock;
use unicode_normalization::UnicodeNormalization;
use unicode_properties::{GeneralCategory, GeneralCategoryGroup, UnicodeGeneralCategory};
use unicode_security::{MixedScript, skeleton};

/// The longest name in a prompt, in characters.
pub const LABEL_CHARS_MAX: usize = 60;
/// The colon and the characters that look like it.
pub const COLONS: [char; 13] = [
    ':', '：', '﹕', '︓', '︰', '∶', '꞉', 'ː', '˸', '⁚', '։', '׃', 'ꓽ',
];

/// A name as it appears before a line in a prompt: a single line without colons, of at most [`LABEL_CHARS_MAX`]
/// characters.
pub fn label(name: &str) -> String {
    let is_gap =
        |c: char| c.is_whitespace() || c.is_control() || is_hidden(c) || COLONS.contains(&c);
    let words: Vec<_> = name.split(is_gap).filter(|word| !word.is_empty()).collect();
    words.join(" ").chars().take(LABEL_CHARS_MAX).collect()
}

/// True if one of two names can pass for the other.
pub fn look_alike(one: &str, other: &str) -> bool {
    NameLook::of(one).is_like(&NameLook::of(other))
}

/// True for a name in one script, with nothing in it that a prompt would drop.
pub fn is_undisguised(name: &str) -> bool {
    label(name) == name && name.is_single_script()
}

/// False for a character that is ignored when names are compared.
pub fn counts_in_name(c: char) -> bool {
    if c.is_ascii() {
        return c.is_ascii_alphanumeric();
    }
    let is_invisible =
        is_hidden(c) || is_joiner(c) || c.general_category() == GeneralCategory::Format;
    let is_sign = matches!(
        c.general_category_group(),
        GeneralCategoryGroup::Punctuation | GeneralCategoryGroup::Separator
    );
    !(is_invisible || is_sign || c.is_control() || COLONS.contains(&c))
}

/// A name reduced to what a reader sees, precomputed so that it can be compared with many others.
#[derive(Debug, Clone)]
pub struct NameLook {
    /// The readings of the whole name and, if that differs, of its [`label`].
    readings: Vec<NameReading>,
}

impl NameLook {
    pub fn of(name: &str) -> Self {
        let mut readings = vec![NameReading::of(name)];
        if name.chars().nth(LABEL_CHARS_MAX).is_some() {
            readings.push(NameReading::of(&label(name)));
        }
        Self { readings }
    }

    /// True if one of the two can pass for the other.
    pub fn is_like(&self, other: &Self) -> bool {
        self.compare(other, |mine, _| Some(mine))
    }

    /// True if this text begins with what can pass for `part`.
    pub fn begins_like(&self, part: &Self) -> bool {
        self.compare(part, |mine, length| mine.get(..length))
    }

    /// True if this text ends with what can pass for `part`.
    pub fn ends_like(&self, part: &Self) -> bool {
        self.compare(part, |mine, length| {
            mine.get(mine.len().checked_sub(length)?..)
        })
    }

    /// True if a reading of this name matches one of `other`. `pick` selects the letters of this name to compare, given
    /// the number of letters in the other.
    fn compare(&self, other: &Self, pick: fn(&[char], usize) -> Option<&[char]>) -> bool {
        let is_same = |mine: &[char], theirs: &[char]| {
            pick(mine, theirs.len()).is_some_and(|mine| {
                mine.len() == theirs.len() && mine.iter().zip(theirs).all(is_same_letter)
            })
        };
        self.readings.iter().any(|mine| {
            other.readings.iter().any(|theirs| {
                is_same(&mine.shapes, &theirs.shapes)
                    || is_same(&mine.lower_case, &theirs.lower_case)
            })
        })
    }
}

/// A text's letters, normalised in two ways because case and shape don't agree: Cyrillic `В` looks like `B`, but `в`
/// does not look like `b`.
#[derive(Debug, Clone)]
struct NameReading {
    /// Normalised by shape first, then converted to lower case.
    shapes: Vec<char>,
    /// Converted to lower case first, then normalised by shape.
    lower_case: Vec<char>,
}

/// Cached because Unicode table lookups are slow, and names are compared for every line that addresses somebody.
static ASCII_READINGS: LazyLock<[NameReading; 128]> = LazyLock::new(|| {
    std::array::from_fn(|code| {
        NameReading::from_unicode_tables(&char::from(code as u8).to_string())
    })
});

impl NameReading {
    fn of(text: &str) -> Self {
        if !text.is_ascii() {
            return Self::from_unicode_tables(text);
        }

        let mut reading = Self {
            shapes: Vec::with_capacity(text.len()),
            lower_case: Vec::with_capacity(text.len()),
        };
        for byte in text.bytes() {
            let letter = &ASCII_READINGS[usize::from(byte)];
            reading.shapes.extend_from_slice(&letter.shapes);
            reading.lower_case.extend_from_slice(&letter.lower_case);
        }
        reading
    }

    fn from_unicode_tables(text: &str) -> Self {
        let mut reading = Self {
            shapes: Vec::new(),
            lower_case: Vec::new(),
        };
        // A `|` is no letter, but can pass for one, so it counts among the shapes.
        for c in text
            .chars()
            .filter(|c| *c == '|' || counts_in_name(*c))
            .nfkd()
        {
            if counts_in_name(c) {
                // Going through upper case turns `ß` into `ss` and `ς` into `σ`.
                let lower_case = c.to_uppercase().flat_map(char::to_lowercase);
                reading
                    .lower_case
                    .extend(skeleton(&String::from_iter(lower_case)));
            } else if c != '|' {
                continue;
            }

            for shape in skeleton(c.encode_utf8(&mut [0; 4])) {
                // A skeleton turns `I` into `l`. The capitals are kept apart here for `is_same_letter`.
                match shape {
                    'l' if c.is_uppercase() => reading.shapes.push('I'),
                    'L' => reading.shapes.push('L'),
                    _ => {
                        let lower_case = String::from_iter(shape.to_lowercase());
                        reading.shapes.extend(skeleton(&lower_case));
                    }
                }
            }
        }
        reading
    }
}

/// `I` matches `i` by case and `l` by shape, but `i` must not match `l`: Ian is not Lan.
fn is_same_letter((one, other): (&char, &char)) -> bool {
    let pair = (*one.min(other), *one.max(other));
    one == other || matches!(pair, ('I', 'i' | 'l') | ('L', 'l'))
}

/// The names in a talk. A newcomer's name must not look like any of them.
#[derive(Debug)]
pub struct NamesInTalk {
    looks: Vec<NameLook>,
    /// The last number that was tried. It only grows, so that numbering many namesakes stays cheap.
    last_number: u32,
}

impl NamesInTalk {
    pub fn of<'a>(names: impl IntoIterator<Item = &'a str>) -> Self {
        Self {
            looks: names.into_iter().map(NameLook::of).collect(),
            last_number: 1,
        }
    }

    /// Reserves the wanted name or, if it looks like one that is taken, that name with a number.
    pub fn reserve_name(&mut self, wanted: &str) -> Name {
        let mut name = wanted.to_owned();
        loop {
            let look = NameLook::of(&name);
            if !self.looks.iter().any(|taken| taken.is_like(&look)) {
                self.looks.push(look);
                return name.into();
            }
            self.last_number += 1;
            name = numbered(wanted, self.last_number);
        }
    }
}

/// Appends a number, shortening a long name so that a prompt doesn't cut the number off.
fn numbered(name: &str, number: u32) -> String {
    let suffix = format!(" {number}");
    let chars_left = LABEL_CHARS_MAX - suffix.len();
    let stem: String = label(name).chars().take(chars_left).collect();
    format!("{}{suffix}", stem.trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lookalike_names_are_detected_despite_disguises() {
        let padded = format!("Bob Miller{}x", ".".repeat(60));
        let stretched = format!("Bob{} Miller", "\u{200d}".repeat(70));
        for disguised in [
            "Bob  Miller",
            "bob MILLER",
            "Bob Miller:",
            "Bob꞉Miller",
            "*Bob Miller*",
            "Bob\u{a0}Miller",
            "Bob Mil\u{200d}ler\u{fe0f}",
            "Вob Miller",
            "ВОВ MILLER",
            "Bοb Miller",
            "Ｂｏｂ 𝐌iller",
            "B0b MiIIer",
            "Bob Mi||er",
            "Bob Miller|",
            "bob rniller",
            &padded,
            &stretched,
        ] {
            assert!(look_alike("Bob Miller", disguised), "{disguised}");
        }
        for (one, other) in [
            ("Ines Okafor", "lnes okafor"),
            ("Вера", "вера"),
            ("Zoé", "Zoe\u{301}"),
            ("Strauß", "STRAUSS"),
            ("Νίκος", "ΝΊΚΟΣ"),
        ] {
            assert!(look_alike(one, other), "{other}");
        }
    }

    #[test]
    fn ordinary_names_in_any_script_stay_as_they_are() {
        let mut taken = NamesInTalk::of([]);
        let names = "Ann,Anna,Bob,Bob Miller,Bob 2,Ian,Lan,Ali,José,Jose,O'Neil,李明,李朋,山田\u{3000}太郎,はな,ばな,\
                     Вера,Vera,Иван,محمد,محمود,רות,רותי,राम,रमा,민수,민서,สมชาย,🦊,🐻";
        for name in names.split(',') {
            assert_eq!(taken.reserve_name(name), name);
        }
    }

    #[test]
    fn the_number_added_to_a_long_name_is_not_truncated() {
        let long = "x".repeat(LABEL_CHARS_MAX);
        let mut taken = NamesInTalk::of([format!("{long}a").as_str()]);
        let name = taken.reserve_name(&format!("{long}b"));
        assert!(label(&name).ends_with("x 2"), "{name}");
    }
}
