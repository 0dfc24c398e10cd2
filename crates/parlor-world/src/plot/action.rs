//! Actions: what a character can do besides speaking. Parlor makes the change of values that an action declares, and
//! another program carries out the rest.

use super::{ActionChange, PersonCondition};
use parlor_model::files::json_schema::{Validator, ViolationDetail};
use parlor_model::talks::plot::CastCircle;
use parlor_ranking::TermRun;
use serde_json::Value;

/// The text of a line with which a character acts, but says nothing.
pub const NO_WORDS: &str = "…";

/// The maximum size of one action's arguments, as JSON.
const ARGUMENT_BYTES_MAX: usize = 4_096;

#[derive(Debug, Clone)]
pub struct WorldAction {
    pub name: String,
    pub description: String,
    /// A JSON Schema of an object.
    pub parameters: Value,
    pub performers: CastCircle,
    pub only_if: PersonCondition,
    pub change: ActionChange,
    pub rules: Vec<ActionRule>,
}

/// A rule that says when a scripted character takes an action.
#[derive(Debug, Clone)]
pub struct ActionRule {
    pub trigger_phrases: Vec<TermRun>,
    /// True if it is enough that a line mentions one of the phrases, without requesting it.
    pub on_mention: bool,
    /// True if it applies to the events that the character reacts to, and to no line.
    pub on_event: bool,
    pub arguments: Value,
    pub says: Option<String>,
    /// What the character says instead while the action is not open.
    pub refuses: Option<String>,
}

impl WorldAction {
    /// # Errors
    /// Returns what is wrong with the arguments, worded for their author or for a model.
    pub fn check_arguments(&self, arguments: &Value) -> Result<(), String> {
        let json = arguments.to_string();
        // PostgreSQL stores no NUL in JSON.
        if json.len() > ARGUMENT_BYTES_MAX || json.contains("\\u0000") {
            return Err(format!(
                "the arguments must be at most {ARGUMENT_BYTES_MAX} bytes, without a NUL"
            ));
        }

        let schema = Validator::new(&self.parameters).map_err(|error| error.to_string())?;
        let Some(violation) = schema.violations(arguments).into_iter().next() else {
            return Ok(());
        };
        Err(match violation.detail {
            ViolationDetail::Missing(key) => format!("the argument '{key}' is missing"),
            ViolationDetail::Unknown(key) => format!("there is no argument '{key}'"),
            _ => format!(
                "arguments{} must fit {} = {}",
                violation.pointer, violation.keyword, violation.rule[violation.keyword]
            ),
        })
    }
}
