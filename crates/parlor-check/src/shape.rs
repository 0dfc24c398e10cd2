//! Validates a file against its JSON Schema and describes the violations in plain words.

use super::document::{Document, unescape};
use super::findings::{Diagnosis, Findings};
use super::words::{entries_of, label, no_choice, plain_number, table_header, wrong_type};
use parlor_model::files::json_schema::{
    VIOLATIONS_MAX, Validator, Violation, ViolationDetail, escape, items,
};
use parlor_model::text::spelling::{shorten, suggest};
use serde_json::Value;

/// How much of the file could be parsed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    /// All of it.
    Whole,
    /// Only the parts around syntax errors, so nothing can be reported as missing.
    Fragment,
}

impl Extent {
    pub(super) fn after(syntax_errors: usize) -> Self {
        match syntax_errors {
            0 => Self::Whole,
            _ => Self::Fragment,
        }
    }
}

/// Reports violations of `schema` and removes the offending values from `json`, so that the rest can be read. List
/// indexes do not change.
pub(super) fn check(
    document: &Document<'_>,
    json: &mut Value,
    schema: &Value,
    extent: Extent,
    findings: &mut Findings,
) {
    let validator = match Validator::new(schema) {
        Ok(validator) => validator,
        Err(error) => {
            return findings.add(0, || {
                format!("this program's own schema is broken: {error}")
            });
        }
    };

    let mut invalid_pointers = Vec::new();
    let violations = validator.violations(json);
    for violation in &violations {
        let difference = Difference {
            document,
            violation,
        };
        difference.report(extent, findings);
        invalid_pointers.extend(difference.invalid_pointer());
    }

    // The validator has stopped early, so no part is known to be valid, and the whole content is removed.
    if violations.len() >= VIOLATIONS_MAX {
        findings.note_incomplete();
        return remove_value(json, "");
    }
    // Removing a key shifts the keys after it, so the last ones are removed first.
    for pointer in invalid_pointers.into_iter().rev() {
        remove_value(json, &pointer);
    }
}

/// Removes the value at `pointer`; for a list entry, the whole list, because indexes must not shift.
fn remove_value(json: &mut Value, pointer: &str) {
    let Some((parent, last)) = pointer.rsplit_once('/') else {
        // The empty pointer names the whole file.
        *json = Value::Object(serde_json::Map::new());
        return;
    };
    match json.pointer_mut(parent) {
        Some(Value::Object(object)) => {
            object.shift_remove(&unescape(last));
        }
        Some(Value::Array(_)) => remove_value(json, parent),
        _ => {}
    }
}

/// One way in which the file differs from the schema.
struct Difference<'a> {
    document: &'a Document<'a>,
    violation: &'a Violation<'a>,
}

