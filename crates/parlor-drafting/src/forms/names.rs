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
        let others = self.numbers().filter(|other| *other != number);
        let others = others
            .map(|other| self.draft.name(other))
            .chain([self.victim()]);
        let shared: Vec<_> = others.flat_map(words::query).collect();

        let all = words::query(self.draft.name(number));
        let is_own = |word: &&String| {
            !shared.contains(word)
                && (word.chars().count() >= NAME_WORD_CHARS_MIN || !word.is_ascii())
        };
        let own: Vec<_> = all.iter().filter(is_own).cloned().collect();
        if own.is_empty() { all } else { own }
    }

    pub(super) fn name_words_of_others(&self, number: usize) -> Vec<String> {
        let own = words::query(&format!("{} {}", self.draft.name(number), self.victim()));
        let others = self.numbers().filter(|other| *other != number);
        let words = others.flat_map(|other| self.name_words(other));
        words.filter(|word| !own.contains(word)).collect()
    }

    /// The names that the model has found in a long story, and that really stand there, the most frequent first.
    pub(super) fn people_of_story(&self) -> Vec<String> {
        let story = &self.draft.brief.source;
        let lists = (0..self.passages.len())
            .map(|number| self.draft.value(DraftPart::Story(number), "people"));
        let mut names: Vec<_> = lists.flat_map(|list| list.split(", ")).collect();
        names.retain(|name| {
            !name.is_empty() && !name.starts_with(char::is_lowercase) && story.contains(name)
        });
        names.sort_by_key(|name| Reverse(name.len()));

        // "Ann" and "Ann Miller" are one person.
        let mut people: Vec<(&str, usize)> = vec![(self.victim(), 0)];
        for name in names {
            let own = words::query(name);
            let is_same = |other: &str| {
                let theirs = words::query(other);
                own.iter().all(|word| theirs.contains(word))
                    || !theirs.is_empty() && theirs.iter().all(|word| own.contains(word))
            };
            let count = story.matches(name).count();
            match people.iter_mut().find(|(other, _)| is_same(other)) {
                Some((_, mentions)) => *mentions = count.max(*mentions),
                None => people.push((name, count)),
            }
        }

        people.remove(0);
        people.sort_by_key(|(_, mentions)| Reverse(*mentions));
        people
            .into_iter()
            .map(|(name, _)| name.to_owned())
            .collect()
    }
}
