//! One call to a study's model, and the record of how it was made.

use super::caps::ModelSpending;
use super::choice::ChosenModel;
use super::prompt::CrowdPrompt;
use parlor_experiments::report::{DEFAULT_EFFORT, ReplyOrigin};
use parlor_llm::call::{Call, ModelAnswer, Patience};
use parlor_llm::model::{ModelError, ModelFault, ModelRequest, ReasoningBudget};
use parlor_model::{Clock, ReasoningEffort, Sampling, SystemClock, TokenCount};

/// What a model or a person has replied.
pub(super) struct FreshReply {
    pub(super) text: String,
    pub(super) spending: ModelSpending,
    pub(super) origin: ReplyOrigin,
}

impl FreshReply {
    /// A reply that is free of charge and has today's date. The time is left out so that a resumed run produces the
    /// same bytes as an uninterrupted one.
    pub(super) fn by(name: &str, text: String) -> Self {
        Self {
            text,
            spending: ModelSpending::default(),
            origin: ReplyOrigin {
                model: name.to_owned(),
                date: Some(SystemClock.now().date_naive().to_string()),
                ..ReplyOrigin::default()
            },
        }
    }
}

/// A try that gave no reply.
pub(super) struct WastedTry {
    pub(super) tokens: TokenCount,
    pub(super) next: AfterTry,
}

pub(super) enum AfterTry {
    /// The model ran out of tokens, and gets this reasoning budget.
    AskAgain(ReasoningBudget),
    /// The study stops for this reason.
    Fail(String),
    /// The study has stopped already.
    Stopped,
}

impl WastedTry {
    pub(super) fn stopped() -> Self {
        Self {
            tokens: TokenCount::default(),
            next: AfterTry::Stopped,
        }
    }

    fn failed(tokens: TokenCount, reason: String) -> Self {
        let next = AfterTry::Fail(reason);
        Self { tokens, next }
    }
}

/// Asks the model. A withheld or empty reply counts as an empty text. So does one that uses up the largest reasoning
/// budget, unless the call `is_first` under its condition. Then the study stops, because all later calls would cost as
/// much. An error holds the tokens that were spent, and says whether to ask again with a larger budget or to stop.
pub(super) async fn ask_model(
    model: &ChosenModel,
    prompt: &CrowdPrompt,
    reasoning_budget: ReasoningBudget,
    is_first: bool,
    patience: Patience<'_>,
) -> Result<FreshReply, WastedTry> {
    let client = model
        .client
        .clone()
        .map_err(|reason| WastedTry::failed(TokenCount::default(), reason))?;

    let sampling = Sampling {
        temperature: model.thinking.temperature,
        ..Sampling::default()
    };
    let call = Call::new(&*client, None)
        .with_sampling(sampling)
        .with_reasoning_budget(reasoning_budget)
        .with_patience(patience);
    // The prompt is never shortened: that would change the experiment.
    let request = ModelRequest {
        fixed_effort: model.thinking.reasoning_effort,
        ..prompt.request()
    };

    let answer = match call
        .text(|_| request.clone(), |text| Ok(text.to_owned()))
        .await
    {
        Ok(answer) => answer,
        Err(error) if is_first && has_used_up_reasoning_budget(&error) => {
            let reason = format!("{error}, or write a lower reasoning_effort under [thinking]");
            return Err(WastedTry::failed(error.spent, reason));
        }
        Err(error) if matches!(error.kind, ModelFault::Refused | ModelFault::Garbage) => {
            ModelAnswer {
                value: String::new(),
                requests: error.requests,
                spent: error.spent,
                version: None,
                sent: error.sent.map(|sent| *sent),
                next_reasoning_budget: error.next_reasoning_budget.map(|budget| *budget),
            }
        }
        Err(error) => {
            let reason = with_remedy(&error, request.fixed_effort);
            return Err(WastedTry::failed(error.spent, reason));
        }
    };

    if let Some(reasoning_budget) = answer.next_reasoning_budget {
        return Err(WastedTry {
            tokens: answer.spent,
            next: AfterTry::AskAgain(reasoning_budget),
        });
    }

    Ok(reply_with_origin(model, answer))
}

/// Turns a model's answer into a reply that records its cost and the settings that were really sent.
fn reply_with_origin(model: &ChosenModel, answer: ModelAnswer<String>) -> FreshReply {
    let sent = answer.sent;
    let effort = sent.map(|sent| sent.effort.map_or(DEFAULT_EFFORT, ReasoningEffort::as_str));
    let reply = FreshReply::by(&model.name, answer.value);
    FreshReply {
        spending: model.spending(answer.spent),
        origin: ReplyOrigin {
            version: answer.version,
            temperature: sent.and_then(|sent| sent.temperature),
            temperature_ignored: model.ignores_temperature,
            reasoning_effort: effort.map(str::to_owned),
            tokens_out_max: sent.map(|sent| sent.tokens_out_max),
            schema_sent: sent.map(|sent| sent.has_schema),
            ..reply.origin
        },
        text: reply.text,
    }
}

fn has_used_up_reasoning_budget(error: &ModelError) -> bool {
    let limit = error
        .sent
        .as_ref()
        .map(|sent| u64::from(sent.tokens_out_max));
    error.kind == ModelFault::Garbage
        && error.next_reasoning_budget.is_none()
        && limit.is_some_and(|limit| error.spent.output >= limit)
}

fn with_remedy(error: &ModelError, effort: Option<ReasoningEffort>) -> String {
    match (error.kind, effort) {
        (ModelFault::TooLong, _) => format!(
            "{error}; an experiment's prompts are not fitted to the model: lower 'prompt_tokens_max' under [thinking], or use a model with a larger context"
        ),
        (ModelFault::BadRequest, Some(effort)) => error.with_providers_words(format!(
            "the model refuses the request with reasoning_effort = \"{}\": write a level that it takes under [thinking], or leave it out",
            effort.as_str()
        )),
        _ => error.explained(),
    }
}
