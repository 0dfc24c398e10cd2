//! An index of the phrases that a text might contain. Most texts contain none and are ruled out quickly.

use super::language::CrisisLanguage;
use super::letters::Letters;
use super::phrase::Key;
use foldhash::{HashMap, HashSet, HashSetExt};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Languages whose phrases are indexed by a few of their letters.
#[derive(Debug, Clone, Default)]
pub(super) struct LanguageIndex {
    pub(super) languages: Vec<Arc<CrisisLanguage>>,
    /// For each key, its phrases as (language index, phrase index).
    by_key: HashMap<Key, Vec<(usize, usize)>>,
}

/// A match's score from [`CrisisLanguage::find`], and its language.
pub(super) type LanguageMatch<'a> = ((usize, usize), &'a Arc<CrisisLanguage>);

impl LanguageIndex {
    pub(super) fn new(languages: Vec<Arc<CrisisLanguage>>) -> Self {
        let mut by_key: HashMap<Key, Vec<_>> = HashMap::default();
        for (place, language) in languages.iter().enumerate() {
            for (phrase, keys) in language.keys() {
                for key in keys {
                    by_key.entry(key).or_default().push((place, phrase));
                }
            }
        }
        Self { languages, by_key }
    }

    /// The languages in which `text` mentions suicide or self-harm.
    pub(super) fn find<'a>(&'a self, text: &Letters) -> impl Iterator<Item = LanguageMatch<'a>> {
        self.phrases_in(text)
            .into_iter()
            .filter_map(move |(place, phrases)| {
                let language = self.languages.get(place)?;
                Some((language.find(text, &phrases)?, language))
            })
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
            found.retain(|(place, phrase)| self.languages[*place].may_match(*phrase, keys));
        }
        let mut phrases: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (place, phrase) in found {
            phrases.entry(place).or_default().push(phrase);
        }
        phrases
    }
}
