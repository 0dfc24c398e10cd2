//! Checks the `change` of an action.

use super::PlotCheck;
use super::values::{WIDER_BOUNDS_HELP, pointer};
use parlor_model::talks::plot::StoryValue;
use parlor_model::text::spelling::shorten;
use parlor_world::plot::tables::WorldActionTable;
use parlor_world::plot::{ActionChange, ChangeAmount};
use serde::Deserialize;
use serde_json::Value;

const AMOUNT_HELP: &str = "write the whole number that is added to it, such as -2, or { argument = \"count\", times = -2 }";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ArgumentAmountTable {
    argument: String,
    times: Option<i64>,
}

impl PlotCheck<'_> {
    /// Checks how an action changes the values. `parameters` is the schema of the action's arguments.
    pub(super) fn action_change(
        &self,
        action: &WorldActionTable,
        parameters: &Value,
        at: &str,
    ) -> ActionChange {
        let amounts = action.change.iter().filter_map(|(name, written)| {
            let amount = self.amount(name, written, parameters, &pointer(at, name))?;
            Some((name.clone(), amount))
        });
        let change = ActionChange(amounts.collect());

        for (name, smallest) in change.smallest() {
            let bounds = self.bounds_of(&name);
            // A change that is larger than the value's whole range can never be applied, unless it stops at the bounds.
            if let StoryValue::Number(step) = smallest
                && step.unsigned_abs() > bounds.end().abs_diff(*bounds.start())
                && !action.stop_at_bounds
                && !self.file.values[&name].stop_at_bounds
            {
                let message = format!("this change would always break a bound of '{name}'");
                self.context
                    .report_with_help(&pointer(at, &name), message, WIDER_BOUNDS_HELP);
            }
        }
        change
    }

    /// Reads how an action changes the value `name`: by a fixed amount, or by a multiple of one of its arguments.
    fn amount(
        &self,
        name: &str,
        written: &Value,
        parameters: &Value,
        at: &str,
    ) -> Option<ChangeAmount> {
        let is_flag = self.start_of(name, at)?.is_flag();
        if let Some(fixed) =
            StoryValue::from_json(written).filter(|value| value.is_flag() == is_flag)
        {
            return Some(ChangeAmount::Fixed(fixed));
        }
        if is_flag {
            self.context.report_with_help(
                at,
                format!("'{name}' is a flag"),
                "set it to true or false",
            );
            return None;
        }
        let Ok(ArgumentAmountTable { argument, times }) = ArgumentAmountTable::deserialize(written)
        else {
            self.context
                .report_with_help(at, format!("'{name}' is a number"), AMOUNT_HELP);
            return None;
        };

        let Some(smallest) = smallest_number(parameters, &argument) else {
            let argument = shorten(&argument);
            let message = format!(
                "an amount needs '{argument}' to be a required integer argument with a minimum"
            );
            let help = format!(
                "write parameters = {{ required = [\"{argument}\"], properties = {{ {argument} = {{ type = \"integer\", minimum = 1, maximum = 10 }} }} }}"
            );
            self.context.report_with_help(at, message, &help);
            return None;
        };
        Some(ChangeAmount::OfArgument {
            argument,
            factor: times.unwrap_or(1),
            smallest,
        })
    }
}

/// The number nearest to zero that a required integer argument can be. `None` if the argument is not a required
/// integer, or has no lower limit, in which case a player could talk a character into selling minus ten crates.
fn smallest_number(parameters: &Value, argument: &str) -> Option<i64> {
    if !parameters["required"]
        .as_array()?
        .iter()
        .any(|name| name == argument)
    {
        return None;
    }

    let schema = &parameters["properties"][argument];
    if let Some(choices) = schema["enum"].as_array() {
        let numbers: Option<Vec<_>> = choices.iter().map(Value::as_i64).collect();
        return numbers?
            .into_iter()
            .min_by_key(|number| number.unsigned_abs());
    }
    let minimum = schema["minimum"]
        .as_i64()
        .filter(|_| schema["type"] == "integer")?;
    // This is the maximum if that is negative, and otherwise zero.
    let nearest_not_above_zero = schema["maximum"].as_i64().unwrap_or(0).min(0);
    Some(minimum.max(nearest_not_above_zero))
}
