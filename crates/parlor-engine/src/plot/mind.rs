//! Which facts may be in a character's prompt, given who listens.
//!
//! | the fact | among characters, where anybody may watch | before people |
//! | --- | --- | --- |
//! | witnessed, no secret | yes | yes; a lie until all have heard what it covers |
//! | a secret without a condition | no | yes, with the rule to keep it |
//! | a secret with one | no | if each of them meets it, or has heard the secret |
//! | heard in a talk | no | if each of them was there |
//! | an event of one playthrough | no | if its player is the only one |

use super::PlayerCase;
use parlor_model::talks::plot::{Playthrough, ValueMap};
use parlor_model::{FactId, Name};
use parlor_ranking::RecallCue;
use parlor_world::plot::{Fact, FactBook, FactSecrecy, PersonCondition};
use parlor_world::prompt::{PromptFact, PromptFactKind, PromptPlot};
use parlor_world::{Character, Prompt, World};
use std::collections::HashSet;
use std::sync::Arc;

/// Maximum number of facts in a prompt. Facts that are relevant to the latest line are preferred, then the newest.
const IN_MIND_MAX: usize = 60;
/// However many secrets a character has, there is space for this many events and other facts.
const OTHERS_MIN: usize = 20;
/// Of the facts that are relevant to the line, at most this many of the author's are preferred, and as many events.
const RECALLED_MAX: usize = 20;

/// A person who will hear the line.
#[derive(Debug, Clone, Default)]
pub struct PlotListener {
    pub case: PlayerCase,
    /// The character's bond with the person. `None` if the client supplies the history, which could be made up.
    pub trust: Option<f64>,
    /// The facts that exist only in this person's playthrough.
    pub facts: FactBook,
    pub playthrough: Arc<Playthrough>,
    /// The person's name in the talk, and their values. A client that supplies the history has neither.
    pub name: Option<Name>,
    pub values: ValueMap,
}

impl PlotListener {
    /// A condition with a contradiction is never met by what a person knows, but only by a move.
    pub(super) fn meets(&self, condition: &PersonCondition) -> bool {
        condition.contradiction.is_none() && self.meets_except_contradiction(condition)
    }

    /// True if the person meets a condition apart from its contradiction.
    pub(super) fn meets_except_contradiction(&self, condition: &PersonCondition) -> bool {
        // `None` is less than any `Some`, so a condition without trust passes, and unknown trust meets no minimum.
        condition.trust <= self.trust
            && condition.values.first_unmet(&self.values).is_none()
            && condition.knows.iter().all(|fact| {
                self.case.knows(*fact)
                    || condition
                        .contradiction
                        .is_some_and(|pair| pair.contains(fact))
            })
    }
}

/// A fact that may be in the prompt.
#[derive(Debug, Clone)]
pub(super) struct KnownFact {
    pub(super) fact: Arc<Fact>,
    pub(super) kind: PromptFactKind,
}

impl KnownFact {
    pub(super) fn in_prompt(&self, is_asked: bool) -> PromptFact {
        PromptFact {
            text: self.fact.text.clone(),
            kind: self.kind,
            at: self.fact.at,
            is_asked,
        }
    }

    /// What a scripted character says to tell the fact.
    pub(super) fn scripted_line(&self) -> String {
        match self.kind {
            PromptFactKind::Hearsay => format!("I only know what I have heard: {}", self.words()),
            _ => self.words().to_owned(),
        }
    }

    /// The speaker's own words for it, if its author has written any.
    pub(super) fn words(&self) -> &str {
        match &self.fact.says {
            Some(says) if self.kind != PromptFactKind::Hearsay => says,
            _ => &self.fact.text,
        }
    }
}

/// A character's view of the world's facts while certain people listen.
#[derive(Debug, Clone, Copy)]
pub struct FactMind<'a> {
    pub world: &'a World,
    /// The facts that were posted to the running world, as opposed to those in its file.
    pub posted: &'a FactBook,
    pub character: &'a Character,
    /// The person who asks comes first. Empty when characters talk among themselves.
    pub listeners: &'a [PlotListener],
}

