//! How suspects in a mystery answer a player.
//!
//! A player has moves that can't be misread: the exact text of one or two notes, and that of an offered question.
//! Any other line is matched by its words.
//!
//! Either way, the suspect tells a fact that is new to the player, repeats one that was asked for again, or has a
//! [`ReactionKind`].

mod accusation;
mod contradiction;
mod topics;
mod wording;

pub use self::accusation::LineAccusation;
pub(super) use self::topics::COMPLIMENTS;
pub use self::topics::OpenTopics;

use super::asking::{AskingWay, Inquiry};
use super::mind::{FactMind, KnownFact};
use super::names::SuspectNames;
use crate::treatment::Treatment;
use parlor_ranking::TermSet;
use parlor_world::Character;
use parlor_world::plot::{Fact, Quotations, ReactionKind};
use parlor_world::prompt::PromptFactKind;
use std::sync::Arc;

/// A line refers to a note if it has this many of the note's words, not counting names.
const ALLUDING_WORDS_MIN: usize = 2;

pub(super) enum SuspectAnswer<'a> {
    Tells {
        known: KnownFact,
        /// True if the line is a move that can't be misread.
        is_owed: bool,
    },
    /// The line asks for a fact that the player has heard.
    Repeats {
        known: KnownFact,
        /// True if the player has heard it from this suspect.
        is_own: bool,
    },
    Reacts(SuspectReaction<'a>),
    /// The line asks about another character, and about nothing else.
    Introduces(&'a Character),
}

pub(super) struct SuspectReaction<'a> {
    kind: ReactionKind,
    /// The author's reply to the note that was put to the suspect.
    reply: Option<&'a str>,
    /// The other suspect whom the line accuses.
    other: Option<&'a Character>,
}

/// How a player's line refers to one of their notes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NoteReference {
    /// The line has the note's exact text.
    Quoted,
    /// The line only shares words with the note.
    Alluded,
}

impl From<ReactionKind> for SuspectAnswer<'_> {
    fn from(kind: ReactionKind) -> Self {
        Self::Reacts(SuspectReaction {
            kind,
            reply: None,
            other: None,
        })
    }
}

/// A suspect who is being questioned.
#[derive(Clone, Copy)]
pub(super) struct Interview<'a, 'b> {
    pub(super) mind: FactMind<'a>,
    /// All the facts that the suspect has witnessed, including those that they may not tell.
    pub(super) witnessed: &'b [&'a Arc<Fact>],
    /// The facts that were selected for the prompt.
    pub(super) in_mind: &'b [KnownFact],
}

