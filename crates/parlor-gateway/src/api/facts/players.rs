//! Lets a game change one player's playthrough: its facts, its date, and how characters stand with the player.

use super::json::{FactGift, FactSwitch, PlayerDate, PlayerFact, PlayerFactList, PlayerStanding};
use crate::access::Viewer;
use crate::extract::{JsonBody, Path};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use parlor_macros::operation;
use parlor_model::AccountId;
use parlor_model::talks::plot::{FixedTrust, PlaythroughChange};
use parlor_model::talks::story_date::{DateChange, StoryDate};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_talks::GivenFact;
use parlor_world::World;
use std::sync::Arc;

/// The player whom the game names by its own id for them, or by the id of their account. Fails unless the caller is a
/// game's backend or an administrator.
pub(super) async fn player_named(
    app: &AppState,
    viewer: &Viewer,
    world: &World,
    name: &str,
) -> Result<WorldPlayer, Problem> {
    viewer.require_game_backend()?;

    let mut account = app.auth.existing_backend_account(name).await?;
    if account.is_none()
        && let Ok(id) = name.parse()
    {
        account = app.store.account(AccountId(id)).await?;
    }
    let detail = "there is no such player: name the 'user' whom you have signed in with POST /api/tokens, or the id \
                  of an account";
    let account = account.ok_or_else(|| Problem::not_found("unknown_player", detail))?;
    Ok(WorldPlayer {
        owner: account.id.0,
        world: world.name.clone(),
    })
}

pub(crate) async fn player_in_path(
    app: &AppState,
    viewer: Viewer,
    headers: &HeaderMap,
    (world, player): &(String, String),
) -> Result<(Arc<World>, WorldPlayer), Problem> {
    let (viewer, world) = super::enter_as_game(app, viewer, headers, world).await?;
    let player = player_named(app, &viewer, &world, player).await?;
    Ok((world, player))
}

/// Give a player a fact
///
/// They know it from now on, as if a character had told them, so it can meet a `tell_if`. Giving it again changes
/// nothing. Needs a backend's key or an administrator.
#[operation(post, path = "/api/worlds/{world}/players/{player}/facts", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
    ),
    request_body(content = FactGift),
    responses(
        (status = 201, body = PlayerFact, description = "They know it."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
        (status = 422, description = "`invalid_text`, `unknown_fact`, `too_many_facts`"),
    ))]
pub(crate) async fn give_fact(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(path): Path<(String, String)>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<FactGift>,
) -> Result<(StatusCode, Json<PlayerFact>), Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &path).await?;
    let given = GivenFact {
        id: body.id.as_deref(),
        text: body.text.as_deref(),
        at: app.clock.now(),
    };
    let fact = app.talks.give_fact(&world, &player, given).await?;
    Ok((StatusCode::CREATED, Json(PlayerFact::of(fact, &world))))
}

/// The events and given facts of a playthrough
///
/// Needs a backend's key or an administrator.
#[operation(get, path = "/api/worlds/{world}/players/{player}/facts", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
    ),
    responses(
        (status = 200, body = PlayerFactList, description = "All of them."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
    ))]
pub(crate) async fn player_facts(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(path): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Json<PlayerFactList>, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &path).await?;
    let (case, playthrough) = app.talks.case(&player).await?;
    Ok(Json(PlayerFactList::of(&world, &case, playthrough)))
}

/// Withdraw an event or a given fact from a playthrough
///
/// The player still knows it if a character has told them too. A fact of the world file stays with its characters
/// until you switch it off. Needs a backend's key or an administrator.
#[operation(delete, path = "/api/worlds/{world}/players/{player}/facts/{id}", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("id" = String, Path, description = "Id of the fact, or the one by which it was given."),
    ),
    responses(
        (status = 204, description = "The playthrough doesn't have it."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
    ))]