impl<'a> FactMind<'a> {
    /// Adds the facts that the speaker knows to a prompt for a conversation among characters.
    pub fn add_to_own_life(world: &World, posted: &FactBook, prompt: &mut Prompt) {
        if world.plot.facts.is_empty() && posted.is_empty() {
            return;
        }

        let mind = FactMind {
            world,
            posted,
            character: &prompt.speaker,
            listeners: &[],
        };
        let subject = prompt
            .line_to_answer()
            .map(|line| line.text.as_str())
            .or(prompt.topic.as_deref())
            .unwrap_or_default();
        let known_facts =
            mind.select_for_prompt(&mind.witnessed(), &RecallCue::new(subject, &[]), Vec::new());
        let facts = known_facts
            .iter()
            .map(|known| known.in_prompt(false))
            .collect();
        prompt.plot = Some(Box::new(PromptPlot {
            facts,
            ..PromptPlot::default()
        }));
    }

    pub(super) fn is_in_mystery(self) -> bool {
        self.world.plot.mystery.is_some()
    }

    /// False if the fact is switched off for anybody who listens.
    fn is_on(self, fact: &Fact) -> bool {
        match self.listeners {
            [] => !fact.starts_off,
            _ => self.all_listeners(|listener| fact.is_on_in(&listener.playthrough)),
        }
    }

    /// `None` if the fact must not be in the prompt.
    pub(super) fn kind_of(self, fact: &Fact) -> Option<PromptFactKind> {
        let is_exposed_lie = || {
            fact.covers
                .is_some_and(|secret| self.is_known_to_all(secret))
        };
        if !self.is_on(fact) || is_exposed_lie() {
            return None;
        }
        if !fact.is_witnessed_by(self.character) {
            let has_heard = self.all_listeners(|listener| {
                listener
                    .case
                    .source_for(&self.character.slug, fact.id)
                    .is_some()
            });
            return has_heard.then_some(PromptFactKind::Hearsay);
        }
        match &fact.secrecy {
            FactSecrecy::None => Some(PromptFactKind::Witnessed),
            _ if self.is_known_to_all(fact.id) => Some(PromptFactKind::Admissible),
            FactSecrecy::Kept => (!self.listeners.is_empty()).then_some(PromptFactKind::KeptSecret),
            FactSecrecy::Until(condition) => {
                let is_earned = self.all_listeners(|listener| {
                    listener.case.knows(fact.id) || listener.meets(condition)
                });
                is_earned.then_some(PromptFactKind::Admissible)
            }
        }
    }

    /// The fact as the character knows it, or `None` if it must not be in the prompt.
    pub(super) fn known_fact(self, fact: &Arc<Fact>) -> Option<KnownFact> {
        self.kind_of(fact).map(|kind| KnownFact {
            fact: fact.clone(),
            kind,
        })
    }

    /// Whether `holds` is true for every listener. False if there are no listeners.
    pub(super) fn all_listeners(self, holds: impl Fn(&PlotListener) -> bool) -> bool {
        !self.listeners.is_empty() && self.listeners.iter().all(holds)
    }

    pub(super) fn is_known_to_all(self, fact: FactId) -> bool {
        self.all_listeners(|listener| listener.case.knows(fact))
    }

