//! Recall by meaning, which the operator may switch on and off while the server runs.

use crate::described::ToSchema;
use crate::extract::JsonBody;
use crate::openapi::errors::{ConnectErrors, OperatorErrors};
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use serde::{Deserialize, Serialize};

/// Whether characters recall lines by their meaning, and not only by their words.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecallState {
    on: bool,
    /// The embedding model in use, or else the one that would be used. Null if the provider has none.
    #[schema(required = true)]
    model: Option<RecallModel>,
    /// The variable or file with the setting `embeddings`, which then decides; otherwise null.
    #[schema(required = true)]
    set_by: Option<String>,
}

/// An embedding model.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RecallModel {
    name: String,
    /// The host that receives the lines.
    host: String,
    /// True at an `http://` address.
    local: bool,
}

/// Whether characters are to recall by meaning.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"on": false}))]
pub(crate) struct RecallSwitch {
    on: bool,
}

/// Recall by meaning
///
/// Asks the current model's provider for its list of models, which costs nothing.
#[operation(get, path = "/api/model/recall", tag = "operation",
    responses((status = 200, body = RecallState, description = "As it is now."), OperatorErrors))]
pub(crate) async fn meaning_recall(_: Operator, State(app): State<AppState>) -> Json<RecallState> {
    current_recall_state(&app).await
}

/// Switch recall by meaning
///
/// Switching it on tests the embedding model, and then sends it the lines of all talks, including earlier ones. It stays
/// on after a restart, but not when the provider changes.
#[operation(put, path = "/api/model/recall", tag = "operation",
    request_body = RecallSwitch,
    responses(
        (status = 200, body = RecallState, description = "It is in force."),
        (status = 409, description = "`not_saved`"),
        (status = 422, description = "`model_failed`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn switch_meaning_recall(
    _: Operator,
    State(app): State<AppState>,
    JsonBody(switch): JsonBody<RecallSwitch>,
) -> Result<Json<RecallState>, Problem> {
    app.models.switch_meaning_recall(switch.on).await?;
    Ok(current_recall_state(&app).await)
}

async fn current_recall_state(app: &AppState) -> Json<RecallState> {
    let recall = app.models.meaning_recall().await;
    Json(RecallState {
        on: recall.is_on,
        model: recall.model.map(|model| RecallModel {
            name: model.name,
            host: model.host,
            local: model.is_local,
        }),
        set_by: recall.set_by,
    })
}
