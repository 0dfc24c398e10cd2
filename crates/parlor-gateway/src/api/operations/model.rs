//! The server's language model, which the operator may change while it runs. No response contains a key.

use crate::described::ToSchema;
use crate::extract::JsonBody;
use crate::openapi::errors::{ConnectErrors, OperatorErrors};
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_services::model_connector::{ConnectError, ConnectObstacle, ProviderAccess};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Which language model speaks, and whether another can be connected.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ModelState {
    /// The model for worlds that name none; null if there is none.
    #[schema(required = true)]
    current: Option<CurrentModel>,
    /// The model that a key of Gemini's gets unless another is named.
    usual_gemini_model: String,
    /// It was connected with `PUT /api/model`, and does not come from the settings.
    connected: bool,
    /// A key was given with it, and is kept for its address.
    keeps_key: bool,
    /// The ID of Anthropic's workspace, if one was given with it.
    #[serde(skip_serializing_if = "Option::is_none")]
    workspace: Option<String>,
    /// Why no model can be connected here; null if one can.
    #[schema(required = true)]
    obstacle: Option<ModelObstacle>,
    /// By provider, the variable that holds its key, where one is set. That key is used at the provider's own address.
    key_variables: BTreeMap<String, String>,
    /// The worlds whose characters stay scripted with any model, because none has a dialect of kind `llm`.
    scripted_worlds: Vec<String>,
    /// Present if strangers can use the model although sign-up is restricted. It names the remedy.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
}

/// A model in use.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CurrentModel {
    /// `gemini`, `openai`, `anthropic` or `ollama`.
    #[schema(value_type = crate::word_sets::ProviderName)]
    provider: String,
    /// Its name at the provider.
    model: String,
    /// Null at the provider's own address.
    #[schema(required = true)]
    address: Option<String>,
    /// The host that gets its prompts, only if Ollama forwards them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    forwarded_to: Option<String>,
}

/// Why no model can be connected.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ModelObstacle {
    /// `model_is_set`, `roles_apart` or `recording`.
    #[schema(value_type = crate::word_sets::ObstacleName)]
    code: String,
    /// The reason and the remedy, for people.
    detail: String,
}

/// A provider, and how to get in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"provider": "openai"}))]
pub(crate) struct ProviderRequest {
    /// `gemini`, `openai` (also for every compatible server), `anthropic` or `ollama`.
    #[schema(value_type = crate::word_sets::ProviderName)]
    provider: String,
    /// Such as `http://gpu:8000/v1`; left out for the provider's own address.
    address: Option<String>,
    /// If it is left out, the key that the server has for this very address is used.
    key: Option<String>,
    /// The ID of the workspace, for a key of Anthropic's that is not tied to one. An empty text means none. If it and
    /// `key` are left out, the one that is kept for this address is used.
    workspace: Option<String>,
}

/// A model, its provider, and how to get in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"provider": "openai", "model": "gpt-6-luna"}))]
pub(crate) struct ConnectRequest {
    /// `gemini`, `openai` (also for every compatible server), `anthropic` or `ollama`.
    #[schema(value_type = crate::word_sets::ProviderName)]
    provider: String,
    /// Its name at the provider.
    model: String,
    /// Such as `http://gpu:8000/v1`; left out for the provider's own address.
    address: Option<String>,
    /// If it is left out, the key that the server has for this very address is used.
    key: Option<String>,
    /// The ID of the workspace, for a key of Anthropic's that is not tied to one. An empty text means none. If it and
    /// `key` are left out, the one that is kept for this address is used.
    workspace: Option<String>,
    /// Only for connecting. True: also switch on what suits the model, unless the operator has decided otherwise. For a
    /// hosted model that is not listed as free, that is the check of every line, and recall by meaning if there are no talks
    /// yet. For a local one, it is recall by meaning if both models stay loaded.
    #[serde(default)]
    preselect: bool,
}

/// The programs on the server's machine that serve models.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct FoundProviders {
    items: Vec<FoundProvider>,
}

/// A program that serves models.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct FoundProvider {
    /// `Ollama`, `LM Studio` or `llama.cpp`.
    title: String,
    /// The provider to connect it as.
    #[schema(value_type = crate::word_sets::ProviderName)]
    provider: String,
    address: String,
    /// The names of its models.
    models: Vec<String>,
}

/// The names of a provider's models, in its order.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ProviderModels {
    items: Vec<String>,
}

/// How a model answered "Hello!".
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct TestResult {
    /// Null if it answered with nothing that a character could say.
    #[schema(required = true)]
    reply: Option<String>,
    elapsed_ms: u64,
}

/// The language model
///
/// Asks no provider.
#[operation(get, path = "/api/model", tag = "operation",
    responses((status = 200, body = ModelState, description = "As it is now."), OperatorErrors))]
pub(crate) async fn model_state(_: Operator, State(app): State<AppState>) -> Json<ModelState> {
    current_model_state(&app).await
}

