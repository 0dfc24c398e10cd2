//! The cue for recall: the words and the meaning of what was just said.

use super::passages::passages;
use super::terms::{Term, TermCache, distinct_terms, rarity};
use super::vector::Embedding;
use parlor_model::text::name::Name;
use parlor_model::text::words::{self, is_filler};
use std::collections::HashSet;

/// Only this many terms from the end of a text are used, because a long post usually ends with what
/// it wants answered.
const TERMS_MAX: usize = 96;

/// What was just said.
#[derive(Debug, Default)]
pub struct RecallCue {
    pub(super) terms: Vec<Term>,
    words: HashSet<String>,
    /// The embedding of the text, if an embedding model was called.
    pub meaning: Option<Embedding>,
}

impl RecallCue {
    /// Ignores the names of those present, which occur too often to identify a line.
    pub fn new(said: &str, present: &[Name]) -> Self {
        let names: Vec<_> = present
            .iter()
            .flat_map(|name| words::query_terms(name))
            .collect();
        let words: Vec<_> = passages(said).flat_map(words::query_terms).collect();
        let informative = words
            .iter()
            .rev()
            .filter(|word| !is_filler(word) && !names.contains(word));

        let mut terms: Vec<_> = informative
            .take(TERMS_MAX)
            .map(|word| Term::of(word))
            .collect();
        terms.sort_unstable();
        terms.dedup();

        Self {
            terms,
            words: words.into_iter().collect(),
            meaning: None,
        }
    }

    /// Returns true if `text` contains one of the cue's words, in any inflection.
    pub fn is_in(&self, text: &str) -> bool {
        distinct_terms(text)
            .iter()
            .any(|term| self.terms.iter().any(|asked| asked.root == term.root))
    }

    /// Returns the positions of the texts that have one of the cue's words, best first. A rare word counts for more, and the
    /// earlier text wins a tie. This is for texts that are read anew each time, and so have no index.
    pub fn rank<'a>(&self, texts: impl IntoIterator<Item = &'a str>) -> Vec<usize> {
        if self.terms.is_empty() {
            return Vec::new();
        }

        let mut cache = TermCache::default();
        let texts: Vec<_> = texts
            .into_iter()
            .map(|text| cache.distinct_terms(text))
            .collect();
        let mut scores = vec![0.0; texts.len()];
        for term in &self.terms {
            let texts_with_term: Vec<_> = (0..texts.len())
                .filter(|index| texts[*index].binary_search(term).is_ok())
                .collect();
            let weight = rarity(texts_with_term.len(), texts.len());
            for index in texts_with_term {
                scores[index] += weight;
            }
        }

        let mut indexes: Vec<_> = (0..texts.len())
            .filter(|index| scores[*index] > 0.0)
            .collect();
        indexes.sort_by(|one, other| scores[*other].total_cmp(&scores[*one]));
        indexes
    }

    /// Returns true if the cue contains any part of `name`.
    pub fn mentions(&self, name: &str) -> bool {
        words::query_terms(name)
            .into_iter()
            .any(|part| !is_filler(&part) && self.words.contains(&part))
    }
}
