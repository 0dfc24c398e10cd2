//! A line as patterns see it: words by number, in clauses and sentences, without what it quotes.

use super::pattern::{LISTENER, Lexicon, WordId};
use super::tokens::{LineToken, cut, fold};
use std::borrow::Cow;
use std::ops::Range;

/// At most this many bytes of a line are read: how somebody is treated shows early.
const BYTES_MAX: usize = 2_000;
/// Words that a name has at most.
const NAME_WORDS_MAX: usize = 3;

/// What stands between two commas, or other marks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Clause {
    /// Where its words are in [`TokenizedLine::words`].
    pub(super) words: Range<usize>,
    /// The number of its sentence.
    pub(super) sentence: usize,
    /// Its words have capitals, as a name's do.
    pub(super) may_be_name: bool,
}

/// A line.
#[derive(Debug, Default)]
pub(super) struct TokenizedLine {
    pub(super) words: Vec<WordId>,
    pub(super) clauses: Vec<Clause>,
}

impl TokenizedLine {
    /// Reads a text that is said to `listener`.
    pub(super) fn read(text: &str, listener: &str, vocabulary: &Lexicon) -> Self {
        let text = &text[..text.floor_char_boundary(BYTES_MAX)];
        let mut names = Vec::new();
        cut(&fold(listener), |token| {
            if let LineToken::Word(word) | LineToken::Dense(word) = token {
                names.push(word.to_lowercase());
            }
        });
        let mut reader = Tokenizer {
            vocabulary,
            names,
            line: Self::default(),
            begins_at: 0,
            sentence: 0,
            capitals: 0,
        };
        cut(&fold(&unquoted(text)), |token| reader.take(&token));
        reader.end_clause();
        reader.line
    }
}

struct Tokenizer<'a> {
    vocabulary: &'a Lexicon,
    /// What the listener is called, word by word.
    names: Vec<String>,
    line: TokenizedLine,
    begins_at: usize,
    sentence: usize,
    /// Words of the clause that begin with a capital.
    capitals: usize,
}

impl Tokenizer<'_> {
    fn take(&mut self, token: &LineToken<'_>) {
        match token {
            LineToken::Word(word) => {
                let mut letters = word.chars();
                let has_capital = letters.next().is_some_and(char::is_uppercase)
                    && letters.next().is_some_and(char::is_lowercase);
                self.capitals += usize::from(has_capital);
                let word = word.to_lowercase();
                let known = self.vocabulary.word(&word);
                let is_name = known.is_none() && self.names.contains(&word);
                let number = if is_name { Some(LISTENER) } else { known };
                self.line.words.push(number.unwrap_or_default());
            }
            LineToken::Dense(run) => {
                let name = self
                    .names
                    .iter()
                    .find(|name| run.starts_with(name.as_str()));
                let rest = match name {
                    Some(name) => {
                        self.line.words.push(LISTENER);
                        &run[name.len()..]
                    }
                    None => run,
                };
                self.line.words.extend(self.vocabulary.split(rest));
            }
            LineToken::Pause => self.end_clause(),
            LineToken::Stop => {
                self.end_clause();
                self.sentence += 1;
            }
        }
    }

    fn end_clause(&mut self) {
        let words = self.begins_at..self.line.words.len();
        let capitals = std::mem::take(&mut self.capitals);
        if !words.is_empty() {
            self.begins_at = words.end;
            self.line.clauses.push(Clause {
                may_be_name: words.len() == capitals && capitals <= NAME_WORDS_MAX,
                words,
                sentence: self.sentence,
            });
        }
    }
}

/// The text without words in quotation marks and quoted paragraphs, with a comma in their place.
fn unquoted(text: &str) -> Cow<'_, str> {
    if !may_quote(text) {
        return Cow::Borrowed(text);
    }
    let mut own = String::with_capacity(text.len());
    let mut rest = text;
    let mut before = '\n';
    // Where one single mark has no end, those behind it have none.
    let mut may_end = true;
    while let Some(c) = rest.chars().next() {
        let quoted = match c {
            '\'' | '‘' | '‚' if may_end && !before.is_alphanumeric() => {
                let quoted = single_quotation(rest, c);
                may_end = quoted.is_some();
                quoted
            }
            '>' if before == '\n' => rest.find('\n').or(Some(rest.len())),
            _ => quotation(rest, c),
        };
        if quoted.is_some() {
            own.push_str(" , ");
        } else {
            own.push(c);
        }
        rest = &rest[quoted.unwrap_or(c.len_utf8())..];
        before = c;
    }
    Cow::Owned(own)
}

/// False for most texts: they have no marks but apostrophes within words.
fn may_quote(text: &str) -> bool {
    let bytes = text.as_bytes();
    let is_within = |at: usize| at > 0 && bytes[at - 1].is_ascii_alphanumeric();
    let mut places = bytes.iter().enumerate();
    places.any(|(at, byte)| match byte {
        b'"' | b'>' => true,
        b'\'' => !is_within(at),
        // Marks of other scripts are not told apart here.
        _ => !byte.is_ascii(),
    })
}

/// How long the quotation is that begins with `open`, its marks included; `None` where none does. One
/// that is left open goes on to the end.
fn quotation(text: &str, open: char) -> Option<usize> {
    let ends: &[char] = match open {
        '"' | '“' | '”' | '„' | '‟' => &['"', '”', '“'],
        '«' => &['»'],
        '»' => &['«'],
        '「' => &['」'],
        '『' => &['』'],
        _ => return None,
    };
    let inside = &text[open.len_utf8()..];
    let end = inside.char_indices().find(|(_, c)| ends.contains(c));
    let length = end.map_or(inside.len(), |(at, c)| at + c.len_utf8());
    Some(open.len_utf8() + length)
}

/// As [`quotation`], for marks that are apostrophes, too: they end nothing within a word.
fn single_quotation(text: &str, open: char) -> Option<usize> {
    let inside = &text[open.len_utf8()..];
    let mut ends = inside.match_indices(['\'', '’', '‘']);
    let (at, mark) = ends.find(|(at, mark)| {
        let after = inside[at + mark.len()..].chars().next();
        *at > 0 && !after.is_some_and(char::is_alphanumeric)
    })?;
    Some(open.len_utf8() + at + mark.len())
}