pub(crate) async fn withdraw_player_fact(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, player, id)): Path<(String, String, String)>,
    headers: HeaderMap,
) -> Result<StatusCode, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &(world, player)).await?;
    let withdrawal = PlaythroughChange::Withdraw(world.plot.fact_id(&world.name, &id));
    app.talks.change_playthrough(&player, withdrawal).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Set the date of a playthrough
///
/// Characters are told this date, and what happens from now on is remembered under it. Needs a backend's key or an
/// administrator.
#[operation(put, path = "/api/worlds/{world}/players/{player}/date", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
    ),
    request_body(content = PlayerDate),
    responses(
        (status = 204, description = "It is set."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
        (status = 422, description = "`invalid_date`"),
    ))]
pub(crate) async fn set_player_date(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(path): Path<(String, String)>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<PlayerDate>,
) -> Result<StatusCode, Problem> {
    let (_, player) = player_in_path(&app, viewer, &headers, &path).await?;
    let date = StoryDate::parse(&body.date).map_err(|error| {
        Problem::refused("invalid_date", error.to_string()).with("field", "date")
    })?;

    let at = app.clock.now();
    let change = PlaythroughChange::SetDate(DateChange { at, date });
    app.talks.change_playthrough(&player, change).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Switch a fact of the world file off or on for a player
///
/// While it is off, no character knows it in a talk with this player. A player who has heard it keeps their note. Needs
/// a backend's key or an administrator.
#[operation(put, path = "/api/worlds/{world}/players/{player}/facts/{id}", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("id" = String, Path, description = "The `id` of the fact in the world file."),
    ),
    request_body(content = FactSwitch),
    responses(
        (status = 204, description = "It is switched."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`, `unknown_fact`"),
    ))]
pub(crate) async fn switch_player_fact(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, player, id)): Path<(String, String, String)>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<FactSwitch>,
) -> Result<StatusCode, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &(world, player)).await?;
    let fact = world.plot.fact_id(&world.name, &id);
    if world.plot.facts.get(fact).is_none() {
        let detail = "the world file has no fact with this id: a posted fact is withdrawn with DELETE instead";
        return Err(Problem::not_found("unknown_fact", detail));
    }

    app.talks
        .change_playthrough(
            &player,
            PlaythroughChange::Switch {
                fact,
                is_on: body.on,
            },
        )
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Set how a character stands with a player
///
/// It holds in all their talks, and neither compliments nor insults change it. Needs a backend's key or an administrator.
#[operation(put, path = "/api/worlds/{world}/players/{player}/standings/{character}", tag = "worlds", security(("bearer" = [])),
    params(
        ("world" = String, Path, description = "Slug of the world."),
        ("player" = String, Path, description = "Your backend's id of the player, or the id of their account."),
        ("character" = String, Path, description = "Slug or name of the character.", example = "rachel"),
    ),
    request_body(content = PlayerStanding),
    responses(
        (status = 204, description = "It is set."),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`"),
        (status = 404, description = "`unknown_world`, `unknown_player`, `unknown_character`"),
        (status = 422, description = "`invalid_trust`"),
    ))]
pub(crate) async fn set_player_standing(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, player, character)): Path<(String, String, String)>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<PlayerStanding>,
) -> Result<StatusCode, Problem> {
    let (world, player) = player_in_path(&app, viewer, &headers, &(world, player)).await?;
    let Some(character) = world
        .find_character(&character)
        .filter(|character| character.is_public())
    else {
        return Err(Problem::not_found(
            "unknown_character",
            "the world has no such character: use a slug or name from its cast",
        ));
    };
    let trust = body.trust.and_then(FixedTrust::new);
    // A trust that was given but is out of range must not be mistaken for null.
    if trust.is_none() && body.trust.is_some() {
        return Err(
            Problem::refused("invalid_trust", "'trust' must be between -1 and 1, or null")
                .with("field", "trust"),
        );
    }

    app.talks
        .change_playthrough(
            &player,
            PlaythroughChange::SetStanding(character.slug.clone(), trust),
        )
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
