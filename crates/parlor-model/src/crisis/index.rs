//! An index of the phrases that a text might contain. Most texts contain none and are ruled out quickly.

use super::letters::Letters;
use super::phrase::{CrisisPhrase, Key};
use super::text_keys::TextKeys;
use foldhash::HashMap;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

/// A language, as far as an index needs to know it.
pub(super) trait IndexedPhrases {
    fn phrases(&self) -> &[CrisisPhrase];
}

/// A phrase that a text might contain.
pub(super) struct PhraseCandidate {
    /// Its index among the phrases of its language.
    pub(super) index: usize,
    /// The letters among which it might begin.
    pub(super) passages: Vec<Range<usize>>,
}

/// Languages whose phrases are indexed by a few of their letters.
#[derive(Debug)]
pub(super) struct LanguageIndex<L> {
    pub(super) languages: Vec<Arc<L>>,
    /// For each key, its phrases as (language index, phrase index).
    by_key: HashMap<Key, Vec<(usize, usize)>>,
}

impl<L: IndexedPhrases> Default for LanguageIndex<L> {
    fn default() -> Self {
        Self::new(Vec::new())
    }
}

impl<L: IndexedPhrases> LanguageIndex<L> {
    pub(super) fn new(languages: Vec<Arc<L>>) -> Self {
        let mut by_key: HashMap<Key, Vec<_>> = HashMap::default();
        for (place, language) in languages.iter().enumerate() {
            for (index, phrase) in language.phrases().iter().enumerate() {
                for key in phrase.keys() {
                    by_key.entry(key).or_default().push((place, index));
                }
            }
        }
        Self { languages, by_key }
    }

    /// The languages that have phrases which `text` might contain, each with those phrases.
    pub(super) fn candidates(&self, text: &Letters) -> Vec<(&Arc<L>, Vec<PhraseCandidate>)> {
        let found = self.phrases_in(text).into_iter();
        let found = found.map(|(place, phrases)| (&self.languages[place], phrases));
        found.collect()
    }

    /// The candidate phrases for a text, by language index.
    fn phrases_in(&self, text: &Letters) -> BTreeMap<usize, Vec<PhraseCandidate>> {
        if self.languages.is_empty() {
            return BTreeMap::new();
        }
        let keys = TextKeys::of(text);
        let mut found: Vec<_> = match keys.all() {
            None => self.by_key.values().flatten().copied().collect(),
            Some(keys) => {
                let lists = keys.filter_map(|key| self.by_key.get(key));
                lists.flatten().copied().collect()
            }
        };
        found.sort_unstable();
        found.dedup();
        let mut phrases: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (place, index) in found {
            let passages = keys.passages_with(&self.languages[place].phrases()[index].needs);
            if !passages.is_empty() {
                let candidate = PhraseCandidate { index, passages };
                phrases.entry(place).or_default().push(candidate);
            }
        }
        phrases
    }
}
