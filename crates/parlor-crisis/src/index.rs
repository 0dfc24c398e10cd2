//! An index of the phrases that a text might contain. Most texts contain none and are ruled out quickly.

use super::key::Key;
use super::letters::Letters;
use super::phrase::selectivity;
use super::phrase_list::PhraseList;
use super::text_keys::{Passages, TextKeys};
use foldhash::fast::FixedState;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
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
    /// Numbers of lists of keys. A matching passage contains a key from each of these lists.
    needs: Vec<u32>,
}

/// A phrase in the index. A line rules out thousands of these, so they are small and need no further lookup for that.
#[derive(Debug, Serialize, Deserialize)]
struct PhraseEntry {
    /// An index into [`PhraseIndex::phrases`].
    place: u32,
    /// The two of its needs that a text is least likely to meet, besides the list that it is filed under.
    rare_needs: [u32; 2],
}

/// The phrases of several languages, indexed by a few of their letters. It can be queried without parsing any phrase.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct PhraseIndex {
    phrases: Vec<IndexedPhrase>,
    /// The numbers of the lists that have a key. The hasher is fixed, so that every build writes the same bytes.
    lists_by_key: HashMap<Key, Vec<u32>, FixedState>,
    /// For each list, the phrases for which it is the most selective one.
    phrases_by_list: Vec<Vec<PhraseEntry>>,
}

impl PhraseIndex {
    pub(super) fn new<'a>(languages: impl IntoIterator<Item = &'a PhraseList>) -> Self {
        let mut built = Self::default();
        let mut known_lists = BTreeMap::new();
        for (language, phrases) in languages.into_iter().enumerate() {
            for (index, phrase) in phrases.iter().enumerate() {
                let mut number_of = |keys| {
                    *known_lists
                        .entry(keys)
                        .or_insert_with_key(|keys: &Vec<Key>| built.add_list(keys))
                };
                let selective = number_of(phrase.keys());
                let mut needs = phrase.needs();
                needs.sort_by_key(|keys| Reverse(selectivity(keys)));
                let needs: Vec<_> = needs.into_iter().map(number_of).collect();

                let mut others = needs.iter().copied().filter(|list| *list != selective);
                built.phrases_by_list[selective as usize].push(PhraseEntry {
                    place: built.phrases.len() as u32,
                    rare_needs: std::array::from_fn(|_| others.next().unwrap_or(selective)),
                });
                built.phrases.push(IndexedPhrase {
                    language,
                    index,
                    needs,
                });
            }
        }
        built
    }

    /// Returns the number of the new list.
    fn add_list(&mut self, keys: &[Key]) -> u32 {
        let number = self.phrases_by_list.len() as u32;
        self.phrases_by_list.push(Vec::new());
        for key in keys {
            self.lists_by_key.entry(*key).or_default().push(number);
        }
        number
    }

    /// The phrases that `text` might contain, grouped by the index of their language.
    pub(super) fn candidates(&self, text: &Letters) -> BTreeMap<usize, Vec<PhraseCandidate>> {
        if self.phrases.is_empty() {
            return BTreeMap::new();
        }
        let keys = TextKeys::of(text);
        let by_list = self.passages_by_list(&keys);

        let mut found = Vec::new();
        for list in (0..by_list.len()).filter(|list| by_list[*list] != 0) {
            for entry in &self.phrases_by_list[list] {
                if entry
                    .rare_needs
                    .iter()
                    .any(|list| by_list[*list as usize] == 0)
                {
                    continue;
                }

                let place = entry.place as usize;
                let passages = self.phrases[place]
                    .needs
                    .iter()
                    .fold(Passages::MAX, |left, list| left & by_list[*list as usize]);
                if passages != 0 {
                    found.push((place, passages));
                }
            }
        }
        found.sort_unstable();

        let mut candidates: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (place, passages) in found {
            let phrase = &self.phrases[place];
            let of_language = candidates.entry(phrase.language).or_default();
            of_language.push(PhraseCandidate {
                index: phrase.index,
                passages: keys.ranges(passages),
            });
        }
        candidates
    }

    /// For each list, the passages that contain one of its keys.
    fn passages_by_list(&self, text: &TextKeys) -> Vec<Passages> {
        let mut by_list = vec![0; self.phrases_by_list.len()];
        for (key, passages) in text.all() {
            for list in self.lists_by_key.get(&key).into_iter().flatten() {
                by_list[*list as usize] |= passages;
            }
        }

        if text.has_masked_letters() {
            for (key, lists) in &self.lists_by_key {
                let passages = text.with_masked(*key);
                if passages != 0 {
                    lists
                        .iter()
                        .for_each(|list| by_list[*list as usize] |= passages);
                }
            }
        }
        by_list
    }
}
