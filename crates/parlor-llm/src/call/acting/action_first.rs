//! A small model narrates what it does instead of calling a tool. So it first chooses one action from a list, and is then
//! told what it does while it speaks.

use super::choice::ActionChoice;
use crate::call::client::ReplyLimit;
use crate::call::{Call, LineWanted, unfenced};
use crate::clean::NOTE_BEGINS;
use crate::model::{CallKind, ModelError, ModelFault, ModelRequest, Schema};
use crate::prompt::{PromptLimits, data};
use crate::tokens::head;
use parlor_model::Utterance;
use parlor_model::generation::client::{ReplyForm, ToolCall};
use parlor_world::Prompt;
use parlor_world::plot::WorldAction;
use serde_json::{Value, json};

const NO_ACTION: &str = "none";
const PLAIN_REFUSAL: &str = "No, I can't do that now.";
/// Only this kind of line leads to an action.
const ORDER: &str = "order";
/// Without examples, the model takes a line that declines something for an order of it.
const KINDS_OF_LINE: &str = "A line is a question (\"How much is it?\"), a remark (\"It was a long day.\"), \
     a refusal (\"I won't have it.\", \"Don't do that.\") or an order (\"I'll have it.\", \"Could you do that?\"). ";
/// How much of the line to answer is repeated in the question.
const QUOTE_TOKENS_MAX: usize = 100;

impl Call<'_> {
    /// Asks which action the character takes, and then for a line that agrees with the outcome.
    pub(crate) async fn line_after_action(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let mut choice = ActionChoice::new(wanted.prompt);
        let chosen = self.chosen_action(&prompt, wanted.prompt).await?;
        // The action is checked before the line is written, so that the model can be told whether it succeeds.
        let direction = chosen.map(|(action, call)| {
            let result = choice.accept(&[call]).pop();
            ActionDirection {
                action,
                why_refused: result.and_then(Result::err),
                effects: choice.effects_in_words(),
            }
        });

        // No tools are offered, but this reader still removes any call that the model writes into its line.
        let line = self
            .line_or_calls(
                |limits| {
                    let mut request = prompt(limits);
                    if let Some((direction, last)) =
                        direction.as_ref().zip(request.turns.last_mut())
                    {
                        last.text = direction.around(&last.text);
                    }
                    request
                },
                wanted,
                &ReplyForm::default(),
                ReplyLimit::Server,
            )
            .await?;
        Ok(choice.accompany(line))
    }

    /// Asks which action the last line or event calls for, if any, and then for its arguments. The list includes
    /// actions that the values forbid, or the model would choose the nearest other one.
    async fn chosen_action<'p>(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        line_prompt: &'p Prompt,
    ) -> Result<Option<(&'p WorldAction, ToolCall)>, ModelError> {
        let barred = line_prompt
            .plot
            .iter()
            .flat_map(|plot| &plot.barred_actions)
            .map(|(action, _)| action);
        let listed: Vec<_> = line_prompt
            .actions()
            .iter()
            .chain(barred)
            .map(|action| &**action)
            .collect();

        let answer = self
            .ask_for_json(prompt, &question(line_prompt, &listed), &schema_of(&listed))
            .await?;
        // An event may call for an action as it is, but a person's line must be an order.
        if line_prompt.event().is_none() && answer["kind"] != ORDER {
            return Ok(None);
        }
        let Some(action) = listed
            .into_iter()
            .find(|action| action.name != NO_ACTION && answer["action"] == action.name)
        else {
            return Ok(None);
        };

        let mut arguments = json!({});
        if action.parameters["properties"]
            .as_object()
            .is_some_and(|fields| !fields.is_empty())
        {
            let question = question_of_arguments(line_prompt, action);
            arguments = self
                .ask_for_json(prompt, &question, &action.parameters)
                .await?;
        }
        let call = ToolCall {
            name: action.name.clone(),
            arguments: arguments.to_string(),
            ..ToolCall::default()
        };
        Ok(Some((action, call)))
    }

    /// Asks a question at the end of the line's own prompt, so that the server can reuse its cache for the line.
    /// Returns null if the reply is unusable.
    async fn ask_for_json(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        question: &str,
        schema: &Value,
    ) -> Result<Value, ModelError> {
        let request = |limits: &PromptLimits| ModelRequest {
            kind: CallKind::Decision,
            schema: Some(Schema {
                name: "action".to_owned(),
                schema: schema.clone(),
            }),
            ..with_question(prompt(limits), question)
        };
        let call = self.clone().with_zero_temperature();

        let answer = call
            .text(request, |reply| {
                serde_json::from_str(unfenced(reply)).map_err(|_| "it is not JSON".to_owned())
            })
            .await;
        match answer {
            Ok(answer) => Ok(answer.value),
            Err(error) if error.kind == ModelFault::Garbage => {
                tracing::warn!(%error, "a model has not said what its character does");
                Ok(Value::Null)
            }
            Err(error) => Err(error),
        }
    }
}

