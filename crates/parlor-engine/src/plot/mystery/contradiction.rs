//! Two notes that a player puts to a suspect in one line.

use super::{ALLUDING_WORDS_MIN, Interview, NoteReference, SuspectAnswer};
use crate::plot::asking::Inquiry;
use crate::plot::mind::KnownFact;
use parlor_model::FactId;
use parlor_ranking::TermSet;
use parlor_world::plot::{Fact, FactSecrecy, Quotations, ReactionKind};
use parlor_world::prompt::PromptFactKind;
use std::sync::Arc;

/// If more notes than this fit the rest of a line equally well, it means none of them.
const TIED_NOTES_MAX: usize = 4;

type NotePair<'a> = [&'a Arc<Fact>; 2];

impl<'a> Interview<'a, '_> {
    /// The answer to a line that consists of the exact texts of two notes.
    pub(super) fn answer_to_quoted_pair(self, line: &str) -> Option<SuspectAnswer<'a>> {
        let pair = self.mind.known_to_asker().find_map(|first| {
            let rest = Quotations::rest_after(&first.text, line)?;
            let second = self.mind.known_to_asker().find(|note| note.text == rest)?;
            Some([first, second])
        })?;

        // A note that opens a secret by itself does so beside another one too.
        let answer = self.explanation_of(pair).or_else(|| {
            pair.into_iter()
                .map(|note| self.answer_to_note(note, NoteReference::Quoted))
                .find(|answer| matches!(answer, SuspectAnswer::Tells { .. }))
        });
        Some(answer.unwrap_or_else(|| self.reaction_to(pair).into()))
    }

    /// The secret that a line opens by pointing out a contradiction in the player's own words. Only the two notes that
    /// are closest to the line count, so reciting the whole notebook doesn't try every pair.
    pub(super) fn answer_to_retold_pair(self, inquiry: &Inquiry) -> Option<SuspectAnswer<'a>> {
        let mut touched_notes: Vec<_> = self
            .mind
            .known_to_asker()
            .filter(|note| note.terms.count_in(&inquiry.subjects) > 0)
            .collect();
        if let [one, other] = touched_notes[..] {
            // The line must have a term of each note that the other note lacks.
            let has_own_term = |note: &Fact, other_note: &Fact| {
                note.terms
                    .count_in(&inquiry.subjects.without(&other_note.terms))
                    > 0
            };
            let refers_to_both = has_own_term(one, other) && has_own_term(other, one);
            if !refers_to_both {
                return None;
            }
            return self.explanation_of([one, other]);
        }

        // The first note is the closest one. The second is among those that best match the remaining terms.
        let first = self.closest_note(&inquiry.subjects)?;
        let remaining_terms = inquiry.subjects.without(&first.terms);
        let shared_max = touched_notes
            .iter()
            .map(|note| note.terms.count_in(&remaining_terms))
            .max()
            .filter(|count| *count > 0)?;
        touched_notes.retain(|note| note.terms.count_in(&remaining_terms) == shared_max);
        if touched_notes.len() > TIED_NOTES_MAX {
            return None;
        }
        touched_notes
            .into_iter()
            .find_map(|second| self.explanation_of([first, second]))
    }

    /// The note that has most of these words, if it has enough of them.
    pub(super) fn closest_note(self, words: &TermSet) -> Option<&'a Arc<Fact>> {
        self.mind
            .known_to_asker()
            .filter(|note| note.terms.count_in(words) >= ALLUDING_WORDS_MIN)
            .max_by_key(|note| note.terms.count_in(words))
    }

    /// The answer in which the suspect admits the secret that this contradiction opens, if the player has earned it.
    fn explanation_of(self, pair: NotePair<'_>) -> Option<SuspectAnswer<'a>> {
        let secret = self
            .witnessed
            .iter()
            .find(|secret| self.waits_for(secret, pair) && self.is_otherwise_earned(secret))?;
        Some(SuspectAnswer::Tells {
            known: KnownFact {
                fact: Arc::clone(secret),
                kind: PromptFactKind::Admissible,
            },
            is_owed: true,
        })
    }

    /// The reaction to two notes that draw no admission from this suspect.
    fn reaction_to(self, pair: NotePair<'_>) -> ReactionKind {
        let facts = &self.mind.world.plot.facts;
        if self
            .witnessed
            .iter()
            .any(|secret| self.waits_for(secret, pair))
        {
            ReactionKind::NotEnough
        } else if facts.all().any(|secret| self.waits_for(secret, pair)) {
            ReactionKind::ForAnother
        } else if facts.all().any(|secret| self.is_opened_by(secret, pair)) {
            ReactionKind::NothingNew
        } else {
            ReactionKind::NoContradiction
        }
    }

    /// True if the pair opens the secret, and the player hasn't heard it yet.
    fn waits_for(self, secret: &Fact, pair: NotePair<'_>) -> bool {
        self.is_opened_by(secret, pair) && !self.mind.is_known_to_all(secret.id)
    }

    /// True if the listeners meet the rest of the secret's condition, apart from its contradiction.
    fn is_otherwise_earned(self, secret: &Fact) -> bool {
        let FactSecrecy::Until(condition) = &secret.secrecy else {
            return false;
        };
        let has_notes = secret
            .prerequisites()
            .iter()
            .all(|id| self.mind.known_to_asker().any(|note| note.id == *id));
        has_notes
            && self
                .mind
                .all_listeners(|listener| listener.meets_except_contradiction(condition))
    }

    /// True if the two notes, in either order, are the contradiction that the secret's condition names.
    fn is_opened_by(self, secret: &Fact, [one, other]: NotePair<'_>) -> bool {
        let Some([first, second]) = secret.contradiction() else {
            return false;
        };
        // One note must be exactly a half of the contradiction. The other may be a substitute for the other half.
        let is_contradiction = |exact: &Fact, substitute: &Fact| {
            (exact.id == first && self.stands_for(substitute, second, secret))
                || (exact.id == second && self.stands_for(substitute, first, secret))
        };
        (is_contradiction(one, other) || is_contradiction(other, one)) && one.id != other.id
    }

    /// True if `note` counts as this `half` of the secret's contradiction. Lies that cover the same secret are one
    /// story, so a player may quote any of them.
    fn stands_for(self, note: &Fact, half: FactId, secret: &Fact) -> bool {
        note.id == half
            || (note.covers == Some(secret.id)
                && self
                    .mind
                    .fact(half)
                    .is_some_and(|half| half.covers == note.covers))
    }
}
