//! The values that a world declares, their bounds, and the conditions on them.

use super::CastCircle;
use crate::talks::story_value::{StoryValue, ValueMap};
use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ValueRule {
    pub start: StoryValue,
    /// The bounds of a number.
    pub range: RangeInclusive<i64>,
    /// True if a change stops at a bound, instead of being refused.
    pub stops_at_bounds: bool,
    pub known_by: CastCircle,
    /// True if the player is never shown it.
    pub is_hidden: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ValueCondition {
    Flag(bool),
    Within(RangeInclusive<i64>),
}

/// What values must be, by their names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ValueConditions(pub Vec<(String, ValueCondition)>);

/// What an action says about values, besides its change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActionValueRule {
    /// The part of its `only_if` that is about values.
    pub conditions: ValueConditions,
    /// True if its change stops at the bounds of every value, as a fine does.
    pub stops_at_bounds: bool,
}

/// All that limits a player's values in one world. Cheap to clone.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ValueRules {
    by_name: Arc<BTreeMap<String, ValueRule>>,
    by_action: Arc<BTreeMap<String, ActionValueRule>>,
}

/// The reason why a change is refused: a value's bound, or an action's condition. Its text is for the player, so it says
/// nothing about a hidden value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenBound {
    pub name: String,
    /// For somebody who knows the value.
    pub reason: String,
    is_hidden: bool,
}

impl ValueRule {
    /// A number may be beyond a bound because the world's file has changed. It may then move towards that bound, but no
    /// further away.
    fn nearest_allowed(&self, current: i64, wanted: i64) -> i64 {
        wanted.clamp(
            current.min(*self.range.start()),
            current.max(*self.range.end()),
        )
    }
}

impl ValueConditions {
    /// The name of the first value that isn't as it must be.
    pub fn first_unmet(&self, values: &ValueMap) -> Option<&str> {
        self.0
            .iter()
            .find(|(name, wanted)| !meets(values.get(name), wanted))
            .map(|(name, _)| name.as_str())
    }
}

fn meets(value: Option<&StoryValue>, condition: &ValueCondition) -> bool {
    match (condition, value) {
        (ValueCondition::Flag(wanted), Some(StoryValue::Flag(flag))) => wanted == flag,
        (ValueCondition::Within(range), Some(StoryValue::Number(number))) => range.contains(number),
        _ => false,
    }
}

impl ValueRules {
    pub fn new(
        by_name: BTreeMap<String, ValueRule>,
        by_action: BTreeMap<String, ActionValueRule>,
    ) -> Self {
        Self {
            by_name: Arc::new(by_name),
            by_action: Arc::new(by_action),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.by_name.is_empty()
    }

    pub fn get(&self, name: &str) -> Option<&ValueRule> {
        self.by_name.get(name)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&String, &ValueRule)> {
        self.by_name.iter()
    }

    /// The values that the player may see.
    pub fn visible_values(&self, mut values: ValueMap) -> ValueMap {
        values.retain(|name, _| self.get(name).is_some_and(|rule| !rule.is_hidden));
        values
    }

    /// Checks that a player with these values meets an action's condition on them.
    ///
    /// # Errors
    /// Fails with the first value that doesn't.
    pub fn check_condition(&self, action: &str, values: &ValueMap) -> Result<(), BrokenBound> {
        let Some(rule) = self.by_action.get(action) else {
            return Ok(());
        };
        match rule.conditions.first_unmet(values) {
            Some(name) => {
                Err(self.refusal(name, format!("{name} no longer allows the action {action}")))
            }
            None => Ok(()),
        }
    }

    /// True if an action's `only_if` says something about values.
    pub fn has_condition(&self, action: &str) -> bool {
        self.by_action
            .get(action)
            .is_some_and(|rule| !rule.conditions.0.is_empty())
    }

    pub(super) fn refusal(&self, name: &str, reason: String) -> BrokenBound {
        BrokenBound {
            name: name.to_owned(),
            reason,
            is_hidden: self.get(name).is_some_and(|rule| rule.is_hidden),
        }
    }

    /// The part of an action's change that takes effect. It is less than the whole where it stops at a bound.
    pub fn effective_change(&self, action: &str, values: &ValueMap, change: &ValueMap) -> ValueMap {
        let action_stops = self
            .by_action
            .get(action)
            .is_some_and(|rule| rule.stops_at_bounds);

        let mut applied = change.clone();
        for (name, rule) in self
            .iter()
            .filter(|(_, rule)| action_stops || rule.stops_at_bounds)
        {
            if let (Some(&StoryValue::Number(current)), Some(StoryValue::Number(delta))) =
                (values.get(name), applied.get_mut(name))
            {
                *delta = rule.nearest_allowed(current, current.saturating_add(*delta)) - current;
            }
        }
        applied
    }

    /// Returns the values after an action's change.
    ///
    /// # Errors
    /// Fails if the change breaks a bound.
    pub fn apply_change(
        &self,
        action: &str,
        values: &ValueMap,
        change: &ValueMap,
    ) -> Result<ValueMap, BrokenBound> {
        let change = self.effective_change(action, values, change);
        let mut changed = values.clone();
        for (name, value) in &mut changed {
            *value = change
                .get(name)
                .map_or(*value, |delta| value.with_change(*delta));
        }
        self.check_bounds(values, &changed)?;
        Ok(changed)
    }

    /// Fails if a number has moved beyond one of its bounds, or further beyond it.
    pub(super) fn check_bounds(
        &self,
        before: &ValueMap,
        after: &ValueMap,
    ) -> Result<(), BrokenBound> {
        for (name, rule) in self.iter() {
            let (Some(&StoryValue::Number(was)), Some(&StoryValue::Number(would_be))) =
                (before.get(name), after.get(name))
            else {
                continue;
            };

            if rule.nearest_allowed(was, would_be) != would_be {
                let bound = would_be.clamp(*rule.range.start(), *rule.range.end());
                let side = if would_be < bound { "below" } else { "above" };
                let reason = format!("{name} would be {would_be}, and can't go {side} {bound}");
                return Err(self.refusal(name, reason));
            }
        }
        Ok(())
    }
}

impl fmt::Display for BrokenBound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_hidden {
            f.write_str("it would break a rule of the game")
        } else {
            f.write_str(&self.reason)
        }
    }
}
