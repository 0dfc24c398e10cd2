//! A player's values as JSON.

use crate::described::ToSchema;
use parlor_model::talks::plot::{StoryValue, ValueMap};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A player's values by name.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[schema(example = json!({"coins": 6, "has_room": false}))]
pub(crate) struct ValuesShape(BTreeMap<String, ValueShape>);

/// A flag or a whole number.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(untagged, expecting = "a value is a whole number, true or false")]
enum ValueShape {
    Flag(bool),
    Number(i64),
}

impl ValuesShape {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl From<ValueMap> for ValuesShape {
    fn from(values: ValueMap) -> Self {
        let shapes = values.into_iter().map(|(name, value)| match value {
            StoryValue::Flag(flag) => (name, ValueShape::Flag(flag)),
            StoryValue::Number(number) => (name, ValueShape::Number(number)),
        });
        Self(shapes.collect())
    }
}

impl From<ValuesShape> for ValueMap {
    fn from(shape: ValuesShape) -> Self {
        shape
            .0
            .into_iter()
            .map(|(name, value)| match value {
                ValueShape::Flag(flag) => (name, StoryValue::Flag(flag)),
                ValueShape::Number(number) => (name, StoryValue::Number(number)),
            })
            .collect()
    }
}
