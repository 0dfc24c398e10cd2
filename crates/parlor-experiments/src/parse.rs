//! Deserializes the JSON of an experiment file into its tables, filling in defaults.

use crate::build::Mistake;
use crate::file::{ExperimentFile, feed_defaults};
use serde_json::{Value, json};

/// Deserializes a file that matches the schema.
pub(super) fn parse(mut json: Value) -> Result<ExperimentFile, Mistake> {
    let feed_in_file = json["feed"].take();
    json["feed"] = overlay(feed_defaults(), &feed_in_file);
    serde_json::from_value(json)
        .map_err(|error| Mistake::without_help("", format!("can't be read: {error}")))
}

/// Merges `changes` into `base`, recursing into tables.
pub(super) fn overlay(mut base: Value, changes: &Value) -> Value {
    let Value::Object(changes) = changes else {
        return base;
    };
    for (key, change) in changes {
        base[key] = if change.is_object() {
            let before = base.get(key).filter(|before| before.is_object());
            overlay(before.cloned().unwrap_or_else(|| json!({})), change)
        } else {
            change.clone()
        };
    }
    base
}
