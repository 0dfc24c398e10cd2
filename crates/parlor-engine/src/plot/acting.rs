//! Which actions are open to a character, and which of them a script takes.

use super::FactMind;
use super::request::{is_mentioned, is_requested};
use parlor_model::talks::plot::{BrokenBound, ValueMap, ValueRules};
use parlor_ranking::TermRun;
use parlor_world::plot::{ActionRule, WorldAction};
use std::cmp::Reverse;
use std::sync::Arc;

/// A character's actions in one answer.
#[derive(Default)]
pub(super) struct ActionOffer {
    /// The actions that the character may take now.
    pub(super) open: Vec<Arc<WorldAction>>,
    /// Those that would be open if they didn't break a bound.
    pub(super) barred: Vec<(Arc<WorldAction>, BrokenBound)>,
    /// Those whose `only_if` the person doesn't meet.
    unearned: Vec<Arc<WorldAction>>,
    value_rules: ValueRules,
    /// The values of the person who asks.
    values: ValueMap,
}

/// What a script does about a line that matches one of its rules.
#[derive(Clone, Copy)]
pub(super) enum RuleOutcome<'a> {
    Takes(&'a WorldAction, &'a ActionRule),
    /// The action is not open, and these are the author's words for that.
    Refuses(&'a str),
}

impl ActionOffer {
    /// Sorts the character's actions into three groups: `unearned` if the asking player doesn't meet the action's
    /// `only_if`, `barred` if even its smallest change would break a rule about the player's values, and else `open`.
    ///
    /// Only those in `allowed` are considered, if the person's line came with such a list. A character that a person
    /// has created has no actions, because its creator writes its instructions.
    pub(super) fn of(mind: FactMind<'_>, allowed: Option<&[String]>) -> Self {
        let mut offer = Self::default();
        if mind.character.owner.is_some() {
            return offer;
        }
        let Some(asker) = mind.listeners.first() else {
            return offer;
        };

        let plot = &mind.world.plot;
        offer.value_rules = plot.values.clone();
        offer.values = asker.values.clone();

        let own_actions = plot.actions.iter().filter(|action| {
            mind.character.is_in(&action.performers)
                && allowed.is_none_or(|names| names.contains(&action.name))
        });
        for action in own_actions.cloned() {
            let smallest_change = action.change.smallest();
            match plot
                .values
                .apply_change(&action.name, &asker.values, &smallest_change)
            {
                _ if !asker.meets(&action.only_if) => offer.unearned.push(action),
                Ok(_) => offer.open.push(action),
                Err(broken) => offer.barred.push((action, broken)),
            }
        }
        offer
    }

    /// Takes an open action, or refuses it if the rule's arguments break a bound. That can happen because an action is
    /// open as soon as its smallest amount keeps the bounds. `None` if the rule has no words for a refusal.
    fn outcome_of_open<'a>(
        &self,
        action: &'a WorldAction,
        rule: &'a ActionRule,
    ) -> Option<RuleOutcome<'a>> {
        let change = action.change.with_arguments(&rule.arguments);
        match self
            .value_rules
            .apply_change(&action.name, &self.values, &change)
        {
            Ok(_) => Some(RuleOutcome::Takes(action, rule)),
            Err(_) => rule.refuses.as_deref().map(RuleOutcome::Refuses),
        }
    }

    /// Follows the first rule with the longest phrase that the line requests, or mentions where that is enough. An event
    /// has rules of its own, for which a mention is always enough.
    pub(super) fn outcome_of(&self, line: &str, is_event: bool) -> Option<RuleOutcome<'_>> {
        let taking = self.open.iter().flat_map(|action| {
            action
                .rules
                .iter()
                .map(move |rule| (rule, self.outcome_of_open(action, rule)))
        });
        // A request for what the player can't afford must not buy something else with a shorter name.
        let barred = self.barred.iter().flat_map(|(action, _)| &action.rules);
        let unearned = self.unearned.iter().flat_map(|action| &action.rules);
        let refusing = barred
            .chain(unearned.filter(|rule| rule.refuses.is_some()))
            .map(|rule| (rule, rule.refuses.as_deref().map(RuleOutcome::Refuses)));

        let matches = taking
            .chain(refusing)
            .filter(|(rule, _)| rule.on_event == is_event)
            .filter_map(|(rule, outcome)| Some((longest_match(rule, line, is_event)?, outcome)));
        // Unlike `max_by_key`, this returns the first of several rules that tie.
        let (_, outcome) = matches.min_by_key(|(word_count, _)| Reverse(*word_count))?;
        outcome
    }
}

/// The word count of the rule's longest phrase that `line` matches, or `None` if it matches none.
fn longest_match(rule: &ActionRule, line: &str, is_event: bool) -> Option<usize> {
    let is_mention_enough = rule.on_mention || is_event;
    rule.trigger_phrases
        .iter()
        .filter(|phrase| {
            if is_mention_enough {
                is_mentioned(phrase, line)
            } else {
                is_requested(phrase, line)
            }
        })
        .map(TermRun::word_count)
        .max()
}
