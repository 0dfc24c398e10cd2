//! Checks `[values]`, and the conditions that name them.

use super::PlotCheck;
use parlor_model::talks::plot::{
    STORY_NUMBER_MAX, StoryValue, ValueCondition, ValueConditions, ValueRule,
};
use parlor_model::text::spelling::{shorten, suggest};
use parlor_world::plot::tables::ValueTable;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

const NAME_CHARS_MAX: usize = 40;
pub(super) const WIDER_BOUNDS_HELP: &str =
    "change this number, or the value's min or max under [values]";

impl PlotCheck<'_> {
    pub(super) fn values(&self) -> BTreeMap<String, ValueRule> {
        let rules = self.file.values.iter().filter_map(|(name, table)| {
            let at = pointer("/values", name);
            if !is_value_name(name) {
                let message = format!("a value can't be called '{}'", shorten(name).escape_debug());
                let help = format!(
                    "use a name such as has_room: a letter, then letters, digits and _, at most {NAME_CHARS_MAX} in all"
                );
                self.context.report_with_help(&at, message, &help);
            }
            Some((name.clone(), self.value_rule(table, &at)?))
        });
        rules.collect()
    }

    /// Checks one entry of `[values]`. `None` if its `start` is invalid or out of bounds.
    fn value_rule(&self, table: &ValueTable, at: &str) -> Option<ValueRule> {
        let start_pointer = format!("{at}/start");
        let Some(start) = StoryValue::from_json(&table.start) else {
            let message = "'start' must be true, false or a whole number of up to 12 digits";
            let help = "for fractions, count in a smaller unit, such as pennies";
            self.context.report_with_help(&start_pointer, message, help);
            return None;
        };

        let range = range_of(table.min, table.max);
        match start {
            StoryValue::Flag(_) if table.min.or(table.max).is_some() => {
                let help = "leave out min and max, or let it start with a number";
                self.context
                    .report_with_help(at, "a flag has no bounds", help);
            }
            StoryValue::Number(number) if !range.contains(&number) => {
                let help = "choose a start from min to max";
                self.context
                    .report_with_help(&start_pointer, "'start' is beyond its bounds", help);
                return None;
            }
            _ => {}
        }

        Some(ValueRule {
            start,
            range,
            stops_at_bounds: table.stop_at_bounds,
            known_by: self.resolve_circle(table.known_by.as_deref(), &format!("{at}/known_by")),
            is_hidden: table.hide_from_player,
        })
    }

    /// Returns the start of the value with this name, and reports an unknown name.
    pub(super) fn start_of(&self, name: &str, at: &str) -> Option<StoryValue> {
        let Some(table) = self.file.values.get(name) else {
            let short = shorten(name);
            let names = self.file.values.keys().map(String::as_str);
            let help = suggest(name, "the values", names)
                .unwrap_or_else(|| format!("declare it under [values]: {short} = {{ start = 0 }}"));
            self.context
                .report_with_help(at, format!("there is no value '{short}'"), &help);
            return None;
        };
        StoryValue::from_json(&table.start)
    }

    /// Checks the `values` of a condition. An entry that names no value, or doesn't suit its value's kind, is left out.
    pub(super) fn value_conditions(
        &self,
        written: &Map<String, Value>,
        at: &str,
    ) -> ValueConditions {
        let conditions = written.iter().filter_map(|(name, written)| {
            let at = pointer(at, name);
            let (condition, kind, help) = match self.start_of(name, &at)? {
                StoryValue::Flag(_) => (
                    written.as_bool().map(ValueCondition::Flag),
                    "flag",
                    "write true or false",
                ),
                StoryValue::Number(_) => (
                    written_range(written).map(ValueCondition::Within),
                    "number",
                    "write { min = 5 }, { max = 5 } or both, with whole numbers and a min that is not above the max",
                ),
            };
            if condition.is_none() {
                let message = format!("this is no condition on the {kind} '{name}'");
                self.context.report_with_help(&at, message, help);
            }

            let bounds = self.bounds_of(name);
            if let Some(ValueCondition::Within(wanted)) = &condition
                && (wanted.start() > bounds.end() || wanted.end() < bounds.start())
            {
                let message = format!("'{name}' can never meet this condition");
                self.context.report_with_help(&at, message, WIDER_BOUNDS_HELP);
            }
            Some((name.clone(), condition?))
        });
        ValueConditions(conditions.collect())
    }

    pub(super) fn bounds_of(&self, name: &str) -> RangeInclusive<i64> {
        let table = &self.file.values[name];
        range_of(table.min, table.max)
    }
}

/// True if a macro can read a value with this name, also in its short form.
fn is_value_name(name: &str) -> bool {
    name.starts_with(char::is_alphabetic)
        && name.chars().count() <= NAME_CHARS_MAX
        && name.chars().all(|c| c.is_alphanumeric() || c == '_')
}

/// The JSON pointer to a key of a table.
pub(super) fn pointer(table: &str, key: &str) -> String {
    format!("{table}/{}", key.replace('~', "~0").replace('/', "~1"))
}

fn range_of(min: Option<i64>, max: Option<i64>) -> RangeInclusive<i64> {
    min.unwrap_or(-STORY_NUMBER_MAX)..=max.unwrap_or(STORY_NUMBER_MAX)
}

/// Reads a table that has `min`, `max` or both, and nothing else.
fn written_range(written: &Value) -> Option<RangeInclusive<i64>> {
    let table = written.as_object()?;
    let min = table.get("min").and_then(Value::as_i64);
    let max = table.get("max").and_then(Value::as_i64);
    let has_only_bounds = !table.is_empty() && min.iter().chain(&max).count() == table.len();
    let range = range_of(min, max);
    (has_only_bounds && !range.is_empty()).then_some(range)
}
