//! Travel: who is where and how they got there; starting runs, moving characters by hand, and resetting.

pub(crate) mod json;

use super::{invalid_query, page_limit, parse_cursor};
use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::api::travel::json::{Journey, PlaceState, RunBegun, States};
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query};
use crate::json::{List, Move};
use crate::openapi::errors::{OperatorErrors, WorldErrors};
use crate::problem::{Problem, unknown_character};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::{MoveState, Slug};
use parlor_ports::archive::HistoryKind;
use parlor_ports::travel::{RunFilter, Whereabouts};
use parlor_services::director::ManualMove;
use parlor_world::World;
use serde::Deserialize;
use std::collections::HashMap;
use std::sync::Arc;

/// Maximum number of characters named per place in a response.
const NAMED_MAX: u32 = 1_000;
/// The maximum number of characters that can be moved by hand in one request.
const BY_HAND_MAX: usize = 20;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct TravelWorldQuery {
    /// Slug of the world. Defaults to the first world with places.
    world: Option<String>,
}

/// Who is where
///
/// Every character of the cast is in exactly one place. A character who is on the way counts as being at the
/// destination, and is also named in `travelling`. At most 1,000 are named per place; `count` includes all.
#[operation(get, path = "/states", tag = "journeys",
    params(TravelWorldQuery),
    responses((status = 200, body = States), WorldErrors))]
pub(crate) async fn states(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<TravelWorldQuery>,
) -> Result<Json<States>, Problem> {
    let world = travel_world(&viewer, &app, query.world.as_deref())?;
    states_of(&app, &world).await.map(Json)
}

