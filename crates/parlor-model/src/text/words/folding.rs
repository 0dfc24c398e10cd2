//! Removes the differences between spellings that people don't mean: accents, vowel points and variants of a letter.

use super::tokens::is_apostrophe;
use std::borrow::Cow;
use unicode_normalization::UnicodeNormalization;

/// The plain spelling of a text. It keeps its case and its punctuation.
pub fn plain_spelling(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }

    // Apostrophes come first, because one of them decomposes into a space and an accent.
    let letters = text
        .chars()
        .map(|c| if is_apostrophe(c) { '\'' } else { c })
        .nfkd()
        .filter(|c| !is_optional_mark(*c))
        .nfc();
    let mut plain = String::with_capacity(text.len());
    for c in letters {
        match c {
            'ß' => plain.push_str("ss"),
            _ => plain.push(plain_letter(c)),
        }
    }
    Cow::Owned(plain)
}

/// The letter that people type for `c` if their keyboard lacks it.
pub fn plain_letter(c: char) -> char {
    match c {
        'ı' => 'i',
        'ø' => 'o',
        'Ø' => 'O',
        'ł' => 'l',
        'Ł' => 'L',
        'đ' | 'ð' => 'd',
        'Đ' | 'Ð' => 'D',
        'ə' => 'e',
        'Ə' => 'E',
        'ς' => 'σ',
        'ى' | 'ی' => 'ي',
        'ک' => 'ك',
        'ة' | 'ہ' | 'ھ' | 'ە' => 'ه',
        'ँ' => 'ं',
        c => c,
    }
}

/// Marks that are often omitted: accents, Arabic and Hebrew vowels, and the dot of a borrowed consonant in Indian scripts.
pub fn is_optional_mark(c: char) -> bool {
    is_invisible(c)
        || matches!(c,
            '\u{300}'..='\u{36f}' | '\u{591}'..='\u{5c7}' | '\u{640}' | '\u{64b}'..='\u{65f}' | '\u{670}'
            | '\u{93c}' | '\u{9bc}' | '\u{a3c}' | '\u{abc}' | '\u{fe00}'..='\u{fe0f}')
}

/// True for a character without width, such as a zero-width space or a soft hyphen.
pub fn is_invisible(c: char) -> bool {
    matches!(
        c,
        '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' | '\u{ad}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plain_spelling_keeps_case_and_punctuation() {
        assert_eq!(
            plain_spelling("Łódź, Größe: it´s o\u{ad}k？ が"),
            "Lodz, Grosse: it's ok? が"
        );
    }
}