impl<'a> Interview<'a, '_> {
    /// Chooses the suspect's answer to a player's line, trying the least ambiguous readings first. Returns `None` if
    /// the line has nothing to do with the case.
    pub(super) fn answer(self, line: &str, inquiry: &Inquiry) -> Option<SuspectAnswer<'a>> {
        // The exact text of one note, or of two.
        let mut notes = self.mind.known_to_asker();
        if let Some(note) = notes.find(|note| Quotations::is_quoted(&note.text, line)) {
            return Some(self.answer_to_note(note, NoteReference::Quoted));
        }
        if let Some(answer) = self.answer_to_quoted_pair(line) {
            return Some(answer);
        }

        // The exact text of a question that the player was offered.
        let offered_facts = self.facts_offered_by(line);
        if let Some(known) = offered_facts.iter().find(|known| self.is_news(known)) {
            return Some(SuspectAnswer::Tells {
                known: known.clone(),
                is_owed: true,
            });
        }

        // A line that quotes a text of the mystery is not in the player's own words.
        if self.mind.world.own_words(line) == line
            && let Some(answer) = self.answer_to_retold_pair(inquiry)
        {
            return Some(answer);
        }
        if let Some(accusation) = LineAccusation::of(self.mind.world, line) {
            return Some(self.answer_to_accusation(accusation));
        }
        // Any other line. An offered question that brings nothing new is answered as a repeated one.
        match self.answer_by_words(line, inquiry) {
            answer @ Some(SuspectAnswer::Tells { .. }) => answer,
            _ if !offered_facts.is_empty() => {
                Some(self.answer_to_repeated_question(offered_facts.first()))
            }
            answer => answer,
        }
    }

    /// The answer to a line that is matched only by its words. In order of preference, the suspect tells a new fact,
    /// reacts to praise, answers to a note that the line alludes to, treats the line as a repeated question, or says
    /// who another character is. `None` leaves the line to the dialect.
    fn answer_by_words(self, line: &str, inquiry: &Inquiry) -> Option<SuspectAnswer<'a>> {
        let mut firsthand = inquiry.candidates(self.mind, self.witnessed, self.in_mind);
        firsthand.retain(|(_, known)| known.kind != PromptFactKind::Hearsay);

        // A general question doesn't get a fact for which the author has written another one, unless a phrase asks for it.
        if self.is_general_question(line) {
            firsthand.retain(|(way, known)| {
                *way >= AskingWay::Phrase || !known.fact.question.is_authored
            });
        }

        // If the world has a written answer for this line, that counts for more than words which the line happens to
        // share with a fact that is no secret.
        let has_authored_answer =
            !self.is_general_question(line) && inquiry.has_own_answer(self.mind);
        if has_authored_answer {
            firsthand.retain(|(way, known)| *way >= AskingWay::Phrase || known.fact.is_secret());
        }
        let clearest_fact = firsthand.first();
        let note = self.alluded_note(inquiry);
        let words_shared_with_note = note.map_or(0, |note| note.terms.count_in(&inquiry.subjects));

        let new_fact = firsthand.iter().find(|(way, known)| {
            // If the clearest fact has been told already, a vaguer match is not told instead.
            let is_specific = matches!(way, AskingWay::Words(words) if *words > 1);
            let is_as_clear = clearest_fact.is_some_and(|(clearest, _)| way == clearest);
            // "Cora says that you owed him four hundred pounds" doesn't ask about Cora.
            let is_more_about_note = words_shared_with_note > ALLUDING_WORDS_MIN
                && words_shared_with_note > known.fact.terms.count_in(&inquiry.subjects)
                && !known.fact.is_secret();
            self.is_news(known) && (is_as_clear || is_specific) && !is_more_about_note
        });
        if let Some((_, known)) = new_fact {
            return Some(SuspectAnswer::Tells {
                known: known.clone(),
                is_owed: self.is_general_question(line),
            });
        }

        let is_question = line.contains('?');
        if !is_question && Treatment::of(line, &self.mind.character.name) == Some(Treatment::Kind) {
            return Some(ReactionKind::Praised.into());
        }
        // One of the mystery's questions may share words with a note, but is never about it.
        if let Some(note) = note
            && !self.is_general_question(line)
        {
            let answer = self.answer_to_note(note, NoteReference::Alluded);
            let is_already_told = clearest_fact.is_some_and(|(_, known)| !self.is_news(known));
            // Without a specific answer, the note gives way to the world's written answer, or to a repeated question.
            let gives_way = has_authored_answer || (is_question && is_already_told);
            if is_specific_answer(&answer) || !gives_way {
                return Some(answer);
            }
        }
        if has_authored_answer {
            return None;
        }

        if clearest_fact.is_some() || inquiry.asks_for_any_news() {
            return Some(self.answer_to_repeated_question(clearest_fact.map(|(_, known)| known)));
        }
        self.asked_about(line, inquiry)
            .map(SuspectAnswer::Introduces)
    }

    /// The other character whom a line names, if it has no subject but them.
    fn asked_about(self, line: &str, inquiry: &Inquiry) -> Option<&'a Character> {
        let world = self.mind.world;
        world.public_cast().map(Arc::as_ref).find(|other| {
            let other_subjects = inquiry.subjects.without(&TermSet::of(&other.about));
            other.slug != self.mind.character.slug
                && !other.about.is_empty()
                && other_subjects.term_count() == 0
                && SuspectNames::of(world, other).are_in(line)
        })
    }

    /// True if the line is one of the questions that the mystery offers for every suspect.
    fn is_general_question(self, line: &str) -> bool {
        self.mind
            .world
            .plot
            .mystery
            .iter()
            .flat_map(|mystery| &mystery.questions)
            .any(|question| Quotations::is_quoted(question, line))
    }

    /// The answer to a question that has nothing new left. `asked` is the fact that it asks for most clearly.
    fn answer_to_repeated_question(self, asked: Option<&KnownFact>) -> SuspectAnswer<'a> {
        match asked.filter(|known| !self.is_news(known)) {
            Some(known) => SuspectAnswer::Repeats {
                known: known.clone(),
                is_own: self.has_told(&known.fact),
            },
            None => ReactionKind::NothingNew.into(),
        }
    }

    /// The answer to a note that is put to the suspect: a secret that the note unlocks, or else a reaction.
    fn answer_to_note(self, note: &'a Arc<Fact>, reference: NoteReference) -> SuspectAnswer<'a> {
        let dependent_secrets: Vec<_> = self
            .witnessed
            .iter()
            .filter(|secret| secret.prerequisites().contains(&note.id))
            .collect();
        let mut unlocked_secrets = dependent_secrets
            .iter()
            .filter_map(|secret| self.tellable(secret));
        if let Some(known) = unlocked_secrets.find(|known| self.is_news(known)) {
            return SuspectAnswer::Tells {
                known,
                is_owed: reference == NoteReference::Quoted,
            };
        }

        // Nothing new is unlocked, so the reaction depends on what the note is to this suspect.
        let character = self.mind.character;
        let is_witness = note.is_witnessed_by(character);
        let covered_secret = note.covers.filter(|_| is_witness);
        let kind = match covered_secret {
            Some(secret) if self.mind.is_known_to_all(secret) => ReactionKind::ExposedLie,
            _ if dependent_secrets
                .iter()
                .any(|secret| self.tellable(secret).is_none()) =>
            {
                ReactionKind::NotEnough
            }
            _ if !dependent_secrets.is_empty() => ReactionKind::NothingNew,
            Some(_) if self.has_told(note) => ReactionKind::StandingLie,
            _ if self.has_told(note) => ReactionKind::OwnNote,
            _ if is_witness => ReactionKind::Witnessed,
            _ if SuspectNames::of(self.mind.world, character).are_in(&note.text) => {
                ReactionKind::AboutMe
            }
            _ => ReactionKind::News,
        };

        let reply = match kind {
            // A reply that was written for a lie, or for a secret that was still hidden, no longer fits.
            ReactionKind::ExposedLie => None,
            // A note that has drawn an admission gets the same reply as that admission.
            ReactionKind::NothingNew => dependent_secrets
                .iter()
                .rev()
                .find_map(|secret| secret.replies.get(&character.slug)),
            _ => note.replies.get(&character.slug),
        };
        SuspectAnswer::Reacts(SuspectReaction {
            kind,
            reply: reply.map(String::as_str),
            other: None,
        })
    }

    fn answer_to_accusation(self, accusation: LineAccusation<'a>) -> SuspectAnswer<'a> {
        match accusation {
            LineAccusation::Named(other) if other.slug != self.mind.character.slug => {
                SuspectAnswer::Reacts(SuspectReaction {
                    kind: ReactionKind::OtherAccused,
                    reply: None,
                    other: Some(other),
                })
            }
            _ => ReactionKind::Accused.into(),
        }
    }

    /// The note that a line refers to in the player's own words.
    fn alluded_note(self, inquiry: &Inquiry) -> Option<&'a Arc<Fact>> {
        inquiry
            .retold
            .as_ref()
            .and_then(|note| self.mind.fact(note.id))
            .or_else(|| self.closest_note(&inquiry.subjects))
            .filter(|note| inquiry.may_refer_to(note))
    }

    /// The fact as the suspect has it in mind, if they may tell it to these listeners.
    fn tellable(self, fact: &Arc<Fact>) -> Option<KnownFact> {
        self.mind
            .known_fact(fact)
            .filter(|known| known.kind != PromptFactKind::KeptSecret)
    }

    fn is_news(self, known: &KnownFact) -> bool {
        !self.mind.is_known_to_all(known.fact.id)
    }

    /// True if the suspect has told the player this fact.
    fn has_told(self, fact: &Fact) -> bool {
        let character = self.mind.character;
        let Some(asker) = self.mind.listeners.first() else {
            return false;
        };
        let mut hearings = asker.case.hearings(fact.id).iter();
        fact.is_witnessed_by(character)
            && hearings.any(|hearing| hearing.by.as_ref() == Some(&character.slug))
    }
}

/// Whether the answer to a note tells a fact, or has a reply that the author has written for that note.
fn is_specific_answer(answer: &SuspectAnswer<'_>) -> bool {
    match answer {
        SuspectAnswer::Tells { .. } => true,
        SuspectAnswer::Reacts(reaction) => reaction.reply.is_some(),
        SuspectAnswer::Repeats { .. } | SuspectAnswer::Introduces(_) => false,
    }
}