/// The places of a world
///
/// In the order of the world file, with who is there.
#[operation(get, path = "/api/worlds/{world}/places", tag = "journeys",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses((status = 200, body = List<PlaceState>, description = "All of them."), WorldErrors))]
pub(crate) async fn places(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Json<List<PlaceState>>, Problem> {
    let world = app.enter(&viewer, &name)?;
    Ok(Json(List::whole(states_of(&app, &world).await?.places)))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct JourneyQuery {
    /// Slug of the world. Defaults to the first world with places.
    world: Option<String>,
    /// `latest` (the world's run, which is the default) or `all` (those before it as well; `run` tells them apart).
    #[param(inline, value_type = Option<crate::word_sets::RunsName>)]
    runs: Option<String>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

fn parse_run_filter(text: Option<&str>) -> Result<RunFilter, Problem> {
    match text {
        None | Some("latest") => Ok(RunFilter::Latest),
        Some("all") => Ok(RunFilter::All),
        Some(_) => Err(invalid_query("runs", "'runs' must be latest or all")),
    }
}

/// The journey of a character
///
/// Every move in this run, oldest first, without gap: each begins where the one before ended. The scene
/// is what happened where they set out. `runs=all` gives earlier runs, too; each begins at home.
#[operation(get, path = "/api/characters/{character}/journey", tag = "journeys",
    params(
        ("character" = String, Path, description = "Slug or name of the character.", example = "ross"),
        JourneyQuery,
    ),
    responses(
        (status = 200, body = Journey, description = "One page of the journey."),
        (status = 404, description = "`unknown_character`"),
        WorldErrors,
    ))]
pub(crate) async fn journey(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<JourneyQuery>,
) -> Result<Json<Journey>, Problem> {
    let world = travel_world(&viewer, &app, query.world.as_deref())?;
    let character = viewer
        .find_named(&world, &name)
        .cloned()
        .ok_or_else(|| unknown_character(&world, &name))?;
    let cursor = query.cursor.as_deref().map(parse_cursor).transpose()?;

    let store = &app.store;
    let whereabouts = store.where_is(&world.name, &character.slug).await?;
    let runs = parse_run_filter(query.runs.as_deref())?;
    let limit = page_limit(query.limit)?;
    let page = store
        .journey(&world.name, &character.slug, runs, cursor, limit)
        .await?;

    let home = world.home_of(&character).map(|home| home.name.clone());
    let place = whereabouts
        .as_ref()
        .map(|whereabouts| place_name(&world, &whereabouts.place));
    Ok(Json(Journey {
        character: character.name.to_string(),
        home,
        place,
        travelling: whereabouts.is_some_and(|whereabouts| whereabouts.state == MoveState::Sent),
        removed: crate::removed::gaps(&**store, &world.name, HistoryKind::Moves).await?,
        items: page.items.into_iter().map(Move::from).collect(),
        next_cursor: page.next.map(|cursor| cursor.to_string()),
    }))
}

/// The characters to send, and their destination.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(example = json!({"characters": ["ross"], "to": "library"}))]
pub(crate) struct MoveRequest {
    /// Slugs or names, at most 20, all at one place.
    characters: Vec<String>,
    /// Slug or name of the place.
    to: String,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct MovesQuery {
    /// `latest` (the world's run, which is the default) or `all` (those before it as well; `run` tells them apart).
    #[param(inline, value_type = Option<crate::word_sets::RunsName>)]
    runs: Option<String>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Recent moves
///
/// Moves of this run that have a scene, newest first. `runs=all` goes on into earlier runs.
#[operation(get, path = "/api/worlds/{world}/moves", tag = "journeys",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends"), MovesQuery),
    responses((status = 200, body = List<Move>, description = "One page of the moves."), WorldErrors))]
pub(crate) async fn latest_moves(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<MovesQuery>,
) -> Result<Json<List<Move>>, Problem> {
    let world = app.enter(&viewer, &name)?;
    let runs = parse_run_filter(query.runs.as_deref())?;
    let cursor = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let page = app
        .store
        .scene_moves(&world.name, runs, cursor, page_limit(query.limit)?)
        .await?;
    Ok(Json(List::of(page)))
}

/// Send somebody by hand
///
/// They arrive, and stay: no group goes on with them. Such moves are counted apart (`parlor_moves_total{by="hand"}`),
/// so that the share of automatic moves can be measured.
#[operation(post, path = "/api/worlds/{world}/moves", tag = "journeys",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    request_body = MoveRequest,
    responses(
        (status = 202, body = Move, description = "They are on their way."),
        (status = 409, description = "`not_together` (they are not at one place, or just on their way)"),
        (status = 422, description = "`unknown_character`, `unknown_place`, `refused`"),
        WorldErrors,
    ))]
pub(crate) async fn send(
    viewer: Viewer,
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    Path(name): Path<String>,
    JsonBody(body): JsonBody<MoveRequest>,
) -> Result<(StatusCode, Json<Move>), Problem> {
    let world = app.enter(&viewer, &name)?;
    if body.characters.len() > BY_HAND_MAX {
        let detail = format!("at most {BY_HAND_MAX} travel in one message");
        return Err(Problem::refused("refused", detail).with("field", "characters"));
    }
    app.admit_conversation(&world, &allowance).await?;

    let request = ManualMove {
        who: body.characters,
        to: body.to,
        key: (app.ids)(),
    };
    let started_move = app
        .options
        .director
        .send_by_hand(&world.name, request)
        .await?;
    Ok((StatusCode::ACCEPTED, Json(started_move.into())))
}

/// Begin a run
///
/// Everybody is at home again, and groups set out. Calling it again starts over: moves of the previous run that are
/// still in transit never arrive. The aliases of the world's `[trigger]` do the same with `GET`.
#[operation(post, path = "/api/worlds/{world}/runs", tag = "journeys",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses(
        (status = 202, body = RunBegun, description = "It has begun."),
        (status = 422, description = "`refused` (nobody travels in this world)"),
        WorldErrors,
    ))]
