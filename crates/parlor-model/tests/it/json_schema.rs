//! Our validator beside the `jsonschema` crate.

use parlor_model::files::json_schema::{Validator, ViolationDetail};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Has every keyword that the validator knows.
fn schema() -> Value {
    json!({
        "title": "All of it",
        "properties": {
            "a": { "type": "integer", "format": "uint8", "minimum": 0, "maximum": 9_007_199_254_740_992_u64 },
            "b": { "type": ["number", "null"], "exclusiveMinimum": 0.0, "exclusiveMaximum": 1 },
            "c": { "type": "string", "minLength": 1, "maxLength": 2, "pattern": "^(\\d+|[a-z]+)$" },
            "d": { "items": { "$ref": "#/$defs/Choice" }, "minItems": 1, "maxItems": 2, "uniqueItems": true },
            "e/~": { "anyOf": [{ "$ref": "#" }, { "type": "null" }] },
            "f": { "additionalProperties": { "type": "boolean" }, "maxProperties": 1 },
        },
        "type": "object",
        "required": ["a", "c"],
        "additionalProperties": false,
        "$defs": { "Choice": { "oneOf": [{ "const": "ab" }, { "enum": ["7", true] }, { "type": "boolean" }] } },
    })
}

fn values() -> impl Strategy<Value = Value> {
    let leaves = json!([
        null,
        true,
        false,
        -1,
        0,
        1,
        0.5,
        2.0,
        9_007_199_254_740_992_u64,
        9_007_199_254_740_993_u64,
        "",
        "7",
        "\u{667}",
        "ab",
        "abc",
        "\u{e4}\u{f6}",
        "a\n",
    ]);
    let keys = || prop::sample::select(&["a", "b", "c", "d", "e/~", "f", "g"][..]);
    let table = move |inner: BoxedStrategy<Value>| {
        let members = prop::collection::vec((keys(), inner), 0..6);
        members.prop_map(|members| members.into_iter().collect::<Value>())
    };
    let leaf = prop::sample::select(leaves.as_array().cloned().unwrap_or_default());
    let any = leaf.clone().prop_recursive(3, 24, 4, move |inner| {
        let list = prop::collection::vec(inner.clone(), 0..4).prop_map(Value::from);
        prop_oneof![list, table(inner)]
    });
    table(prop_oneof![leaf, any].boxed())
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::with_cases(1_000) })]

    #[test]
    fn the_validator_reports_the_same_violations_as_the_jsonschema_crate(value in values()) {
        let schema = schema();
        let ours: BTreeSet<_> = (Validator::new(&schema).unwrap().violations(&value).iter())
            .map(|found| (found.pointer.clone(), found.keyword.to_owned()))
            .collect();
        let theirs: BTreeSet<_> = (jsonschema::validator_for(&schema).unwrap().iter_errors(&value))
            .map(|found| {
                let keyword = found.schema_path().as_str().rsplit('/').next().unwrap();
                (found.instance_path().to_string(), keyword.to_owned())
            })
            .collect();
        prop_assert_eq!(ours, theirs, "{}", value);
    }
}

#[test]
fn missing_and_unknown_keys_are_named() {
    let schema = schema();
    let value = json!({ "a": 1, "x": 1 });
    let validator = Validator::new(&schema).unwrap();
    let details = validator.violations(&value).into_iter().map(|v| v.detail);
    assert_eq!(
        details.collect::<Vec<_>>(),
        [ViolationDetail::Missing("c"), ViolationDetail::Unknown("x")]
    );
}

#[test]
fn a_schema_with_an_unsupported_rule_is_refused() {
    for rule in [
        json!({ "multipleOf": 2 }),
        json!({ "$ref": "#/$defs/Nothing" }),
        json!({ "pattern": "(" }),
        json!({ "items": false }),
        json!({ "properties": { "a": false } }),
    ] {
        let schema = json!({ "properties": { "deep": { "items": rule } } });
        assert!(Validator::new(&schema).is_err(), "{schema}");
    }
}
