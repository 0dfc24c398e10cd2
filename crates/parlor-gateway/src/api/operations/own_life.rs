//! Whether characters use the language model among themselves.

use crate::extract::{JsonBody, Path};
use crate::openapi::errors::{ConnectErrors, OperatorErrors};
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_model::World;
use parlor_model::world::WhenWatched;
use parlor_ports::model_connector::{OwnLife, OwnLifeMode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What characters say and do among themselves, and what that takes with a model.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnLifeState {
    /// It uses the model.
    uses_model: bool,
    /// Conversations that begin because somebody watches are scripted all the same.
    scripted_when_watched: bool,
    /// False where roles run apart, or the run is recorded.
    can_switch: bool,
    /// About how many calls an hour it takes with a quick model; null where a schedule decides.
    #[schema(required = true)]
    calls_per_hour: Option<u64>,
    /// Its share of the world's calls; null for no limit.
    #[schema(required = true)]
    calls_per_day_max: Option<u64>,
}

impl OwnLifeState {
    pub(crate) fn of(life: OwnLife, world: &World) -> Self {
        let begins_when_watched = !world.travels()
            && !world.has_bots()
            && world.trigger.when_watched == WhenWatched::Scripted;
        Self {
            uses_model: life.mode != OwnLifeMode::Scripted,
            scripted_when_watched: life.mode == OwnLifeMode::AsStarted && begins_when_watched,
            can_switch: life.can_switch,
            calls_per_hour: life.calls_per_hour,
            calls_per_day_max: life.calls_per_day_max,
        }
    }
}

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
#[utoipa::path(put, path = "/api/worlds/{world}/own-life", tag = "operation",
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