/// Connect a model
///
/// Tests it first. If it answers, characters answer people with it from their next line on, and after a restart. The
/// worlds' own life is scripted until it is switched on.
#[operation(put, path = "/api/model", tag = "operation",
    request_body = ConnectRequest,
    responses(
        (status = 200, body = ModelState, description = "It is connected."),
        (status = 409, description = "`not_saved`"),
        (status = 422, description = "`model_failed`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn connect_model(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(request): JsonBody<ConnectRequest>,
) -> Result<Json<ModelState>, Problem> {
    let preselects = request.preselect;
    let (access, model) = request.into_parts();
    app.models.connect(&access, &model).await?;
    if preselects && let Err(error) = app.models.preselect().await {
        tracing::warn!(%error, "the model is connected, but not all that suits it could be switched on");
    }
    Ok(current_model_state(&app).await)
}

/// Disconnect the model
///
/// Forgets the model that was connected, and its key.
#[operation(delete, path = "/api/model", tag = "operation",
    responses(
        (status = 200, body = ModelState, description = "None is connected."),
        (status = 409, description = "`not_saved`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn disconnect_model(
    _: Operator,
    State(app): State<AppState>,
) -> Result<Json<ModelState>, Problem> {
    app.models.disconnect().await?;
    Ok(current_model_state(&app).await)
}

/// Find local models
///
/// Looks for Ollama, LM Studio and llama.cpp at the addresses in the setting `llm_local`.
#[operation(post, path = "/api/model/discover", tag = "operation",
    responses(
        (status = 200, body = FoundProviders, description = "Those that answered."),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn discover_models(
    _: Operator,
    State(app): State<AppState>,
) -> Result<Json<FoundProviders>, Problem> {
    let items = app
        .models
        .discover()
        .await?
        .into_iter()
        .map(|local| FoundProvider {
            title: local.title,
            provider: local.provider,
            address: local.address,
            models: local.models,
        })
        .collect();
    Ok(Json(FoundProviders { items }))
}

/// List a provider's models
///
/// Leaves out those that can't chat, and those that the provider withdraws within 30 days.
#[operation(post, path = "/api/model/list", tag = "operation",
    request_body = ProviderRequest,
    responses(
        (status = 200, body = ProviderModels, description = "The provider's own list."),
        (status = 422, description = "`model_failed`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn list_provider_models(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(request): JsonBody<ProviderRequest>,
) -> Result<Json<ProviderModels>, Problem> {
    let access = ProviderAccess {
        provider: request.provider,
        address: request.address,
        key: request.key,
        workspace: request.workspace,
    };
    let items = app.models.list(&access).await?;
    Ok(Json(ProviderModels { items }))
}

/// Test a model
///
/// Asks it for one word, which costs a few tokens. Changes nothing.
#[operation(post, path = "/api/model/test", tag = "operation",
    request_body = ConnectRequest,
    responses(
        (status = 200, body = TestResult, description = "It answered."),
        (status = 422, description = "`model_failed`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn test_model(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(request): JsonBody<ConnectRequest>,
) -> Result<Json<TestResult>, Problem> {
    let (access, model) = request.into_parts();
    let trial = app.models.test(&access, &model).await?;
    Ok(Json(TestResult {
        reply: trial.reply,
        elapsed_ms: u64::try_from(trial.elapsed.as_millis()).unwrap_or(u64::MAX),
    }))
}

impl ConnectRequest {
    /// Splits the request into the access to the provider and the model's name.
    pub(super) fn into_parts(self) -> (ProviderAccess, String) {
        let access = ProviderAccess {
            provider: self.provider,
            address: self.address,
            key: self.key,
            workspace: self.workspace,
        };
        (access, self.model)
    }
}

async fn current_model_state(app: &AppState) -> Json<ModelState> {
    let forwarded_to = app.models.forwarded_to().await;
    let status = app.models.status();
    let scripted = status.scripted_worlds.iter().map(ToString::to_string);
    Json(ModelState {
        scripted_worlds: scripted.collect(),
        current: status.model.map(|model| CurrentModel {
            provider: model.provider,
            model: model.name,
            address: model.address,
            forwarded_to,
        }),
        usual_gemini_model: status.usual_gemini_model,
        connected: status.is_connected,
        keeps_key: status.keeps_key,
        workspace: status.workspace,
        obstacle: status.obstacle.map(|obstacle| ModelObstacle {
            code: code_of(&obstacle).to_owned(),
            detail: obstacle.to_string(),
        }),
        key_variables: status.key_variables,
        warning: status.warning,
    })
}

fn code_of(obstacle: &ConnectObstacle) -> &'static str {
    match obstacle {
        ConnectObstacle::Setting(_) => "model_is_set",
        ConnectObstacle::RolesApart => "roles_apart",
        ConnectObstacle::Recording => "recording",
    }
}

impl From<ConnectError> for Problem {
    fn from(error: ConnectError) -> Self {
        let detail = error.to_string();
        match error {
            ConnectError::Obstacle(obstacle) => Self::conflict(code_of(&obstacle), detail),
            ConnectError::Invalid(_) => Self::refused("invalid_model", detail),
            ConnectError::Provider { fault, .. } => {
                Self::refused("model_failed", detail).with("fault", fault)
            }
            ConnectError::NotSaved(_) => Self::conflict("not_saved", detail),
        }
    }
}
