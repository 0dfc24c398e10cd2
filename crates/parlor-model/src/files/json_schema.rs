//! Validates a JSON value against one of Parlor's own JSON Schemas (draft 2020-12): that of a world file, an
//! experiment, a model's decision or an action's arguments.
//!
//! It supports the keywords that those schemas use and rejects a schema with any other, so that no rule is silently
//! skipped. A test compares it with the `jsonschema` crate, which supports all keywords but is slow to compile
//! (docs/decisions/libraries-and-builds.md).

use regex::{Regex, RegexBuilder};
use serde_json::{Map, Number, Value};
use std::cmp::Ordering;
use std::collections::{HashMap, HashSet};

/// The search in a list or a table stops after this many violations.
pub const VIOLATIONS_MAX: usize = 5_000;

/// Keywords that describe a value without constraining it.
const ANNOTATIONS: [&str; 7] = [
    "$id",
    "$schema",
    "default",
    "description",
    "examples",
    "format",
    "title",
];
/// Keywords that constrain the value itself.
const ASSERTIONS: [&str; 14] = [
    "const",
    "enum",
    "exclusiveMaximum",
    "exclusiveMinimum",
    "maxItems",
    "maxLength",
    "maxProperties",
    "maximum",
    "minItems",
    "minLength",
    "minimum",
    "required",
    "type",
    "uniqueItems",
];

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("its keyword {0} is unknown or has an unsupported value")]
pub struct SchemaError(String);

