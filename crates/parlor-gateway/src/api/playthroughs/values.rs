//! Lets a game's backend read and set a player's values.

use crate::access::Viewer;
use crate::api::facts::players::player_in_path;
use crate::described::ToSchema;
use crate::extract::{JsonBody, Path};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::values::ValuesShape;
use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use parlor_macros::operation;
use parlor_ports::value_writes::ValueSetting;
use serde::{Deserialize, Serialize};

/// All of a player's values, the hidden ones too.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PlayerValueList {
    values: ValuesShape,
}

/// The values to set. Nothing is set unless the player has those in `expected`.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"values": {"coins": 9}, "expected": {"coins": 6}}))]
pub(crate) struct PlayerValueChange {
    values: ValuesShape,
    #[serde(default)]
    expected: ValuesShape,
}

/// A player's values
///
/// Needs a backend's key or an administrator.
#[operation(get, path = "/api/worlds/{world}/players/{player}/values", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
    ),
    responses(
        (status = 200, body = PlayerValueList, description = "All that the world declares."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
    ))]
pub(crate) async fn player_values(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(path): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Json<PlayerValueList>, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &path).await?;
    let values = app.talks.values(&world.name, player.owner).await?.into();
    Ok(Json(PlayerValueList { values }))
}

/// Set a player's values
///
/// The others stay as they are. An answer may change a value at any time, so to add to one, send what you have read as
/// `expected`. Needs a backend's key or an administrator.
#[operation(patch, path = "/api/worlds/{world}/players/{player}/values", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
    ),
    request_body(content = PlayerValueChange),
    responses(
        (status = 200, body = PlayerValueList, description = "All values afterwards."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
        (status = 409, description = "`values_changed`, with the player's `values`"),
        (status = 422, description = "`invalid_value`"),
    ))]
pub(crate) async fn set_player_values(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(path): Path<(String, String)>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<PlayerValueChange>,
) -> Result<Json<PlayerValueList>, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &path).await?;
    let setting = ValueSetting {
        values: body.values.into(),
        expected: body.expected.into(),
    };
    let values = app
        .talks
        .set_values(&world, &player, &setting)
        .await?
        .into();
    Ok(Json(PlayerValueList { values }))
}
