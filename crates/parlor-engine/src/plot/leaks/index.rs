//! Recognises the words of secrets in other texts.
//!
//! A text gives a secret away if a few of its sentences in a row have the words of the secret, or of one of its longer
//! sentences, and are about one of the characters whom it names. The order of the words doesn't matter, nor do filler words.

use crate::plot::names::TITLES;
use parlor_model::text::words::{self, ends_sentence, is_filler};
use parlor_world::World;
use parlor_world::plot::Fact;
use std::collections::{BTreeSet, HashMap, HashSet};

/// A part of a secret gives something away only if it has this many words.
const SENTENCE_WORDS_MIN: usize = 4;
/// A secret with fewer words than this is only recognised together with its names.
const NAMELESS_WORDS_MIN: usize = 3;
/// Of this many words or more, one may be missing.
const LENIENT_WORDS_MIN: usize = 8;
/// How many sentences in a row are read together. The stop after a title counts as the end of one.
const NEIGHBOURS: usize = 4;

/// Whom "I" or "he" can mean in a text.
#[derive(Clone, Copy)]
pub(super) enum TextOwner<'a> {
    /// The text describes the world, and is about those whom it names.
    Nobody,
    Named(&'a str),
    /// Any character can say it.
    Anybody,
}

/// A secret or one of its sentences, as the words that give it away.
struct SecretPassage {
    /// The secret's index in the list from which the [`SecretIndex`] was built.
    secret: usize,
    words: Vec<String>,
    /// The words of the names that the secret has.
    subjects: Vec<String>,
}

impl SecretPassage {
    /// How many of its words may be missing from a text that gives it away.
    fn misses_max(&self) -> usize {
        usize::from(self.words.len() >= LENIENT_WORDS_MIN)
    }
}

pub(super) struct SecretIndex {
    passages: Vec<SecretPassage>,
    /// Lists each passage under its rarest words, one more than may be missing. So a text is compared with few passages.
    by_word: HashMap<String, Vec<usize>>,
}

impl SecretIndex {
    /// Splits each of the `secrets` into passages that would give it away, and indexes those by their rarest words.
    pub(super) fn of(world: &World, secrets: &[&Fact]) -> Self {
        let names: HashSet<_> = world
            .cast
            .iter()
            .flat_map(|character| words::query_terms(&character.name))
            .chain(TITLES.map(str::to_owned))
            .collect();
        let mut passages = Vec::new();
        for (secret_index, fact) in secrets.iter().enumerate() {
            // Single sentences of what a character says are often turns of phrase, which others use too.
            let spoken_words = fact
                .says
                .iter()
                .filter_map(|says| words_of_whole(says, &names));
            let parts = revealing_word_sets(&fact.text, &names)
                .into_iter()
                .chain(spoken_words);
            let mut subjects = content_words(&fact.text);
            subjects.retain(|word| names.contains(word) && !TITLES.contains(&word.as_str()));
            passages.extend(parts.map(|words| SecretPassage {
                secret: secret_index,
                words,
                subjects: subjects.clone(),
            }));
        }

        let by_word = index_by_rarest_words(&passages);
        Self { passages, by_word }
    }

    /// The indexes of the secrets that any of these texts gives away.
    pub(super) fn secrets_in(
        &self,
        owner: TextOwner<'_>,
        texts: impl IntoIterator<Item = impl AsRef<str>>,
    ) -> BTreeSet<usize> {
        // A character's own texts are about them, so their name counts as part of every sentence.
        let owner_terms = match owner {
            TextOwner::Named(name) => words::query_terms(name),
            TextOwner::Nobody | TextOwner::Anybody => Vec::new(),
        };

        let mut secrets = BTreeSet::new();
        for text in texts {
            let sentences: Vec<_> = sentences(text.as_ref()).map(content_words).collect();
            // A short text is a single window. `windows` panics on a size of zero.
            for neighbours in sentences.windows(NEIGHBOURS.min(sentences.len()).max(1)) {
                let window: HashSet<_> = owner_terms
                    .iter()
                    .chain(neighbours.iter().flatten())
                    .collect();

                let candidate_passages = window
                    .iter()
                    .filter_map(|word| self.by_word.get(*word))
                    .flatten()
                    .map(|number| &self.passages[*number]);
                for passage in candidate_passages {
                    let missing = passage.words.iter().filter(|word| !window.contains(word));
                    let has_subject = matches!(owner, TextOwner::Anybody)
                        || passage.subjects.is_empty()
                        || passage.subjects.iter().any(|name| window.contains(name));
                    if has_subject && missing.count() <= passage.misses_max() {
                        secrets.insert(passage.secret);
                    }
                }
            }
        }
        secrets
    }
}

/// Maps words to the indexes of the passages that are to be checked when a text has that word.
///
/// A text may miss `misses_max` words of a passage and still give it away. So it has at least one of any
/// `misses_max + 1` of them, and only that many are indexed: the rarest, which lead to the fewest checks.
fn index_by_rarest_words(passages: &[SecretPassage]) -> HashMap<String, Vec<usize>> {
    let mut counts: HashMap<&str, usize> = HashMap::new();
    for word in passages.iter().flat_map(|passage| &passage.words) {
        *counts.entry(word).or_default() += 1;
    }

    let mut by_word: HashMap<String, Vec<usize>> = HashMap::new();
    for (number, passage) in passages.iter().enumerate() {
        let mut rarest: Vec<_> = passage.words.iter().collect();
        rarest.sort_by_key(|word| counts[word.as_str()]);
        for word in rarest.into_iter().take(passage.misses_max() + 1) {
            by_word.entry(word.clone()).or_default().push(number);
        }
    }
    by_word
}

/// The sets of words that give a secret away: those of its whole text, and those of each longer sentence.
fn revealing_word_sets(text: &str, names: &HashSet<String>) -> Vec<Vec<String>> {
    let mut sets: Vec<_> = sentences(text)
        .map(|sentence| nameless_words(sentence, names))
        .filter(|words| words.len() >= SENTENCE_WORDS_MIN)
        .collect();
    sets.extend(words_of_whole(text, names));
    sets.dedup();
    sets
}

/// The words that identify a whole text: without its names if enough words remain, and otherwise with them. `None` if
/// it has fewer than two words.
fn words_of_whole(text: &str, names: &HashSet<String>) -> Option<Vec<String>> {
    let without_names = nameless_words(text, names);
    if without_names.len() >= NAMELESS_WORDS_MIN {
        return Some(without_names);
    }
    let with_names = content_words(text);
    (with_names.len() > 1).then_some(with_names)
}

fn nameless_words(text: &str, names: &HashSet<String>) -> Vec<String> {
    let mut words = content_words(text);
    words.retain(|word| !names.contains(word));
    words
}

/// The sentences of a text. A quotation counts as one of its own.
fn sentences(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| ends_sentence(c) || matches!(c, '“' | '„' | '«' | '「'))
        .filter(|part| part.contains(char::is_alphanumeric))
}

fn content_words(text: &str) -> Vec<String> {
    let mut words = words::query_terms(text);
    words.retain(|word| !is_filler(word));
    words
}
