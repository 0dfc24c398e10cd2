//! The size and cost of the language model's answers, which the operator may limit while the server runs.

use super::model::ConnectRequest;
use crate::described::ToSchema;
use crate::extract::JsonBody;
use crate::openapi::errors::{ConnectErrors, OperatorErrors};
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_services::model_connector::ModelLimits;
use serde::{Deserialize, Deserializer, Serialize};
use std::collections::BTreeMap;

/// The server's limits for language models. Null, or leaving one out, selects its default. A world's own context size,
/// reply length and temperature take precedence.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
#[schema(example = json!({"callsPerDayMax": 500}))]
pub(crate) struct LimitValues {
    /// The maximum number of tokens in a prompt, 1,024 to 1,000,000. By default 8,192, unless a card needs more.
    context_tokens_max: Option<u32>,
    /// The maximum number of tokens in a reply, 16 to 65,536. By default 1,024.
    reply_tokens_max: Option<u32>,
    /// 0 to 2. By default the provider's own.
    temperature: Option<f64>,
    /// The maximum number of calls per day, in all worlds together. By default a hosted model has 2,000, unless any
    /// other daily limit is set.
    calls_per_day_max: Option<u64>,
    /// The same for the tokens that are read and written.
    tokens_per_day_max: Option<u64>,
    /// True: the model checks every line of a person for signs of danger, with one short call beside the answer. By
    /// default it checks only the lines that a phrase has matched.
    check_every_line: Option<bool>,
}

/// The limits to change, as in `LimitValues`. One that is left out stays as it is, and null selects its default.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schema(example = json!({"callsPerDayMax": 500}))]
pub(crate) struct LimitChanges {
    /// The maximum number of tokens in a prompt.
    #[serde(default)]
    #[schema(value_type = Option<u32>)]
    context_tokens_max: LimitChange<u32>,
    /// The maximum number of tokens in a reply.
    #[serde(default)]
    #[schema(value_type = Option<u32>)]
    reply_tokens_max: LimitChange<u32>,
    /// 0 to 2.
    #[serde(default)]
    #[schema(value_type = Option<f64>)]
    temperature: LimitChange<f64>,
    /// The maximum number of calls per day.
    #[serde(default)]
    #[schema(value_type = Option<u64>)]
    calls_per_day_max: LimitChange<u64>,
    /// The maximum number of tokens per day.
    #[serde(default)]
    #[schema(value_type = Option<u64>)]
    tokens_per_day_max: LimitChange<u64>,
    /// Whether the model checks every line for signs of danger.
    #[serde(default)]
    #[schema(value_type = Option<bool>)]
    check_every_line: LimitChange<bool>,
}

/// Tells a field that is left out from one that is null.
#[derive(Debug, Default, Clone, Copy)]
enum LimitChange<T> {
    #[default]
    Keep,
    Set(Option<T>),
}

impl<T> LimitChange<T> {
    fn applied_to(self, limit: Option<T>) -> Option<T> {
        match self {
            Self::Keep => limit,
            Self::Set(changed) => changed,
        }
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for LimitChange<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Option::deserialize(deserializer).map(Self::Set)
    }
}

impl LimitChanges {
    fn applied_to(&self, limits: ModelLimits) -> ModelLimits {
        ModelLimits {
            context_tokens_max: self
                .context_tokens_max
                .applied_to(limits.context_tokens_max),
            reply_tokens_max: self.reply_tokens_max.applied_to(limits.reply_tokens_max),
            temperature: self.temperature.applied_to(limits.temperature),
            calls_per_day_max: self.calls_per_day_max.applied_to(limits.calls_per_day_max),
            tokens_per_day_max: self
                .tokens_per_day_max
                .applied_to(limits.tokens_per_day_max),
            check_every_line: self.check_every_line.applied_to(limits.check_every_line),
        }
    }
}

/// The limits in force, and which of them can be changed.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LimitState {
    values: LimitValues,
    /// The calls that the model has in a day, also by default; null for no limit.
    #[schema(required = true)]
    calls_per_day: Option<u64>,
    /// The settings that fix a limit, such as `llm_temperature`, each with the variable or file that sets it.
    fixed: BTreeMap<String, String>,
    /// False if the server's roles run apart, or the run is being recorded.
    can_change: bool,
}

/// The model to estimate.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({}))]
pub(crate) struct EstimateRequest {
    /// Left out for the model that is in use.
    candidate: Option<ConnectRequest>,
}

