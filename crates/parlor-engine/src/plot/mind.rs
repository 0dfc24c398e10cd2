//! Which facts may be in a character's prompt, given who listens.
//!
//! | the fact | among characters, where anybody may watch | before people |
//! | --- | --- | --- |
//! | witnessed, no secret | yes | yes; a lie until all have heard what it covers |
//! | a secret without a condition | no | yes, with the rule to keep it |
//! | a secret with one | no | if each of them meets it, or has heard the secret |
//! | heard in a talk | no | if each of them was there |

use super::PlayerCase;
use parlor_model::past_talks::RecallCue;
use parlor_model::plot::{Fact, FactBook, FactSecrecy, PersonCondition};
use parlor_model::prompt::{PromptFact, PromptFactKind, PromptPlot};
use parlor_model::{Character, FactId, Prompt, World};
use std::collections::HashSet;
use std::sync::Arc;

/// Maximum number of facts in a prompt. Facts that are relevant to the latest line are preferred, then the newest.
const IN_MIND_MAX: usize = 60;
const RECALLED_MAX: usize = 20;

/// A person who will hear the line.
#[derive(Debug, Clone, Default)]
pub struct PlotListener {
    pub case: PlayerCase,
    /// The character's bond with the person. `None` if the client supplies the history, which could be made up.
    pub trust: Option<f64>,
}

impl PlotListener {
    pub(super) fn meets(&self, condition: &PersonCondition) -> bool {
        condition.trust <= self.trust && condition.knows.iter().all(|fact| self.case.knows(*fact))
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
            is_asked,
        }
    }

    pub(super) fn scripted(&self) -> String {
        match self.kind {
            PromptFactKind::Hearsay => format!("I only know what I have heard: {}", self.words()),
            _ => self.words().to_owned(),
        }
    }

    /// The speaker's own words for it, if its author has written any.
    pub(super) fn words(&self) -> &str {
        let own = self
            .fact
            .says
            .as_deref()
            .filter(|_| self.kind != PromptFactKind::Hearsay);
        own.unwrap_or(&self.fact.text)
    }
}

#[derive(Debug, Clone, Copy)]
pub struct FactMind<'a> {
    pub world: &'a World,
    pub posted: &'a FactBook,
    pub me: &'a Character,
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
            me: &prompt.speaker,
            listeners: &[],
        };
        let heard = prompt.heard().map(|line| line.text.as_str());
        let said = heard.or(prompt.topic.as_deref()).unwrap_or_default();
        let known = mind.in_mind(&mind.witnessed(), &RecallCue::new(said, &[]));
        let facts = known.iter().map(|known| known.in_prompt(false)).collect();
        prompt.plot = Some(Box::new(PromptPlot {
            facts,
            ..PromptPlot::default()
        }));
    }

    /// `None` if the fact must not be in the prompt.
    pub(super) fn kind_of(self, fact: &Fact) -> Option<PromptFactKind> {
        if fact
            .covers
            .is_some_and(|secret| self.is_known_to_all(secret))
        {
            return None;
        }
        if !fact.is_witnessed_by(self.me) {
            let has_heard = self.all(|one| one.case.source_for(&self.me.slug, fact.id).is_some());
            return has_heard.then_some(PromptFactKind::Hearsay);
        }
        match &fact.secrecy {
            FactSecrecy::None => Some(PromptFactKind::Witnessed),
            _ if self.is_known_to_all(fact.id) => Some(PromptFactKind::Admissible),
            FactSecrecy::Kept => (!self.listeners.is_empty()).then_some(PromptFactKind::Kept),
            FactSecrecy::Until(condition) => {
                let is_earned = self.all(|one| one.case.knows(fact.id) || one.meets(condition));
                is_earned.then_some(PromptFactKind::Admissible)
            }
        }
    }

    pub(super) fn known(self, fact: &Arc<Fact>) -> Option<KnownFact> {
        self.kind_of(fact).map(|kind| KnownFact {
            fact: fact.clone(),
            kind,
        })
    }

    /// Whether `holds` is true for every listener. False if there are no listeners.
    fn all(self, holds: impl Fn(&PlotListener) -> bool) -> bool {
        !self.listeners.is_empty() && self.listeners.iter().all(holds)
    }

    pub(super) fn is_known_to_all(self, fact: FactId) -> bool {
        self.all(|one| one.case.knows(fact))
    }

    pub(super) fn fact(self, id: FactId) -> Option<&'a Arc<Fact>> {
        self.world
            .plot
            .facts
            .get(id)
            .or_else(|| self.posted.get(id))
    }

    /// The facts that the asking person has learned, latest first.
    pub(super) fn known_to_asker(self) -> impl Iterator<Item = &'a Arc<Fact>> {
        let learned = self
            .listeners
            .first()
            .map_or(&[][..], |asker| asker.case.learned());
        learned.iter().rev().filter_map(move |id| self.fact(*id))
    }

    /// The facts that the character has witnessed, whether or not it may tell them: the posted ones, latest first, and
    /// then those in the world file.
    pub(super) fn witnessed(self) -> Vec<&'a Arc<Fact>> {
        let mut facts = self.posted.witnessed_by(self.me);
        facts.reverse();
        facts.extend(self.world.plot.facts.witnessed_by(self.me));
        facts
    }

    /// Selects the facts for the prompt, most important first.
    pub(super) fn in_mind(self, witnessed: &[&'a Arc<Fact>], cue: &RecallCue) -> Vec<KnownFact> {
        let books = [&self.world.plot.facts, self.posted];
        let mut recalled = FactBook::relevant(&books, cue, &|fact| self.kind_of(fact).is_some());
        recalled.truncate(RECALLED_MAX);

        let all = recalled
            .into_iter()
            .chain(witnessed.iter().copied())
            .chain(self.known_to_asker());
        let mut seen = HashSet::new();
        let known = all.filter_map(|fact| self.known(fact));
        known
            .filter(|known| seen.insert(known.fact.id))
            .take(IN_MIND_MAX)
            .collect()
    }
}
