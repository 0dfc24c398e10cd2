//! What an answer has told and done. A script tells a fact by reciting it. For a model's reply, shared words only suggest
//! which facts it may have told, and the caller has the model confirm each.

use super::mind::{KnownFact, PlotListener};
use parlor_model::talks::plot::{DeclaredChange, LinePlot, PlotMark, TakenAction, Telling};
use parlor_model::talks::talk::{Privacy, SeatNumber};
use parlor_model::{ActionId, ConversationId, Dice, FactId, MessageId, Utterance};
use parlor_ranking::TermSet;
use parlor_world::plot::Fact;
use parlor_world::prompt::PromptFactKind;
use parlor_world::{Character, World};
use serde_json::Value;
use std::cell::LazyCell;
use std::sync::Arc;

/// A fact that was not asked for may have been told if the line and its reply have this many of its words, or this
/// share of them.
const SHARED_WORDS_MIN: usize = 3;
const SHARE_MIN: f32 = 0.4;
/// Maximum number of facts that a model is asked to confirm after one reply.
const CANDIDATES_MAX: usize = 3;

/// The facts that were in the prompt, kept to work out afterwards what the answer has told.
#[derive(Debug, Clone)]
pub struct PromptedFacts {
    pub(super) known_facts: Vec<KnownFact>,
    /// The fact that the person's line asks for.
    pub(super) asked: Option<FactId>,
    /// The fact that the answer must tell, because the player has made a move that can't be misread.
    pub(super) owed: Option<KnownFact>,
    /// The terms of the person's line.
    pub(super) question: TermSet,
    /// The fact that the person has repeated in their line.
    pub(super) retold: Option<Arc<Fact>>,
    /// The fact on which the answer remarks unasked.
    pub(super) remarked: Option<Arc<Fact>>,
    /// True if the prompt has facts that exist only in the listener's playthrough.
    pub(super) has_own_facts: bool,
}

/// Where an answer is given, and before whom.
#[derive(Debug, Clone)]
pub struct TellingScene {
    pub world: Arc<World>,
    pub talk: ConversationId,
    /// The id of the turn, which differs for each version of the line.
    pub turn: MessageId,
    pub character: Arc<Character>,
    /// The characters who listen, and the speaker.
    pub characters: Vec<(SeatNumber, Arc<Character>)>,
    pub people: Vec<PlotListener>,
    /// The probability that the speaker also passes a fact that they have told on to an absent character.
    pub gossip_chance: f64,
    pub dice: Dice,
}

impl PromptedFacts {
    /// Whether the answer is hidden from people who join the talk later. It is if its prompt had a fact that was
    /// allowed only because of who is listening now, since the answer may draw on that fact.
    pub fn privacy(&self) -> Privacy {
        // `Admissible` is a secret whose condition all present listeners meet, and `Hearsay` is a fact that the
        // character was told while all of them were there. Neither need be true of a newcomer.
        let has_listener_bound_facts = self.known_facts.iter().any(|known| {
            matches!(
                known.kind,
                PromptFactKind::Admissible | PromptFactKind::Hearsay
            )
        });
        if self.has_own_facts || has_listener_bound_facts {
            Privacy::Confided
        } else {
            Privacy::Open
        }
    }

    /// Returns the tellings and actions to store with the line. `told_facts` lists the facts that the answer has told.
    pub fn outcome(
        &self,
        scene: &TellingScene,
        answer: &Utterance,
        told_facts: &[Arc<Fact>],
    ) -> LinePlot {
        let by_person = self
            .retold
            .iter()
            .filter(|fact| scene.is_news(fact))
            .map(|fact| {
                // A telling without a character is the person's own.
                let teller = None;
                scene.telling(fact, teller)
            });
        let by_speaker = told_facts
            .iter()
            .filter(|fact| scene.is_news(fact))
            .map(|fact| scene.telling(fact, Some(&scene.character)));
        // A remark is recorded so that it is made once. It tells the others in the room nothing.
        let remark = self.remarked.iter().map(|fact| Telling {
            before: Vec::new(),
            gossip_to: None,
            ..scene.telling(fact, Some(&scene.character))
        });
        let tellings = by_person
            .chain(by_speaker)
            .chain(remark)
            .map(PlotMark::Telling);

        // Each tool call of the answer is an action that the character has taken.
        let actions = answer.calls.iter().enumerate().map(|(number, call)| {
            let arguments = serde_json::from_str(&call.arguments).unwrap_or_default();
            TakenAction {
                id: ActionId::derive(scene.talk.0, &format!("{} {number}", scene.turn)),
                talk: scene.talk,
                character: scene.character.address().clone(),
                name: call.name.clone(),
                change: declared_change(&scene.world, &call.name, &arguments),
                arguments,
                revision: 0,
                withdrawn_in: None,
            }
        });
        LinePlot(tellings.chain(actions.map(PlotMark::Action)).collect())
    }

    /// The fact that the answer must tell, and the author's words for it.
    pub fn owed(&self) -> Option<(&Arc<Fact>, &str)> {
        self.owed.as_ref().map(|known| (&known.fact, known.words()))
    }

    /// The facts that a script has recited.
    pub fn recited(&self, answer: &str) -> Vec<Arc<Fact>> {
        self.tellable_facts()
            .filter(|known| answer.contains(known.words()) || answer.contains(&known.fact.text))
            .map(|known| known.fact.clone())
            .collect()
    }

