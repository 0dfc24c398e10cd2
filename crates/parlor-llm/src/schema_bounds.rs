//! Rewrites a JSON Schema for providers that refuse bounds on numbers and lengths, as Anthropic does. Callers validate
//! every reply themselves, so a looser schema is better than none.

use serde_json::{Map, Value};

/// The keywords that Anthropic's structured outputs don't support.
const BOUNDS: [&str; 12] = [
    "minimum",
    "maximum",
    "exclusiveMinimum",
    "exclusiveMaximum",
    "multipleOf",
    "minLength",
    "maxLength",
    "minItems",
    "maxItems",
    "uniqueItems",
    "minProperties",
    "maxProperties",
];
/// The keywords whose value is a schema, or a list of schemas.
const SUBSCHEMAS: [&str; 4] = ["items", "prefixItems", "anyOf", "allOf"];
/// The keywords whose value has a schema under each name.
const NAMED_SUBSCHEMAS: [&str; 3] = ["properties", "$defs", "definitions"];
/// A range of whole numbers is written out if it has no more than these, as one from 0 to 100 has.
const LISTED_NUMBERS_MAX: i64 = 101;

pub(super) fn has_bounds(schema: &Value) -> bool {
    without_bounds(schema) != *schema
}

/// The schema without bounds. A small range of whole numbers becomes a list of them, so that it is still enforced.
pub(super) fn without_bounds(schema: &Value) -> Value {
    let mut schema = schema.clone();
    remove_bounds(&mut schema);
    schema
}

/// Removes the bounds from `schema` and all its subschemas. A range of numbers that can be listed becomes an `enum`.
fn remove_bounds(schema: &mut Value) {
    match schema {
        Value::Array(schemas) => schemas.iter_mut().for_each(remove_bounds),
        Value::Object(keywords) => {
            if let Some(numbers) = listed_range(keywords) {
                keywords.entry("enum").or_insert(numbers);
            }
            keywords.retain(|keyword, _| !BOUNDS.contains(&keyword.as_str()));

            for (keyword, value) in keywords {
                if SUBSCHEMAS.contains(&keyword.as_str()) {
                    remove_bounds(value);
                } else if NAMED_SUBSCHEMAS.contains(&keyword.as_str())
                    && let Some(named) = value.as_object_mut()
                {
                    named.values_mut().for_each(remove_bounds);
                }
            }
        }
        _ => {}
    }
}

/// All the values of an integer with a small range, as a JSON array.
fn listed_range(keywords: &Map<String, Value>) -> Option<Value> {
    let minimum = keywords.get("minimum")?.as_i64()?;
    let maximum = keywords.get("maximum")?.as_i64()?;
    let is_small = (0..LISTED_NUMBERS_MAX).contains(&maximum.checked_sub(minimum)?);
    (is_small && keywords.get("type")? == "integer").then(|| (minimum..=maximum).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn small_ranges_are_listed_and_other_bounds_are_removed() {
        let bounded = json!({"type": "object", "properties": {
            "maximum": {"type": "integer", "minimum": -1, "maximum": 1},
            "list": {"type": "array", "maxItems": 3, "items": {"anyOf": [
                {"type": "integer", "minimum": 0, "maximum": 1_000},
                {"type": "string", "maxLength": 9}]}}}});
        let plain = json!({"type": "object", "properties": {
            "maximum": {"type": "integer", "enum": [-1, 0, 1]},
            "list": {"type": "array", "items": {"anyOf": [{"type": "integer"}, {"type": "string"}]}}}});

        assert_eq!(without_bounds(&bounded), plain);
        assert!(has_bounds(&bounded) && !has_bounds(&plain));
    }
}
