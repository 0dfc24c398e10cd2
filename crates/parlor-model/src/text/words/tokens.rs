//! Splits a line into words and punctuation, for everything that matches phrases against it.

use unicode_normalization::char::is_combining_mark;

pub const QUESTION_MARKS: [char; 3] = ['?', '？', '؟'];

/// Whether `c` ends a sentence in one of the most widely used scripts.
pub fn ends_sentence(c: char) -> bool {
    let is_stop = matches!(
        c,
        '.' | '!' | '…' | '。' | '！' | '．' | '｡' | '।' | '॥' | '۔' | '።' | '։' | '‽'
    );
    is_stop || QUESTION_MARKS.contains(&c)
}

pub fn ends_sentence_or_row(c: char) -> bool {
    c == '\n' || ends_sentence(c)
}

/// What a piece of a text is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextTokenKind {
    /// Letters and digits, with apostrophes inside.
    Word,
    /// A run of words without separators, as in Chinese and Japanese.
    Dense,
    /// A hyphen or an underscore between two words.
    Joiner,
    /// The end of a clause.
    Pause,
    /// The end of a sentence, or a line break.
    Stop,
    /// The end of a question.
    QuestionMark,
    /// Any other character, such as a quotation mark, a dash or an emoji.
    Symbol,
}

impl TextTokenKind {
    /// What a character is that is neither a letter nor a space.
    pub fn of_sign(sign: char) -> Self {
        match sign {
            ',' | ';' | ':' | '…' | '，' | '、' | '；' | '：' | '،' => Self::Pause,
            _ if QUESTION_MARKS.contains(&sign) => Self::QuestionMark,
            _ if ends_sentence_or_row(sign) => Self::Stop,
            '-' | '_' | '‐' | '‑' => Self::Joiner,
            _ => Self::Symbol,
        }
    }

    pub fn is_word(self) -> bool {
        matches!(self, Self::Word | Self::Dense)
    }

    pub fn ends_sentence(self) -> bool {
        matches!(self, Self::Stop | Self::QuestionMark)
    }

    pub fn ends_clause(self) -> bool {
        self == Self::Pause || self.ends_sentence()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TextToken<'a> {
    pub kind: TextTokenKind,
    /// As it is written.
    pub text: &'a str,
    /// Where it begins in the line, in bytes.
    pub start: usize,
}

impl<'a> TextToken<'a> {
    pub fn end(&self) -> usize {
        self.start + self.text.len()
    }

    /// The parts of a word between its apostrophes: "you" and "re".
    pub fn parts(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.text.split(is_apostrophe)
    }
}

/// The tokens of a text, in order. Together they cover everything but its spaces.
pub fn tokens(text: &str) -> TextTokens<'_> {
    TextTokens { text, offset: 0 }
}

pub struct TextTokens<'a> {
    text: &'a str,
    offset: usize,
}

impl<'a> Iterator for TextTokens<'a> {
    type Item = TextToken<'a>;

    fn next(&mut self) -> Option<TextToken<'a>> {
        let rest =
            self.text[self.offset..].trim_start_matches(|c: char| c.is_whitespace() && c != '\n');
        let start = self.text.len() - rest.len();
        let first = rest.chars().next()?;

        let (mut kind, bytes) = if is_word_letter(first) {
            (TextTokenKind::Word, word_bytes(rest))
        } else if is_letter(first) {
            let end = rest.find(|c| !is_letter(c) || !is_han_or_kana(c));
            (TextTokenKind::Dense, end.unwrap_or(rest.len()))
        } else {
            (TextTokenKind::of_sign(first), first.len_utf8())
        };
        let (text, after) = rest.split_at(bytes);
        let is_between_letters =
            || self.text[..start].ends_with(is_letter) && after.starts_with(is_letter);
        if kind == TextTokenKind::Joiner && !is_between_letters() {
            kind = TextTokenKind::Symbol;
        }

        self.offset = start + bytes;
        Some(TextToken { kind, text, start })
    }
}

/// The length of the word with which `text` begins.
fn word_bytes(text: &str) -> usize {
    // Most of the time for a scripted line is spent here, so ASCII is read without decoding it.
    let ascii_len = text.bytes().take_while(u8::is_ascii_alphanumeric).count();
    let rest = &text[ascii_len..];
    for (at, c) in rest.char_indices() {
        let is_part_of_word = is_word_letter(c)
            || (!c.is_ascii() && is_combining_mark(c))
            || (is_apostrophe(c) && rest[at + c.len_utf8()..].starts_with(is_word_letter));
        if !is_part_of_word {
            return ascii_len + at;
        }
    }
    text.len()
}

/// True for everything that people type as an apostrophe.
#[inline]
pub fn is_apostrophe(c: char) -> bool {
    matches!(c, '\'' | '’' | '‘' | '`' | '´' | 'ʼ' | 'ʻ' | '′' | '＇')
}

fn is_letter(c: char) -> bool {
    c.is_alphanumeric() && !is_apostrophe(c)
}

/// True for a letter or digit of a [`TextTokenKind::Word`].
fn is_word_letter(c: char) -> bool {
    is_letter(c) && !is_han_or_kana(c)
}

fn is_han_or_kana(c: char) -> bool {
    matches!(u32::from(c), 0x3005..=0x3007 | 0x3040..=0x30FF | 0x3400..=0x4DBF | 0x4E00..=0x9FFF)
}

#[cfg(test)]
mod tests {
    use super::TextTokenKind::{Dense, Joiner, Pause, QuestionMark, Stop, Symbol, Word};
    use super::*;

    #[test]
    fn a_line_is_split_into_words_and_signs() {
        for (line, texts, kinds) in [
            (
                "You´re 'odd'!",
                "You´re ' odd ' !",
                &[Word, Symbol, Word, Symbol, Stop][..],
            ),
            (
                "Jean-Luc - no",
                "Jean - Luc - no",
                &[Word, Joiner, Word, Symbol, Word],
            ),
            (
                "Ross、元気？",
                "Ross 、 元気 ？",
                &[Word, Pause, Dense, QuestionMark],
            ),
            (
                "हिन्दी। cafe\u{301}s",
                "हिन्दी । cafe\u{301}s",
                &[Word, Stop, Word],
            ),
        ] {
            let (found_texts, found_kinds): (Vec<_>, Vec<_>) =
                tokens(line).map(|token| (token.text, token.kind)).unzip();
            assert_eq!(found_texts.join(" "), texts);
            assert_eq!(found_kinds, kinds, "{line}");
        }
    }

    proptest::proptest! {
        #[test]
        fn the_tokens_cover_everything_but_the_spaces(line in "\\PC{0,200}") {
            let joined: String = tokens(&line).map(|token| &line[token.start..token.end()]).collect();
            proptest::prop_assert_eq!(joined, line.replace(char::is_whitespace, ""));
        }
    }
}
