//! Word patterns, as written in the files in `languages/`.

use foldhash::HashMap;
use parlor_model::text::words::{TextTokenKind, plain_spelling, tokens};
use std::collections::BTreeMap;

pub(super) type WordId = u32;
/// Stands for any word that no file contains.
pub(super) const UNKNOWN_WORD: WordId = 0;
/// Stands for the listener's name.
pub(super) const LISTENER: WordId = 1;
/// Maximum number of words that a pattern examines.
const WORDS_MAX: usize = 16;

/// All words of the files.
#[derive(Debug, Default)]
pub(super) struct Lexicon {
    numbers: HashMap<Box<str>, WordId>,
    /// The length, in characters, of the longest word in a script without spaces.
    dense_max: usize,
}

impl Lexicon {
    /// An exclusive upper bound on word ids.
    pub(super) fn len(&self) -> usize {
        self.numbers.len() + LISTENER as usize + 1
    }

    /// The id of a lower-case word.
    pub(super) fn word(&self, word: &str) -> Option<WordId> {
        self.numbers.get(word).copied()
    }

    /// Segments a run without spaces, always taking the longest known word, or else one character.
    pub(super) fn split(&self, run: &str) -> Vec<WordId> {
        let mut words = Vec::new();
        let mut rest = run;
        while !rest.is_empty() {
            let ends: Vec<usize> = rest
                .char_indices()
                .map(|(at, c)| at + c.len_utf8())
                .take(self.dense_max.max(1))
                .collect();
            let (end, word) = ends
                .iter()
                .rev()
                .find_map(|end| Some((*end, self.word(&rest[..*end])?)))
                .unwrap_or((ends[0], UNKNOWN_WORD));
            words.push(word);
            rest = &rest[end..];
        }
        words
    }

    /// Adds a phrase's words to the lexicon.
    fn add(&mut self, phrase: &str) -> Phrase {
        let mut words = Vec::new();
        for token in tokens(&plain_spelling(phrase)).filter(|token| token.kind.is_word()) {
            if token.kind == TextTokenKind::Dense {
                self.dense_max = self.dense_max.max(token.text.chars().count());
            }
            for word in token.parts() {
                let next_id =
                    u32::try_from(self.numbers.len()).unwrap_or(u32::MAX - 2) + LISTENER + 1;
                let number = self.numbers.entry(word.to_lowercase().into());
                words.push(*number.or_insert(next_id));
            }
        }
        words.into()
    }
}

type Phrase = Box<[WordId]>;

/// The alternative phrases for one position.
#[derive(Debug, Default)]
pub(super) struct PhraseSet {
    /// Sorted.
    phrases: Vec<Phrase>,
    /// The first word of each phrase, stored contiguously so that a search touches only a few cache lines.
    first_words: Vec<WordId>,
}

impl PhraseSet {
    pub(super) fn new<'a>(
        phrases: impl IntoIterator<Item = &'a str>,
        vocabulary: &mut Lexicon,
    ) -> Result<Self, String> {
        let mut parsed = Vec::new();
        for phrase in phrases {
            let words = vocabulary.add(phrase);
            if words.is_empty() {
                return Err(format!("'{phrase}' has no words"));
            }
            parsed.push(words);
        }
        parsed.sort_unstable();
        parsed.dedup();
        Ok(Self {
            first_words: parsed.iter().map(|phrase| phrase[0]).collect(),
            phrases: parsed,
        })
    }

    /// The lengths of the phrases that `words` starts with.
    fn lengths(&self, words: &[WordId]) -> impl Iterator<Item = usize> {
        let first = words.first().copied().unwrap_or(UNKNOWN_WORD);
        // Most words of a line are in no file.
        let from = match first {
            UNKNOWN_WORD => self.first_words.len(),
            _ => self.first_words.partition_point(|word| *word < first),
        };
        let same_start = self.first_words[from..]
            .iter()
            .take_while(|word| **word == first);
        self.phrases[from..from + same_start.count()]
            .iter()
            .filter(|phrase| words.starts_with(phrase))
            .map(|phrase| phrase.len())
    }

    /// The length of the longest phrase that `words` starts with.
    pub(super) fn longest(&self, words: &[WordId]) -> Option<usize> {
        self.lengths(words).max()
    }

    /// True when one of the phrases is somewhere in `words`.
    pub(super) fn are_in(&self, words: &[WordId]) -> bool {
        (0..words.len()).any(|at| self.longest(&words[at..]).is_some())
    }

    pub(super) fn first_words(&self) -> impl Iterator<Item = WordId> {
        self.first_words.iter().copied()
    }
}

