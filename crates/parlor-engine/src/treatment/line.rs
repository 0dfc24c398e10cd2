//! A line as patterns see it: word ids in clauses and sentences, with quotations removed.

use super::pattern::{LISTENER, Lexicon, UNKNOWN_WORD, WordId};
use parlor_model::text::words::{TextToken, TextTokenKind, plain_spelling, tokens};
use std::borrow::Cow;
use std::ops::Range;

/// At most this many bytes of a line are read: how somebody is treated shows early.
const BYTES_MAX: usize = 2_000;
/// Maximum number of words in a name.
const NAME_WORDS_MAX: usize = 3;

/// Titles are skipped, so that "Mrs Pruitt" addresses the same listener as "Pruitt".
const TITLES: [&str; 4] = ["dr", "mr", "mrs", "ms"];

/// The text between two commas or other punctuation marks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Clause {
    /// Where its words are in [`TokenizedLine::words`].
    pub(super) words: Range<usize>,
    /// The index of its sentence.
    pub(super) sentence: usize,
    /// Its words are capitalized, like a name's.
    pub(super) may_be_name: bool,
    /// A question mark follows it.
    pub(super) ends_question: bool,
}

#[derive(Debug, Default)]
pub(super) struct TokenizedLine {
    pub(super) words: Vec<WordId>,
    pub(super) clauses: Vec<Clause>,
}

impl TokenizedLine {
    /// Tokenizes a text that is said to `listener`.
    pub(super) fn read(text: &str, listener: &str, vocabulary: &Lexicon) -> Self {
        let text = &text[..text.floor_char_boundary(BYTES_MAX)];
        let names = tokens(&plain_spelling(listener))
            .filter(|token| token.kind.is_word())
            .flat_map(|token| token.parts())
            .map(str::to_lowercase)
            .collect();

        let mut tokenizer = Tokenizer {
            vocabulary,
            names,
            line: Self {
                words: Vec::with_capacity(text.len() / 4),
                clauses: Vec::new(),
            },
            lowered: String::with_capacity(32),
            clause_start: 0,
            sentence: 0,
            capitals: 0,
        };
        for token in tokens(&plain_spelling(&unquoted(text))) {
            tokenizer.push_token(token);
        }
        tokenizer.end_clause();
        tokenizer.line
    }
}

struct Tokenizer<'a> {
    vocabulary: &'a Lexicon,
    /// The words of the listener's name.
    names: Vec<String>,
    line: TokenizedLine,
    /// The latest word in lower case. It is a field so that its allocation is reused.
    lowered: String,
    /// The index in the line's words at which the current clause begins.
    clause_start: usize,
    sentence: usize,
    /// The number of capitalized words in the current clause.
    capitals: usize,
}

impl Tokenizer<'_> {
    /// Appends the id of `word` to the line, unless it is a title. Also counts the word if it is capitalised.
    fn push_word(&mut self, word: &str) {
        if TITLES.iter().any(|title| word.eq_ignore_ascii_case(title)) {
            return;
        }

        let mut letters = word.chars();
        let has_capital = letters.next().is_some_and(char::is_uppercase)
            && letters.next().is_some_and(char::is_lowercase);
        self.capitals += usize::from(has_capital);
        if word.is_ascii() {
            word.clone_into(&mut self.lowered);
            self.lowered.make_ascii_lowercase();
        } else {
            self.lowered = word.to_lowercase();
        }

        // A word of the lexicon keeps its meaning even if it is part of the listener's name.
        let word_id = match self.vocabulary.word(&self.lowered) {
            Some(word_id) => word_id,
            None if self.names.contains(&self.lowered) => LISTENER,
            None => UNKNOWN_WORD,
        };
        self.line.words.push(word_id);
    }

    /// Adds a token's words to the line, or ends the clause or sentence at its punctuation.
    fn push_token(&mut self, token: TextToken<'_>) {
        match token.kind {
            TextTokenKind::Word => token.parts().for_each(|part| self.push_word(part)),
            TextTokenKind::Joiner => {}
            TextTokenKind::Dense => {
                // In a script without spaces, the listener's name is recognised only at the start of a run.
                let run = token.text;
                let after_name = self
                    .names
                    .iter()
                    .find_map(|name| run.strip_prefix(name.as_str()));
                if after_name.is_some() {
                    self.line.words.push(LISTENER);
                }
                let rest = after_name.unwrap_or(run);
                self.line.words.extend(self.vocabulary.split(rest));
            }
            TextTokenKind::Pause | TextTokenKind::Symbol => self.end_clause(),
            TextTokenKind::Stop => {
                self.end_clause();
                self.sentence += 1;
            }
            TextTokenKind::QuestionMark => {
                self.end_clause();
                if let Some(last) = self.line.clauses.last_mut() {
                    last.ends_question = true;
                }
                self.sentence += 1;
            }
        }
    }

    fn end_clause(&mut self) {
        let words = self.clause_start..self.line.words.len();
        let capitals = std::mem::take(&mut self.capitals);
        if !words.is_empty() {
            self.clause_start = words.end;
            self.line.clauses.push(Clause {
                may_be_name: words.len() == capitals && capitals <= NAME_WORDS_MAX,
                words,
                sentence: self.sentence,
                ends_question: false,
            });
        }
    }
}

/// Replaces quotations and quoted paragraphs with a comma.
fn unquoted(text: &str) -> Cow<'_, str> {
    if !may_quote(text) {
        return Cow::Borrowed(text);
    }

    let mut own_words = String::with_capacity(text.len());
    let mut rest = text;
    let mut previous = '\n';
    // If one single quote is never closed, no later one can be.
    let mut single_quote_may_close = true;
    while let Some(c) = rest.chars().next() {
        let quotation_length = match c {
            '\'' | '‘' | '‚' if single_quote_may_close && !previous.is_alphanumeric() => {
                let length = single_quotation(rest, c);
                single_quote_may_close = length.is_some();
                length
            }
            '>' if previous == '\n' => rest.find('\n').or(Some(rest.len())),
            _ => quotation(rest, c),
        };
        if quotation_length.is_some() {
            own_words.push_str(" , ");
        } else {
            own_words.push(c);
        }
        rest = &rest[quotation_length.unwrap_or(c.len_utf8())..];
        previous = c;
    }
    Cow::Owned(own_words)
}

/// A quick check that rules out most texts, whose only quote marks are apostrophes inside words.
fn may_quote(text: &str) -> bool {
    let bytes = text.as_bytes();
    bytes.iter().enumerate().any(|(index, byte)| match byte {
        b'"' | b'>' => true,
        b'\'' => index == 0 || !bytes[index - 1].is_ascii_alphanumeric(),
        // Any non-ASCII byte could be another script's quotation mark.
        _ => !byte.is_ascii(),
    })
}

/// The length of the quotation that starts with `open`, including its marks. `None` if `open` is not a quotation
/// mark. An unclosed quotation runs to the end.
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
    let length = inside
        .char_indices()
        .find(|(_, c)| ends.contains(c))
        .map_or(inside.len(), |(at, c)| at + c.len_utf8());
    Some(open.len_utf8() + length)
}

/// Like [`quotation`], for marks that double as apostrophes: inside a word they don't close the quote.
fn single_quotation(text: &str, open: char) -> Option<usize> {
    let inside = &text[open.len_utf8()..];
    let (at, mark) = inside.match_indices(['\'', '’', '‘']).find(|(at, mark)| {
        let after = inside[at + mark.len()..].chars().next();
        *at > 0 && !after.is_some_and(char::is_alphanumeric)
    })?;
    Some(open.len_utf8() + at + mark.len())
}