/// The size and cost of a typical answer, once a talk or its past is long enough to fill the prompt.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AnswerEstimate {
    /// The limit for its prompt.
    tokens_in_max: u32,
    /// Tokens read.
    tokens_in: u32,
    /// Tokens written, without any reasoning.
    tokens_out: u32,
    /// Its cost without caching; null unless the provider or the setting `prices` has a price for the model.
    #[schema(required = true)]
    cost: Option<f64>,
    /// Tokens read by one check of a line for danger.
    check_tokens_in: u32,
    /// The cost of that check, without caching or reasoning; null if `cost` is.
    #[schema(required = true)]
    check_cost: Option<f64>,
    /// `USD` for a price that the provider publishes; otherwise null.
    #[schema(required = true)]
    currency: Option<&'static str>,
    /// True if the model is known to ignore or refuse a temperature.
    ignores_temperature: bool,
}

/// The model's limits
#[operation(get, path = "/api/model/limits", tag = "operation",
    responses((status = 200, body = LimitState, description = "As they are now."), OperatorErrors))]
pub(crate) async fn model_limits(_: Operator, State(app): State<AppState>) -> Json<LimitState> {
    current_limit_state(&app)
}

/// Change the model's limits
///
/// Replaces all that the settings don't fix. They apply from the next call on, after a restart, and to any other model.
#[operation(put, path = "/api/model/limits", tag = "operation",
    request_body = LimitValues,
    responses(
        (status = 200, body = LimitState, description = "They are in force."),
        (status = 409, description = "`not_saved`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn change_model_limits(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(values): JsonBody<LimitValues>,
) -> Result<Json<LimitState>, Problem> {
    let limits = ModelLimits {
        context_tokens_max: values.context_tokens_max,
        reply_tokens_max: values.reply_tokens_max,
        temperature: values.temperature,
        calls_per_day_max: values.calls_per_day_max,
        tokens_per_day_max: values.tokens_per_day_max,
        check_every_line: values.check_every_line,
    };
    app.models.change_limits(&|_| limits).await?;
    Ok(current_limit_state(&app))
}

/// Change some of the model's limits
///
/// Those that are left out stay as they are.
#[operation(patch, path = "/api/model/limits", tag = "operation",
    request_body = LimitChanges,
    responses(
        (status = 200, body = LimitState, description = "They are in force."),
        (status = 409, description = "`not_saved`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn change_some_model_limits(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(changes): JsonBody<LimitChanges>,
) -> Result<Json<LimitState>, Problem> {
    app.models
        .change_limits(&|limits| changes.applied_to(limits))
        .await?;
    Ok(current_limit_state(&app))
}

/// Estimate an answer
///
/// Asks the provider for the model's context size, price and parameters, which costs nothing.
#[operation(post, path = "/api/model/estimate", tag = "operation",
    request_body(content = EstimateRequest, description = "May be empty."),
    responses(
        (status = 200, body = AnswerEstimate, description = "Under the limits in force."),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn estimate_answer(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(request): JsonBody<EstimateRequest>,
) -> Result<Json<AnswerEstimate>, Problem> {
    let candidate = request.candidate.map(ConnectRequest::into_parts);
    let candidate = candidate
        .as_ref()
        .map(|(access, model)| (access, model.as_str()));
    let answer = app.models.typical_answer(candidate).await?;
    Ok(Json(AnswerEstimate {
        tokens_in_max: answer.tokens_in_max,
        tokens_in: answer.tokens_in,
        tokens_out: answer.tokens_out,
        cost: answer.cost,
        check_tokens_in: answer.check_tokens_in,
        check_cost: answer.check_cost,
        currency: answer.is_price_published.then_some("USD"),
        ignores_temperature: answer.ignores_temperature,
    }))
}

fn current_limit_state(app: &AppState) -> Json<LimitState> {
    let status = app.models.status();
    let limits = status.limits;
    let fixed = status.fixed_limits.into_iter();
    Json(LimitState {
        values: LimitValues {
            context_tokens_max: limits.context_tokens_max,
            reply_tokens_max: limits.reply_tokens_max,
            temperature: limits.temperature,
            calls_per_day_max: limits.calls_per_day_max,
            tokens_per_day_max: limits.tokens_per_day_max,
            check_every_line: limits.check_every_line,
        },
        calls_per_day: app.models.daily_limits().calls_max,
        fixed: fixed
            .map(|(name, source)| (format!("llm_{name}"), source))
            .collect(),
        can_change: status.can_change_limits,
    })
}
