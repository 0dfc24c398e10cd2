//! A player's playthrough of a world: what it consists of, its saves, and starting over.

pub(crate) mod backend;
mod json;
pub(crate) mod values;

use self::json::{LoadedShape, PlaythroughShape, SaveRequest, SaveShape};
use crate::auth::Person;
use crate::extract::{JsonBody, Path};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_ports::playthroughs::{NewSave, WorldPlayer};
use parlor_ports::retention::UsedThing;
use parlor_services::rooms::ROOMS_LISTED_MAX;
use parlor_world::World;
use std::sync::Arc;

/// Returns the world and the person as its player, and records that their playthrough was used.
fn player_in(
    app: &AppState,
    person: &Person,
    world: &str,
) -> Result<(Arc<World>, WorldPlayer), Problem> {
    let world = app.world_of_talks(world)?;
    let player = WorldPlayer {
        owner: person.account.0,
        world: world.name.clone(),
    };
    record_use(app, &player);
    Ok((world, player))
}

/// Using a playthrough keeps it and its saves from expiring.
fn record_use(app: &AppState, player: &WorldPlayer) {
    app.auth
        .record_use(player.owner, UsedThing::Notebook(player.world.clone()));
}

/// Refuses a player's own request for a save whose `data` is reserved for the game's backend.
async fn check_not_reserved(
    app: &AppState,
    world: &World,
    player: &WorldPlayer,
    name: &str,
) -> Result<(), Problem> {
    // No save has a NUL in its name, so the store is not asked for one.
    if !world.plot.reserves_save_data || name.contains('\0') {
        return Ok(());
    }
    match app.store.save_content(player, name).await? {
        Some(save) if !save.data.is_null() => Err(data_reserved()),
        _ => Ok(()),
    }
}

fn data_reserved() -> Problem {
    let detail = "in this world, only the game's backend writes and loads a save that has 'data': send its key to \
                  /api/worlds/WORLD/players/PLAYER/saves/NAME";
    Problem::forbidden("data_reserved", detail)
}

/// Your playthrough of a world
///
/// Its date, its values, its talks and its saves. `/me/cases/{world}` has what you have found out.
#[operation(get, path = "/me/playthroughs/{world}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("world" = String, Path, description = "Slug of the world.")),
    responses(
        (status = 200, body = PlaythroughShape, description = "Your playthrough."),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn read_playthrough(
    person: Person,
    State(app): State<AppState>,
    Path(world): Path<String>,
) -> Result<Json<PlaythroughShape>, Problem> {
    let (world, player) = player_in(&app, &person, &world)?;
    let playthrough = app.store.playthrough(&player).await?;
    let saves = app.store.saves(player.owner, Some(&world.name)).await?;
    let mut talks = app.talks.list(player.owner, ROOMS_LISTED_MAX).await?.talks;
    talks.retain(|talk| talk.world == world.name);

    Ok(Json(PlaythroughShape::of(
        &world,
        &playthrough,
        &talks,
        saves,
    )))
}

/// Start over
///
/// Deletes your talks in this world, what its characters remember of you, and what the game has added. Your saves stay.
#[operation(delete, path = "/me/playthroughs/{world}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("world" = String, Path, description = "Slug of the world.")),
    responses(
        (status = 204, description = "You are new to the world."),
        (status = 404, description = "`unknown_world`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn start_over(
    person: Person,
    State(app): State<AppState>,
    Path(world): Path<String>,
) -> Result<StatusCode, Problem> {
    let (_, player) = player_in(&app, &person, &world)?;
    // Loading no save resets the playthrough.
    app.talks.load_save(&player, None, app.clock.now()).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Save your playthrough
///
/// A save with the same name is replaced.
#[operation(put, path = "/me/playthroughs/{world}/saves/{name}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("name" = String, Path, description = "A name of your choice, of up to 80 characters.", example = "before-the-gate"),
    ),
    request_body(content = SaveRequest, description = "May be empty."),
    responses(
        (status = 200, body = SaveShape, description = "It is saved."),
        (status = 403, description = "`data_reserved`"),
        (status = 404, description = "`unknown_world`"),
        (status = 422, description = "`invalid_name`, `invalid_data`, `too_many_saves`, `save_too_large`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn save_playthrough(
    person: Person,
    State(app): State<AppState>,
    Path((world, name)): Path<(String, String)>,
    JsonBody(body): JsonBody<SaveRequest>,
) -> Result<Json<SaveShape>, Problem> {
    let (world, player) = player_in(&app, &person, &world)?;
    if world.plot.reserves_save_data && !body.data.is_null() {
        return Err(data_reserved());
    }
    check_not_reserved(&app, &world, &player, &name).await?;

    let save = NewSave {
        name,
        data: body.data,
        at: app.clock.now(),
    };
    Ok(Json(app.talks.save(&player, save).await?.into()))
}

/// Load a save
///
/// Your playthrough is replaced by the save, which stays as it is. The talks get new ids.
#[operation(post, path = "/me/playthroughs/{world}/saves/{name}/load", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("name" = String, Path, description = "Name of the save.", example = "before-the-gate"),
    ),
    responses(
        (status = 200, body = LoadedShape, description = "It is loaded."),
        (status = 403, description = "`data_reserved`"),
        (status = 404, description = "`unknown_world`, `unknown_save`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn load_save(
    person: Person,
    State(app): State<AppState>,
    Path((world, name)): Path<(String, String)>,
) -> Result<Json<LoadedShape>, Problem> {
    let (world, player) = player_in(&app, &person, &world)?;
    check_not_reserved(&app, &world, &player, &name).await?;
    let loaded = app
        .talks
        .load_save(&player, Some(&name), app.clock.now())
        .await?;
    let values = app.talks.shown_values(&world.name, player.owner).await?;
    Ok(Json(LoadedShape::of(&world, loaded, values)))
}

/// Delete a save
#[operation(delete, path = "/me/playthroughs/{world}/saves/{name}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("name" = String, Path, description = "Name of the save.", example = "before-the-gate"),
    ),
    responses(
        (status = 204, description = "It is deleted."),
        (status = 404, description = "`unknown_world`, `unknown_save`"),
    ))]
pub(crate) async fn delete_save(
    person: Person,
    State(app): State<AppState>,
    Path((world, name)): Path<(String, String)>,
) -> Result<StatusCode, Problem> {
    // A person can delete their saves even if the world no longer runs here.
    let player = match parlor_model::Slug::new(&world) {
        Ok(world) => WorldPlayer {
            owner: person.account.0,
            world,
        },
        Err(_) => {
            let (_, player) = player_in(&app, &person, &world)?;
            player
        }
    };
    app.talks.delete_save(&player, &name).await?;
    Ok(StatusCode::NO_CONTENT)
}
