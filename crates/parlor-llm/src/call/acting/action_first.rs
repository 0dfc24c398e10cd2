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
    pub(crate) async fn acting_first(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let mut choice = ActionChoice::new(wanted.prompt);
        let chosen = self.chosen_action(&prompt, wanted.prompt).await?;
        let direction = chosen.map(|(action, call)| ActionDirection {
            action,
            why_refused: choice.take(&[call]).pop().and_then(Result::err),
            effects: choice.effects_in_words(),
        });

        // A call that it writes into its line is left out.
        let said = self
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
        Ok(choice.accompany(said))
    }

    /// Actions that the values forbid are on the list too, or the model would choose the nearest other one.
    async fn chosen_action<'p>(
        &self,
        prompt: &(impl Fn(&PromptLimits) -> ModelRequest + Sync),
        of_line: &'p Prompt,
    ) -> Result<Option<(&'p WorldAction, ToolCall)>, ModelError> {
        let barred = of_line
            .plot
            .iter()
            .flat_map(|plot| &plot.barred)
            .map(|(action, _)| action);
        let listed: Vec<_> = of_line
            .actions()
            .iter()
            .chain(barred)
            .map(|action| &**action)
            .collect();

        let answer = self
            .json(prompt, &question(of_line, &listed), &schema_of(&listed))
            .await?;
        if of_line.event().is_none() && answer["kind"] != ORDER {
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
            let question = question_of_arguments(of_line, action);
            arguments = self.json(prompt, &question, &action.parameters).await?;
        }
        let call = ToolCall {
            name: action.name.clone(),
            arguments: arguments.to_string(),
            ..ToolCall::default()
        };
        Ok(Some((action, call)))
    }

    /// Asks at the end of the line's own prompt, which the server then has in its cache. Null if the reply is unusable.
    async fn json(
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
        let call = self.clone().without_chance();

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
    /// The direction stands before the turn to answer. After it, the model would narrate the deed instead of speaking. But it
    /// agrees to nearly anything, unless it is given the words of a refusal at the very end.
    fn around(&self, turn: &str) -> String {
        let what = &self.action.description;
        let Some(why) = &self.why_refused else {
            return format!(
                "{NOTE_BEGINS} You agree to this: {what}{}]\n{turn}",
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
            "{NOTE_BEGINS} You refuse this, because {why}: {what}]\n{turn}\n\
             {NOTE_BEGINS} Refuse. Reply to this effect: \"{words}\"]"
        )
    }
}

/// The question replaces the note that follows the line, whose talk of values and refusals misleads the choice.
fn with_question(mut request: ModelRequest, question: &str) -> ModelRequest {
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

fn question(prompt: &Prompt, actions: &[&WorldAction]) -> String {
    // Asked what a line calls for, the model takes a question about a price for a purchase.
    let (kinds, line, verb) = match prompt.event() {
        Some(event) => ("", event, "call for"),
        None => (
            KINDS_OF_LINE,
            prompt.heard().map_or("", |line| &*line.text),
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

/// It ends with the order itself, or the model repeats the amount of an earlier one.
fn question_of_arguments(prompt: &Prompt, action: &WorldAction) -> String {
    let question = format!(
        "Don't reply yet. You do this now: {}\nGive its details in JSON that fits this schema: {}",
        action.description, action.parameters
    );
    match prompt.heard() {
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

/// The kind of line comes first, because the model names an action for nearly any line that mentions its subject.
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
