//! Distinguishes a player's statement about themselves from a request that is made in the first person.
//!
//! "I tried to end things last night" has a phrase that asks for an alibi, and must not be answered with one. "I found
//! wet boots" and "I have some questions about last night" are part of the game.

use super::names::{TITLES, name_terms};
use parlor_model::text::words::is_foreign;
use parlor_ranking::TermSet;
use parlor_world::World;
use parlor_world::plot::Fact;

/// A statement in which the player speaks of themselves, and names nobody of the cast.
pub(super) struct OwnStatement {
    terms: TermSet,
    /// The terms after "about".
    topic: Option<TermSet>,
}

impl OwnStatement {
    /// `None` unless the text is such a statement. The caller has checked that `text` is no question and doesn't
    /// mention its listener. `terms` are its terms.
    pub(super) fn of(text: &str, terms: &TermSet, world: &World) -> Option<Self> {
        let names = name_terms(world).without(&TermSet::of(&TITLES.join(" ")));
        let is_about_player = terms.count_in(&names) == 0
            && !is_foreign(text)
            && world.crisis_phrases.mentions_writer(text);

        if !is_about_player {
            return None;
        }

        let topic = text.rsplit_once(" about ");
        Some(Self {
            terms: terms.clone(),
            topic: topic.map(|(_, after_about)| TermSet::of_subjects(after_about)),
        })
    }

    /// True if a fact accounts for half of the statement's terms, or for all of its topic. `phrase_words` is the length
    /// of the phrase that asks for the fact, if the statement has one. That phrase counts as a single term.
    pub(super) fn is_about(&self, fact: &Fact, phrase_words: usize) -> bool {
        let matching = fact.terms.count_in(&self.terms).max(1);
        unrelated_terms(&self.terms, fact, phrase_words) <= matching
            || self
                .topic
                .as_ref()
                .is_some_and(|topic| unrelated_terms(topic, fact, phrase_words) == 0)
    }
}

/// How many of the terms belong neither to the fact nor to the phrase that asks for it.
fn unrelated_terms(terms: &TermSet, fact: &Fact, phrase_words: usize) -> usize {
    let matching = fact.terms.count_in(terms).max(phrase_words);
    terms.term_count().saturating_sub(matching)
}
