//! Indexes facts by their id, their witnesses and their words.

use super::Fact;
use crate::Character;
use foldhash::HashMap;
use parlor_crisis::CrisisHelp;
use parlor_model::talks::plot::{CircleMember, Playthrough};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, FactId, MessageId};
use parlor_ranking::{FoundLine, LineIndex, Past, RecallCue, RecallScope};
use std::sync::Arc;

#[derive(Debug, Clone, Default)]
pub struct FactBook {
    /// Oldest first.
    facts: Vec<Arc<Fact>>,
    by_id: HashMap<FactId, usize>,
    by_witness: HashMap<CircleMember, Vec<usize>>,
    /// Holds each fact as a talk of one line, whose order is the fact's position in `facts`.
    index: LineIndex,
}

impl FactBook {
    /// The facts that are new in this playthrough, or that differ from those in the world's `books`.
    pub fn of_playthrough(
        playthrough: &Playthrough,
        phrases: &CrisisHelp,
        books: &[&Self],
    ) -> Self {
        let facts = playthrough.facts.iter().filter_map(|added| {
            let in_world = books.iter().find_map(|book| book.get(added.id));
            Fact::of_playthrough(added, in_world.map(Arc::as_ref)).map(Arc::new)
        });
        let mut book = Self::default();
        book.extend(phrases, facts);
        book
    }

    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// Adds facts to the book. For the index of words, each fact is a talk of its own with one line of narration.
    pub fn extend(&mut self, phrases: &CrisisHelp, facts: impl IntoIterator<Item = Arc<Fact>>) {
        let mut lines = Vec::new();
        for fact in facts {
            let position = self.facts.len();
            self.by_id.insert(fact.id, position);
            for witness in &fact.known_by.0 {
                self.by_witness
                    .entry(witness.clone())
                    .or_default()
                    .push(position);
            }

            let talk = ConversationId(fact.id.0);
            self.index.add_talk(talk, &[]);
            let line = TalkLine::narration(
                MessageId(fact.id.0),
                fact.text.clone(),
                fact.at.unwrap_or_default(),
            );
            lines.push((
                talk,
                TalkLine {
                    order: position as u32,
                    ..line
                },
            ));

            self.facts.push(fact);
        }

        self.index.append(phrases, lines);
    }

    /// Removes a fact. Its slot stays in use until more than half of the facts are withdrawn, and
    /// then the book is rebuilt.
    pub fn withdraw(&mut self, phrases: &CrisisHelp, id: FactId) {
        self.by_id.remove(&id);
        if self.by_id.len() * 2 < self.facts.len() {
            let old_book = std::mem::take(self);
            self.extend(phrases, old_book.all().cloned());
        }
    }

    pub fn get(&self, id: FactId) -> Option<&Arc<Fact>> {
        self.by_id.get(&id).map(|position| &self.facts[*position])
    }

    /// The fact at this position, unless it has been withdrawn.
    fn fact_at(&self, position: usize) -> Option<&Arc<Fact>> {
        let fact = &self.facts[position];
        let has_no_withdrawals = self.by_id.len() == self.facts.len();
        (has_no_withdrawals || self.by_id.contains_key(&fact.id)).then_some(fact)
    }

    /// Oldest first.
    pub fn all(&self) -> impl Iterator<Item = &Arc<Fact>> {
        (0..self.facts.len()).filter_map(|position| self.fact_at(position))
    }

    /// The facts of which the character is a first witness, oldest first.
    pub fn witnessed_by(&self, character: &Character) -> Vec<&Arc<Fact>> {
        let mut positions: Vec<_> = self.positions_for(character).collect();
        positions.sort();
        positions.dedup();
        positions
            .into_iter()
            .filter_map(|position| self.fact_at(position))
            .filter(|fact| fact.is_witnessed_by(character))
            .collect()
    }

    /// The positions of the facts whose witnesses include the character, in no order and with repetitions.
    fn positions_for(&self, character: &Character) -> impl Iterator<Item = usize> {
        character
            .memberships()
            .filter_map(|member| self.by_witness.get(&member))
            .flatten()
            .copied()
    }

    /// For each position, whether the character has witnessed its fact, or that is among `heard`.
    fn candidates(&self, character: &Character, heard: &[FactId]) -> Vec<bool> {
        let heard = heard.iter().filter_map(|id| self.by_id.get(id).copied());
        let mut candidates = vec![false; self.facts.len()];
        for position in self.positions_for(character).chain(heard) {
            candidates[position] = true;
        }
        candidates
    }

    /// The facts in these books that are relevant to a line, best first. Only those that the character has witnessed, and
    /// those in `heard`, are passed to `may_recall`.
    pub fn relevant<'a>(
        books: &[&'a Self],
        character: &Character,
        heard: &[FactId],
        cue: &RecallCue,
        may_recall: &dyn Fn(&Fact) -> bool,
    ) -> Vec<&'a Arc<Fact>> {
        let indexes: Vec<_> = books.iter().map(|book| &book.index).collect();
        let scope = FactScope {
            books,
            candidates: Vec::from_iter(books.iter().map(|book| book.candidates(character, heard))),
            may_recall,
        };
        let found = Past::new(&indexes, &scope).relevant(cue);
        found
            .into_iter()
            .filter_map(|found| scope.fact(found))
            .collect()
    }
}

struct FactScope<'a, 'b> {
    books: &'b [&'a FactBook],
    /// By book and position.
    candidates: Vec<Vec<bool>>,
    may_recall: &'b dyn Fn(&Fact) -> bool,
}

impl<'a> FactScope<'a, '_> {
    fn fact(&self, found: FoundLine<'_>) -> Option<&'a Arc<Fact>> {
        self.books[found.source].fact_at(found.indexed.line.order as usize)
    }
}

impl RecallScope for FactScope<'_, '_> {
    fn is_candidate(&self, source: usize, number: usize) -> bool {
        self.candidates[source][number]
    }

    fn may_recall(&self, found: FoundLine<'_>) -> bool {
        self.fact(found).is_some_and(|fact| (self.may_recall)(fact))
    }
}
