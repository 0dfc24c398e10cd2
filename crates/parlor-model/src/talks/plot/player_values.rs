//! One player's values, stored as a base and the changes that actions have made since.
//!
//! A change is undone by removing its entry. So only a change that has counted in this playthrough is ever undone, and a
//! flag goes back to what the remaining story has made it.

use super::{BrokenBound, ValueRules};
use crate::talks::session::line_plot::TakenAction;
use crate::talks::story_value::{StoryValue, ValueMap};
use crate::talks::talk::TalkLine;
use crate::{ActionId, ConversationId, LineChanges};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Beyond this many changes, the oldest become part of the base and can no longer be undone.
const CHANGES_MAX: usize = 1_000;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlayerValues {
    /// A value that is missing here has never changed, and follows the `start` in the world's file.
    base: ValueMap,
    /// In the order of the story.
    changes: Vec<CountedChange>,
    /// When the player last made a character speak, in any talk. It is stored here because that line or its talk may be
    /// deleted later.
    #[serde(skip_serializing_if = "Option::is_none")]
    played_at: Option<DateTime<Utc>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct CountedChange {
    action: ActionId,
    /// When the action's line was said.
    at: DateTime<Utc>,
    /// What was really applied.
    change: ValueMap,
    /// The name of the action, if it has a condition on values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    condition_of: Option<String>,
}

/// A line of a talk as it is about to be stored.
#[derive(Debug, Clone, Copy)]
pub struct ValuedLine<'a> {
    talk: ConversationId,
    at: DateTime<Utc>,
    changes: &'a LineChanges,
}

impl<'a> ValuedLine<'a> {
    pub fn new(talk: ConversationId, at: DateTime<Utc>, changes: &'a LineChanges) -> Self {
        Self { talk, at, changes }
    }

    pub fn of(talk: ConversationId, line: &'a TalkLine) -> Self {
        Self::new(talk, line.at, &line.changes)
    }

    /// True if this revision of the line has made or withdrawn a change.
    pub fn changes_values(self) -> bool {
        let revision = self.changes.revision;
        self.own_changes()
            .any(|(action, _)| action.withdrawn_in.unwrap_or(action.revision) == revision)
    }

    /// True if the line has an action that has changed a value and is not withdrawn.
    pub fn has_standing_change(self) -> bool {
        self.own_changes()
            .any(|(action, change)| action.withdrawn_in.is_none() && !change.is_empty())
    }

    /// The line's actions that change values, each with its change. Actions that a branch has copied are left out,
    /// because they count only in the talk in which they were taken.
    fn own_changes(self) -> impl Iterator<Item = (&'a TakenAction, &'a ValueMap)> {
        self.changes
            .plot
            .actions()
            .filter(move |action| action.talk == self.talk)
            .filter_map(|action| Some((action, &action.change.as_ref()?.values)))
    }
}

impl PlayerValues {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Records that the player has made a character speak, who may have told or done something because of the values.
    pub(super) fn play_on(&mut self, at: DateTime<Utc>) {
        self.played_at = self.played_at.max(Some(at));
    }

    pub fn has_played_after(&self, at: DateTime<Utc>) -> bool {
        self.played_at > Some(at)
    }

    /// True if a line that was said after this time has changed a value.
    pub fn has_change_after(&self, at: DateTime<Utc>) -> bool {
        self.changes.last().is_some_and(|latest| latest.at > at)
    }

    /// Every value that the world declares, as it is now.
    pub fn current(&self, rules: &ValueRules) -> ValueMap {
        rules
            .iter()
            .map(|(name, rule)| (name.clone(), self.current_value(name, rule.start)))
            .collect()
    }

    fn current_value(&self, name: &str, start: StoryValue) -> StoryValue {
        self.changes
            .iter()
            .filter_map(|counted| counted.change.get(name).copied())
            .fold(self.base_of(name, start), StoryValue::with_change)
    }

    /// A value before the recorded changes. A stored base of another kind than `start` is ignored.
    fn base_of(&self, name: &str, start: StoryValue) -> StoryValue {
        self.base
            .get(name)
            .copied()
            .filter(|base| base.is_flag() == start.is_flag())
            .unwrap_or(start)
    }

    /// The values as they would be without the changes of a line, which is how its next version finds them.
    ///
    /// # Errors
    /// Fails if undoing those changes breaks a bound, or the condition of a later action.
    pub fn before_line(
        &self,
        line: ValuedLine<'_>,
        rules: &ValueRules,
    ) -> Result<ValueMap, BrokenBound> {
        let without_line = self.without_line(line);
        let before = without_line.current(rules);
        rules.check_bounds(&self.current(rules), &before)?;
        self.check_later_conditions(&without_line, &without_line, rules)?;
        Ok(before)
    }

    #[must_use]
    pub fn without_line(&self, line: ValuedLine<'_>) -> Self {
        let mut remaining = self.clone();
        for (action, _) in line.own_changes() {
            remaining.undo(action.id);
        }
        remaining
    }

