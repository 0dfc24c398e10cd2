//! Worlds and their cast.

use crate::access::Viewer;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query};
use crate::json::{Character, List, World};
use crate::openapi::errors::{OperatorErrors, WorldErrors};
use crate::problem::Problem;
use crate::responses::parts::{PartKind, PartMaker, PartWriter, push_json_item};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use futures::FutureExt;
use futures::future::ready;
use parlor_macros::operation;
use parlor_model::conversations::pace::Pace;
use parlor_ports::presence::RoleReport;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::Duration;

/// The longest pace that can be set while a world runs.
const PACE_MAX: Duration = Duration::from_secs(60);

/// The open worlds.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct OpenWorlds {
    /// The items.
    items: Vec<World>,
    /// Always null, because there is one page.
    #[schema(required = true)]
    next_cursor: Option<String>,
    /// The home of those characters of people that were not made in one of the open worlds. It has no cast of its own,
    /// and is sent only on request.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    built_in: Option<World>,
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct WorldListQuery {
    /// True adds `builtIn` to the response.
    built_in: Option<bool>,
}

/// The worlds of this server
#[operation(get, path = "/api/worlds", tag = "worlds", params(WorldListQuery),
    responses((status = 200, body = OpenWorlds, description = "All of them.")))]
pub(crate) async fn worlds(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<WorldListQuery>,
) -> Result<Json<OpenWorlds>, Problem> {
    let worlds = app.worlds.all();
    let mut items = Vec::with_capacity(worlds.len());
    for world in worlds.iter() {
        items.push(app.world_state(&viewer, world).await?);
    }

    let mut built_in = None;
    if query.built_in == Some(true)
        && let Some(world) = app.worlds.built_in()
    {
        built_in = Some(app.world_state(&viewer, &world).await?);
    }
    Ok(Json(OpenWorlds {
        items,
        next_cursor: None,
        built_in,
    }))
}

/// A world
#[operation(get, path = "/api/worlds/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses(
        (status = 200, body = World),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn world(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Json<World>, Problem> {
    let world = app.world(&name)?;
    Ok(Json(app.world_state(&viewer, &world).await?))
}

/// Changes to a world; omitted fields keep their values.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(example = json!({"pace": "500ms", "paused": false}))]
pub(crate) struct WorldChange {
    /// The pause between lines: `0`, `30ms`, `2.5s`, at most `1m`.
    pace: Option<String>,
    /// Nothing is said while it is paused.
    paused: Option<bool>,
}

impl WorldChange {
    fn paused(paused: bool) -> Self {
        let paused = Some(paused);
        Self { pace: None, paused }
    }
}

/// Set the pace of a world, pause or resume it
///
/// The pace applies to all later lines, in all processes, also after a restart. For operators.
#[operation(patch, path = "/api/worlds/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    request_body = WorldChange,
    responses(
        (status = 200, body = World),
        (status = 422, description = "`invalid_pace`"),
        WorldErrors, OperatorErrors,
    ))]
pub(crate) async fn change(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    JsonBody(body): JsonBody<WorldChange>,
) -> Result<Json<World>, Problem> {
    let world = app.enter(&viewer, &name)?;
    viewer.require_operator()?;
    let pace = body.pace.as_deref().map(parse_pace).transpose()?;
    let director = &app.director;
    if let Some(pace) = pace {
        director.set_pace(&world.name, pace).await?;
    }
    if let Some(paused) = body.paused {
        director.set_paused(&world.name, paused).await?;
    }
    Ok(Json(app.world_state(&viewer, &world).await?))
}

fn parse_pace(text: &str) -> Result<Pace, Problem> {
    if let Ok(pace) = text.parse::<Pace>()
        && pace.duration() <= PACE_MAX
    {
        return Ok(pace);
    }
    let text: String = text.chars().take(40).collect();
    let detail =
        format!("'{text}' is not a pace: write 0, 30ms, 1s, 2.5s or 1m (at most a minute)");
    Err(Problem::refused("invalid_pace", detail).with("field", "pace"))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct CastQuery {
    /// Leaves out `persona`, and the caller's private and unlisted characters, of which there may be thousands.
    brief: Option<bool>,
}

/// The cast of a world
#[operation(get, path = "/api/worlds/{world}/characters", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends"), CastQuery),
    responses(
        (status = 200, body = List<Character>, description = "The characters that the caller may see, in the order of the world file."),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn characters(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<CastQuery>,
    parts: PartMaker,
) -> Result<Response, Problem> {
    let world = app.world(&name)?;
    let is_brief = query.brief == Some(true);
    // A brief list is the cast as a visitor sees it, without the caller's private and unlisted characters.
    let account = if is_brief { None } else { viewer.account() };
    let cast = Arc::new(CastListing {
        characters: world.listed_for(account).cloned().collect(),
        viewer,
        world,
        live_roles: app.live_role_reports().await?,
        is_brief,
    });

    // A cast can be large, so the list is written a part at a time.
    let body = PartWriter::body(parts, |mut writer| async move {
        writer.open_list(br#"{"items":["#);
        let mut start = 0;
        while start < cast.characters.len() {
            let cast = cast.clone();
            let (part, next_start) = writer
                .parts
                .make(PartKind::List, move || {
                    ready(Ok(cast.write_from(start))).boxed()
                })
                .await?;
            writer.items(part).await?;
            start = next_start;
        }
        writer.close_list(br#"],"nextCursor":null}"#);
        Ok(writer)
    });
    Ok(([(header::CONTENT_TYPE, "application/json")], body).into_response())
}

/// A cast is sent in parts, because people's public characters can be as large as all their cards together.
struct CastListing {
    viewer: Viewer,
    world: Arc<parlor_world::World>,
    characters: Vec<Arc<parlor_world::Character>>,
    live_roles: Vec<RoleReport>,
    is_brief: bool,
}

impl CastListing {
    const PART_BYTES: usize = 64 << 10;

    /// Writes about [`Self::PART_BYTES`] of characters from this index on. Returns the JSON and the next index.
    fn write_from(&self, mut index: usize) -> (Vec<u8>, usize) {
        let Self { viewer, world, .. } = self;
        let mut json = Vec::new();
        while json.len() < Self::PART_BYTES
            && let Some(character) = self.characters.get(index)
        {
            index += 1;
            let present = self
                .live_roles
                .iter()
                .any(|role| role.acts_for(&world.name, &character.slug));
            let shape = if self.is_brief {
                Character::without_persona(viewer, world, character, present)
            } else {
                Character::seen_by(viewer, world, character, present)
            };
            push_json_item(&mut json, &shape);
        }
        (json, index)
    }
}

/// Pause a world
///
/// Nothing is said until it is resumed; what is on its way waits. Pausing a paused world changes nothing. For
/// operators.
#[operation(post, path = "/api/worlds/{world}/pause", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses((status = 200, body = World), WorldErrors, OperatorErrors))]
pub(crate) async fn pause(
    viewer: Viewer,
    app: State<AppState>,
    name: Path<String>,
) -> Result<Json<World>, Problem> {
    change(viewer, app, name, JsonBody(WorldChange::paused(true))).await
}

/// Resume a world
///
/// Resuming a world that is not paused changes nothing. For operators.
#[operation(post, path = "/api/worlds/{world}/resume", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses((status = 200, body = World), WorldErrors, OperatorErrors))]
pub(crate) async fn resume(
    viewer: Viewer,
    app: State<AppState>,
    name: Path<String>,
) -> Result<Json<World>, Problem> {
    change(viewer, app, name, JsonBody(WorldChange::paused(false))).await
}
