//! An index of the phrases that a text might contain. Most texts contain none and are ruled out quickly.

use super::letters::Letters;
use super::phrase::{CrisisPhrase, Key};
use foldhash::{HashMap, HashSet, HashSetExt};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A language, as far as an index needs to know it.
pub(super) trait IndexedPhrases {
    fn phrases(&self) -> &[CrisisPhrase];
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

    /// The languages that have phrases which `text` might contain, each with the indexes of those phrases.
    pub(super) fn candidates(&self, text: &Letters) -> Vec<(&Arc<L>, Vec<usize>)> {
        let found = self.phrases_in(text).into_iter();
        let found = found.map(|(place, phrases)| (&self.languages[place], phrases));
        found.collect()
    }

    /// The candidate phrases for a text, by language index.
    fn phrases_in(&self, text: &Letters) -> BTreeMap<usize, Vec<usize>> {
        if self.languages.is_empty() {
            return BTreeMap::new();
        }
        let keys = (0..text.len()).flat_map(|at| {
            let rest = &text.letters[at..];
            (1..=3.min(rest.len())).map(|letters| Key::of(&rest[..letters]))
        });
        // A masked letter may be any, so no key is ruled out.
        let keys: Option<HashSet<Key>> = (!text.has_hidden()).then(|| {
            let mut set = HashSet::with_capacity(3 * text.len());
            set.extend(keys);
            set
        });
        let mut found: Vec<_> = match &keys {
            None => self.by_key.values().flatten().copied().collect(),
            Some(keys) => {
                let lists = keys.iter().filter_map(|key| self.by_key.get(key));
                lists.flatten().copied().collect()
            }
        };
        found.sort_unstable();
        found.dedup();
        if let Some(keys) = &keys {
            found.retain(|(place, phrase)| {
                self.languages[*place].phrases()[*phrase].may_match(keys)
            });
        }
        let mut phrases: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (place, phrase) in found {
            phrases.entry(place).or_default().push(phrase);
        }
        phrases
    }
}
