//! Searches, filters and sorts the characters that a person can list.

use crate::{Character, World};
use foldhash::HashMap;
use indexmap::IndexMap;
use parlor_cards::{SearchWord, search_key};
use serde::Deserialize;
use std::cmp::Reverse;

/// How much of a character's creator, introduction and likes is searched. Every search reads those of all public characters.
const KEYWORD_CHARS_MAX: usize = 2_000;

/// A character that the person can list, and how much of its card they may search.
#[derive(Clone, Copy)]
pub struct ListedCharacter<'a> {
    pub world: &'a World,
    pub character: &'a Character,
    /// They may see its tags and its creator.
    pub shows_tags: bool,
    /// They may read its description.
    pub shows_texts: bool,
}

impl ListedCharacter<'_> {
    /// Its tags by their [`search_key`], each once.
    pub fn tags(&self) -> IndexMap<String, String> {
        if !self.shows_tags {
            return IndexMap::new();
        }
        self.character
            .card
            .iter()
            .flat_map(|card| card.tags())
            .map(|tag| (search_key(&tag), tag))
            .collect()
    }

    pub fn creator(&self) -> String {
        match &self.character.card {
            Some(card) if self.shows_tags => card.creator(),
            _ => String::new(),
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CastOrder {
    /// The most recently added or changed first.
    #[default]
    Recent,
    Name,
}

/// Where a word was found, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    StartOfName,
    Name,
    Keywords,
    Texts,
}

pub struct CastSearch {
    words: Vec<SearchWord>,
    /// The [`search_key`] of all words together.
    phrase: String,
    tags: Vec<String>,
    order: CastOrder,
}

pub struct CastFindings<'a> {
    /// The best matches first.
    pub characters: Vec<ListedCharacter<'a>>,
    /// Their tags, each with the number of those that have it, the most common first.
    pub tags: Vec<(String, usize)>,
}

impl CastSearch {
    /// A character must match all of the `words`, and have all of the `tags`, which are separated by commas.
    pub fn new(words: &str, tags: &str, order: CastOrder) -> Self {
        Self {
            words: words.split_whitespace().map(SearchWord::new).collect(),
            phrase: search_key(words.trim()),
            tags: tags
                .split(',')
                .map(str::trim)
                .filter(|tag| !tag.is_empty())
                .map(search_key)
                .collect(),
            order,
        }
    }

    /// The characters that have all the tags and words, most relevant first, and their tags, most frequent first.
    pub fn run<'a>(&self, listed: Vec<ListedCharacter<'a>>) -> CastFindings<'a> {
        let mut matches = Vec::new();
        // For each search key: the tag as it was first spelled, and how many matches have it.
        let mut counts: HashMap<String, (String, usize)> = HashMap::default();
        for candidate in listed {
            let tags = candidate.tags();
            let name = search_key(&candidate.character.name);
            if self.tags.iter().all(|tag| tags.contains_key(tag))
                && let Some(relevance) = self.relevance(candidate, &name, &tags)
            {
                matches.push((relevance, name, candidate));
                for (key, tag) in tags {
                    let (_, count) = counts.entry(key).or_insert((tag, 0));
                    *count += 1;
                }
            }
        }

        match self.order {
            CastOrder::Recent => matches.sort_by_key(|(relevance, _, listed)| {
                (*relevance, Reverse(listed.character.card_version))
            }),
            CastOrder::Name => matches.sort_by_cached_key(|(relevance, name, listed)| {
                (*relevance, name.clone(), listed.character.since)
            }),
        }
        let mut tags: Vec<_> = counts.into_values().collect();
        tags.sort_by_cached_key(|(tag, count)| (Reverse(*count), search_key(tag)));
        CastFindings {
            characters: matches.into_iter().map(|(_, _, listed)| listed).collect(),
            tags,
        }
    }

    /// The least relevant field in which one of the words was found; `None` if one is missing.
    fn relevance(
        &self,
        candidate: ListedCharacter<'_>,
        name: &str,
        tags: &IndexMap<String, String>,
    ) -> Option<Relevance> {
        if name.starts_with(&self.phrase) {
            return Some(Relevance::StartOfName);
        }

        let character = candidate.character;
        let creator = candidate.creator();
        let keywords = [&creator, &character.about]
            .into_iter()
            .chain(&character.likes)
            .flat_map(|text| text.chars().chain([' ']));
        let keywords = search_key(&String::from_iter(keywords.take(KEYWORD_CHARS_MAX)));
        let mut worst = Relevance::Name;
        for word in self.words.iter().filter(|word| !word.is_in(name)) {
            if word.is_in(&keywords) || tags.keys().any(|tag| word.is_in(tag)) {
                worst = worst.max(Relevance::Keywords);
            } else if candidate.shows_texts && character.card.as_ref()?.mentions(word) {
                worst = Relevance::Texts;
            } else {
                return None;
            }
        }
        Some(worst)
    }
}