    /// The facts that a model's reply may have told, and that would be news, likeliest first. The fact that it must
    /// tell is always among them. The caller has the model confirm each, so there are at most [`CANDIDATES_MAX`].
    pub fn maybe_told(&self, scene: &TellingScene, reply: &str) -> Vec<Arc<Fact>> {
        let reply_terms = TermSet::of(reply);
        let own_name = TermSet::of(&scene.character.name);
        // The lists of crisis phrases are used here only to recognise a text's language.
        let phrases = &scene.world.crisis_phrases;
        let reply_language =
            LazyCell::new(|| phrases.language_of(&[reply]).map(|language| &language.tag));

        let mut candidates = Vec::new();
        for known in self
            .tellable_facts()
            .filter(|known| scene.is_news(&known.fact))
        {
            let fact = &known.fact;
            let terms = fact.terms.without(&own_name);
            // The words of the person's question count as said too, because "Yes, it did" tells a fact with them.
            let unsaid = terms.without(&reply_terms).without(&self.question);
            let shared = terms.without(&unsaid);
            let share = terms.share_in(&shared);

            let is_suggested = self.asked == Some(fact.id)
                || reply.contains(known.words())
                || share >= SHARE_MIN
                || terms.count_in(&shared) >= SHARED_WORDS_MIN;
            // A reply in another language shares no words with the fact that it tells.
            let may_be_translated = !is_suggested
                && candidates.len() < CANDIDATES_MAX
                && reply_language.is_some_and(|tag| {
                    fact.language(phrases)
                        .is_some_and(|language| language != tag)
                });
            if is_suggested || may_be_translated {
                candidates.push(ToldCandidate {
                    is_suggested,
                    share,
                    fact: fact.clone(),
                });
            }
        }

        candidates.sort_by(|one, other| {
            let suggested_first = other.is_suggested.cmp(&one.is_suggested);
            suggested_first.then(other.share.total_cmp(&one.share))
        });
        // The owed fact goes first, whether it is a candidate or not.
        let owed = self.owed.as_ref().map(|known| &known.fact);
        let others = candidates
            .into_iter()
            .map(|candidate| candidate.fact)
            .filter(|fact| owed.is_none_or(|owed| owed.id != fact.id));
        owed.cloned()
            .into_iter()
            .chain(others)
            .take(CANDIDATES_MAX)
            .collect()
    }

    fn tellable_facts(&self) -> impl Iterator<Item = &KnownFact> {
        self.known_facts.iter().filter(|known| {
            !matches!(
                known.kind,
                PromptFactKind::HappenedHere | PromptFactKind::OwnDeed
            )
        })
    }
}

/// A fact that a model's reply may have told.
struct ToldCandidate {
    /// False if the fact is a candidate only because the reply is in another language.
    is_suggested: bool,
    /// The share of the fact's terms that the reply or the question has.
    share: f32,
    fact: Arc<Fact>,
}

/// How an action changes the player's values, or `None` if it has nothing to do with them. An action that only has a
/// condition on values gets an empty change, so that the lines on which it rests can't be undone.
fn declared_change(world: &World, action: &str, arguments: &Value) -> Option<DeclaredChange> {
    let declared = world
        .plot
        .actions
        .iter()
        .find(|declared| declared.name == action)?;
    if declared.change.is_empty() && !world.plot.values.has_condition(action) {
        return None;
    }
    Some(DeclaredChange {
        values: declared.change.with_arguments(arguments),
        version: None,
    })
}

impl TellingScene {
    /// True if the character has witnessed the fact, or has heard it in the case of every person present.
    fn knows(&self, character: &Character, fact: &Fact) -> bool {
        fact.is_witnessed_by(character)
            || self
                .people
                .iter()
                .all(|person| person.case.source_for(&character.slug, fact.id).is_some())
    }

    /// True if any person or character who is present doesn't know the fact yet.
    fn is_news(&self, fact: &Fact) -> bool {
        self.people.iter().any(|person| !person.case.knows(fact.id))
            || self
                .characters
                .iter()
                .any(|(_, character)| !self.knows(character, fact))
    }

    /// The record that a character has told the fact, or that a person has if `teller` is `None`. Only a character may
    /// also pass it on as gossip.
    fn telling(&self, fact: &Fact, teller: Option<&Arc<Character>>) -> Telling {
        let teller_slug = teller.map(|character| character.slug.clone());
        let others = self
            .characters
            .iter()
            .filter(|(_, character)| Some(&character.slug) != teller_slug.as_ref());
        Telling {
            fact: fact.id,
            name: fact.name.clone(),
            before: others
                .map(|(seat, character)| (*seat, character.slug.clone()))
                .collect(),
            gossip_to: teller_slug
                .as_ref()
                .and_then(|_| self.confidant(fact))
                .map(|confidant| confidant.slug.clone()),
            by: teller_slug,
        }
    }

    /// Rolls to whom the speaker passes a fact on: an absent friend who doesn't know it, or any such member of the cast
    /// if the speaker names no friends. A secret is never passed on.
    fn confidant(&self, fact: &Fact) -> Option<&Arc<Character>> {
        let mut roll = self.dice.for_id(fact.id.0).roll("gossip");
        if fact.is_secret() || !roll.chance(self.gossip_chance) {
            return None;
        }
        let friends = &self.character.friends;
        let candidates: Vec<_> = self
            .world
            .public_cast()
            .filter(|candidate| friends.is_empty() || friends.contains(&candidate.slug))
            .filter(|candidate| {
                self.characters
                    .iter()
                    .all(|(_, present)| present.slug != candidate.slug)
            })
            .filter(|candidate| !self.knows(candidate, fact))
            .collect();
        roll.pick(&candidates).copied()
    }
}