/// Tells the model what has become of the action that it chose.
struct ActionDirection<'a> {
    action: &'a WorldAction,
    why_refused: Option<String>,
    effects: String,
}

impl ActionDirection<'_> {
    /// Wraps the turn to answer in the direction. The direction comes first, because after the turn it would make the
    /// model narrate the action instead of speaking. A refusal is repeated at the very end with its words, because the
    /// model agrees to nearly anything otherwise.
    fn around(&self, turn: &str) -> String {
        let description = &self.action.description;
        let Some(reason) = &self.why_refused else {
            return format!(
                "{NOTE_BEGINS} You agree to this: {description}{}]\n{turn}",
                self.effects
            );
        };
        let words = self
            .action
            .rules
            .iter()
            .find_map(|rule| rule.refuses.as_deref())
            .unwrap_or(PLAIN_REFUSAL);
        format!(
            "{NOTE_BEGINS} You refuse this, because {reason}: {description}]\n{turn}\n\
             {NOTE_BEGINS} Refuse. Reply to this effect: \"{words}\"]"
        )
    }
}

/// Puts the question in place of the note that follows the last line. That note speaks of values and refusals, which
/// would mislead the choice.
fn with_question(mut request: ModelRequest, question: &str) -> ModelRequest {
    // A cache mark in the last turn shows where the history ends and the note begins.
    let history_end = request
        .cache_mark
        .take_if(|mark| mark.turn + 1 == request.turns.len());
    if let Some(last) = request.turns.last_mut() {
        last.text
            .truncate(history_end.map_or(last.text.len(), |mark| mark.bytes));
        last.text += &format!("\n{NOTE_BEGINS} {question}]");
    }
    request
}

/// The question of which action to take.
fn question(prompt: &Prompt, actions: &[&WorldAction]) -> String {
    // A line is said to "order" an action. If it "called for" one, the model would take a question about a price for a
    // purchase.
    let (kinds, line, verb) = match prompt.event() {
        Some(event) => ("", event, "call for"),
        None => (
            KINDS_OF_LINE,
            prompt.line_to_answer().map_or("", |line| &*line.text),
            "order",
        ),
    };
    let quote = quoted(line);
    let list: String = actions
        .iter()
        .map(|action| format!("- {}: {}\n", action.name, action.description))
        .collect();
    format!(
        "Don't reply yet. {kinds}What kind of line is \"{quote}\"? And which action does it {verb}, if any?\n\
         - {NO_ACTION}\n{list}Answer in JSON."
    )
}

/// The question for an action's arguments. It ends by quoting the order, or the model would repeat the amount of an
/// earlier one.
fn question_of_arguments(prompt: &Prompt, action: &WorldAction) -> String {
    let question = format!(
        "Don't reply yet. You do this now: {}\nGive its details in JSON that fits this schema: {}",
        action.description, action.parameters
    );
    match prompt.line_to_answer() {
        Some(order) if prompt.event().is_none() => format!(
            "{question}\nThis is a new order. What does the line \"{}\" ask for?",
            quoted(&order.text)
        ),
        _ => question,
    }
}

/// The beginning of a line, made safe to stand between quotation marks in a note.
fn quoted(line: &str) -> String {
    data::line(head(line, QUOTE_TOKENS_MAX)).replace('"', "'")
}

/// The schema of the choice. It asks for the kind of line first, because the model names an action for nearly any line
/// that mentions the action's subject.
fn schema_of(actions: &[&WorldAction]) -> Value {
    let names: Vec<_> = std::iter::once(NO_ACTION)
        .chain(actions.iter().map(|action| &*action.name))
        .collect();
    json!({
        "type": "object",
        "properties": {
            "kind": { "type": "string", "enum": ["question", "remark", "refusal", ORDER] },
            "action": { "type": "string", "enum": names },
        },
        "required": ["kind", "action"], "additionalProperties": false,
    })
}
