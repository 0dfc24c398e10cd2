//! An index of the phrases that a text might contain. Most texts contain none and are ruled out quickly.
//!
//! A *list* is a numbered set of [`Key`]s. A phrase *needs* a list if every text that matches it has one of those keys.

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
    /// Indexes the phrases of each language. A phrase is filed under the most selective list that it needs.
    pub(super) fn new<'a>(languages: impl IntoIterator<Item = &'a PhraseList>) -> Self {
        let mut phrase_index = Self::default();
        let mut list_numbers = BTreeMap::new();
        for (language, phrases) in languages.into_iter().enumerate() {
            for (index, phrase) in phrases.iter().enumerate() {
                let mut number_of = |keys| {
                    *list_numbers
                        .entry(keys)
                        .or_insert_with_key(|keys: &Vec<Key>| phrase_index.add_list(keys))
                };
                let most_selective = number_of(phrase.keys());
                let mut needs = phrase.needs();
                needs.sort_by_key(|keys| Reverse(selectivity(keys)));
                let needs: Vec<_> = needs.into_iter().map(number_of).collect();

                let mut other_needs = needs.iter().copied().filter(|list| *list != most_selective);
                phrase_index.phrases_by_list[most_selective as usize].push(PhraseEntry {
                    place: phrase_index.phrases.len() as u32,
                    // If there are too few other needs, the most selective list fills in, which rules nothing out.
                    rare_needs: std::array::from_fn(|_| {
                        other_needs.next().unwrap_or(most_selective)
                    }),
                });
                phrase_index.phrases.push(IndexedPhrase {
                    language,
                    index,
                    needs,
                });
            }
        }
        phrase_index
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
        let passages_by_list = self.passages_by_list(&keys);

        let found = self.phrases_with_needs_met(&passages_by_list);

        let mut candidates: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (position, passages) in found {
            let phrase = &self.phrases[position];
            let of_language = candidates.entry(phrase.language).or_default();
            of_language.push(PhraseCandidate {
                index: phrase.index,
                passages: keys.ranges(passages),
            });
        }
        candidates
    }

    /// The phrases whose needs are all met within one passage, as their position in `self.phrases` with those passages,
    /// in order of position. `passages_by_list` has a bit set for each passage that contains a key of the list.
    fn phrases_with_needs_met(&self, passages_by_list: &[Passages]) -> Vec<(usize, Passages)> {
        let mut found = Vec::new();
        for list in (0..passages_by_list.len()).filter(|list| passages_by_list[*list] != 0) {
            for entry in &self.phrases_by_list[list] {
                let lacks_rare_need = entry
                    .rare_needs
                    .iter()
                    .any(|need| passages_by_list[*need as usize] == 0);
                if lacks_rare_need {
                    continue;
                }

                let position = entry.place as usize;
                let passages = self.phrases[position]
                    .needs
                    .iter()
                    .fold(Passages::MAX, |common, need| {
                        common & passages_by_list[*need as usize]
                    });
                if passages != 0 {
                    found.push((position, passages));
                }
            }
        }
        found.sort_unstable();
        found
    }

    /// For each list, the passages that contain one of its keys.
    fn passages_by_list(&self, text: &TextKeys) -> Vec<Passages> {
        let mut by_list = vec![0; self.phrases_by_list.len()];
        for (key, passages) in text.iter() {
            for list in self.lists_by_key.get(&key).into_iter().flatten() {
                by_list[*list as usize] |= passages;
            }
        }

        // A masked letter, as in `k*ll`, can stand for any letter, so every key has to be tried.
        if text.has_masked_letters() {
            for (key, lists) in &self.lists_by_key {
                let passages = text.with_masked(*key);
                if passages != 0 {
                    for list in lists {
                        by_list[*list as usize] |= passages;
                    }
                }
            }
        }
        by_list
    }
}
