//! The words of a text.
//!
//! Whatever matches phrases against a line reads its [`tokens()`], and ignores what [`plain_spelling`] ignores.
//!
//! This file makes search terms, the same way for every store. The stores keep those terms in their indexes, so their rules
//! are part of the data format, and can't follow a change to the matchers.
//!
//! Words are split by the Unicode rules (UAX #29), lower-cased and stripped of accents: `Grüße` is found by
//! `grusse`. Scripts without spaces between words (Chinese, Japanese, Thai, ..) and Korean, whose words end in
//! grammatical suffixes, are split into characters and adjacent pairs: 天气很好 is found by 天气. Vowel signs, as in
//! Hindi, are kept because they are part of the word.

mod common;
pub mod folding;
mod function_words;
mod marks;
mod snippet;
mod tokens;

pub use self::common::common_words;
pub use self::common::{Commonness, is_common, is_filler};
pub use self::folding::plain_spelling;
pub use self::function_words::{is_foreign, remove_function_words};
pub use self::marks::{bond_mark, marks_of, witness_mark, world_mark};
pub use self::snippet::{Snippet, snippet};
pub use self::tokens::{
    QUESTION_MARKS, TextToken, TextTokenKind, TextTokens, ends_sentence, ends_sentence_or_row,
    is_apostrophe, tokens,
};
use std::collections::HashSet;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;
use unicode_segmentation::UnicodeSegmentation;

/// Maximum length of a word, in characters; longer words are truncated.
pub const WORD_CHARS_MAX: usize = 32;
/// Maximum number of words taken from a text.
pub const WORDS_MAX: usize = 512;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Word {
    /// Folded: letters and digits only, never empty.
    pub text: String,
    /// Where it begins in the text, in bytes.
    pub start: usize,
    /// Where it ends.
    pub end: usize,
}

/// The words of a text in order, at most [`WORDS_MAX`]. In scripts without spaces: each character, and each adjacent
/// pair.
pub fn words(text: &str) -> Vec<Word> {
    let cutter = WordCutter {
        emits_single_chars: true,
        ..WordCutter::default()
    };
    cutter.cut(text)
}

/// The distinct search terms of a query, in order. In scripts without spaces: adjacent pairs, or a single character
/// if it stands alone.
pub fn query_terms(text: &str) -> Vec<String> {
    let mut seen = HashSet::new();
    WordCutter::default()
        .cut(text)
        .into_iter()
        .map(|word| word.text)
        .filter(|word| seen.insert(word.clone()))
        .collect()
}

#[derive(Default)]
struct WordCutter {
    words: Vec<Word>,
    /// Adjacent characters of a script without spaces, not yet split.
    dense: Vec<Word>,
    /// Whether each of those characters is also a word by itself.
    emits_single_chars: bool,
}

impl WordCutter {
    /// Splits `text` into at most [`WORDS_MAX`] words. Adjacent characters of a *dense* script, one that is indexed by
    /// characters and pairs, are collected until something else follows.
    fn cut(mut self, text: &str) -> Vec<Word> {
        for (start, segment) in text.unicode_word_indices() {
            if self.words.len() >= WORDS_MAX {
                break;
            }
            if self.dense.last().is_some_and(|last| last.end != start) {
                self.flush();
            }
            if segment.starts_with(is_dense) {
                for (at, unit) in segment.grapheme_indices(true) {
                    self.push_dense(start + at, unit);
                }
            } else {
                self.flush();
                self.push(start, segment);
            }
        }

        self.flush();
        self.words.truncate(WORDS_MAX);
        self.words
    }

    fn push(&mut self, start: usize, segment: &str) {
        let without_possessive = segment
            .strip_suffix("'s")
            .or_else(|| segment.strip_suffix("’s"))
            .unwrap_or(segment);
        let text = fold(without_possessive);
        if !text.is_empty() {
            let end = start + without_possessive.len();
            self.words.push(Word { text, start, end });
        }
    }