/// One way in which a value differs from its schema.
#[derive(Debug, Clone, PartialEq)]
pub struct Violation<'a> {
    /// The value's location in the document (RFC 6901).
    pub pointer: String,
    pub value: &'a Value,
    /// The schema that contains the keyword.
    pub rule: &'a Map<String, Value>,
    pub keyword: &'a str,
    pub detail: ViolationDetail<'a>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum ViolationDetail<'a> {
    /// The keyword and its value are explanation enough.
    None,
    /// `required`: this key is missing.
    Missing(&'a str),
    /// `additionalProperties`: this key is unknown.
    Unknown(&'a str),
    /// `anyOf`: how the value differs from each alternative.
    Alternatives(Vec<Vec<Violation<'a>>>),
}

/// A schema whose keywords are all known.
#[derive(Debug)]
pub struct Validator<'s> {
    root: &'s Value,
    patterns: HashMap<&'s str, Regex>,
}

impl<'s> Validator<'s> {
    /// # Errors
    /// Fails if the schema has an unknown keyword, a dangling reference or an invalid pattern.
    pub fn new(root: &'s Value) -> Result<Self, SchemaError> {
        let mut validator = Self {
            root,
            patterns: HashMap::new(),
        };
        validator.prepare(root)?;
        Ok(validator)
    }

    /// The ways in which `value` violates the schema. If there are [`VIOLATIONS_MAX`] or more, some may be missing.
    pub fn violations<'a>(&'a self, value: &'a Value) -> Vec<Violation<'a>> {
        self.schema_violations(self.root, value, &ValuePath::Root)
    }

    /// Checks that `schema` and its subschemas use only supported keywords, and compiles their patterns.
    fn prepare(&mut self, schema: &'s Value) -> Result<(), SchemaError> {
        if !schema.is_object() && *schema != Value::Bool(true) {
            return Err(SchemaError(schema.to_string()));
        }

        for (keyword, operand) in schema.as_object().into_iter().flatten() {
            match (keyword.as_str(), operand) {
                ("properties" | "$defs", Value::Object(subschemas)) => {
                    subschemas
                        .values()
                        .try_for_each(|inner| self.prepare(inner))?;
                }
                ("anyOf" | "oneOf", Value::Array(subschemas)) => {
                    subschemas
                        .iter()
                        .try_for_each(|inner| self.prepare(inner))?;
                }
                ("additionalProperties", Value::Bool(false)) => {}
                ("additionalProperties" | "items", _) => self.prepare(operand)?,
                ("$ref", _) if self.resolve_reference(operand).is_some() => {}
                ("pattern", Value::String(pattern)) if self.patterns.contains_key(&**pattern) => {}
                ("pattern", Value::String(pattern)) => {
                    // As in JavaScript, `\d` matches only ASCII digits.
                    let regex = RegexBuilder::new(pattern)
                        .unicode(false)
                        .build()
                        .map_err(|_| SchemaError(keyword.clone()))?;
                    self.patterns.insert(pattern, regex);
                }
                (known, _) if ANNOTATIONS.contains(&known) => {}
                (known, _) if ASSERTIONS.contains(&known) && has_valid_operand(known, operand) => {}
                _ => return Err(SchemaError(keyword.clone())),
            }
        }
        Ok(())
    }

    fn resolve_reference(&self, reference: &Value) -> Option<&'s Value> {
        self.root.pointer(reference.as_str()?.strip_prefix('#')?)
    }

    /// The violations of `schema` by `value` and its parts. `path` is where the value is in the document.
    fn schema_violations<'a>(
        &'a self,
        schema: &'a Value,
        value: &'a Value,
        path: &ValuePath<'_>,
    ) -> Vec<Violation<'a>> {
        // A schema that is not an object, such as `true` or that of an unlisted property, allows any value.
        let Some(rule) = schema.as_object() else {
            return Vec::new();
        };

        let mut violations = Vec::new();
        for (keyword, operand) in rule {
            violations.extend(self.subschema_violations(rule, keyword, value, path));
            let details = self.keyword_violations(rule, keyword, operand, value, path);
            violations.extend(details.into_iter().map(|detail| Violation {
                pointer: path.pointer(),
                value,
                rule,
                keyword,
                detail,
            }));
        }
        violations
    }

    /// Violations of the subschemas that a keyword applies to the value or its parts.
    fn subschema_violations<'a>(
        &'a self,
        rule: &'a Map<String, Value>,
        keyword: &str,
        value: &'a Value,
        path: &ValuePath<'_>,
    ) -> Vec<Violation<'a>> {
        let operand = &rule[keyword];
        let member_violations = |schema, key: &str, value| {
            self.schema_violations(schema, value, &ValuePath::Key(path, key))
        };
        match (keyword, value) {
            ("$ref", _) => self
                .resolve_reference(operand)
                .map_or_else(Vec::new, |schema| {
                    self.schema_violations(schema, value, path)
                }),
            ("items", Value::Array(items)) => (items.iter().enumerate())
                .flat_map(|(index, item)| {
                    self.schema_violations(operand, item, &ValuePath::Index(path, index))
                })
                .take(VIOLATIONS_MAX)
                .collect(),
            ("properties", Value::Object(members)) => (members.iter())
                .flat_map(|(key, value)| member_violations(&operand[key], key, value))
                .take(VIOLATIONS_MAX)
                .collect(),
            ("additionalProperties", Value::Object(members)) => additional_members(rule, members)
                .flat_map(|(key, value)| member_violations(operand, key, value))
                .take(VIOLATIONS_MAX)
                .collect(),
            _ => Vec::new(),
        }
    }

    /// The ways in which the value itself violates a keyword.
    fn keyword_violations<'a>(
        &'a self,
        rule: &'a Map<String, Value>,
        keyword: &str,
        operand: &'a Value,
        value: &'a Value,
        path: &ValuePath<'_>,
    ) -> Vec<ViolationDetail<'a>> {
        let violations_per_alternative = || {
            items(operand)
                .iter()
                .map(|schema| self.schema_violations(schema, value, path))
        };
        let is_satisfied = match (keyword, value) {
            ("required", Value::Object(members)) => {
                return items(operand)
                    .iter()
                    .filter_map(Value::as_str)
                    .filter(|key| !members.contains_key(*key))
                    .map(ViolationDetail::Missing)
                    .collect();
            }
            ("additionalProperties", Value::Object(members)) if *operand == Value::Bool(false) => {
                return additional_members(rule, members)
                    .map(|(key, _)| ViolationDetail::Unknown(key))
                    .take(VIOLATIONS_MAX)
                    .collect();
            }
            ("anyOf", _)
                if violations_per_alternative().all(|violations| !violations.is_empty()) =>
            {
                return vec![ViolationDetail::Alternatives(
                    violations_per_alternative().collect(),
                )];
            }
            ("oneOf", _) => violations_per_alternative().filter(Vec::is_empty).count() == 1,
            ("pattern", Value::String(text)) => operand
                .as_str()
                .and_then(|pattern| self.patterns.get(pattern))
                .is_some_and(|regex| regex.is_match(text)),
            _ => satisfies_keyword(keyword, operand, value),
        };

        if is_satisfied {
            Vec::new()
        } else {
            vec![ViolationDetail::None]
        }
    }
}

