//! Phrases that are parsed lazily, the first time a text might contain them. There are some ten thousand, and a line
//! needs only a few dozen.

use super::phrase::{CrisisPhrase, NamedChoices, alternatives};
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// The `[words]` table of a file.
#[derive(Debug)]
pub(super) struct NamedWords {
    texts: BTreeMap<String, String>,
    parsed: OnceLock<NamedChoices>,
}

impl NamedWords {
    pub(super) fn new(texts: &BTreeMap<String, String>) -> Arc<Self> {
        Arc::new(Self {
            texts: texts.clone(),
            parsed: OnceLock::new(),
        })
    }

    pub(super) fn problems(&self) -> Vec<String> {
        let mut problems = Vec::new();
        resolve_named_words(&self.texts, &mut problems);
        problems
    }

    fn parsed(&self) -> &NamedChoices {
        self.parsed
            .get_or_init(|| resolve_named_words(&self.texts, &mut Vec::new()))
    }
}

#[derive(Debug)]
pub(super) struct PhraseList {
    words: Arc<NamedWords>,
    phrases: Vec<(Box<str>, OnceLock<Box<CrisisPhrase>>)>,
}

impl PhraseList {
    pub(super) fn new(words: &Arc<NamedWords>, texts: impl IntoIterator<Item: AsRef<str>>) -> Self {
        let phrases = texts
            .into_iter()
            .map(|text| (text.as_ref().into(), OnceLock::new()));
        Self {
            words: words.clone(),
            phrases: phrases.collect(),
        }
    }

    /// Describes each phrase that can't be parsed. `key` is the name of this list in its file.
    pub(super) fn problems(&self, key: &str) -> Vec<String> {
        self.phrases
            .iter()
            .filter_map(|(text, _)| {
                let why = CrisisPhrase::parse(text, self.words.parsed()).err()?;
                Some(format!("{key} has '{text}': {why}"))
            })
            .collect()
    }

    pub(super) fn get(&self, index: usize) -> &CrisisPhrase {
        let (text, parsed) = &self.phrases[index];
        parsed.get_or_init(|| {
            let phrase = CrisisPhrase::parse(text, self.words.parsed());
            Box::new(phrase.expect("its file was checked"))
        })
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &CrisisPhrase> {
        (0..self.phrases.len()).map(|index| self.get(index))
    }
}

/// Splits `a|b (c|d)` into two phrases, because the index distinguishes separate phrases better than the alternatives
/// within one.
pub(super) fn each_of(entries: &[String]) -> impl Iterator<Item = &str> {
    entries.iter().flat_map(|entry| {
        let mut depth = 0_usize;
        entry.split(move |c| {
            match c {
                '(' | '[' => depth += 1,
                ')' | ']' => depth = depth.saturating_sub(1),
                _ => {}
            }
            c == '|' && depth == 0
        })
    })
}

/// Resolves the named words; a definition may refer to one that comes later.
fn resolve_named_words(
    words: &BTreeMap<String, String>,
    problems: &mut Vec<String>,
) -> NamedChoices {
    let mut named = NamedChoices::new();
    loop {
        // Each round resolves the definitions that only refer to those of earlier rounds.
        let resolved_before = named.len();
        let attempts: Vec<_> = words
            .iter()
            .filter(|(name, _)| !named.contains_key(*name))
            .map(|(name, text)| (name, alternatives(text, &named)))
            .collect();

        let mut failed = Vec::new();
        for (name, parsed) in attempts {
            match parsed {
                Ok(words) => {
                    named.insert(name.clone(), words);
                }
                Err(why) => failed.push(format!("[words] '{name}': {why}")),
            }
        }

        if named.len() == resolved_before {
            problems.extend(failed);
            return named;
        }
    }
}
