//! The lines that a character may recall at one moment.

use super::index::{IndexedLine, IndexedTalk, LineIndex, Slot};
use super::passages::excerpt;
use chrono::{DateTime, Utc};
use parlor_model::LineKey;
use parlor_model::conversations::conversation::SpeakerRole;
use std::collections::{BinaryHeap, HashSet};
use uuid::Uuid;

/// The weight of a line in the first person when disclosures are ranked. Other statements have a
/// weight of 1.
const PERSONAL_WEIGHT: f32 = 3.0;

/// The caller's rules for which lines may be recalled.
pub trait RecallScope {
    /// True if the character has witnessed the line, and everybody who now listens may hear it.
    fn may_recall(&self, found: FoundLine<'_>) -> bool;

    /// False rules a line out of a search before it is read. `number` counts the lines that were added to its index
    /// before it. This must be true for every line that may be recalled.
    fn is_candidate(&self, _source: usize, _number: usize) -> bool {
        true
    }

    /// True if what was just said names the line's speaker.
    fn is_by_somebody_named(&self, _found: FoundLine<'_>) -> bool {
        false
    }
}

#[derive(Debug, Clone, Copy)]
pub struct FoundLine<'a> {
    /// The position of the line's index among those being searched.
    pub source: usize,
    pub talk: &'a IndexedTalk,
    pub indexed: &'a IndexedLine,
    pub(super) slot: Slot,
}

impl FoundLine<'_> {
    /// Returns the line's text, shortened to its first passage if it is long.
    pub fn first_passage(&self) -> String {
        excerpt(&self.indexed.line.text, &[0])
    }

    /// True if the person said it.
    pub fn is_by(&self, person: Uuid) -> bool {
        let line = &self.indexed.line;
        line.role == SpeakerRole::User && line.account == Some(person)
    }

    /// Orders lines by time, and those of the same time by their index and slot.
    pub(super) fn recency(&self) -> (DateTime<Utc>, usize, Slot) {
        (self.indexed.line.at, self.source, self.slot)
    }

    /// Scores how much the line reveals about its speaker.
    fn disclosure(&self) -> f32 {
        let IndexedLine {
            traits, novelty, ..
        } = self.indexed;
        match (traits.is_request, traits.is_personal) {
            (true, _) => 0.0,
            (false, true) => novelty * PERSONAL_WEIGHT,
            (false, false) => *novelty,
        }
    }
}

/// Several indexes, searched as one.
pub struct Past<'a> {
    pub(super) indexes: &'a [&'a LineIndex],
    pub(super) scope: &'a dyn RecallScope,
    /// Without branches, no line has copies.
    has_branches: bool,
}

