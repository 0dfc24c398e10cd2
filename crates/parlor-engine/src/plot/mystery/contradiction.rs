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
    pub(super) fn to_quoted_pair(self, line: &str) -> Option<SuspectAnswer<'a>> {
        let pair = self.mind.known_to_asker().find_map(|first| {
            let rest = Quotations::rest_after(&first.text, line)?;
            Some([
                first,
                self.mind
                    .known_to_asker()
                    .find(|second| second.text == rest)?,
            ])
        })?;

        // A note that opens a secret by itself does so beside another one too.
        let answer = self.explanation_of(pair).or_else(|| {
            pair.into_iter()
                .map(|note| self.confronted(note, NoteReference::Quoted))
                .find(|answer| matches!(answer, SuspectAnswer::Tells { .. }))
        });
        Some(answer.unwrap_or_else(|| self.reaction_to(pair).into()))
    }

    /// The secret that a line opens by pointing out a contradiction in the player's own words. Only the two notes that
    /// are closest to the line count, so reciting the whole notebook doesn't try every pair.
    pub(super) fn to_retold_pair(self, inquiry: &Inquiry) -> Option<SuspectAnswer<'a>> {
        let mut touched: Vec<_> = self
            .mind
            .known_to_asker()
            .filter(|note| note.terms.count_in(&inquiry.subjects) > 0)
            .collect();
        if let [one, other] = touched[..] {
            let has_both = [(one, other), (other, one)].iter().all(|(note, beside)| {
                note.terms
                    .count_in(&inquiry.subjects.without(&beside.terms))
                    > 0
            });
            if !has_both {
                return None;
            }
            return self.explanation_of([one, other]);
        }

        let first = self.closest_note(&inquiry.subjects)?;
        let rest = inquiry.subjects.without(&first.terms);
        let most = touched
            .iter()
            .map(|note| note.terms.count_in(&rest))
            .max()
            .filter(|most| *most > 0)?;
        touched.retain(|note| note.terms.count_in(&rest) == most);
        if touched.len() > TIED_NOTES_MAX {
            return None;
        }
        touched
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

    fn waits_for(self, secret: &Fact, pair: NotePair<'_>) -> bool {
        self.is_opened_by(secret, pair) && !self.mind.is_known_to_all(secret.id)
    }

    fn is_otherwise_earned(self, secret: &Fact) -> bool {
        let FactSecrecy::Until(condition) = &secret.secrecy else {
            return false;
        };
        let has_notes = secret
            .needs()
            .iter()
            .all(|id| self.mind.known_to_asker().any(|note| note.id == *id));
        has_notes && self.mind.all(|listener| listener.meets_rest_of(condition))
    }

    fn is_opened_by(self, secret: &Fact, [one, other]: NotePair<'_>) -> bool {
        secret.contradiction().is_some_and(|[first, second]| {
            [(one, other), (other, one)].iter().any(|(a, b)| {
                a.id == first && self.stands_for(b, second, secret)
                    || a.id == second && self.stands_for(b, first, secret)
            })
        }) && one.id != other.id
    }

    /// Lies that cover the same secret are one story, so a player may quote any of them.
    fn stands_for(self, note: &Fact, half: FactId, secret: &Fact) -> bool {
        note.id == half
            || note.covers == Some(secret.id)
                && self
                    .mind
                    .fact(half)
                    .is_some_and(|half| half.covers == note.covers)
    }
}