pub(crate) async fn begin(
    viewer: Viewer,
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<(StatusCode, Json<RunBegun>), Problem> {
    let world = app.enter(&viewer, &name)?;
    app.admit_conversation(&world, &allowance).await?;
    let key = (app.ids)();
    let run = app.director.begin_run(&world.name, key).await?;
    Ok((StatusCode::ACCEPTED, Json(RunBegun::of(&world, run))))
}

/// Send everybody home
///
/// A new run in which nobody sets out. What was on its way no longer arrives. For operators.
#[operation(delete, path = "/reset", tag = "journeys",
    params(TravelWorldQuery),
    responses(
        (status = 200, body = States, description = "Everybody is at home."),
        (status = 422, description = "`refused` (nobody travels in this world)"),
        WorldErrors, OperatorErrors,
    ))]
pub(crate) async fn reset(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<TravelWorldQuery>,
) -> Result<Json<States>, Problem> {
    let world = travel_world(&viewer, &app, query.world.as_deref())?;
    viewer.require_operator()?;
    let key = (app.ids)();
    app.director.send_home(&world.name, key).await?;
    states_of(&app, &world).await.map(Json)
}

/// The named world; otherwise, among those the caller may enter, the first with places or else the first.
fn travel_world(
    viewer: &Viewer,
    app: &AppState,
    name: Option<&str>,
) -> Result<Arc<World>, Problem> {
    if let Some(name) = name {
        return app.enter(viewer, name);
    }
    let worlds = app.enterable_worlds(viewer);
    worlds
        .iter()
        .find(|world| !world.places.is_empty())
        .or_else(|| worlds.first())
        .cloned()
        .ok_or_else(|| Problem::not_found("unknown_world", "no world of this server is open"))
}

/// Every place of a world, with who is there.
async fn states_of(app: &AppState, world: &World) -> Result<States, Problem> {
    let store = &app.store;
    let crowds = store.crowds(&world.name, NAMED_MAX).await?;
    let crowd_by_place: HashMap<_, _> = crowds.iter().map(|crowd| (&crowd.place, crowd)).collect();
    let inboxes: Vec<_> = world
        .places
        .iter()
        .map(|place| world.inbox_of_place(place))
        .collect();
    // If the bus is unavailable, queue depths are unknown but locations can still be reported.
    let statuses = app.bus.inboxes(&inboxes).await.unwrap_or_default();
    let live_roles = app.live_role_reports().await?;

    let mut places = Vec::with_capacity(world.places.len());
    for (index, place) in world.places.iter().enumerate() {
        let crowd = crowd_by_place.get(&place.slug);
        // `here` also has those who are still on their way to the place.
        let here = crowd.map_or(&[][..], |crowd| &crowd.people);
        let coming = here
            .iter()
            .filter(|whereabouts| whereabouts.state == MoveState::Sent);
        places.push(PlaceState {
            place: place.name.clone(),
            slug: place.slug.to_string(),
            about: place.about.clone(),
            capacity: place.capacity,
            via: place.via.as_ref().map(Slug::to_string),
            queue: inboxes.get(index).cloned().unwrap_or_default(),
            up: live_roles
                .iter()
                .any(|role| role.serves(&world.name, &place.slug)),
            waiting: statuses.get(index).map(|status| status.ready),
            count: crowd.map_or(0, |crowd| crowd.here + crowd.coming),
            characters: here
                .iter()
                .map(|whereabouts| character_name(world, whereabouts))
                .collect(),
            travelling: coming
                .map(|whereabouts| character_name(world, whereabouts))
                .collect(),
        });
    }

    let world = world.name.to_string();
    Ok(States { world, places })
}

fn character_name(world: &World, whereabouts: &Whereabouts) -> String {
    world.character(&whereabouts.character).map_or_else(
        || whereabouts.character.to_string(),
        |character| character.name.to_string(),
    )
}

fn place_name(world: &World, place: &Slug) -> String {
    world
        .place(place)
        .map_or_else(|| place.to_string(), |place| place.name.clone())
}
