//! Splits a text into words, and normalizes variant spellings.

use std::borrow::Cow;
use unicode_normalization::UnicodeNormalization;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum LineToken<'a> {
    Word(&'a str),
    /// A run of words without separators, as in Chinese and Japanese.
    Dense(&'a str),
    /// The end of a clause.
    Pause,
    /// The end of a sentence.
    Stop,
    /// The end of a question.
    QuestionMark,
}

/// Splits a folded text into tokens. An apostrophe or hyphen inside a word separates like a space.
pub(super) fn cut(text: &str, mut found: impl FnMut(LineToken<'_>)) {
    let mut rest = text;
    let mut before = ' ';
    while let Some(first) = rest.chars().next() {
        let length: usize = if is_letter(first) {
            let dense = is_dense(first);
            let is_other = |c: char| !is_letter(c) || dense != (!c.is_ascii() && is_dense(c));
            rest.find(is_other).unwrap_or(rest.len())
        } else {
            first.len_utf8()
        };

        let (piece, after) = rest.split_at(length);
        match first {
            _ if is_dense(first) => found(LineToken::Dense(piece)),
            _ if is_letter(first) => found(LineToken::Word(piece)),
            '.' | '!' | '。' | '।' | '۔' | '\n' => found(LineToken::Stop),
            '?' | '؟' => found(LineToken::QuestionMark),
            '\'' | '’' | '‘' | 'ʼ' | '`' | '-' | '_'
                if is_letter(before) && after.starts_with(is_letter) => {}
            _ if first.is_whitespace() => {}
            _ => found(LineToken::Pause),
        }
        before = piece.chars().next_back().unwrap_or(first);
        rest = after;
    }
}

#[inline]
fn is_letter(c: char) -> bool {
    // The sign that joins Hindi letters counts as a letter.
    c.is_alphanumeric() || c == '\u{94d}'
}

/// Han and kana.
fn is_dense(c: char) -> bool {
    matches!(u32::from(c), 0x3005..=0x3007 | 0x3040..=0x30FF | 0x3400..=0x4DBF | 0x4E00..=0x9FFF)
}

/// Normalizes away what people omit when typing: accents, vowel points, variants of a letter.
pub(super) fn fold(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let mut folded = String::with_capacity(text.len());
    for c in text.nfkd().filter(|c| !is_left_out(*c)).nfc() {
        match c {
            'ß' => folded.push_str("ss"),
            'ł' => folded.push('l'),
            'Ł' => folded.push('L'),
            'ı' => folded.push('i'),
            'ø' => folded.push('o'),
            'ة' => folded.push('ه'),
            'ى' => folded.push('ي'),
            'ँ' => folded.push('ं'),
            _ => folded.push(c),
        }
    }
    Cow::Owned(folded)
}

/// Accents, Arabic vowel points, dots under Hindi letters, and invisible characters.
fn is_left_out(c: char) -> bool {
    matches!(u32::from(c),
        0x0300..=0x036F | 0x0640 | 0x064B..=0x065F | 0x0670 | 0x093C | 0x200B..=0x200F | 0xFE0F)
}
