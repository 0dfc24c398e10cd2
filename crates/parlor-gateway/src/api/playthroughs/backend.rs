//! Lets a game's backend save and load for a player with its own key.

use super::json::{LoadedShape, SaveRequest, SaveShape};
use super::record_use;
use crate::access::Viewer;
use crate::api::facts::players::player_in_path;
use crate::extract::{JsonBody, Path};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use parlor_macros::operation;
use parlor_ports::playthroughs::NewSave;

/// Save a player's playthrough
///
/// In a world with `reserve_save_data`, this is the only way to write `data`. Needs a backend's key or an administrator.
#[operation(put, path = "/api/worlds/{world}/players/{player}/saves/{name}", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("name" = String, Path, description = "A name of your choice, of up to 80 characters.", example = "before-the-gate"),
    ),
    request_body(content = SaveRequest),
    responses(
        (status = 200, body = SaveShape, description = "It is saved."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
        (status = 422, description = "`invalid_name`, `invalid_data`, `too_many_saves`, `save_too_large`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn save_for_player(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, player, name)): Path<(String, String, String)>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<SaveRequest>,
) -> Result<Json<SaveShape>, Problem> {
    let (_, player) = player_in_path(&app, viewer, &headers, &(world, player)).await?;
    record_use(&app, &player);

    let save = NewSave {
        name,
        data: body.data,
        at: app.clock.now(),
    };
    Ok(Json(app.talks.save(&player, save).await?.into()))
}

/// Load a player's save
///
/// Their playthrough is replaced by the save, and the talks get new ids. Needs a backend's key or an administrator.
#[operation(post, path = "/api/worlds/{world}/players/{player}/saves/{name}/load", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("name" = String, Path, description = "Name of the save.", example = "before-the-gate"),
    ),
    responses(
        (status = 200, body = LoadedShape, description = "It is loaded."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`, `unknown_save`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn load_for_player(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, player, name)): Path<(String, String, String)>,
    headers: HeaderMap,
) -> Result<Json<LoadedShape>, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &(world, player)).await?;
    record_use(&app, &player);

    let loaded = app
        .talks
        .load_save(&player, Some(&name), app.clock.now())
        .await?;
    let values = app.talks.values(&world.name, player.owner).await?;
    Ok(Json(LoadedShape::of(&world, loaded, values)))
}
