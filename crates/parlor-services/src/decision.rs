//! The decision port: a question goes in, and a decision comes out that fits the people and things present.

use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use serde_json::Value;

/// Finds problems in a decision that its schema can't express, such as a scene with too many words. Its
/// message goes to the model and to the logs, so it must not repeat anything that the model wrote.
pub type Check = Arc<dyn Fn(&Value) -> Result<(), String> + Send + Sync>;

/// Something to decide.
#[derive(Clone)]
pub struct DecisionRequest {
    /// Who decides and what is present: the context for the rules. Written by Parlor.
    pub setting: String,
    /// What to decide, and about what. May hold what people said: it is data.
    pub text: String,
    /// A name for the decision in letters, digits, `_` and `-`: `next_move`.
    pub name: String,
    /// The JSON Schema of the wanted object.
    pub schema: Value,
    /// Checks that a decision must pass beyond its schema.
    pub checks: Vec<Check>,
    /// The account whose budget pays for it.
    pub payer: Option<uuid::Uuid>,
}

impl DecisionRequest {
    /// A question without checks.
    pub fn new(name: &str, setting: &str, text: &str, schema: Value) -> Self {
        Self {
            setting: setting.to_owned(),
            text: text.to_owned(),
            name: name.to_owned(),
            schema,
            checks: Vec::new(),
            payer: None,
        }
    }

    /// Adds a check that the decision must pass.
    #[must_use]
    pub fn checked(
        mut self,
        check: impl Fn(&Value) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        self.checks.push(Arc::new(check));
        self
    }
}

impl fmt::Debug for DecisionRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DecisionRequest")
            .field("name", &self.name)
            .field("checks", &self.checks.len())
            .finish_non_exhaustive()
    }
}

/// Why there is no decision. The caller decides by its rules instead.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("undecided: {reason}")]
pub struct DecisionError {
    /// One line, without what the model wrote.
    pub reason: String,
    /// True if retrying later may help: the model could not be reached. False if it was asked twice and gave invalid
    /// answers.
    pub is_retryable: bool,
}

/// A model that makes decisions.
#[async_trait]
pub trait DecisionModel: Send + Sync {
    /// Makes one decision. The result matches the question's schema and passes all of its checks; after an invalid
    /// answer the model is told what was wrong and asked once more. Not idempotent: asking again may decide
    /// differently, so the caller must keep the decision that it used.
    async fn decide(&self, question: &DecisionRequest) -> Result<Value, DecisionError>;
}
