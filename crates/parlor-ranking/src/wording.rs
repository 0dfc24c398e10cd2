//! Compares individual texts by their words, ignoring inflection as recall does.

use super::subjects::LineTraits;
use super::terms::{Term, TermCache, distinct_terms, folded_words};
use parlor_model::text::words::remove_function_words;

/// The distinct terms of a text, without filler words.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TermSet(Vec<Term>);

impl TermSet {
    pub fn of(text: &str) -> Self {
        Self(distinct_terms(text))
    }

    /// The terms that say what a text is about: those of [`Self::of`] without articles and prepositions, in any language.
    pub fn of_subjects(text: &str) -> Self {
        let mut words = folded_words(text);
        remove_function_words(&mut words);
        let mut terms = TermCache::default().terms(&words);
        terms.dedup();
        Self(terms)
    }

    #[must_use]
    pub fn without(&self, other: &Self) -> Self {
        Self(
            self.0
                .iter()
                .copied()
                .filter(|term| !other.has(*term))
                .collect(),
        )
    }

    pub fn term_count(&self) -> usize {
        self.0.len()
    }

    /// True if there is at least one term, and all of them are also in `other`.
    pub fn is_within(&self, other: &Self) -> bool {
        !self.0.is_empty() && self.count_in(other) == self.0.len()
    }

    /// Counts the terms that are also in `other`.
    pub fn count_in(&self, other: &Self) -> usize {
        self.0.iter().filter(|term| other.has(**term)).count()
    }

    /// Returns the share of the terms that are also in `other`, from 0 to 1.
    pub fn share_in(&self, other: &Self) -> f32 {
        self.count_in(other) as f32 / self.0.len().max(1) as f32
    }

    fn has(&self, term: Term) -> bool {
        self.0.binary_search(&term).is_ok()
    }
}

/// All words of a text, in their order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TermRun(Vec<Term>);

impl TermRun {
    pub fn of(text: &str) -> Self {
        Self(
            folded_words(text)
                .iter()
                .map(|word| Term::of(word))
                .collect(),
        )
    }

    pub fn word_count(&self) -> usize {
        self.0.len()
    }

    /// How many words come before `phrase`, if it is there.
    pub fn position(&self, phrase: &Self) -> Option<usize> {
        self.0
            .windows(phrase.0.len().max(1))
            .position(|run| run == phrase.0)
    }

    /// The words before the one at `position`, and those from there on.
    pub fn split_at(&self, position: usize) -> (Self, Self) {
        let (before, after) = self.0.split_at(position);
        (Self(before.to_vec()), Self(after.to_vec()))
    }

    /// Removes the longest of `phrases` that the text begins with. Returns `None` if it begins with
    /// none of them.
    pub fn strip_one_of(&self, phrases: &[Self]) -> Option<Self> {
        let words = phrases
            .iter()
            .filter(|phrase| self.0.starts_with(&phrase.0))
            .map(Self::word_count)
            .max()?;
        let (_, remainder) = self.split_at(words);
        Some(remainder)
    }

    /// Returns the number of words in the longest of `phrases` that the text contains.
    pub fn longest_of(&self, phrases: &[Self]) -> Option<usize> {
        phrases
            .iter()
            .filter(|phrase| self.position(phrase).is_some())
            .map(Self::word_count)
            .max()
    }
}

/// Returns true if a line contains a question or a request.
pub fn asks_something(text: &str) -> bool {
    text.contains(['?', '？', '؟']) || LineTraits::of(text, &folded_words(text)).is_request
}
