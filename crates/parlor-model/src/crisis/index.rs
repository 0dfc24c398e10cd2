//! An index of the phrases that a text might contain. Most texts contain none and are ruled out quickly.

use super::letters::Letters;
use super::phrase::Key;
use super::phrase_list::PhraseList;
use super::text_keys::TextKeys;
use foldhash::fast::FixedState;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};
use std::ops::Range;

/// A phrase that a text might contain.
pub(super) struct PhraseCandidate {
    /// Its index among the phrases of its language.
    pub(super) index: usize,
    /// The letters among which it might begin.
    pub(super) passages: Vec<Range<usize>>,
}

#[derive(Debug, Serialize, Deserialize)]
struct IndexedPhrase {
    language: usize,
    /// Its index among the phrases of its language.
    index: usize,
    /// Indexes into [`PhraseIndex::key_lists`]. A matching text contains a key from each of these lists.
    needs: Vec<usize>,
}

/// The phrases of several languages, indexed by a few of their letters. It can be queried without parsing any phrase.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct PhraseIndex {
    phrases: Vec<IndexedPhrase>,
    /// Indexes into `phrases`. The hasher is fixed, so that every build writes the same bytes.
    by_key: HashMap<Key, Vec<usize>, FixedState>,
    key_lists: Vec<Vec<Key>>,
}

impl PhraseIndex {
    pub(super) fn new<'a>(languages: impl IntoIterator<Item = &'a PhraseList>) -> Self {
        let mut phrase_index = Self::default();
        let mut known_lists = BTreeMap::new();
        for (language, phrases) in languages.into_iter().enumerate() {
            for (index, phrase) in phrases.iter().enumerate() {
                for key in phrase.keys() {
                    phrase_index
                        .by_key
                        .entry(key)
                        .or_default()
                        .push(phrase_index.phrases.len());
                }
                let needs = phrase.needs().into_iter().map(|keys| {
                    *known_lists.entry(keys).or_insert_with_key(|keys| {
                        phrase_index.key_lists.push(keys.clone());
                        phrase_index.key_lists.len() - 1
                    })
                });
                phrase_index.phrases.push(IndexedPhrase {
                    language,
                    index,
                    needs: needs.collect(),
                });
            }
        }
        phrase_index
    }

    /// The phrases that `text` might contain, grouped by the index of their language.
    pub(super) fn candidates(&self, text: &Letters) -> BTreeMap<usize, Vec<PhraseCandidate>> {
        if self.phrases.is_empty() {
            return BTreeMap::new();
        }

        let keys = TextKeys::of(text);
        let mut found: Vec<_> = match keys.all() {
            None => (0..self.phrases.len()).collect(),
            Some(keys) => {
                let lists = keys.filter_map(|key| self.by_key.get(key));
                lists.flatten().copied().collect()
            }
        };
        found.sort_unstable();
        found.dedup();

        let mut candidates: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for phrase in found.into_iter().map(|place| &self.phrases[place]) {
            let passages =
                keys.passages_with(phrase.needs.iter().map(|list| &self.key_lists[*list]));
            if !passages.is_empty() {
                let candidate = PhraseCandidate {
                    index: phrase.index,
                    passages,
                };
                candidates
                    .entry(phrase.language)
                    .or_default()
                    .push(candidate);
            }
        }
        candidates
    }
}
