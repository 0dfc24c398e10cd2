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
const ACCEPTED: &str = "Passed on. You will learn what comes of it. Do not call it again.";
const DONE: &str = "Done, once. Do not call it again.";
const SAY_IT_ANEW: &str = "Nobody has heard your words, so say your whole line anew.";
/// The first reply, and its correction.
const ROUNDS_WITH_TOOLS: u32 = 2;

impl Call<'_> {
    /// Offers the actions as tools. An invalid call is sent back once for correction, and the words that came with it are
    /// replaced. A model that has only called tools is then asked for its line, unless it reacts to an event.
    pub(crate) async fn acting(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let mut choice = ActionChoice::new(wanted.prompt);
        let mut form = offer(wanted.prompt.actions());
        let mut rounds = Vec::new();
        let mut streamed = wanted.unless_values_at_stake();
        // The words that came with a refused call.
        let mut doubtful = None;
        let mut settled = None;

        for number in 1..=ROUNDS_WITH_TOOLS {
            let said = match self.round(&prompt, streamed, &form, &rounds).await {
                Ok(said) => said,
                Err(error) if rounds.is_empty() => return Err(error),
                Err(_) => break,
            };
            let refused_before = choice.refusals().len();
            rounds.push(turn_with_results(&said, &mut choice, number));

            let said = Some(said).filter(|said| !said.text.is_empty());
            if said.is_some() {
                // Pieces can't be taken back. The whole line replaces them at the end.
                streamed.watcher = None;
            }
            // A model that insists keeps its second words, which get the mark of a refused action.
            if choice.refusals().len() == refused_before || number == ROUNDS_WITH_TOOLS {
                settled = said;
                break;
            }
            doubtful = said;
        }
        choice.report_dropped();

        let is_silent_reaction = wanted.prompt.event().is_some() && choice.has_taken_any();
        let said = match settled {
            Some(said) => said,
            None if is_silent_reaction => Utterance::new(""),
            None => {
                form.tool_choice = Some(ToolChoice::Never);
                let words = self.round(&prompt, streamed, &form, &rounds).await;
                match (words, doubtful) {
                    (Ok(words), _) if !words.text.is_empty() => {
                        // A server may let a model call tools although it was told not to.
                        match words.calls.iter().all(|call| choice.has_taken(call)) {
                            true => words,
                            false => marked(words),
                        }
                    }
                    (_, Some(doubtful)) => marked(doubtful),
                    (Err(_), None) if choice.has_taken_any() => Utterance::new(""),
                    (words, None) => words?,
                }
            }
        };
        Ok(wanted.release(choice.accompany(said)))
    }

    async fn round(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        wanted: LineWanted<'_>,
        form: &ReplyForm,
        earlier: &[PromptTurn],
    ) -> Result<Utterance, ModelError> {
        self.line_or_calls(
            |limits| {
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
        let barred = self.prompt.plot.iter().flat_map(|plot| &plot.barred);
        self.prompt
            .actions()
            .iter()
            .chain(barred.map(|(action, _)| action))
            .any(|action| !action.change.is_empty())
    }

    /// The same, but without a watcher if the words must be held back.
    fn unless_values_at_stake(self) -> Self {
        let watcher = self.watcher.filter(|_| !self.has_values_at_stake());
        Self { watcher, ..self }
    }

    /// Shows the words that were held back, as one piece.
    fn release(self, utterance: Utterance) -> Utterance {
        if let Some(watcher) = self.watcher
            && self.has_values_at_stake()
        {
            // A watcher that has gone, or has no space, gets the whole line anyway.
            let _ = watcher.try_send(utterance.text.clone());
        }
        utterance
    }
}

/// Marks words that came with a call which is not carried out.
fn marked(mut said: Utterance) -> Utterance {
    said.marks.has_refused_action = true;
    said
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
                Ok(()) if choice.changes_values(&call.name) => {
                    format!("{DONE}{}", choice.effects_in_words())
                }
                Ok(()) => ACCEPTED.to_owned(),
                Err(why) => format!("Not done: {why}. {SAY_IT_ANEW}"),
            };
            ToolUse { call, result }
        });
    PromptTurn {
        uses: uses.collect(),
        ..PromptTurn::new(TurnRole::Assistant, said.text.clone())
    }
}
