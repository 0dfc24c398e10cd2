//! Messages that could not be handled: list, replay, drop.

use crate::access::Viewer;
use crate::api::operations::json::{DeadLetter, DeadLettersTaken};
use crate::api::page_limit;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Query};
use crate::json::List;
use crate::openapi::errors::{OperatorErrors, WorldErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::Slug;
use serde::Deserialize;

/// Maximum number of dead letter ids in one request.
const IDS_MAX: usize = 1_000;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct DeadLettersQuery {
    /// Only this world (its slug).
    world: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Dead letters
///
/// Messages that could not be handled, of the worlds that the caller may enter; the oldest of each
/// world first. They stay where they are.
#[operation(get, path = "/api/dead-letters", tag = "operation",
    params(DeadLettersQuery),
    responses((status = 200, body = List<DeadLetter>, description = "The first of them."), WorldErrors))]
pub(crate) async fn dead_letters(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<DeadLettersQuery>,
) -> Result<Json<List<DeadLetter>>, Problem> {
    let limit = page_limit(query.limit)? as usize;
    let mut items = Vec::new();
    let worlds = match query.world.as_deref() {
        Some(name) => vec![app.enter(&viewer, name)?],
        None => app.enterable_worlds(&viewer),
    };
    for world in worlds {
        let remaining = limit - items.len();
        if remaining == 0 {
            break;
        }
        let letters = app
            .bus
            .dead_letters(&world.name, remaining)
            .await?
            .into_iter()
            .take(remaining);
        items.extend(letters.map(|letter| DeadLetter::of(letter, &world)));
    }
    Ok(Json(List::whole(items)))
}

/// Which dead letters of a world: some by their ids, or all.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(example = json!({"world": "friends", "all": true}))]
pub(crate) struct DeadLetterChoice {
    /// Slug of the world.
    world: String,
    /// Their ids, 1,000 at most.
    ids: Vec<String>,
    /// All of the world's, instead of ids.
    all: bool,
}

impl DeadLetterChoice {
    /// Checks that the viewer may operate the world, and returns it with the ids (empty means all).
    fn into_world_and_ids(
        self,
        viewer: &Viewer,
        app: &AppState,
    ) -> Result<(Slug, Vec<String>), Problem> {
        let world = app.enter(viewer, &self.world)?.name.clone();
        viewer.require_operator()?;
        let has_ids = !self.ids.is_empty();
        let is_either_all_or_ids = self.all != has_ids;
        if is_either_all_or_ids && self.ids.len() <= IDS_MAX {
            return Ok((world, self.ids));
        }
        Err(Problem::refused(
            "no_choice",
            format!("name 1 to {IDS_MAX} 'ids', or say \"all\": true, but not both"),
        )
        .with("limit", IDS_MAX))
    }
}

/// Replay dead letters
///
/// Sends them to the inboxes that they came from and takes them out, at least once. Foreign ones that
/// can't be sent again stay.
#[operation(post, path = "/api/dead-letters/replay", tag = "operation",
    request_body = DeadLetterChoice,
    responses(
        (status = 200, body = DeadLettersTaken, description = "How many were sent again."),
        (status = 422, description = "`no_choice`"),
        WorldErrors, OperatorErrors,
    ))]
pub(crate) async fn replay(
    viewer: Viewer,
    State(app): State<AppState>,
    JsonBody(choice): JsonBody<DeadLetterChoice>,
) -> Result<Json<DeadLettersTaken>, Problem> {
    let (world, ids) = choice.into_world_and_ids(&viewer, &app)?;
    let count = app.bus.replay_dead_letters(&world, &ids).await?;
    Ok(Json(DeadLettersTaken { count }))
}

/// Drop dead letters
///
/// Deletes them permanently.
#[operation(post, path = "/api/dead-letters/drop", tag = "operation",
    request_body = DeadLetterChoice,
    responses(
        (status = 200, body = DeadLettersTaken, description = "How many were thrown away."),
        (status = 422, description = "`no_choice`"),
        WorldErrors, OperatorErrors,
    ))]
pub(crate) async fn drop_some(
    viewer: Viewer,
    State(app): State<AppState>,
    JsonBody(choice): JsonBody<DeadLetterChoice>,
) -> Result<Json<DeadLettersTaken>, Problem> {
    let (world, ids) = choice.into_world_and_ids(&viewer, &app)?;
    let count = app.bus.drop_dead_letters(&world, &ids).await?;
    Ok(Json(DeadLettersTaken { count }))
}