impl Difference<'_> {
    fn pointer(&self) -> &str {
        &self.violation.pointer
    }

    /// The value of another keyword in the rule that failed.
    fn rule_keyword(&self, keyword: &str) -> Option<&Value> {
        self.violation.rule.get(keyword)
    }

    /// What the schema demands: the value of the keyword that failed.
    fn expected(&self) -> &Value {
        &self.violation.rule[self.violation.keyword]
    }

    fn is_about_missing_value(&self) -> bool {
        matches!(self.violation.keyword, "required" | "minItems")
    }

    /// A pointer to the value that must be removed for the rest to be read.
    fn invalid_pointer(&self) -> Option<String> {
        match self.violation.detail {
            // Every key has a default when deserialized; see [`parlor_world::file`].
            _ if self.is_about_missing_value() => None,
            ViolationDetail::Unknown(key) => Some(self.pointer_to(key)),
            _ => Some(self.pointer().to_owned()),
        }
    }

    fn pointer_to(&self, key: &str) -> String {
        format!("{}/{}", self.pointer(), escape(key))
    }

    fn report(&self, extent: Extent, findings: &mut Findings) {
        match &self.violation.detail {
            _ if self.is_about_missing_value() && extent == Extent::Fragment => {}
            ViolationDetail::Unknown(key) => {
                let key_at = self.document.key_at(&self.pointer_to(key));
                findings.add(key_at, || self.unknown_key(key));
            }
            ViolationDetail::Missing(key) => {
                let value_at = self.document.value_at(self.pointer());
                findings.add(value_at, || self.missing_key(key));
            }
            ViolationDetail::Alternatives(branches) if !closest_branch(branches).is_empty() => {
                for violation in closest_branch(branches) {
                    Difference { violation, ..*self }.report(extent, findings);
                }
            }
            _ => {
                let value_at = self.document.value_at(self.pointer());
                findings.add(value_at, || self.wrong_value());
            }
        }
    }

    fn unknown_key(&self, key: &str) -> Diagnosis {
        let properties = self.rule_keyword("properties").and_then(Value::as_object);
        let names = properties
            .into_iter()
            .flat_map(|keys| keys.keys().map(String::as_str));
        let short = shorten(key);
        let (message, kind) = match self.pointer() {
            "/mechanics" => (format!("unknown mechanic '{short}'"), "mechanics"),
            "" => (
                format!("unknown table '{short}'"),
                "the tables of such a file",
            ),
            pointer => (
                format!("unknown key '{short}' in {}", table_header(pointer)),
                "its keys",
            ),
        };
        Diagnosis::new(message, suggest(key, kind, names))
    }

    fn missing_key(&self, key: &str) -> Diagnosis {
        match (self.pointer(), key) {
            ("", "world") => Diagnosis::new(
                "there is no [world]",
                "begin with the line [world] and below it name = \"my-world\"".to_owned(),
            ),
            ("", "characters") => Diagnosis::new(
                "there are no [[characters]]",
                "add at least two, each with the line [[characters]] and below it name = \"..\""
                    .to_owned(),
            ),
            (pointer, _) => {
                let kind = self
                    .rule_keyword("properties")
                    .and_then(|keys| keys.get(key)?.get("type")?.as_str())
                    .unwrap_or("string");
                let sample = match kind {
                    "integer" | "number" => "..",
                    "array" => "[..]",
                    "object" => "{ .. }",
                    "boolean" => "true",
                    _ => "\"..\"",
                };
                let message = format!("{} has no '{key}'", table_header(pointer));
                Diagnosis::new(message, format!("add the line {key} = {sample}"))
            }
        }
    }

    /// What is wrong with a value.
    fn wrong_value(&self) -> Diagnosis {
        let label = label(self.pointer());
        let value = self.violation.value;
        match self.violation.keyword {
            "type" => wrong_type(&label, self.pointer(), self.expected(), value),
            "enum" => {
                let options = items(self.expected()).iter();
                no_choice(&label, value, options.filter_map(Value::as_str).collect())
            }
            "oneOf" => no_choice(&label, value, choices(self.expected())),
            "minimum" | "maximum" | "exclusiveMinimum" | "exclusiveMaximum" => {
                format!("{label} is {value}, but must be {}", self.range()).into()
            }
            "pattern" => {
                let written = value.as_str().map(shorten).unwrap_or_default();
                (format!("{label} can't be '{written}'"), self.description()).into()
            }
            keyword => self.wrong_size().unwrap_or_else(|| {
                let rule = shorten(&format!("{keyword} {}", self.expected()));
                let message = format!("{label} breaks the schema's rule {rule}");
                (message, self.description()).into()
            }),
        }
    }

    /// What is wrong with the length of a text, list or table.
    fn wrong_size(&self) -> Option<Diagnosis> {
        let label = label(self.pointer());
        let value = self.violation.value;
        let limit = self.expected();
        let message = match self.violation.keyword {
            "minLength" => format!("{label} is empty"),
            "maxLength" => {
                let chars = value.as_str().map_or(0, |text| text.chars().count());
                format!("{label} has {chars} characters, but at most {limit} fit")
            }
            "minItems" => format!("{}, but at least {limit} are needed", self.entry_count()),
            "maxItems" => format!("{}, but at most {limit} fit", self.entry_count()),
            "maxProperties" => format!(
                "{} has more than {limit} keys",
                table_header(self.pointer())
            ),
            _ => return None,
        };
        Some(message.into())
    }

    /// A clause that says how many entries the list has.
    fn entry_count(&self) -> String {
        match items(self.violation.value).len() {
            1 => format!("there is only 1 {}", entries_of(self.pointer())),
            count => format!("there are {count} {}", entries_of(self.pointer())),
        }
    }

    fn description(&self) -> Option<String> {
        self.rule_keyword("description")
            .and_then(Value::as_str)
            .map(|text| text.replace('\n', " "))
    }

    fn range(&self) -> String {
        let [minimum, maximum, above, below] =
            ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"]
                .map(|keyword| self.rule_keyword(keyword).map(plain_number));
        match (minimum, maximum, above, below) {
            (Some(min), Some(max), ..) => format!("from {min} to {max}"),
            (Some(min), _, _, Some(max)) => format!("at least {min} and below {max}"),
            (_, Some(max), Some(min), _) => format!("above {min} and at most {max}"),
            (_, _, Some(min), Some(max)) => format!("above {min} and below {max}"),
            (Some(min), ..) => format!("at least {min}"),
            (_, Some(max), ..) => format!("at most {max}"),
            (_, _, Some(min), _) => format!("above {min}"),
            (_, _, _, Some(max)) => format!("below {max}"),
            _ => "another number".to_owned(),
        }
    }
}

/// The alternative that the author most likely meant: the non-null one with the fewest errors.
fn closest_branch<'c, 'a>(branches: &'c [Vec<Violation<'a>>]) -> &'c [Violation<'a>] {
    branches
        .iter()
        .filter(|errors| !expects_null(errors))
        .min_by_key(|errors| errors.len())
        .map(Vec::as_slice)
        .unwrap_or_default()
}

fn expects_null(errors: &[Violation<'_>]) -> bool {
    errors
        .iter()
        .any(|error| error.keyword == "type" && error.rule["type"] == "null")
}

/// The strings that the alternatives of a documented enum allow.
fn choices(alternatives: &Value) -> Vec<&str> {
    items(alternatives)
        .iter()
        .flat_map(|choice| std::iter::once(&choice["const"]).chain(items(&choice["enum"])))
        .filter_map(Value::as_str)
        .collect()
}