    fn push_dense(&mut self, start: usize, unit: &str) {
        let text = fold(unit);
        if !text.is_empty() {
            let end = start + unit.len();
            self.dense.push(Word { text, start, end });
        }
        if self.dense.len() >= WORDS_MAX {
            self.flush();
        }
    }

    /// Turns the pending characters of a script without spaces into words.
    fn flush(&mut self) {
        let is_alone = self.dense.len() == 1;
        for (index, unit) in self.dense.iter().enumerate() {
            if self.emits_single_chars || is_alone {
                self.words.push(unit.clone());
            }
            if let Some(next) = self.dense.get(index + 1) {
                self.words.push(Word {
                    text: format!("{}{}", unit.text, next.text),
                    start: unit.start,
                    end: next.end,
                });
            }
        }
        self.dense.clear();
    }
}

/// Scripts whose words are not separated by spaces, and Hangul.
pub fn is_dense(c: char) -> bool {
    matches!(u32::from(c),
        0x0E00..=0x0EFF // Thai, Lao
        | 0x1000..=0x109F // Myanmar
        | 0x1780..=0x17FF // Khmer
        | 0x3040..=0x30FF | 0x31F0..=0x31FF | 0xFF66..=0xFF9F // kana
        | 0x3400..=0x4DBF | 0x4E00..=0x9FFF | 0xF900..=0xFAFF | 0x2_0000..=0x3_FFFF // Han
        | 0xAC00..=0xD7AF) // Hangul
}

/// Lower case, without accents and punctuation.
fn fold(word: &str) -> String {
    if word.is_ascii() {
        return word
            .bytes()
            .filter(u8::is_ascii_alphanumeric)
            .take(WORD_CHARS_MAX)
            .map(|byte| char::from(byte.to_ascii_lowercase()))
            .collect();
    }

    let mut folded = String::with_capacity(word.len());
    let plain = word.nfkd().filter(|c| !is_accent(*c));
    for c in plain.flat_map(char::to_lowercase) {
        match c {
            'ß' => folded.push_str("ss"),
            'ı' => folded.push('i'),
            c if c.is_alphanumeric() || (is_combining_mark(c) && !is_accent(c)) => folded.push(c),
            _ => {}
        }
    }
    folded.nfc().take(WORD_CHARS_MAX).collect()
}

