//! What brings lines to mind.

use super::passages::passages;
use super::terms::{Term, distinct_terms};
use super::vector::Embedding;
use crate::name::Name;
use crate::words::{self, is_filler};
use std::collections::HashSet;

/// Of a longer text, the last words count: a post ends with what it wants answered.
const TERMS_MAX: usize = 96;

/// What was just said.
#[derive(Debug, Default)]
pub struct RecallCue {
    pub(super) terms: Vec<Term>,
    words: HashSet<String>,
    /// What an embedding model makes of it, if one was asked.
    pub meaning: Option<Embedding>,
}

impl RecallCue {
    /// The names of those present remind of nothing: they are said all the time.
    pub fn new(said: &str, present: &[Name]) -> Self {
        let names: Vec<_> = present.iter().flat_map(|name| words::query(name)).collect();
        let words: Vec<_> = passages(said).flat_map(words::query).collect();
        let last_first = words.iter().rev();
        let informative = last_first.filter(|word| !is_filler(word) && !names.contains(word));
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

    /// True if the text has one of its words, in any form.
    pub fn is_in(&self, text: &str) -> bool {
        let is_asked = |term: &Term| self.terms.iter().any(|asked| asked.root == term.root);
        distinct_terms(text).iter().any(is_asked)
    }

    /// True if it has a part of this name.
    pub fn mentions(&self, name: &str) -> bool {
        let mut parts = words::query(name).into_iter();
        parts.any(|part| !is_filler(&part) && self.words.contains(&part))
    }
}
