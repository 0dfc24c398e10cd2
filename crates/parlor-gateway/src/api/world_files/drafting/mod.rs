//! A language model drafts a world from a sentence or a story. A draft runs in the background, and the page polls it.

mod json;

use super::editor_of;
use crate::extract::{Path, read_json};
use crate::json::List;
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use json::{Drafting, DraftingRequest, DraftingRunRequest};
use parlor_macros::operation;
use parlor_services::world_editor::WorldDrafter;

/// The largest body. A story's own limit is lower, so that a long story gets that limit's clearer message.
const BODY_BYTES_MAX: usize = 2 << 20;

/// What a draft would cost
///
/// Nothing is stored, and no model is called. For operators.
#[operation(post, path = "/api/draft-estimates", tag = "worlds",
    request_body = DraftingRequest,
    responses(
        (status = 200, body = Drafting, description = "The draft as it would begin."),
        (status = 409, description = "`no_editor`, `no_model`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn estimate_draft(
    _: Operator,
    State(app): State<AppState>,
    request: Request,
) -> Result<Json<Drafting>, Problem> {
    let body: DraftingRequest = read_json(request, BODY_BYTES_MAX).await?;
    Ok(Json(
        drafter_of(&app)?.estimate(body.try_into()?).await?.into(),
    ))
}

/// Draft a world from a sentence or a story
///
/// The draft runs in the background. When it is done, its world is made and opened. For operators.
#[operation(post, path = "/api/drafts", tag = "worlds",
    request_body = DraftingRequest,
    responses(
        (status = 201, body = Drafting, description = "It has begun."),
        (status = 409, description = "`no_editor`, `no_model`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn begin_draft(
    _: Operator,
    State(app): State<AppState>,
    request: Request,
) -> Result<(StatusCode, Json<Drafting>), Problem> {
    let body: DraftingRequest = read_json(request, BODY_BYTES_MAX).await?;
    let status = drafter_of(&app)?.begin(body.try_into()?).await?;
    Ok((StatusCode::CREATED, Json(status.into())))
}

/// The drafts of worlds
///
/// For operators.
#[operation(get, path = "/api/drafts", tag = "worlds",
    responses(
        (status = 200, body = List<Drafting>, description = "All of them."),
        (status = 409, description = "`no_editor`"),
        OperatorErrors,
    ))]
pub(crate) async fn list_drafts(
    _: Operator,
    State(app): State<AppState>,
) -> Result<Json<List<Drafting>>, Problem> {
    let drafts = drafter_of(&app)?.list().await;
    Ok(Json(drafts.into_iter().map(Into::into).collect()))
}

/// A draft and its parts
///
/// For operators.
#[operation(get, path = "/api/drafts/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world that the draft becomes.", example = "three-lighthouse-keepers")),
    responses(
        (status = 200, body = Drafting),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn read_draft(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Json<Drafting>, Problem> {
    Ok(Json(drafter_of(&app)?.status(&name).await?.into()))
}

/// Discard a draft
///
/// It is stopped first. Its world stays, if it has been made. For operators.
#[operation(delete, path = "/api/drafts/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world that the draft becomes.", example = "three-lighthouse-keepers")),
    responses(
        (status = 204, description = "It is gone."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn discard_draft(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    drafter_of(&app)?.discard(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Continue a draft, or redo parts of it
///
/// The parts that build on a redone one are redone too. For operators.
#[operation(post, path = "/api/drafts/{world}/run", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world that the draft becomes.", example = "three-lighthouse-keepers")),
    request_body(content = DraftingRunRequest, description = "May be empty."),
    responses(
        (status = 200, body = Drafting),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`edited_since_draft`, `no_editor`, `no_model`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn run_draft(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    request: Request,
) -> Result<Json<Drafting>, Problem> {
    let body: DraftingRunRequest = read_json(request, BODY_BYTES_MAX).await?;
    let status = drafter_of(&app)?
        .run(&name, body.redo, body.replace_edits)
        .await?;
    Ok(Json(status.into()))
}

/// Stop a draft
///
/// The parts that are done stay saved. For operators.
#[operation(post, path = "/api/drafts/{world}/stop", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world that the draft becomes.", example = "three-lighthouse-keepers")),
    responses(
        (status = 200, body = Drafting),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn stop_draft(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Json<Drafting>, Problem> {
    Ok(Json(drafter_of(&app)?.stop(&name).await?.into()))
}

/// Lock a part of a draft
///
/// Neither it nor the parts that it builds on can then be redone. For operators.
#[operation(put, path = "/api/drafts/{world}/locks/{part}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world that the draft becomes.", example = "three-lighthouse-keepers"),
        ("part" = String, Path, description = "The part's name.", example = "person-2")),
    responses(
        (status = 200, body = Drafting),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn lock_part(
    _: Operator,
    State(app): State<AppState>,
    Path((name, part)): Path<(String, String)>,
) -> Result<Json<Drafting>, Problem> {
    let is_locked = true;
    let status = drafter_of(&app)?.lock(&name, &part, is_locked).await?;
    Ok(Json(status.into()))
}

/// Unlock a part of a draft
///
/// For operators.
#[operation(delete, path = "/api/drafts/{world}/locks/{part}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world that the draft becomes.", example = "three-lighthouse-keepers"),
        ("part" = String, Path, description = "The part's name.", example = "person-2")),
    responses(
        (status = 200, body = Drafting),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn unlock_part(
    _: Operator,
    State(app): State<AppState>,
    Path((name, part)): Path<(String, String)>,
) -> Result<Json<Drafting>, Problem> {
    let is_locked = false;
    let status = drafter_of(&app)?.lock(&name, &part, is_locked).await?;
    Ok(Json(status.into()))
}

fn drafter_of(app: &AppState) -> Result<&dyn WorldDrafter, Problem> {
    Ok(editor_of(app)?.drafter())
}
