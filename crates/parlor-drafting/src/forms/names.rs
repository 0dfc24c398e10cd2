//! The names of the cast: the words by which a reply refers to each, and those that a story brings.

use super::FormWriter;
use crate::part::DraftPart;
use parlor_model::text::words;
use std::cmp::Reverse;

/// Words of a name that are shorter than this, such as "Dr", don't identify its bearer.
const NAME_WORD_CHARS_MIN: usize = 3;

impl FormWriter<'_> {
    /// The words of a character's name that nobody else's name has, or else all of them.
    pub(super) fn name_words(&self, number: usize) -> Vec<String> {
        let shared: Vec<_> = self
            .character_numbers()
            .filter(|other| *other != number)
            .map(|other| self.draft.name(other))
            .chain([self.victim()])
            .flat_map(words::query_terms)
            .collect();

        let all_words = words::query_terms(self.draft.name(number));
        let unique_words: Vec<_> = all_words
            .iter()
            .filter(|word| !shared.contains(word))
            .filter(|word| word.chars().count() >= NAME_WORD_CHARS_MIN || !word.is_ascii())
            .cloned()
            .collect();
        if unique_words.is_empty() {
            all_words
        } else {
            unique_words
        }
    }

    /// The words that identify the other characters, except those that this character's or the victim's name has too.
    pub(super) fn name_words_of_others(&self, number: usize) -> Vec<String> {
        let allowed_words =
            words::query_terms(&format!("{} {}", self.draft.name(number), self.victim()));
        self.character_numbers()
            .filter(|other| *other != number)
            .flat_map(|other| self.name_words(other))
            .filter(|word| !allowed_words.contains(word))
            .collect()
    }

    /// The names that the model has found in a long story, and that really stand there, the most frequent first.
    pub(super) fn people_of_story(&self) -> Vec<String> {
        let story = &self.draft.brief.source;
        let mut names: Vec<_> = (0..self.passages.len())
            .map(|number| self.draft.value(DraftPart::Story(number), "people"))
            .flat_map(|list| list.split(", "))
            .collect();
        names.retain(|name| {
            !name.is_empty() && !name.starts_with(char::is_lowercase) && story.contains(name)
        });
        // The longest form of a name comes first, so that it is the one that is kept.
        names.sort_by_key(|name| Reverse(name.len()));

        // The victim is listed while names are merged, so that no form of that name becomes a character.
        let mut people: Vec<(&str, usize)> = vec![(self.victim(), 0)];
        for name in names {
            let name_words = words::query_terms(name);
            let count = story.matches(name).count();
            let same_person = people
                .iter_mut()
                .find(|(other, _)| is_same_person(&name_words, &words::query_terms(other)));
            match same_person {
                Some((_, mentions)) => *mentions = count.max(*mentions),
                None => people.push((name, count)),
            }
        }

        // This removes the victim again.
        people.remove(0);
        people.sort_by_key(|(_, mentions)| Reverse(*mentions));
        people
            .into_iter()
            .map(|(name, _)| name.to_owned())
            .collect()
    }
}

/// Compares two names by their words: "Ann" and "Ann Miller" are one person.
fn is_same_person(name: &[String], other: &[String]) -> bool {
    name.iter().all(|word| other.contains(word))
        || (!other.is_empty() && other.iter().all(|word| name.contains(word)))
}