#[derive(Debug)]
struct Element {
    phrases: PhraseSet,
    may_be_missing: bool,
    may_repeat: bool,
}

/// A sequence of positions, each matching certain words.
#[derive(Debug)]
pub(super) struct Pattern {
    elements: Vec<Element>,
    /// Anything may precede it.
    pub(super) is_open_before: bool,
    /// Anything may follow it.
    pub(super) is_open_behind: bool,
}

impl Pattern {
    /// Reads a pattern. Spaces separate its positions, and `|` the choices for one position. A position that ends in
    /// `?` is optional, and one that ends in `*` may also repeat. `..` at either end lets other words stand there.
    /// `lists` are the phrases that `$name` stands for.
    pub(super) fn parse(
        text: &str,
        lists: &BTreeMap<String, Vec<String>>,
        vocabulary: &mut Lexicon,
    ) -> Result<Self, String> {
        let inner = text.trim();
        let (inner, is_open_before) = split_affix(inner, inner.strip_prefix(".. "));
        let (inner, is_open_behind) = split_affix(inner, inner.strip_suffix(" .."));

        let mut elements = Vec::new();
        for position in inner.split_whitespace() {
            let (position, may_repeat) = split_affix(position, position.strip_suffix('*'));
            let (position, may_be_missing) = split_affix(position, position.strip_suffix('?'));
            let mut phrases = Vec::new();
            for choice in position.split('|') {
                match choice.strip_prefix('$') {
                    Some(name) => {
                        let list = lists
                            .get(name)
                            .ok_or_else(|| format!("'{text}': no list '{name}'"))?;
                        phrases.extend(list.iter().map(String::as_str));
                    }
                    None => phrases.push(choice),
                }
            }
            elements.push(Element {
                phrases: PhraseSet::new(phrases, vocabulary)?,
                may_be_missing: may_be_missing || may_repeat,
                may_repeat,
            });
        }

        if elements.iter().all(|element| element.may_be_missing) {
            return Err(format!("'{text}' fits everything"));
        }
        Ok(Self {
            elements,
            is_open_before,
            is_open_behind,
        })
    }

    /// The words that the pattern can start with.
    pub(super) fn first_words(&self) -> impl Iterator<Item = WordId> {
        let first_required = self
            .elements
            .iter()
            .position(|element| !element.may_be_missing);
        let leading_elements = &self.elements[..=first_required.unwrap_or(0)];
        leading_elements
            .iter()
            .flat_map(|element| element.phrases.first_words())
    }

    /// The length of the longest match at the start of `words`, or `None` if there is none.
    pub(super) fn length(&self, words: &[WordId]) -> Option<usize> {
        longest_match(&self.elements, &words[..words.len().min(WORDS_MAX)])
    }
}

/// Takes the result of stripping an affix from `text`, and returns the remaining text and whether the affix was there.
fn split_affix<'a>(text: &'a str, stripped: Option<&'a str>) -> (&'a str, bool) {
    (stripped.unwrap_or(text), stripped.is_some())
}

/// The length of the longest match of `elements` at the start of `words`, found by backtracking.
fn longest_match(elements: &[Element], words: &[WordId]) -> Option<usize> {
    let Some((element, rest)) = elements.split_first() else {
        return Some(0);
    };
    let without_element = if element.may_be_missing {
        longest_match(rest, words)
    } else {
        None
    };
    let with_element = if element.may_repeat {
        element
            .phrases
            .longest(words)
            .and_then(|length| Some(length + longest_match(elements, &words[length..])?))
    } else {
        element
            .phrases
            .lengths(words)
            .filter_map(|length| Some(length + longest_match(rest, &words[length..])?))
            .max()
    };
    without_element.max(with_element)
}
