//! A text normalised for phrase matching: its letters, ignoring what people omit or add when they type in distress.
//!
//! Case, accents, apostrophes, doubled letters, digits used as letters and Unicode encoding make no difference. Word
//! and sentence boundaries are stored alongside the letters.

use parlor_model::text::words::folding::{is_invisible, is_optional_mark, plain_letter};
use parlor_model::text::words::{TextTokenKind, is_apostrophe};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// Only this many bytes at the end of a text are examined.
const BYTES_MAX: usize = 20_000;
/// The accents that are distinguished: the first of Unicode's combining marks, one bit each.
const ACCENTS: std::ops::RangeInclusive<char> = '\u{300}'..='\u{33f}';
/// Stands for any letter: `k*ll`.
pub(super) const ANY: char = '*';

/// A letter, and the accents on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Letter {
    pub(super) base: char,
    accents: u64,
    /// How many times in a row it occurs.
    run: u8,
}

impl Letter {
    /// True if this could be the letter `base`, ignoring accents.
    pub(super) fn is(self, base: char) -> bool {
        self.base == base || self.base == ANY
    }

    /// True if it is doubled just as `meant` is. A letter that occurs three times is taken to be drawn out ("sooo"),
    /// and the last letter of a word may be drawn out too.
    pub(super) fn is_doubled_like(self, meant: Self, is_last: bool) -> bool {
        self.base == ANY
            || self.run == meant.run
            || self.run > 2
            || (is_last && self.run > meant.run)
    }

    /// True if `self` could have been typed for `meant`: an accent may be missing, but not different.
    pub(super) fn may_be(self, meant: Self) -> bool {
        self.base == ANY
            || (self.base == meant.base
                && (meant.accents == 0 || self.accents & !meant.accents == 0))
    }
}

/// The separator between two letters, weakest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Gap {
    /// Nothing.
    None,
    /// A word ends.
    Word,
    /// A comma, a dash or a line break.
    Pause,
    /// A sentence ends.
    Sentence,
}

/// A normalised text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Letters {
    pub(super) letters: Vec<Letter>,
    /// The gap before each letter, plus one after the last.
    gaps: Vec<Gap>,
}

impl Letters {
    pub(super) fn of(text: &str) -> Self {
        let mut from = text.len().saturating_sub(BYTES_MAX);
        while !text.is_char_boundary(from) {
            from += 1;
        }
        let mut reader = LetterReader::default();
        for c in text[from..].chars() {
            reader.read(c);
        }
        reader.gaps.push(Gap::Sentence);
        Self {
            letters: reader.letters,
            gaps: reader.gaps,
        }
    }

    pub(super) fn len(&self) -> usize {
        self.letters.len()
    }

    /// True if some letters are masked: `k*ll`.
    pub(super) fn has_masked_letters(&self) -> bool {
        self.letters.iter().any(|letter| letter.base == ANY)
    }

    /// The gap before the letter at `at`, or after the last letter.
    pub(super) fn gap(&self, at: usize) -> Gap {
        self.gaps.get(at).copied().unwrap_or(Gap::Sentence)
    }

    /// The end of the word that contains `at`.
    pub(super) fn word_end(&self, at: usize) -> usize {
        let mut ends = at + 1..self.len();
        ends.find(|end| self.gap(*end) > Gap::None)
            .unwrap_or(self.len())
    }
}

#[derive(Default)]
struct LetterReader {
    letters: Vec<Letter>,
    gaps: Vec<Gap>,
    /// The strongest gap since the last letter.
    gap: Option<Gap>,
    /// Full stops since the last letter: one ends a sentence, several are a pause.
    stops: usize,
    /// Asterisks directly after the last letter.
    asterisks: usize,
}

impl LetterReader {
    fn read(&mut self, c: char) {
        match c {
            c if is_apostrophe(c) || is_invisible(c) => {}
            '*' if self.gap.is_none() && !self.letters.is_empty() => self.asterisks += 1,
            '.' => self.stops += 1,
            // People who are upset break a sentence into several lines.
            '\n' => self.widen_gap(Gap::Pause),
            c if c.is_whitespace() || c == '/' => self.widen_gap(Gap::Word),
            c if c.is_ascii_alphanumeric() => self.read_letter(c.to_ascii_lowercase()),
            c if c.is_alphanumeric() || is_combining_mark(c) || matches!(c, '@' | '$') => {
                for part in std::iter::once(c).nfkd() {
                    for lower in part.to_lowercase() {
                        self.read_letter(lower);
                    }
                }
            }
            sign => self.widen_gap(match TextTokenKind::of_sign(sign) {
                TextTokenKind::Joiner => Gap::Word,
                kind if kind.ends_sentence() => Gap::Sentence,
                _ => Gap::Pause,
            }),
        }
    }

