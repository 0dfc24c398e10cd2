//! The sentences that a draft puts around the model's words, by language.

use crate::language::ENGLISH;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

const FILES: [(&str, &str); 4] = [
    (ENGLISH, include_str!("../phrases/en.toml")),
    ("German", include_str!("../phrases/de.toml")),
    ("Spanish", include_str!("../phrases/es.toml")),
    ("French", include_str!("../phrases/fr.toml")),
];

static BOOKS: LazyLock<[(&str, DraftPhrases); 4]> = LazyLock::new(|| {
    FILES.map(|(language, text)| {
        let book = toml::from_str(text).expect("a test reads every bundled phrasebook");
        (language, book)
    })
});

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DraftPattern {
    World,
    /// A mystery that is built from devices.
    Devices,
    /// A mystery that was begun in format 1. It keeps its rings of alibis when it is resumed or redone.
    Rings,
}

type PhraseTable = BTreeMap<String, Vec<String>>;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DraftPhrases {
    prepositions: Vec<String>,
    articles: Vec<String>,
    at_place: String,
    common: PhraseTable,
    world: PhraseTable,
    mystery: PhraseTable,
    devices: PhraseTable,
    rings: PhraseTable,
    fallbacks: PhraseTable,
}

impl DraftPhrases {
    /// `None` if the language has no phrases of its own.
    pub(crate) fn of(language: &str) -> Option<&'static Self> {
        BOOKS
            .iter()
            .find(|(name, _)| *name == language)
            .map(|(_, book)| book)
    }

    pub(crate) fn english() -> &'static Self {
        &BOOKS[0].1
    }

    /// The phrases that a kind of draft uses, each with its variants. Saved translations rely on their order.
    pub(crate) fn phrases(
        &self,
        pattern: DraftPattern,
    ) -> impl Iterator<Item = (&String, &Vec<String>)> {
        let pattern_phrases: BTreeMap<_, _> = match pattern {
            DraftPattern::World => self.world.iter().collect(),
            DraftPattern::Devices => self.mystery.iter().chain(&self.devices).collect(),
            DraftPattern::Rings => self.mystery.iter().chain(&self.rings).collect(),
        };
        self.common.iter().chain(pattern_phrases)
    }

    pub(crate) fn fallbacks(&self, key: &str) -> &[String] {
        self.fallbacks.get(key).map_or(&[], Vec::as_slice)
    }

    /// A place as it stands in a sentence, with a preposition.
    pub(crate) fn located(&self, place: &str) -> String {
        match split_first_of(place, &self.prepositions) {
            Some((preposition, rest)) => format!("{preposition} {rest}"),
            None => {
                let bare = split_first_of(place, &self.articles).map_or(place, |(_, rest)| rest);
                fill(&self.at_place, &[("place", bare)])
            }
        }
    }

    /// A thing as it stands in a sentence, where its article has no capital.
    pub(crate) fn within_sentence(&self, thing: &str) -> String {
        split_first_of(thing, &self.articles).map_or_else(
            || thing.to_owned(),
            |(article, rest)| format!("{article} {rest}"),
        )
    }

    /// A place or a thing without its preposition and its article.
    pub(crate) fn bare<'a>(&self, phrase: &'a str) -> &'a str {
        let phrase = split_first_of(phrase, &self.prepositions).map_or(phrase, |(_, rest)| rest);
        split_first_of(phrase, &self.articles).map_or(phrase, |(_, rest)| rest)
    }
}

/// If the phrase begins with one of these words, that word as it is listed, and the rest.
fn split_first_of<'a, 'b>(phrase: &'a str, words: &'b [String]) -> Option<(&'b str, &'a str)> {
    let (first, rest) = phrase.split_once(' ')?;
    let first = first.to_lowercase();
    let word = words.iter().find(|word| **word == first)?;
    Some((word, rest))
}

/// Replaces the `{placeholders}` of a phrase. No value has braces of its own.
pub(crate) fn fill(phrase: &str, values: &[(&str, &str)]) -> String {
    values.iter().fold(phrase.to_owned(), |text, (key, value)| {
        text.replace(&format!("{{{key}}}"), value)
    })
}

/// The placeholders of a phrase with their braces, in alphabetical order.
pub(crate) fn placeholders(phrase: &str) -> Vec<&str> {
    let mut names: Vec<_> = phrase
        .match_indices('{')
        .map(|(start, _)| &phrase[start..])
        .filter_map(|rest| Some(&rest[..=rest.find('}')?]))
        .collect();
    names.sort_unstable();
    names.dedup();
    names
}

pub(crate) fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(letters)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_has_the_same_phrases_with_the_same_placeholders() {
        let shape = |book: &'static DraftPhrases| {
            let tables = [
                &book.common,
                &book.world,
                &book.mystery,
                &book.devices,
                &book.rings,
                &book.fallbacks,
            ];
            let phrases = tables.into_iter().flatten();
            let variants =
                phrases.flat_map(|(key, all)| all.iter().map(move |one| (key, placeholders(one))));
            let mut shape: Vec<_> = variants.collect();
            shape.dedup();
            shape
        };
        for (language, book) in BOOKS.iter() {
            assert_eq!(shape(book), shape(DraftPhrases::english()), "{language}");
        }
    }

    #[test]
    fn a_place_gets_a_preposition_if_it_has_none() {
        let english = DraftPhrases::english();
        assert_eq!(english.located("In the Lamp Room"), "in the Lamp Room");
        assert_eq!(english.located("The jetty"), "at the jetty");
        assert_eq!(english.bare("in the Lamp Room"), "Lamp Room");
    }
}