/// True if the value given for an assertion is of the type that the assertion takes.
fn has_valid_operand(assertion: &str, operand: &Value) -> bool {
    const TYPES: [&str; 7] = [
        "array", "boolean", "integer", "null", "number", "object", "string",
    ];
    match assertion {
        "const" => true,
        "enum" => operand.is_array(),
        "required" => operand
            .as_array()
            .is_some_and(|keys| keys.iter().all(Value::is_string)),
        "type" => {
            types(operand).next().is_some() && types(operand).all(|kind| TYPES.contains(&kind))
        }
        "uniqueItems" => operand.is_boolean(),
        _ => operand.is_number(),
    }
}

/// The types listed in the value of a `type` keyword.
pub fn types(operand: &Value) -> impl Iterator<Item = &str> {
    let names = operand
        .as_array()
        .map_or(std::slice::from_ref(operand), Vec::as_slice);
    names.iter().filter_map(Value::as_str)
}

/// Checks a keyword that has no subschema. A keyword meant for another type of value always holds.
fn satisfies_keyword(keyword: &str, operand: &Value, value: &Value) -> bool {
    match (keyword, value) {
        ("type", _) => types(operand).any(|name| is_of_type(name, value)),
        ("const", _) => value == operand,
        ("enum", _) => items(operand).contains(value),
        ("minimum", Value::Number(number)) => compare(number, operand).is_none_or(Ordering::is_ge),
        ("maximum", Value::Number(number)) => compare(number, operand).is_none_or(Ordering::is_le),
        ("exclusiveMinimum", Value::Number(number)) => {
            compare(number, operand).is_none_or(Ordering::is_gt)
        }
        ("exclusiveMaximum", Value::Number(number)) => {
            compare(number, operand).is_none_or(Ordering::is_lt)
        }
        ("minLength", Value::String(text)) => is_at_least(text.chars().count(), operand),
        ("maxLength", Value::String(text)) => is_at_most(text.chars().count(), operand),
        ("minItems", Value::Array(items)) => is_at_least(items.len(), operand),
        ("maxItems", Value::Array(items)) => is_at_most(items.len(), operand),
        ("maxProperties", Value::Object(members)) => is_at_most(members.len(), operand),
        ("uniqueItems", Value::Array(items)) if *operand == Value::Bool(true) => {
            items.iter().collect::<HashSet<_>>().len() == items.len()
        }
        _ => true,
    }
}

fn is_at_least(count: usize, limit: &Value) -> bool {
    as_count(limit).is_none_or(|min| count >= min)
}

fn is_at_most(count: usize, limit: &Value) -> bool {
    as_count(limit).is_none_or(|max| count <= max)
}

fn as_count(value: &Value) -> Option<usize> {
    usize::try_from(value.as_u64()?).ok()
}

fn is_of_type(name: &str, value: &Value) -> bool {
    match name {
        "null" => value.is_null(),
        "boolean" => value.is_boolean(),
        "integer" => value.as_f64().is_some_and(|number| number.fract() == 0.0),
        "number" => value.is_number(),
        "string" => value.is_string(),
        "array" => value.is_array(),
        "object" => value.is_object(),
        _ => false,
    }
}

/// Integers are compared as integers, because large ones have no exact float.
fn compare(number: &Number, limit: &Value) -> Option<Ordering> {
    let limit = limit.as_number()?;
    match (number.as_i128(), limit.as_i128()) {
        (Some(number), Some(limit)) => Some(number.cmp(&limit)),
        _ => number.as_f64()?.partial_cmp(&limit.as_f64()?),
    }
}

/// The items of an array; none for any other value.
pub fn items(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// The members that the rule's `properties` don't name.
fn additional_members<'a>(
    rule: &'a Map<String, Value>,
    members: &'a Map<String, Value>,
) -> impl Iterator<Item = (&'a String, &'a Value)> {
    let properties = rule.get("properties");
    members
        .iter()
        .filter(move |(key, _)| properties.is_none_or(|properties| properties.get(key).is_none()))
}

/// The path to a value; it is formatted only when there is a violation.
enum ValuePath<'p> {
    Root,
    Key(&'p ValuePath<'p>, &'p str),
    Index(&'p ValuePath<'p>, usize),
}

impl ValuePath<'_> {
    fn pointer(&self) -> String {
        match self {
            Self::Root => String::new(),
            Self::Key(parent, key) => format!("{}/{}", parent.pointer(), escape(key)),
            Self::Index(parent, index) => format!("{}/{index}", parent.pointer()),
        }
    }
}

/// A key as a segment of a JSON pointer (RFC 6901).
pub fn escape(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}
