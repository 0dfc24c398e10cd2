//! The worlds that come with Parlor or were made on the page, which an operator opens and closes while the server runs.

use crate::described::ToSchema;
use crate::extract::Path;
use crate::json::{List, Stage, TalkKind};
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_services::bundled_worlds::{
    BundledState, BundledWorldError, BundledWorlds, OpenableWorld,
};
use serde::Serialize;
use std::sync::Arc;

/// A world that comes with Parlor, or was made on the page.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({
    "name": "hogwarts", "title": "Hogwarts", "about": "Witches and wizards, on their way between seven places.",
    "stage": "map", "talk": "room", "open": false, "fixed": false, "own": false
}))]
pub(crate) struct BundledWorld {
    /// Its slug.
    name: String,
    /// Its display name.
    title: String,
    /// One sentence about it.
    about: String,
    /// How the page draws it.
    stage: Stage,
    /// How people talk with its characters; null if they can't.
    #[schema(required = true)]
    talk: Option<TalkKind>,
    /// It runs on this server.
    open: bool,
    /// The server was started with a world of this name, which can't be closed.
    fixed: bool,
    /// It was made on this server's page, and can be edited there.
    own: bool,
}

/// The worlds that come with Parlor
///
/// The worlds that were made on the page follow them. For operators. Empty where the worlds can't change: where roles run apart, and in a recorded run.
#[operation(get, path = "/api/bundled-worlds", tag = "worlds",
    responses((status = 200, body = List<BundledWorld>, description = "All of them."), OperatorErrors))]
pub(crate) async fn bundled_worlds(
    _: Operator,
    State(app): State<AppState>,
) -> Json<List<BundledWorld>> {
    let Some(bundled) = &app.bundled_worlds else {
        return Json(List::whole(Vec::new()));
    };
    let items = bundled.list().await.into_iter().map(|openable| {
        let OpenableWorld {
            world,
            state,
            is_own,
        } = openable;
        BundledWorld {
            name: world.name.to_string(),
            title: world.title.clone(),
            about: world.about.clone(),
            stage: Stage::of(&world),
            talk: TalkKind::of(&world),
            open: state != BundledState::Closed,
            fixed: state == BundledState::Fixed,
            own: is_own,
        }
    });
    Json(items.collect())
}

/// Open a world that comes with Parlor, or was made on the page
///
/// It runs from now on, also after a restart with the same worlds named. For operators.
#[operation(put, path = "/api/bundled-worlds/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "hogwarts")),
    responses(
        (status = 204, description = "It is open."),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`worlds_are_fixed`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn open_world(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    require_bundled_worlds(&app)?.open(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Close a world that was opened
///
/// Nothing is deleted: when it is opened again, it goes on from where it was. For operators.
#[operation(delete, path = "/api/bundled-worlds/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "hogwarts")),
    responses(
        (status = 204, description = "It is closed."),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`worlds_are_fixed`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn close_world(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    require_bundled_worlds(&app)?.close(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn require_bundled_worlds(app: &AppState) -> Result<&Arc<dyn BundledWorlds>, Problem> {
    app.bundled_worlds.as_ref().ok_or_else(|| {
        let detail = "where roles run apart or a run is recorded, worlds are named at the start: \
                      parlor up friends hogwarts, or --world for each role";
        Problem::conflict("worlds_are_fixed", detail)
    })
}

impl From<BundledWorldError> for Problem {
    fn from(error: BundledWorldError) -> Self {
        let detail = error.to_string();
        match error {
            BundledWorldError::Unknown => Self::not_found("unknown_world", detail),
            BundledWorldError::Fixed => Self::conflict("worlds_are_fixed", detail),
            BundledWorldError::Refused(_) => Self::conflict("world_refused", detail),
        }
    }
}
