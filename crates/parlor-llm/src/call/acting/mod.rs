//! Asks for a line that a character may accompany with actions. The returned calls have been validated against their
//! schemas.

mod action_first;
mod choice;
mod tool_support;
mod without_tools;

pub(crate) use self::tool_support::ToolSupport;

use self::choice::ActionChoice;
use super::{Call, LineWanted};
use crate::call::client::ReplyLimit;
use crate::model::{ModelError, ModelRequest, PromptTurn, TurnRole};
use crate::prompt::PromptLimits;
use parlor_model::Utterance;
use parlor_model::generation::client::{OfferedTool, ReplyForm, ToolCall, ToolChoice, ToolUse};
use parlor_world::plot::WorldAction;
use std::sync::Arc;

const TOOLS_HINT: &str = "\nTo do something, call its tool, and say your line as well. Words alone do nothing, and an action counts once in an answer.\n";
const REACTION_HINT: &str = "\nTo do something, call its tool. You may speak, act, or both. Words alone do nothing, and an action counts once in an answer.\n";
// What the model is told as the result of a call.
const ACCEPTED: &str = "Passed on. You will learn what comes of it. Do not call it again.";
const DONE: &str = "Done, once. Do not call it again.";
const SAY_IT_ANEW: &str = "Nobody has heard your words, so say your whole line anew.";
/// The first reply, and its correction.
const ROUNDS_WITH_TOOLS: u32 = 2;

impl Call<'_> {
    /// Offers the actions as tools. An invalid call is sent back once for correction, and the words that came with it are
    /// replaced. A model that has only called tools is then asked for its line, unless it reacts to an event.
    pub(crate) async fn line_with_tools(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let mut choice = ActionChoice::new(wanted.prompt);
        let mut form = offer(wanted.prompt.actions());
        let mut rounds = Vec::new();
        // The words are not streamed if they could promise a change of values that is then refused.
        let mut wanted_now = wanted.unless_values_at_stake();
        let mut line_with_refused_call = None;
        let mut final_line = None;

        // Each round asks for a reply and checks its calls. Another follows only if a call was refused.
        for round_number in 1..=ROUNDS_WITH_TOOLS {
            let reply = match self.round(&prompt, wanted_now, &form, &rounds).await {
                Ok(reply) => reply,
                Err(error) if rounds.is_empty() => return Err(error),
                // Only the correction has failed, so the first reply can still be used.
                Err(_) => break,
            };
            let refusals_before = choice.refusals().len();
            rounds.push(turn_with_results(&reply, &mut choice, round_number));
            let has_new_refusal = choice.refusals().len() != refusals_before;

            let line = Some(reply).filter(|reply| !reply.text.is_empty());
            if line.is_some() {
                // Streamed pieces can't be taken back, so later rounds aren't streamed. The whole line replaces them at
                // the end.
                wanted_now.watcher = None;
            }
            if !has_new_refusal {
                final_line = line;
                break;
            }
            if round_number == ROUNDS_WITH_TOOLS {
                // The model insists on a refused call, so its words may promise what doesn't happen.
                final_line = line.map(with_refusal_mark);
            } else {
                line_with_refused_call = line;
            }
        }
        choice.report_dropped();

        let is_silent_reaction = wanted.prompt.event().is_some() && choice.has_taken_any();
        let line = match final_line {
            Some(line) => line,
            None if is_silent_reaction => Utterance::new(""),
            None => {
                // The model has only called tools, so it is asked for its words alone.
                form.tool_choice = Some(ToolChoice::Never);
                let reply = self.round(&prompt, wanted_now, &form, &rounds).await;
                best_line(reply, line_with_refused_call, &choice)?
            }
        };
        // Words that were held back from the stream are shown now.
        Ok(wanted.release(choice.accompany(line)))
    }

    /// Makes one request with the tools in `form`. `earlier` holds the previous rounds, with the results of their
    /// calls.
    async fn round(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        wanted: LineWanted<'_>,
        form: &ReplyForm,
        earlier: &[PromptTurn],
    ) -> Result<Utterance, ModelError> {
        let hint = if wanted.prompt.event().is_some() {
            REACTION_HINT
        } else {
            TOOLS_HINT
        };
        self.line_or_calls(
            |limits| {
                let mut request = ModelRequest {
                    form: form.clone(),
                    ..prompt(limits)
                };
                if let Some(last) = request.turns.last_mut() {
                    last.text.push_str(hint);
                }
                request.turns.extend_from_slice(earlier);
                request
            },
            wanted,
            form,
            ReplyLimit::Server,
        )
        .await
    }
}

