//! Lets a game's backend list, save, load and delete for a player with its own key.

use super::json::{LoadedShape, SaveList, SaveRequest, SaveShape};
use super::record_use;
use crate::access::Viewer;
use crate::api::facts::players::player_in_path;
use crate::extract::{JsonBody, Path};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use parlor_macros::operation;
use parlor_ports::playthroughs::NewSave;

/// A player's saves
///
/// Needs a backend's key or an administrator.
#[operation(get, path = "/api/worlds/{world}/players/{player}/saves", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
    ),
    responses(
        (status = 200, body = SaveList, description = "All that they have in this world."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
    ))]
pub(crate) async fn saves_of_player(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(path): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Json<SaveList>, Problem> {
    let (_, player) = player_in_path(&app, viewer, &headers, &path).await?;
    let saves = app.store.saves(player.owner, Some(&player.world)).await?;
    let items = saves.into_iter().map(SaveShape::from).collect();
    Ok(Json(SaveList { items }))
}

/// Delete a player's save
///
/// Needs a backend's key or an administrator.
#[operation(delete, path = "/api/worlds/{world}/players/{player}/saves/{name}", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("name" = String, Path, description = "Name of the save.", example = "before-the-gate"),
    ),
    responses(
        (status = 204, description = "It is deleted."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`, `unknown_save`"),
    ))]
pub(crate) async fn delete_save_of_player(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, player, name)): Path<(String, String, String)>,
    headers: HeaderMap,
) -> Result<StatusCode, Problem> {
    let (_, player) = player_in_path(&app, viewer, &headers, &(world, player)).await?;
    app.talks.delete_save(&player, &name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Save a player's playthrough
///
/// In a world with `reserve_save_data`, this is the only way to write `data`. Needs a backend's key or an administrator.
#[operation(put, path = "/api/worlds/{world}/players/{player}/saves/{name}", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("name" = String, Path, description = "A name of your choice, of up to 80 characters.", example = "before-the-gate"),
    ),
    request_body(content = SaveRequest, description = "May be empty."),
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
