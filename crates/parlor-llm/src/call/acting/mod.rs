//! Asks for a line that a character may accompany with actions. The returned calls have been validated against their
//! schemas.

mod action_first;
mod choice;
mod tool_support;
mod without_tools;

pub(crate) use self::tool_support::ToolSupport;

use self::choice::ActionChoice;
use super::{Call, LineWanted};
use crate::model::{ModelError, ModelRequest, PromptTurn, TurnRole};
use crate::prompt::PromptLimits;
use parlor_model::Utterance;
use parlor_model::generation::client::{OfferedTool, ReplyForm, ToolCall, ToolChoice, ToolUse};
use parlor_world::plot::WorldAction;
use std::sync::Arc;

const TOOLS_HINT: &str =
    "\nTo do something, call its tool, and say your line as well. Words alone do nothing.\n";
const REACTION_HINT: &str =
    "\nTo do something, call its tool. You may speak, act, or both. Words alone do nothing.\n";
const ACCEPTED: &str = "Passed on. You will learn what comes of it. Do not call it again.";
const DONE: &str = "Done, once. Do not call it again.";

impl Call<'_> {
    /// Offers the actions as tools. An invalid call is sent back once for correction, and a model that has only called
    /// tools is then asked for its line, unless it reacts to an event.
    pub(crate) async fn acting(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let mut choice = ActionChoice::new(wanted.prompt);
        let mut form = offer(wanted.prompt.actions());
        let mut said = self.round(&prompt, wanted, &form, &[]).await?;
        let mut rounds = vec![turn_with_results(&said, &mut choice, 1)];

        if choice.has_wrong_calls() {
            // Text that the person has already seen remains the line.
            let watcher = wanted.watcher.filter(|_| said.text.is_empty());
            let again = self
                .round(&prompt, LineWanted { watcher, ..wanted }, &form, &rounds)
                .await;
            if let Ok(again) = again {
                rounds.push(turn_with_results(&again, &mut choice, 2));
                said = if said.text.is_empty() { again } else { said };
            }
        }

        let calls = choice.finish();
        let is_silent_reaction = wanted.prompt.event().is_some() && !calls.is_empty();
        if said.text.is_empty() && !is_silent_reaction {
            form.tool_choice = Some(ToolChoice::Never);
            said = match self.round(&prompt, wanted, &form, &rounds).await {
                Err(_) if !calls.is_empty() => Utterance::new(""),
                words => words?,
            };
        }
        Ok(with_calls(said, calls))
    }

    async fn round(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        wanted: LineWanted<'_>,
        form: &ReplyForm,
        earlier: &[PromptTurn],
    ) -> Result<Utterance, ModelError> {
        let request = |limits: &PromptLimits| {
            let mut request = ModelRequest {
                form: form.clone(),
                ..prompt(limits)
            };
            if let Some(last) = request.turns.last_mut() {
                last.text
                    .push_str(wanted.prompt.event().map_or(TOOLS_HINT, |_| REACTION_HINT));
            }
            request.turns.extend_from_slice(earlier);
            request
        };
        self.line_or_calls(request, wanted, form, false).await
    }
}

/// The line with the accepted calls. A model that has only ever called tools says an ellipsis.
fn with_calls(mut said: Utterance, calls: Vec<ToolCall>) -> Utterance {
    if said.text.is_empty() {
        "…".clone_into(&mut said.text);
    }
    Utterance { calls, ..said }
}

fn offer(actions: &[Arc<WorldAction>]) -> ReplyForm {
    let tools = actions.iter().map(|action| OfferedTool {
        name: action.name.clone(),
        description: Some(action.description.clone()),
        parameters: Some(action.parameters.clone()),
        strict: None,
    });
    ReplyForm {
        tools: tools.collect(),
        ..ReplyForm::default()
    }
}

/// Converts a reply and the result of each of its calls to a turn for the next request.
fn turn_with_results(said: &Utterance, choice: &mut ActionChoice<'_>, round: u32) -> PromptTurn {
    let results = choice.take(&said.calls);
    let uses = said
        .calls
        .iter()
        .zip(results)
        .enumerate()
        .map(|(number, (call, result))| {
            let mut call = ToolCall::clone(call);
            if call.id.is_empty() {
                call.id = format!("call{round}{number:04}");
            }
            // Providers reject a history in which a call's arguments are not an object.
            if serde_json::from_str::<serde_json::Map<_, _>>(&call.arguments).is_err() {
                "{}".clone_into(&mut call.arguments);
            }

            let result = match result {
                Ok(()) if choice.changes_values(&call.name) => DONE.to_owned(),
                Ok(()) => ACCEPTED.to_owned(),
                Err(why) => format!("Not done: {why}."),
            };
            ToolUse { call, result }
        });
    PromptTurn {
        uses: uses.collect(),
        ..PromptTurn::new(TurnRole::Assistant, said.text.clone())
    }
}
