//! Which actions are open to a character, and which of them a script takes.

use super::FactMind;
use super::request::{is_mentioned, is_requested};
use parlor_ranking::TermRun;
use parlor_world::plot::{ActionRule, WorldAction};
use std::cmp::Reverse;
use std::sync::Arc;

/// Returns the actions that the character may take, restricted to `allowed` if the person's line came with such a
/// list. A character that a person has created may take none, because its creator writes its instructions.
pub(super) fn open_actions(
    mind: FactMind<'_>,
    allowed: Option<&[String]>,
) -> Vec<Arc<WorldAction>> {
    let is_open = |action: &&Arc<WorldAction>| {
        mind.me.owner.is_none()
            && mind.me.is_in(&action.by)
            && allowed.is_none_or(|names| names.contains(&action.name))
            && mind
                .listeners
                .first()
                .is_some_and(|asker| asker.meets(&action.only_if))
    };

    mind.world
        .plot
        .actions
        .iter()
        .filter(is_open)
        .cloned()
        .collect()
}

/// The first rule with the longest phrase that the line requests, or mentions where that is enough. An event has rules
/// of its own, for which a mention is always enough.
pub(super) fn rule_for<'a>(
    actions: &'a [Arc<WorldAction>],
    line: &str,
    is_event: bool,
) -> Option<(&'a WorldAction, &'a ActionRule)> {
    let rules = actions
        .iter()
        .flat_map(|action| action.rules.iter().map(move |rule| (&**action, rule)));
    let rules = rules.filter(|(_, rule)| rule.on_event == is_event);
    let matching = rules.filter_map(|(action, rule)| {
        let is_meant = |phrase: &&TermRun| match rule.on_mention || is_event {
            true => is_mentioned(phrase, line),
            false => is_requested(phrase, line),
        };
        let words = rule
            .when
            .iter()
            .filter(is_meant)
            .map(TermRun::word_count)
            .max()?;
        Some((words, (action, rule)))
    });
    matching
        .min_by_key(|(words, _)| Reverse(*words))
        .map(|(_, found)| found)
}