impl<'a> Past<'a> {
    pub fn new(indexes: &'a [&'a LineIndex], scope: &'a dyn RecallScope) -> Self {
        let has_branches = indexes
            .iter()
            .flat_map(|index| index.talks())
            .any(|talk| !talk.branched_from.is_empty());
        Self {
            indexes,
            scope,
            has_branches,
        }
    }

    /// The line, whether or not it may be recalled.
    pub(super) fn line(&self, source: usize, slot: Slot) -> Option<FoundLine<'a>> {
        let index = self.indexes[source];
        let indexed = index.line(slot)?;
        Some(FoundLine {
            source,
            talk: &index.talks[indexed.talk],
            indexed,
            slot,
        })
    }

    /// Returns the line if it may be recalled. Every line that this module returns goes through
    /// this check.
    pub(super) fn recallable(&self, source: usize, slot: Slot) -> Option<FoundLine<'a>> {
        self.allowed(source, slot)
            .filter(|found| !self.is_outdated(*found))
    }

    /// True if a copy of the line has been given other words since. Copies differ if an edit has spared a branch or its source.
    fn is_outdated(&self, found: FoundLine<'a>) -> bool {
        let IndexedLine { key, line, .. } = found.indexed;
        self.has_branches
            && self.copies(*key, line.at).any(|copy| {
                let copy = &copy.indexed.line;
                copy.changes.revision > line.changes.revision && copy.text != line.text
            })
    }

    /// The allowed lines with this key, found by a binary search for their time.
    fn copies(&self, key: LineKey, at: DateTime<Utc>) -> impl Iterator<Item = FoundLine<'a>> {
        self.indexes
            .iter()
            .enumerate()
            .flat_map(move |(source, index)| {
                let first = index.by_time.partition_point(|(time, _)| *time < at);
                index.by_time[first..]
                    .iter()
                    .take_while(move |(time, _)| *time == at)
                    .filter_map(move |(_, slot)| self.allowed(source, *slot))
            })
            .filter(move |found| found.indexed.key == key)
    }

    /// Returns the line unless the scope or a crisis rules it out.
    fn allowed(&self, source: usize, slot: Slot) -> Option<FoundLine<'a>> {
        let found = self.line(source, slot)?;
        let is_recallable = found.indexed.is_recallable && self.scope.may_recall(found);
        (is_recallable && !self.quotes_pain(found.indexed)).then_some(found)
    }

    fn quotes_pain(&self, indexed: &IndexedLine) -> bool {
        indexed.line.role == SpeakerRole::Ai
            && self
                .indexes
                .iter()
                .any(|index| index.quotes.are_in(&indexed.line.text, &indexed.word_runs))
    }

    /// Returns all recallable lines, newest first. A line that has copies is returned once.
    pub fn latest(&self) -> impl Iterator<Item = FoundLine<'a>> + use<'a, '_> {
        // The indexes' lists are merged with a heap that holds the newest remaining entry of each.
        let mut heads: BinaryHeap<_> = self
            .indexes
            .iter()
            .enumerate()
            .filter_map(|(source, index)| self.entry_before(source, index.by_time.len()))
            .collect();
        let merged = std::iter::from_fn(move || {
            let (_, source, position, slot) = heads.pop()?;
            heads.extend(self.entry_before(source, position));
            Some((source, slot))
        });

        let mut seen = foldhash::HashSet::default();
        merged
            .filter_map(|(source, slot)| self.recallable(source, slot))
            .filter(move |found| seen.insert(found.indexed.key))
    }

    /// Returns the entry before `end` in an index's lines by time, as its time, source, position and slot.
    fn entry_before(
        &self,
        source: usize,
        end: usize,
    ) -> Option<(DateTime<Utc>, usize, usize, Slot)> {
        let position = end.checked_sub(1)?;
        let (at, slot) = self.indexes[source].by_time[position];
        Some((at, source, position, slot))
    }

    /// Finds the line with this key, which was said at this time.
    pub fn find_at(&self, key: LineKey, at: DateTime<Utc>) -> Option<FoundLine<'a>> {
        self.copies(key, at).find(|found| !self.is_outdated(*found))
    }

    /// The lines with these keys, in that order.
    pub fn find(&self, keys: &[LineKey]) -> Vec<FoundLine<'a>> {
        let wanted: foldhash::HashSet<_> = keys.iter().collect();
        let mut found: Vec<_> = self
            .latest()
            .filter(|found| wanted.contains(&found.indexed.key))
            .take(wanted.len())
            .collect();
        found.sort_by_key(|found| keys.iter().position(|key| *key == found.indexed.key));
        found
    }

    /// Returns the `count` lines in which `person` reveals most about themselves, best first.
    pub fn disclosures(
        lines: Vec<FoundLine<'a>>,
        person: Uuid,
        count: usize,
    ) -> Vec<FoundLine<'a>> {
        let mut disclosing: Vec<_> = lines
            .into_iter()
            .filter(|found| found.is_by(person) && found.disclosure() > 0.0)
            .collect();
        disclosing.sort_by(|one, other| other.disclosure().total_cmp(&one.disclosure()));
        let mut texts = HashSet::new();
        disclosing
            .into_iter()
            .filter(|found| texts.insert(&found.indexed.line.text))
            .take(count)
            .collect()
    }
}