    fn widen_gap(&mut self, gap: Gap) {
        self.gap = self.gap.max(Some(gap));
    }

    /// Returns and resets the gap before the next letter.
    fn take_gap(&mut self) -> Gap {
        let stop = match std::mem::take(&mut self.stops) {
            0 => Gap::None,
            1 => Gap::Sentence,
            _ => Gap::Pause,
        };
        let gap = self.gap.take().unwrap_or(Gap::None).max(stop);
        let asterisks = std::mem::take(&mut self.asterisks);
        if self.letters.is_empty() {
            return Gap::Sentence;
        }

        // Asterisks inside a word stand for masked letters.
        if asterisks > 0 && gap == Gap::None {
            let any = Letter {
                base: ANY,
                accents: 0,
                run: 1,
            };
            self.letters.extend(std::iter::repeat_n(any, asterisks));
            self.gaps.extend(std::iter::repeat_n(Gap::None, asterisks));
        }
        gap
    }

    fn read_letter(&mut self, c: char) {
        if ACCENTS.contains(&c) {
            if let Some(last) = self.letters.last_mut() {
                last.accents |= 1 << (u32::from(c) - u32::from(*ACCENTS.start()));
            }
            return;
        }
        if is_optional_mark(c) {
            return;
        }

        let gap = self.take_gap();
        let is_inside_word =
            gap == Gap::None && self.letters.last().is_some_and(|l| !l.base.is_numeric());
        match c {
            'æ' => {
                self.push('a', gap);
                self.push('e', Gap::None);
            }
            'œ' => {
                self.push('o', gap);
                self.push('e', Gap::None);
            }
            _ => self.push(plain(c, is_inside_word), gap),
        }
    }

    /// Adds a letter. One that directly repeats the previous letter only lengthens that letter's run.
    fn push(&mut self, base: char, gap: Gap) {
        match self.letters.last_mut() {
            Some(last) if last.base == base && gap == Gap::None => {
                last.run = last.run.saturating_add(1)
            }
            _ => {
                self.letters.push(Letter {
                    base,
                    accents: 0,
                    run: 1,
                });
                self.gaps.push(gap);
            }
        }
    }
}

/// The letter that `c` is normalised to; inside a word, digits count as letters too.
fn plain(c: char, is_inside_word: bool) -> char {
    match c {
        'ß' => 's',
        '$' => 's',
        '@' => 'a',
        '0' if is_inside_word => 'o',
        '1' if is_inside_word => 'i',
        '3' if is_inside_word => 'e',
        '4' if is_inside_word => 'a',
        '5' if is_inside_word => 's',
        // Katakana becomes hiragana.
        'ァ'..='ヶ' => char::from_u32(u32::from(c) - 0x60).unwrap_or(c),
        c => plain_letter(c),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> String {
        let letters = Letters::of(text);
        let mut shown = String::new();
        for (at, letter) in letters.letters.iter().enumerate() {
            shown.push_str(match letters.gap(at) {
                Gap::None => "",
                Gap::Word => " ",
                Gap::Pause => ", ",
                Gap::Sentence => ". ",
            });
            shown.push(letter.base);
        }
        shown
    }

    #[test]
    fn normalisation_ignores_case_accents_and_typing_variations() {
        for (text, expected) in [
            ("I DON’T  know...", ". i dont know"),
            ("so tired... really. Bye", ". so tired, realy. bye"),
            ("k1ll, su*cide & 988", ". kil, su*cide, 98"),
            ("*smiles* and **bold**", ". smiles and, bold"),
            ("Größe, łódź, İzmir", ". grose, lodz, izmir"),
            ("シニタイ", ". しにたい"),
        ] {
            assert_eq!(shown(text), expected, "{text}");
        }
    }

    #[test]
    fn a_typed_letter_matches_without_its_accent_but_not_with_another_accent() {
        let may_be = |typed: &str, meant: &str| {
            let typed = Letters::of(typed);
            let meant = Letters::of(meant);
            typed.letters[0].may_be(meant.letters[0])
        };
        assert!(may_be("u", "ự") && may_be("ự", "ự") && may_be("ư", "ự") && may_be("ü", "u"));
        assert!(!may_be("ừ", "ự") && !may_be("o", "ự"));
    }
}
