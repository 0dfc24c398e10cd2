//! A model that does not support tools says its line first, and is then asked for its actions as JSON.

use super::choice::ActionChoice;
use super::{marked_if_it_calls_again, with_refusal_mark};
use crate::call::client::ReplyLimit;
use crate::call::{Call, LineWanted, unfenced};
use crate::clean::NOTE_BEGINS;
use crate::model::{CallKind, ModelError, ModelRequest, PromptTurn, Schema, TurnRole};
use crate::prompt::PromptLimits;
use parlor_model::Utterance;
use parlor_model::generation::client::{ReplyForm, ToolCall};
use parlor_world::plot::{NO_WORDS, WorldAction};
use serde_json::{Value, json};
use std::sync::Arc;

impl Call<'_> {
    /// Asks for the line, then for its actions. If one of them is refused, the line is asked for again.
    pub(crate) async fn line_without_tools(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        // First the line, with a note of what the character can do.
        let actions = wanted.prompt.actions();
        let abilities: Vec<_> = actions
            .iter()
            .map(|action| action.description.as_str())
            .collect();
        let abilities = format!("\nWhat you can do now: {}\n", abilities.join(" "));
        // Any call that the model writes into its line is removed, because the next request asks for all of them.
        let no_tools = ReplyForm::default();
        let mut line = self
            .line_or_calls(
                |limits: &PromptLimits| with_note(prompt(limits), &abilities),
                wanted.unless_values_at_stake(),
                &no_tools,
                ReplyLimit::Server,
            )
            .await?;
        if line.text.is_empty() {
            NO_WORDS.clone_into(&mut line.text);
        }

        // Then the actions, as the answer to a question that follows the line.
        let schema = schema_of(actions);
        let question = format!(
            "{NOTE_BEGINS} What do you do with that reply, if anything? An action counts once. Answer with one JSON object that fits this \
             JSON Schema, and with nothing else: {schema}]"
        );
        let request = |limits: &PromptLimits| {
            let mut request = prompt(limits);
            request
                .turns
                .push(PromptTurn::new(TurnRole::Assistant, line.text.clone()));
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

        let mut choice = ActionChoice::new(wanted.prompt);
        let answer = self
            .text(request, |reply| {
                // The first refusal is sent back to the model, which may then correct its calls.
                choice
                    .accept(&calls_in(reply))
                    .into_iter()
                    .collect::<Result<(), _>>()
            })
            .await;
        if let Err(error) = answer {
            tracing::warn!(%error, "a model has not said what its character does");
        }

        // The line may promise an action that was refused, so it is replaced, or else marked.
        choice.report_dropped();
        if !choice.refusals().is_empty() {
            line = self
                .corrected_words(&prompt, wanted, &choice)
                .await
                .unwrap_or_else(|| with_refusal_mark(line));
        }
        Ok(wanted.release(choice.accompany(line)))
    }

    /// Asks for the line again, now that it is known which actions have happened.
    async fn corrected_words(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        wanted: LineWanted<'_>,
        choice: &ActionChoice<'_>,
    ) -> Option<Utterance> {
        let note = format!(
            "\n{NOTE_BEGINS} Not done: {}. With this reply you do only this: {}.{} Your words must agree with that.]",
            choice.refusals().join("; "),
            choice.taken_in_words(),
            choice.effects_in_words(),
        );
        let unwatched = LineWanted {
            watcher: None,
            ..wanted
        };
        self.line_or_calls(
            |limits: &PromptLimits| with_note(prompt(limits), &note),
            unwatched,
            &ReplyForm::default(),
            ReplyLimit::Server,
        )
        .await
        .ok()
        .filter(|line| !line.text.is_empty())
        .map(|line| marked_if_it_calls_again(line, choice))
    }
}

/// Appends a note to the last turn of a request.
fn with_note(mut request: ModelRequest, note: &str) -> ModelRequest {
    if let Some(last) = request.turns.last_mut() {
        last.text += note;
    }
    request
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
    match reply["actions"].as_array() {
        Some(chosen) => chosen
            .iter()
            .map(|call| ToolCall {
                name: call["name"].as_str().unwrap_or_default().to_owned(),
                arguments: call
                    .get("arguments")
                    .map_or_else(|| "{}".to_owned(), Value::to_string),
                ..ToolCall::default()
            })
            .collect(),
        None => vec![ToolCall::default()],
    }
}
