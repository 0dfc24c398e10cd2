//! Reduces words to the terms that recall compares. A line's language is unknown, so the stemmer is
//! chosen by the word's script, and stems that begin alike count as related: "allergy" and
//! "allergic", "wohnt" and "wohnen".

use super::passages::passages;
use foldhash::HashMap;
use foldhash::quality::FixedState;
use parlor_model::text::words::{self, is_filler};
use rust_stemmers::{Algorithm, Stemmer};
use std::hash::BuildHasher;

/// Stems that share this many leading letters have the same root.
const ROOT_CHARS: usize = 4;
/// A cache with this many words starts afresh. Only a text of made-up words has so many.
const CACHED_WORDS_MAX: usize = 200_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Term {
    pub(super) root: u64,
    /// Tells the stems of one root apart.
    pub(super) stem: u16,
}

impl Term {
    /// `word` is folded, as [`words::words`] returns it.
    pub(super) fn of(word: &str) -> Self {
        let stem = match algorithm_for(word) {
            Some(algorithm) => Stemmer::create(algorithm).stem(word),
            None => word.into(),
        };
        let root = stem
            .char_indices()
            .nth(ROOT_CHARS)
            .map_or(&*stem, |(end, _)| &stem[..end]);
        Self {
            root: hash(root),
            stem: hash(&stem) as u16,
        }
    }
}

fn algorithm_for(word: &str) -> Option<Algorithm> {
    match word.chars().next()? {
        'a'..='z' => Some(Algorithm::English),
        '\u{370}'..='\u{3ff}' => Some(Algorithm::Greek),
        '\u{400}'..='\u{4ff}' => Some(Algorithm::Russian),
        '\u{600}'..='\u{6ff}' => Some(Algorithm::Arabic),
        '\u{b80}'..='\u{bff}' => Some(Algorithm::Tamil),
        _ => None,
    }
}

pub(super) fn hash(text: &str) -> u64 {
    FixedState::default().hash_one(text)
}

/// All folded words of a text, however long it is.
pub(super) fn folded_words(text: &str) -> Vec<String> {
    passages(text)
        .flat_map(words::words)
        .map(|word| word.text)
        .collect()
}

/// Caches the term of each word, since stemming is the slowest step in indexing a line.
#[derive(Default)]
pub(super) struct TermCache(HashMap<u64, Term>);

impl TermCache {
    /// Returns the terms of all words except fillers, sorted and with repetitions.
    pub(super) fn terms(&mut self, words: &[String]) -> Vec<Term> {
        if self.0.len() > CACHED_WORDS_MAX {
            self.0.clear();
        }
        let mut terms: Vec<_> = words
            .iter()
            .filter(|word| !is_filler(word))
            .map(|word| *self.0.entry(hash(word)).or_insert_with(|| Term::of(word)))
            .collect();
        terms.sort_unstable();
        terms
    }

    /// The terms of a text, sorted, each once.
    pub(super) fn distinct_terms(&mut self, text: &str) -> Vec<Term> {
        let mut terms = self.terms(&folded_words(text));
        terms.dedup();
        terms
    }
}

/// The terms of a text, sorted, each once.
pub(super) fn distinct_terms(text: &str) -> Vec<Term> {
    TermCache::default().distinct_terms(text)
}

/// Returns the inverse document frequency of a word that occurs in `matching_lines` of `all_lines` lines.
pub(super) fn rarity(matching_lines: usize, all_lines: usize) -> f32 {
    let others = all_lines.saturating_sub(matching_lines);
    libm::logf(1.0 + (others as f32 + 0.5) / (matching_lines as f32 + 0.5))
}
