//! What an answer has told and done. No model is asked: a fact is told if the answer has its words.

use super::mind::{KnownFact, PlotListener};
use parlor_model::past_talks::TermSet;
use parlor_model::plot::{Fact, LinePlot, PlotMark, TakenAction, Telling};
use parlor_model::prompt::PromptFactKind;
use parlor_model::room::{Privacy, SeatNumber};
use parlor_model::{
    ActionId, Character, ConversationId, Dice, FactId, MessageId, Utterance, World,
};
use std::sync::Arc;

/// The share of a fact's words, beyond those of the question, that tells it: where it was asked for, and otherwise.
const ASKED_SHARE: f32 = 0.5;
const UNASKED_SHARE: f32 = 0.75;

/// What was in the prompt.
#[derive(Debug, Clone)]
pub struct PlotOutlook {
    pub(super) known: Vec<KnownFact>,
    pub(super) asked: Option<FactId>,
    pub(super) question: TermSet,
    pub(super) retold: Option<Arc<Fact>>,
    pub(super) remarked: Option<Arc<Fact>>,
}

/// Where an answer is given, and before whom.
#[derive(Debug, Clone)]
pub struct TellingScene {
    pub world: Arc<World>,
    pub talk: ConversationId,
    /// Another for each version of the line.
    pub turn: MessageId,
    pub me: Arc<Character>,
    /// The characters who listen, and the speaker.
    pub characters: Vec<(SeatNumber, Arc<Character>)>,
    pub people: Vec<PlotListener>,
    /// That the speaker passes on what they have told.
    pub gossip_chance: f64,
    pub dice: Dice,
}

impl PlotOutlook {
    /// An answer that draws on what only these people may hear is kept from those who come later.
    pub fn privacy(&self) -> Privacy {
        let is_earned = |known: &KnownFact| {
            matches!(
                known.kind,
                PromptFactKind::Admissible | PromptFactKind::Hearsay
            )
        };
        if self.known.iter().any(is_earned) {
            Privacy::Whispered
        } else {
            Privacy::Open
        }
    }

    pub fn outcome(&self, scene: &TellingScene, said: &Utterance) -> LinePlot {
        let by_person = self
            .retold
            .iter()
            .filter(|fact| scene.is_news(fact))
            .map(|fact| scene.telling(fact, None));
        let told = self
            .told(&said.text, &scene.me)
            .into_iter()
            .filter(|fact| scene.is_news(fact));
        let by_speaker = told.map(|fact| scene.telling(fact, Some(&scene.me)));
        // A remark is recorded so that it is made once. It tells the others at the table nothing.
        let remark = self.remarked.iter().map(|fact| Telling {
            before: Vec::new(),
            gossip_to: None,
            ..scene.telling(fact, Some(&scene.me))
        });
        let tellings = by_person
            .chain(by_speaker)
            .chain(remark)
            .map(PlotMark::Telling);
        let actions = said
            .calls
            .iter()
            .enumerate()
            .map(|(number, call)| TakenAction {
                id: ActionId::derive(scene.talk.0, &format!("{} {number}", scene.turn)),
                talk: scene.talk,
                character: scene.me.address().clone(),
                name: call.name.clone(),
                arguments: serde_json::from_str(&call.arguments).unwrap_or_default(),
                revision: 0,
                withdrawn_in: None,
            });
        LinePlot(tellings.chain(actions.map(PlotMark::Action)).collect())
    }

    /// Words that have told one fact tell no other, however alike the two are.
    fn told(&self, answer: &str, me: &Character) -> Vec<&Arc<Fact>> {
        let own_name = TermSet::of(&me.name);
        let facts = self
            .known
            .iter()
            .filter(|known| known.kind != PromptFactKind::HappenedHere);
        let (quoted, others): (Vec<_>, Vec<_>) = facts
            .partition(|known| answer.contains(known.words()) || answer.contains(&known.fact.text));
        let rest = quoted.iter().fold(answer.to_owned(), |rest, known| {
            rest.replace(known.words(), " ")
                .replace(&known.fact.text, " ")
        });
        let mut unused = TermSet::of(&rest);
        let mut told: Vec<_> = quoted.into_iter().map(|known| &known.fact).collect();
        for KnownFact { fact, .. } in others {
            let beyond_question = fact.terms.without(&self.question).without(&own_name);
            let least = if self.asked == Some(fact.id) {
                ASKED_SHARE
            } else {
                UNASKED_SHARE
            };
            if beyond_question.share_in(&unused) >= least {
                unused = unused.without(&beyond_question);
                told.push(fact);
            }
        }
        told
    }
}

impl TellingScene {
    fn knows(&self, character: &Character, fact: &Fact) -> bool {
        fact.is_witnessed_by(character)
            || self
                .people
                .iter()
                .all(|one| one.case.source_for(&character.slug, fact.id).is_some())
    }

    fn is_news(&self, fact: &Fact) -> bool {
        self.people.iter().any(|one| !one.case.knows(fact.id))
            || self
                .characters
                .iter()
                .any(|(_, character)| !self.knows(character, fact))
    }

    fn telling(&self, fact: &Fact, by: Option<&Arc<Character>>) -> Telling {
        let by = by.map(|me| me.slug.clone());
        let others = self
            .characters
            .iter()
            .filter(|(_, one)| Some(&one.slug) != by.as_ref());
        Telling {
            fact: fact.id,
            before: others
                .map(|(seat, one)| (*seat, one.slug.clone()))
                .collect(),
            gossip_to: by
                .as_ref()
                .and_then(|_| self.confidant(fact))
                .map(|one| one.slug.clone()),
            by,
        }
    }

    /// One of the speaker's friends, or of the whole cast if they name none.
    fn confidant(&self, fact: &Fact) -> Option<&Arc<Character>> {
        let mut roll = self.dice.about(fact.id.0).roll("gossip");
        if fact.is_secret() || !roll.chance(self.gossip_chance) {
            return None;
        }
        let is_fit = |one: &&Arc<Character>| {
            (self.me.friends.is_empty() || self.me.friends.contains(&one.slug))
                && self
                    .characters
                    .iter()
                    .all(|(_, here)| here.slug != one.slug)
                && !self.knows(one, fact)
        };
        let candidates: Vec<_> = self.world.public_cast().filter(is_fit).collect();
        roll.pick(&candidates).copied()
    }
}
