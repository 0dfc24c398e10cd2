//! Checks `[[actions]]`.

use super::PlotCheck;
use parlor_model::files::json_schema::Validator;
use parlor_world::plot::tables::WorldActionTable;
use parlor_world::plot::{ActionRule, WorldAction};
use serde_json::{Map, Value, json};
use std::collections::HashSet;
use std::sync::Arc;

/// The maximum size of a schema, which goes into every prompt that offers its action.
const SCHEMA_BYTES_MAX: usize = 8_192;

impl PlotCheck<'_> {
    pub(super) fn actions(&self) -> Vec<Arc<WorldAction>> {
        let mut names = HashSet::new();
        let mut actions = Vec::new();
        for (index, table) in self.file.actions.iter().enumerate() {
            let at = format!("/actions/{index}");
            // The schema has already reported an empty name.
            let is_valid = if table.name.is_empty() {
                true
            } else if is_tool_name(&table.name) {
                // The name must also differ from those of the earlier actions.
                names.insert(&table.name)
            } else {
                false
            };
            if !is_valid {
                let message = format!("an action can't be called '{}'", table.name.escape_debug());
                let help = "give each a name of its own, such as open_door: a letter, then letters, digits, _ and -";
                self.context
                    .report_with_help(&format!("{at}/name"), message, help);
            }
            actions.push(Arc::new(self.action(table, &at)));
        }
        actions
    }

    /// Checks and builds one action, with its condition, change and rules. `at` is the pointer to its table.
    fn action(&self, table: &WorldActionTable, at: &str) -> WorldAction {
        let parameters = complete_parameters(&table.parameters).unwrap_or_else(|reason| {
            let message = format!("'parameters' is no usable JSON Schema: {reason}");
            let help =
                "for example { type = \"object\", properties = { item = { type = \"string\" } } }";
            self.context
                .report_with_help(&format!("{at}/parameters"), message, help);
            json!({})
        });

        let only_if = table
            .only_if
            .as_ref()
            .map(|condition| self.condition(condition, &format!("{at}/only_if")));
        let change = self.action_change(table, &parameters, &format!("{at}/change"));
        let mut action = WorldAction {
            name: table.name.clone(),
            description: table.description.clone(),
            parameters,
            performers: self.resolve_circle(table.by.as_deref(), &format!("{at}/by")),
            only_if: only_if.unwrap_or_default(),
            change,
            rules: Vec::new(),
        };

        for (index, rule) in table.rules.iter().enumerate() {
            let arguments = Value::Object(rule.arguments.clone());
            if let Err(reason) = action.check_arguments(&arguments) {
                self.context
                    .report(&format!("{at}/rules/{index}/arguments"), reason);
            }
            action.rules.push(ActionRule {
                trigger_phrases: self.phrases(&rule.when, &format!("{at}/rules/{index}/when")),
                on_mention: rule.on_mention,
                on_event: rule.on_event,
                arguments,
                says: rule.says.clone(),
                refuses: rule.refuses.clone(),
            });
        }
        action
    }
}

/// True if every provider accepts this as the name of a tool.
fn is_tool_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_-".contains(c))
}

/// Completes and validates an action's schema. Unless the author says otherwise, only the listed
/// arguments are allowed.
fn complete_parameters(written: &Map<String, Value>) -> Result<Value, String> {
    let mut schema = written.clone();
    schema.entry("type").or_insert(json!("object"));
    schema.entry("properties").or_insert(json!({}));
    schema.entry("additionalProperties").or_insert(json!(false));
    let schema = Value::Object(schema);

    let text = schema.to_string();
    if schema["type"] != "object" {
        return Err("its type must be \"object\"".to_owned());
    }
    // Validation against a schema that refers to itself might never end.
    if text.len() > SCHEMA_BYTES_MAX || text.contains("\"$ref\":") {
        return Err(format!(
            "it must be written out, without $ref, in at most {SCHEMA_BYTES_MAX} bytes"
        ));
    }
    Validator::new(&schema).map_err(|error| error.to_string())?;

    let mut required = schema["required"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str);
    match required.find(|name| schema["properties"][name].is_null()) {
        Some(name) => Err(format!(
            "it requires '{name}', which is not among its properties"
        )),
        None => Ok(schema),
    }
}
