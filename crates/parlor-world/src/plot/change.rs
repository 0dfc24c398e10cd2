//! What an action does to its player's values, which may depend on its arguments.

use parlor_model::talks::plot::{StoryValue, ValueMap};
use serde_json::Value;
use std::collections::BTreeMap;

/// The amounts by the names of their values; empty for most actions.
#[derive(Debug, Clone, Default)]
pub struct ActionChange(pub BTreeMap<String, ChangeAmount>);

#[derive(Debug, Clone)]
pub enum ChangeAmount {
    Fixed(StoryValue),
    /// An integer argument of the action, multiplied by a constant.
    OfArgument {
        argument: String,
        factor: i64,
        /// Of all that the argument's schema allows, the number that is nearest to zero.
        smallest: i64,
    },
}

impl ActionChange {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn depends_on_arguments(&self) -> bool {
        self.0
            .values()
            .any(|amount| matches!(amount, ChangeAmount::OfArgument { .. }))
    }

    /// The smallest change that the action can make. An argument that is left out counts as its smallest number.
    pub fn smallest(&self) -> ValueMap {
        self.with_arguments(&Value::Null)
    }

    /// The change for arguments that fit the action's schema.
    pub fn with_arguments(&self, arguments: &Value) -> ValueMap {
        self.0
            .iter()
            .map(|(name, amount)| (name.clone(), amount.with_arguments(arguments)))
            .collect()
    }
}

impl ChangeAmount {
    fn with_arguments(&self, arguments: &Value) -> StoryValue {
        match self {
            Self::Fixed(value) => *value,
            Self::OfArgument {
                argument,
                factor: times,
                smallest,
            } => {
                // JSON Schema also takes 4.0 for an integer. A number too large to convert exactly is beyond every bound.
                let count = arguments[argument]
                    .as_f64()
                    .map_or(*smallest, |count| count as i64);
                StoryValue::Number(count.saturating_mul(*times))
            }
        }
    }
}