    fn undo(&mut self, action: ActionId) {
        self.changes.retain(|counted| counted.action != action);
    }

    /// Returns the values after the changes that these revisions of lines have made and withdrawn.
    ///
    /// # Errors
    /// Fails if the result breaks a bound, if an action is taken whose condition the values no longer meet, or if the
    /// condition of a later action rested on a change that is withdrawn.
    pub fn after_lines<'a>(
        &self,
        lines: impl IntoIterator<Item = ValuedLine<'a>>,
        rules: &ValueRules,
    ) -> Result<Self, BrokenBound> {
        let mut after = self.clone();
        let mut new_actions = Vec::new();
        for line in lines {
            for (action, change) in line.own_changes() {
                if action.withdrawn_in.is_some() {
                    after.undo(action.id);
                } else if action.revision == line.changes.revision {
                    // If this revision was counted before, it must not count twice.
                    after.undo(action.id);
                    new_actions.push((action, line.at, change));
                }
            }
        }

        // If a change was undone, the conditions of later actions must be checked again at the end.
        let has_undone_change = after.changes.len() < self.changes.len();
        let after_undoing = has_undone_change.then(|| after.clone());
        for (action, at, change) in new_actions {
            let values = after.current(rules);
            rules.check_condition(&action.name, &values)?;
            after.record_change(
                action,
                at,
                rules.effective_change(&action.name, &values, change),
                rules,
            );
        }

        rules.check_bounds(&self.current(rules), &after.current(rules))?;
        if let Some(undone) = after_undoing {
            self.check_later_conditions(&undone, &after, rules)?;
        }
        Ok(after)
    }

    /// Fails if an action met its condition only thanks to a change that `undone` lacks, unless another change has
    /// taken that one's place in `after`.
    fn check_later_conditions(
        &self,
        undone: &Self,
        after: &Self,
        rules: &ValueRules,
    ) -> Result<(), BrokenBound> {
        let unmet_before = self.unmet_conditions(rules);
        let unmet_after = after.unmet_conditions(rules);
        for (id, broken) in undone.unmet_conditions(rules) {
            if !unmet_before.contains_key(&id) && unmet_after.contains_key(&id) {
                return Err(broken);
            }
        }
        Ok(())
    }

    /// Replays the changes, and returns the actions whose condition didn't hold in their place. There can be some
    /// without any undoing, if the game has set a value or the world's file has changed.
    fn unmet_conditions(&self, rules: &ValueRules) -> BTreeMap<ActionId, BrokenBound> {
        let mut values: ValueMap = rules
            .iter()
            .map(|(name, rule)| (name.clone(), self.base_of(name, rule.start)))
            .collect();

        let mut unmet = BTreeMap::new();
        for counted in &self.changes {
            if let Some(action) = &counted.condition_of
                && let Err(BrokenBound { name, .. }) = rules.check_condition(action, &values)
            {
                let reason =
                    format!("the later action {action} depends on what this line did to {name}");
                unmet.insert(counted.action, rules.refusal(&name, reason));
            }
            for (name, change) in &counted.change {
                if let Some(value) = values.get_mut(name) {
                    *value = value.with_change(*change);
                }
            }
        }
        unmet
    }

    /// Inserts an action's change in the order of the story, and folds the oldest into the base if there are too many.
    fn record_change(
        &mut self,
        action: &TakenAction,
        mut at: DateTime<Utc>,
        change: ValueMap,
        rules: &ValueRules,
    ) {
        // From its first change on, a value no longer follows the `start` in the world's file.
        for (name, rule) in rules.iter().filter(|(name, _)| change.contains_key(*name)) {
            self.base
                .insert(name.clone(), self.base_of(name, rule.start));
        }

        // A condition was checked against all changes so far, so its action comes after them, even in a new version of
        // an old line. Otherwise a player could sell a thing before buying it, and keep it.
        let condition_of = rules
            .has_condition(&action.name)
            .then(|| action.name.clone());
        if condition_of.is_some()
            && let Some(latest) = self.changes.last()
        {
            at = at.max(latest.at);
        }
        let index = self.changes.partition_point(|earlier| earlier.at <= at);
        self.changes.insert(
            index,
            CountedChange {
                action: action.id,
                at,
                change,
                condition_of,
            },
        );

        if self.changes.len() > CHANGES_MAX {
            for (name, change) in self.changes.remove(0).change {
                self.base
                    .entry(name)
                    .and_modify(|base| *base = base.with_change(change));
            }
        }
    }

    /// Sets a value. Undoing an earlier change still moves a number by that amount, but no longer affects a flag.
    pub fn set(&mut self, name: &str, value: StoryValue) {
        let mut base = value;
        for counted in &mut self.changes {
            match (value, counted.change.get(name)) {
                (StoryValue::Number(_), Some(StoryValue::Number(delta))) => {
                    // The change stays recorded, so the base compensates for it.
                    base = base.with_change(StoryValue::Number(-delta));
                }
                _ => {
                    counted.change.remove(name);
                }
            }
        }
        self.base.insert(name.to_owned(), base);
    }
}