/// Marks that people leave out when they search: accents of Latin, Greek and Cyrillic letters,
/// vowel points of Hebrew and Arabic.
fn is_accent(c: char) -> bool {
    matches!(u32::from(c), 0x0300..=0x036F | 0x0591..=0x05C7 | 0x064B..=0x065F | 0x0670)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Name;

    fn texts(text: &str) -> Vec<String> {
        words(text).into_iter().map(|word| word.text).collect()
    }

    #[test]
    fn words_are_folded() {
        assert_eq!(
            texts("Rachel's SANDWICH, isn't it?"),
            ["rachel", "sandwich", "isnt", "it"]
        );
        assert_eq!(
            texts("Schöne Grüße, Straße!"),
            ["schone", "grusse", "strasse"]
        );
        assert_eq!(texts("３.１４ ＡＢＣ"), ["314", "abc"]);
        assert_eq!(texts("… ?! 🎉"), [""; 0]);
    }

    #[test]
    fn vowel_signs_are_kept() {
        assert_eq!(texts("मुझे हिन्दी पसंद है"), ["मुझे", "हिन्दी", "पसंद", "है"]);
    }

    #[test]
    fn scripts_without_spaces_are_split_into_pairs() {
        assert_eq!(texts("天气好"), ["天", "天气", "气", "气好", "好"]);
        assert_eq!(query_terms("天气好"), ["天气", "气好"]);
        assert_eq!(query_terms("好"), ["好"]);
        assert_eq!(query_terms("我爱 Rust 和 猫"), ["我爱", "rust", "和", "猫"]);
        for (text, question) in [
            ("今日は天気がいいです", "天気"),
            ("오늘 날씨가 좋네요", "날씨"),
            ("วันนี้อากาศดี", "อากาศ"),
        ] {
            let known = texts(text);
            let asked = query_terms(question);
            assert!(
                !asked.is_empty() && asked.iter().all(|word| known.contains(word)),
                "{question}: {asked:?} in {known:?}"
            );
        }
    }

    #[test]
    fn a_query_has_each_word_once() {
        assert_eq!(query_terms("no, No, NO way"), ["no", "way"]);
    }

    #[test]
    fn marks_are_distinct_and_are_not_words() {
        let marks = [
            world_mark("friends"),
            witness_mark("friends", "Ross"),
            bond_mark("friends", "Ross", "Rachel"),
            bond_mark("friends", "Rachel", "Ross"),
            witness_mark("friends", "Rachel"),
            witness_mark("friendsR", "oss"),
        ];
        assert_eq!(marks.iter().collect::<HashSet<_>>().len(), marks.len());
        assert!(marks.iter().all(|mark| mark.starts_with('_')));
    }

    #[test]
    fn a_line_is_marked_for_those_who_know_of_it_and_no_others() {
        let names = |names: &[&str]| names.iter().copied().map(Name::from).collect::<Vec<_>>();
        let audience = names(&["Ross", "Rachel", "Chandler"]);
        let marks = marks_of("friends", "Ross", &names(&["Rachel"]), &audience);
        let has = |one, other| marks.contains(&bond_mark("friends", one, other));
        assert!(has("Rachel", "Ross") && has("Ross", "Rachel") && has("Chandler", "Ross"));
        assert!(!has("Joey", "Ross") && !has("Chandler", "Rachel") && !has("Ross", "Ross"));
        assert_eq!(marks.len(), 1 + 3 + 2 + 1);
    }

    #[test]
    fn a_snippet_marks_what_was_found() {
        let wanted = query_terms("sandwich");
        let short = snippet("My sandwich!", &wanted, 80);
        assert_eq!(
            (short.text.as_str(), short.marks),
            ("My sandwich!", vec![(3, 11)])
        );

        let long = format!(
            "{}my\n🥪 sandwich{}",
            "before ".repeat(30),
            " after".repeat(30)
        );
        let piece = snippet(&long, &wanted, 60);
        assert!(
            piece.text.starts_with('…') && piece.text.ends_with('…'),
            "{}",
            piece.text
        );
        let units: Vec<u16> = piece.text.encode_utf16().collect();
        let (from, to) = piece.marks[0];
        assert_eq!(String::from_utf16(&units[from..to]).unwrap(), "sandwich");

        let chinese = snippet("今天天气很好", &query_terms("天气很"), 80);
        assert_eq!(chinese.marks, [(2, 5)]);
    }

    proptest::proptest! {
        #[test]
        fn any_text_is_cut_within_its_bounds(text in "\\PC{0,200}") {
            for word in words(&text) {
                proptest::prop_assert!(text.is_char_boundary(word.start) && text.is_char_boundary(word.end));
                proptest::prop_assert!(!word.text.is_empty() && !word.text.contains(['_', ' ', '\'', '"', '\\']));
                proptest::prop_assert!(word.text.chars().count() <= WORD_CHARS_MAX);
            }
        }

        #[test]
        fn a_text_is_found_by_its_own_query_terms(text in "[a-zA-ZäöüÄÖÜß天气很好ขอबोल '.,!]{0,60}") {
            let known = texts(&text);
            for word in query_terms(&text) {
                proptest::prop_assert!(known.contains(&word), "{} in {:?}", word, known);
            }
        }

        #[test]
        fn the_marks_of_a_snippet_are_within_its_bounds(text in "\\PC{0,300}", chars_max in 0usize..100) {
            let wanted: Vec<_> = query_terms(&text).into_iter().step_by(3).collect();
            let piece = snippet(&text, &wanted, chars_max);
            let length = piece.text.encode_utf16().count();
            let mut at = 0;
            for (from, to) in piece.marks {
                proptest::prop_assert!(at <= from && from < to && to <= length);
                at = to;
            }
        }
    }
}
