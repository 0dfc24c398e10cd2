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

/// Beyond this many changes, the oldest become part of the base and can no longer be undone.
const CHANGES_MAX: usize = 1_000;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlayerValues {
    /// A value that is missing here has never changed, and follows the `start` in the world's file.
    base: ValueMap,
    /// In the order of the story.
    changes: Vec<CountedChange>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct CountedChange {
    action: ActionId,
    /// When the action's line was said.
    at: DateTime<Utc>,
    change: ValueMap,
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
    pub fn moves_values(self) -> bool {
        let revision = self.changes.revision;
        self.own_changes()
            .any(|(action, _)| action.withdrawn_in.unwrap_or(action.revision) == revision)
    }

    /// The actions that a branch has copied count only in the talk in which they were taken.
    fn own_changes(self) -> impl Iterator<Item = (&'a TakenAction, &'a ValueMap)> {
        let own = self.changes.plot.actions();
        let own = own.filter(move |action| action.talk == self.talk);
        own.filter_map(|action| Some((action, &action.change.as_ref()?.values)))
    }
}

impl PlayerValues {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Every value that the world declares, as it is now.
    pub fn current(&self, rules: &ValueRules) -> ValueMap {
        let value_of = |name: &String, start: StoryValue| {
            let changes = self.changes.iter();
            let changes = changes.filter_map(|counted| counted.change.get(name).copied());
            changes.fold(self.base_of(name, start), StoryValue::after)
        };
        rules
            .iter()
            .map(|(name, rule)| (name.clone(), value_of(name, rule.start)))
            .collect()
    }

    fn base_of(&self, name: &str, start: StoryValue) -> StoryValue {
        let base = self.base.get(name).copied();
        base.filter(|base| base.is_flag() == start.is_flag())
            .unwrap_or(start)
    }

    /// The values as they would be without the changes of a line, which is how its next version finds them.
    ///
    /// # Errors
    /// Fails if undoing those changes breaks a bound.
    pub fn before_line(
        &self,
        line: ValuedLine<'_>,
        rules: &ValueRules,
    ) -> Result<ValueMap, BrokenBound> {
        let before = self.without_line(line).current(rules);
        rules.check(&self.current(rules), &before)?;
        Ok(before)
    }

    #[must_use]
    pub fn without_line(&self, line: ValuedLine<'_>) -> Self {
        let mut without = self.clone();
        for (action, _) in line.own_changes() {
            without.undo(action.id);
        }
        without
    }

    fn undo(&mut self, action: ActionId) {
        self.changes.retain(|counted| counted.action != action);
    }

    /// Returns the values after the changes that these revisions of lines have made and withdrawn.
    ///
    /// # Errors
    /// Fails if the result breaks a bound, or if an action is taken whose condition the values no longer meet.
    pub fn following<'a>(
        &self,
        lines: impl IntoIterator<Item = ValuedLine<'a>>,
        rules: &ValueRules,
    ) -> Result<Self, BrokenBound> {
        let mut after = self.clone();
        let mut taken = Vec::new();
        for line in lines {
            for (action, change) in line.own_changes() {
                if action.withdrawn_in.is_some() {
                    after.undo(action.id);
                } else if action.revision == line.changes.revision {
                    after.undo(action.id);
                    taken.push((action, line.at, change));
                }
            }
        }

        for (action, at, change) in taken {
            rules.allow(&action.name, &after.current(rules))?;
            after.count(action.id, at, change, rules);
        }
        rules.check(&self.current(rules), &after.current(rules))?;
        Ok(after)
    }

    fn count(
        &mut self,
        action: ActionId,
        at: DateTime<Utc>,
        change: &ValueMap,
        rules: &ValueRules,
    ) {
        for (name, rule) in rules.iter().filter(|(name, _)| change.contains_key(*name)) {
            self.base
                .insert(name.clone(), self.base_of(name, rule.start));
        }

        let place = self.changes.partition_point(|earlier| earlier.at <= at);
        let change = change.clone();
        self.changes
            .insert(place, CountedChange { action, at, change });

        if self.changes.len() > CHANGES_MAX {
            for (name, change) in self.changes.remove(0).change {
                self.base
                    .entry(name)
                    .and_modify(|base| *base = base.after(change));
            }
        }
    }

    /// Sets a value. Undoing an earlier change still moves a number by that amount, but no longer affects a flag.
    pub fn set(&mut self, name: &str, value: StoryValue) {
        let mut base = value;
        for counted in &mut self.changes {
            match (value, counted.change.get(name)) {
                (StoryValue::Number(_), Some(StoryValue::Number(by))) => {
                    base = base.after(StoryValue::Number(-by));
                }
                _ => {
                    counted.change.remove(name);
                }
            }
        }
        self.base.insert(name.to_owned(), base);
    }
}