impl LineWanted<'_> {
    /// True if the line may come with a change of values. Its words are then held back until its calls have been checked,
    /// so that no player reads of a sale that is refused.
    fn has_values_at_stake(&self) -> bool {
        let barred = self
            .prompt
            .plot
            .iter()
            .flat_map(|plot| &plot.barred_actions);
        self.prompt
            .actions()
            .iter()
            .chain(barred.map(|(action, _)| action))
            .any(|action| !action.change.is_empty())
    }

    /// Removes the watcher if the words must be held back.
    fn unless_values_at_stake(self) -> Self {
        let watcher = if self.has_values_at_stake() {
            None
        } else {
            self.watcher
        };
        Self { watcher, ..self }
    }

    /// Shows the words that were held back, as one piece.
    fn release(self, utterance: Utterance) -> Utterance {
        if let Some(watcher) = self.watcher
            && self.has_values_at_stake()
        {
            // The error is ignored, because the caller gets the whole line as the result anyway.
            let _ = watcher.try_send(utterance.text.clone());
        }
        utterance
    }
}

/// Chooses the line after the model was asked for words alone: that `reply` if it has words, or else the earlier line
/// whose call was refused. If there is neither, accepted actions go ahead without words.
fn best_line(
    reply: Result<Utterance, ModelError>,
    line_with_refused_call: Option<Utterance>,
    choice: &ActionChoice<'_>,
) -> Result<Utterance, ModelError> {
    match (reply, line_with_refused_call) {
        (Ok(line), _) if !line.text.is_empty() => Ok(marked_if_it_calls_again(line, choice)),
        (_, Some(line)) => Ok(with_refusal_mark(line)),
        (Err(_), None) if choice.has_taken_any() => Ok(Utterance::new("")),
        (reply, None) => reply,
    }
}

/// A model that was asked for words alone may make a new call all the same. That call is not carried out.
fn marked_if_it_calls_again(line: Utterance, choice: &ActionChoice<'_>) -> Utterance {
    if line.calls.iter().all(|call| choice.has_taken(call)) {
        line
    } else {
        with_refusal_mark(line)
    }
}

/// Marks words that came with a call which is not carried out.
fn with_refusal_mark(mut line: Utterance) -> Utterance {
    line.marks.has_refused_action = true;
    line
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
fn turn_with_results(reply: &Utterance, choice: &mut ActionChoice<'_>, round: u32) -> PromptTurn {
    let results = choice.accept(&reply.calls);
    let uses = reply
        .calls
        .iter()
        .zip(results)
        .enumerate()
        .map(|(number, (call, result))| {
            let mut call = ToolCall::clone(call);
            // Providers match a result to its call by the id, and a call that was written into the text has none.
            if call.id.is_empty() {
                call.id = format!("call{round}{number:04}");
            }
            // Providers reject a history in which a call's arguments are not an object.
            if serde_json::from_str::<serde_json::Map<_, _>>(&call.arguments).is_err() {
                "{}".clone_into(&mut call.arguments);
            }

            let result = match result {
                Ok(()) if choice.changes_values(&call.name) => {
                    format!("{DONE}{}", choice.effects_in_words())
                }
                Ok(()) => ACCEPTED.to_owned(),
                Err(reason) => format!("Not done: {reason}. {SAY_IT_ANEW}"),
            };
            ToolUse { call, result }
        });
    PromptTurn {
        uses: uses.collect(),
        ..PromptTurn::new(TurnRole::Assistant, reply.text.clone())
    }
}