    pub(super) fn fact(self, id: FactId) -> Option<&'a Arc<Fact>> {
        self.books().find_map(|book| book.get(id))
    }

    /// The facts of the listener's playthrough. They are left out while another person listens, for whom they haven't
    /// happened.
    pub(super) fn own_book(self) -> Option<&'a FactBook> {
        match self.listeners {
            [only] => Some(&only.facts),
            _ => None,
        }
    }

    /// If two books have a fact with the same id, the earlier one counts.
    fn books(self) -> impl Iterator<Item = &'a FactBook> {
        let of_world = [&self.world.plot.facts, self.posted];
        self.own_book().into_iter().chain(of_world)
    }

    /// The facts that the asking person has learned, latest first.
    pub(super) fn known_to_asker(self) -> impl Iterator<Item = &'a Arc<Fact>> {
        self.learned_by_asker()
            .iter()
            .rev()
            .filter_map(move |id| self.fact(*id))
    }

    fn learned_by_asker(self) -> &'a [FactId] {
        self.listeners
            .first()
            .map_or(&[], |asker| asker.case.learned())
    }

    /// The facts that the character has witnessed, whether or not it may tell them: the events, latest first, and then
    /// the facts of the world file.
    pub(super) fn witnessed(self) -> Vec<&'a Arc<Fact>> {
        let mut facts = self.posted.witnessed_by(self.character);
        if let Some(own_book) = self.own_book().filter(|own_book| !own_book.is_empty()) {
            facts.extend(own_book.witnessed_by(self.character));
            // Only events have a time. The events of the two books are merged by it.
            facts.retain(|fact| fact.at.is_some());
            facts.sort_by_key(|fact| fact.at);
        }
        facts.reverse();
        facts.extend(self.world.plot.facts.witnessed_by(self.character));
        facts.retain(|fact| self.is_on(fact));
        facts
    }

    /// Selects the facts for the prompt, most important first. A prompt with little space drops them from the end.
    ///
    /// The author's facts that are relevant to the line come first, and then the character's secrets and lies, so that no
    /// number of events can push those out. `fresh` is what has just happened in the talk.
    pub(super) fn select_for_prompt(
        self,
        witnessed: &[&'a Arc<Fact>],
        cue: &RecallCue,
        fresh: Vec<KnownFact>,
    ) -> Vec<KnownFact> {
        let books: Vec<_> = self.books().collect();
        let recalled = FactBook::relevant(
            &books,
            self.character,
            self.learned_by_asker(),
            cue,
            &|fact| self.kind_of(fact).is_some(),
        );
        let (recalled_authored, recalled_events) = authored_and_events(&recalled);
        let (authored, events) = authored_and_events(witnessed);

        // A fact can come from several of the lists below, and is selected only the first time.
        let mut seen = HashSet::new();
        let secrets_and_lies = authored
            .iter()
            .chain(&events)
            .copied()
            .filter(|fact| fact.is_guarded());
        let mut selected: Vec<_> = recalled_authored
            .into_iter()
            .take(RECALLED_MAX)
            .chain(secrets_and_lies)
            .filter_map(|fact| self.known_fact(fact))
            .filter(|known| seen.insert(known.fact.id))
            .take(IN_MIND_MAX)
            .collect();

        // Then come relevant events, the other witnessed facts, and what the asker has learned.
        let others = recalled_events
            .into_iter()
            .take(RECALLED_MAX)
            .chain(alternating(&events, &authored))
            .chain(self.known_to_asker())
            .filter_map(|fact| self.known_fact(fact))
            .filter(|known| seen.insert(known.fact.id))
            .take(OTHERS_MIN.max(IN_MIND_MAX - selected.len()));
        selected.extend(fresh.into_iter().chain(others));
        selected
    }
}

/// Separates the facts of the world file from those that have happened since.
fn authored_and_events<'a>(facts: &[&'a Arc<Fact>]) -> (Vec<&'a Arc<Fact>>, Vec<&'a Arc<Fact>>) {
    facts.iter().partition(|fact| fact.at.is_none())
}

/// Takes items from the two lists in turn.
fn alternating<'a, T: Copy>(one: &'a [T], other: &'a [T]) -> impl Iterator<Item = T> {
    let positions = 0..one.len().max(other.len());
    positions
        .flat_map(|position| [one.get(position), other.get(position)])
        .flatten()
        .copied()
}
