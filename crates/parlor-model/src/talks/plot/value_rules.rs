//! The values that a world declares, and their bounds.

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
    pub known_by: CastCircle,
    /// True if the player is never shown it.
    pub is_hidden: bool,
}

/// A world's values by name. Cheap to clone.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ValueRules(Arc<BTreeMap<String, ValueRule>>);

/// The reason why a change is refused. Its text is for the player, so it says nothing about a hidden value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenBound {
    pub name: String,
    pub would_be: i64,
    pub bound: i64,
    pub is_hidden: bool,
}

impl ValueRules {
    pub fn new(rules: BTreeMap<String, ValueRule>) -> Self {
        Self(Arc::new(rules))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn get(&self, name: &str) -> Option<&ValueRule> {
        self.0.get(name)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&String, &ValueRule)> {
        self.0.iter()
    }

    /// The values that the player may see.
    pub fn shown(&self, mut values: ValueMap) -> ValueMap {
        values.retain(|name, _| self.get(name).is_some_and(|rule| !rule.is_hidden));
        values
    }

    /// Returns the values after an action's change.
    ///
    /// # Errors
    /// Fails if the change breaks a bound.
    pub fn changed(&self, values: &ValueMap, change: &ValueMap) -> Result<ValueMap, BrokenBound> {
        let mut changed = values.clone();
        for (name, value) in &mut changed {
            *value = change.get(name).map_or(*value, |by| value.after(*by));
        }
        self.check(values, &changed)?;
        Ok(changed)
    }

    /// A number may be beyond a bound because the world's file has changed. It may then move towards that bound, but no
    /// further away.
    pub(super) fn check(&self, before: &ValueMap, after: &ValueMap) -> Result<(), BrokenBound> {
        for (name, rule) in self.iter() {
            let (Some(&StoryValue::Number(was)), Some(&StoryValue::Number(would_be))) =
                (before.get(name), after.get(name))
            else {
                continue;
            };

            let bound = would_be.clamp(*rule.range.start(), *rule.range.end());
            if would_be < bound.min(was) || would_be > bound.max(was) {
                return Err(BrokenBound {
                    name: name.clone(),
                    would_be,
                    bound,
                    is_hidden: rule.is_hidden,
                });
            }
        }
        Ok(())
    }
}

impl BrokenBound {
    /// The reason, for somebody who knows the value.
    pub fn reason(&self) -> String {
        let Self {
            name,
            would_be,
            bound,
            ..
        } = self;
        let side = if would_be < bound { "below" } else { "above" };
        format!("{name} would be {would_be}, and can't go {side} {bound}")
    }
}

impl fmt::Display for BrokenBound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.is_hidden {
            true => f.write_str("it would break a bound of the game"),
            false => f.write_str(&self.reason()),
        }
    }
}
