//! Whether characters use the language model among themselves.

use crate::described::ToSchema;
use crate::extract::{JsonBody, Path};
use crate::openapi::errors::{ConnectErrors, OperatorErrors};
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use serde::Deserialize;

/// The position of the switch.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schema(example = json!({"usesModel": false}))]
pub(crate) struct OwnLifeRequest {
    /// Characters use the model among themselves too.
    uses_model: bool,
}

/// Switch a world's own life
///
/// Lets characters use the model among themselves, or keeps that scripted. It holds until the model is changed or the
/// world is closed.
#[operation(put, path = "/api/worlds/{world}/own-life", tag = "operation",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    request_body = OwnLifeRequest,
    responses(
        (status = 204, description = "It is switched."),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`not_saved`"),
        ConnectErrors, OperatorErrors,
    ))]
pub(crate) async fn switch_own_life(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    JsonBody(request): JsonBody<OwnLifeRequest>,
) -> Result<StatusCode, Problem> {
    let world = app.world(&name)?;
    app.models
        .switch_own_life(&world, request.uses_model)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
