//! A model that does not support tools says its line first, and is then asked for its actions as JSON.

use super::choice::ActionChoice;
use super::with_calls;
use crate::call::{Call, LineWanted, unfenced};
use crate::clean::NOTE_BEGINS;
use crate::model::{CallKind, ModelError, ModelRequest, PromptTurn, Schema, TurnRole};
use crate::prompt::PromptLimits;
use parking_lot::Mutex;
use parlor_model::Utterance;
use parlor_model::generation::client::{ReplyForm, ToolCall};
use parlor_world::plot::WorldAction;
use serde_json::{Value, json};
use std::sync::Arc;

impl Call<'_> {
    pub(crate) async fn acting_without_tools(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let actions = wanted.prompt.actions();
        let abilities: Vec<_> = actions
            .iter()
            .map(|action| action.description.as_str())
            .collect();
        let with_abilities = |limits: &PromptLimits| {
            let mut request = prompt(limits);
            if let Some(last) = request.turns.last_mut() {
                last.text += &format!("\nWhat you can do now: {}\n", abilities.join(" "));
            }
            request
        };
        // A call that it writes into its line is left out. The next request asks for all of them.
        let no_tools = ReplyForm::default();
        let said = self.line_or_calls(with_abilities, wanted, &no_tools, false);
        let said = with_calls(said.await?, Vec::new());

        let schema = schema_of(actions);
        let question = format!(
            "{NOTE_BEGINS} What do you do with that reply, if anything? Answer with one JSON object that fits this \
             JSON Schema, and with nothing else: {schema}]"
        );
        let request = |limits: &PromptLimits| {
            let mut request = prompt(limits);
            request
                .turns
                .push(PromptTurn::new(TurnRole::Assistant, said.text.clone()));
            request
                .turns
                .push(PromptTurn::new(TurnRole::User, question.clone()));
            request.kind = CallKind::Decision;
            request.schema = Some(Schema {
                name: "actions".to_owned(),
                schema: schema.clone(),
            });
            request
        };

        let choice = Mutex::new(ActionChoice::new(wanted.prompt));
        let read = |reply: &str| {
            choice
                .lock()
                .take(&calls_in(reply))
                .into_iter()
                .collect::<Result<(), _>>()
        };
        if let Err(error) = self.text(request, read).await {
            tracing::warn!(%error, "a model has not said what its character does");
        }
        Ok(Utterance {
            calls: choice.into_inner().finish(),
            ..said
        })
    }
}

fn schema_of(actions: &[Arc<WorldAction>]) -> Value {
    let alternatives = actions.iter().map(|action| {
        json!({
            "type": "object", "description": action.description,
            "properties": { "name": { "type": "string", "enum": [action.name] }, "arguments": action.parameters },
            "required": ["name", "arguments"], "additionalProperties": false,
        })
    });
    json!({
        "type": "object",
        "properties": { "actions": { "type": "array", "items": { "anyOf": Vec::from_iter(alternatives) } } },
        "required": ["actions"], "additionalProperties": false,
    })
}

/// Parses the calls in a reply. A reply in any other format counts as one invalid call.
fn calls_in(reply: &str) -> Vec<ToolCall> {
    let reply: Value = serde_json::from_str(unfenced(reply)).unwrap_or_default();
    let call = |chosen: &Value| ToolCall {
        name: chosen["name"].as_str().unwrap_or_default().to_owned(),
        arguments: chosen
            .get("arguments")
            .map_or_else(|| "{}".to_owned(), Value::to_string),
        ..ToolCall::default()
    };
    match reply["actions"].as_array() {
        Some(chosen) => chosen.iter().map(call).collect(),
        None => vec![ToolCall::default()],
    }
}
