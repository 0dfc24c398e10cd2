//! The questions that a player is offered for a suspect.

use super::{Interview, SuspectAnswer};
use crate::mood;
use crate::plot::asking::Inquiry;
use crate::plot::mind::{FactMind, KnownFact};
use crate::treatment::Treatment;
use parlor_ranking::{RecallCue, TermRun};
use parlor_world::World;
use parlor_world::plot::{Fact, Quotations};
use std::sync::Arc;

/// Maximum number of questions that are offered at a time for single facts.
const FACT_QUESTIONS_MAX: usize = 8;
/// Offered for a fact that has no question.
const ANY_FACT: &str = "What else can you tell me?";
/// Offered for a secret that has no question, once trust alone has earned it.
const ANY_CONFIDENCE: &str = "Is there something you would tell me in confidence?";
pub(in crate::plot) const COMPLIMENTS: [&str; 3] = [
    "You have been wonderfully helpful.",
    "You are very kind.",
    "I really admire you.",
];

/// Lists what a player can say to one suspect with a click.
#[derive(Debug, Clone, Copy)]
pub struct OpenTopics<'a> {
    /// Its only listener is the player.
    pub mind: FactMind<'a>,
}

impl OpenTopics<'_> {
    /// The suspect's bond with the player when the next line is answered, given how the player has treated them.
    pub fn next_trust(treatments: &[Option<Treatment>]) -> f64 {
        // The next line itself has no treatment, but the bond fades with it.
        mood::bond_treated(treatments.iter().copied().chain([None])).unwrap_or_default()
    }

    /// The highest trust that any secret of the world needs.
    pub fn trust_needed(world: &World) -> Option<f64> {
        world
            .plot
            .facts
            .all()
            .filter_map(|fact| fact.trust_needed())
            .max_by(f64::total_cmp)
    }

    /// Lists the lines to offer the player, which would each get something new now: general questions, then questions
    /// for single facts, then perhaps a compliment. `lines_said` is how many the player has said to the suspect.
    pub fn list(self, lines_said: usize) -> Vec<String> {
        let mind = self.mind;
        let Some(mystery) = &mind.world.plot.mystery else {
            return Vec::new();
        };
        let witnessed = mind.witnessed();

        let mut topics = Vec::new();
        let mut reached_facts = Vec::new();
        for question in &mystery.questions {
            if let Some(known) = self.fact_told_for(question, &witnessed) {
                topics.push(question.clone());
                reached_facts.push(known.fact.id);
            }
        }

        let general_questions: Vec<_> = topics.iter().map(|text| TermRun::of(text)).collect();
        // A fact that a general question gets needs no question of its own, unless its author has written one.
        let is_reached = |fact: &Fact| {
            reached_facts.contains(&fact.id)
                || general_questions
                    .iter()
                    .any(|question| question.longest_of(&fact.asked_by).is_some())
        };
        let interview = Interview {
            mind,
            witnessed: &witnessed,
            in_mind: &[],
        };
        let open_questions = interview.with_questions().filter(|(known, _)| {
            let fact = &known.fact;
            interview.is_news(known)
                && interview.is_due(fact)
                && (fact.question.is_authored || !is_reached(fact))
        });
        for (_, question) in open_questions.take(FACT_QUESTIONS_MAX) {
            if !topics.iter().any(|topic| topic == question) {
                topics.push(question.to_owned());
            }
        }

        topics.extend(self.compliment(lines_said).map(str::to_owned));
        topics
    }

    /// The fact that the suspect would tell in answer to a line.
    fn fact_told_for(self, line: &str, witnessed: &[&Arc<Fact>]) -> Option<KnownFact> {
        let mind = self.mind;
        let cue = RecallCue::new(line, std::slice::from_ref(&mind.character.name));
        let interview = Interview {
            mind,
            witnessed,
            in_mind: &mind.select_for_prompt(witnessed, &cue, Vec::new()),
        };
        match interview.answer(line, &Inquiry::of(line, mind))? {
            SuspectAnswer::Tells { known, .. } => Some(known),
            SuspectAnswer::Repeats { .. }
            | SuspectAnswer::Reacts(_)
            | SuspectAnswer::Introduces(_) => None,
        }
    }

    /// A compliment to offer, while the suspect's trust is below the highest that any secret needs. It is offered for
    /// every suspect alike, so that it doesn't show who has such a secret.
    fn compliment(self, lines_said: usize) -> Option<&'static str> {
        let trust_needed = Self::trust_needed(self.mind.world)?;
        let player = self.mind.listeners.first()?;
        let can_be_won = player
            .playthrough
            .fixed_trust(&self.mind.character.slug)
            .is_none();
        (can_be_won && player.trust.unwrap_or_default() < trust_needed)
            .then_some(COMPLIMENTS[lines_said % COMPLIMENTS.len()])
    }
}

impl<'a> Interview<'a, '_> {
    /// The facts for which this line is the offered question. Those that are due come first.
    pub(super) fn facts_offered_by(self, line: &str) -> Vec<KnownFact> {
        let mut facts: Vec<_> = self
            .with_questions()
            .filter(|(_, question)| Quotations::is_quoted(question, line))
            .map(|(known, _)| known)
            .collect();
        facts.sort_by_key(|known| !self.is_due(&known.fact));
        facts
    }

    /// The facts that the suspect may tell, each with its question. A secret that a note opens has only the question
    /// that its author has written, because finding that note is the game.
    fn with_questions(self) -> impl Iterator<Item = (KnownFact, &'a str)> {
        self.witnessed.iter().copied().filter_map(move |fact| {
            let question = match fact.question.text.as_deref() {
                Some(text) if fact.question.is_authored => text,
                _ if !fact.prerequisites().is_empty() => return None,
                Some(text) => text,
                None if fact.is_secret() => ANY_CONFIDENCE,
                None => ANY_FACT,
            };
            Some((self.tellable(fact)?, question))
        })
    }

    /// True if the player has all the notes that the fact's question waits for.
    fn is_due(self, fact: &Fact) -> bool {
        fact.question
            .prerequisites
            .iter()
            .all(|note| self.mind.is_known_to_all(*note))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_offered_compliment_counts_as_kind_also_after_the_suspects_name() {
        for compliment in COMPLIMENTS {
            for line in [compliment.to_owned(), format!("Nell Pruitt: {compliment}")] {
                let treatment = Treatment::of(&line, "Nell Pruitt");
                assert_eq!(treatment, Some(Treatment::Kind), "{line}");
            }
        }
    }
}
