//! Reads and edits the cards that a world's file names.

use super::editor_of;
use super::json::{WorldAttachedFile, unusable};
use crate::api::chat::characters::text::CardTextShape;
use crate::described::IntoParams;
use crate::extract::{Path, Query};
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{EDITED_CARD_LIMIT, Uploader, receive_json};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use parlor_import::card::{CardFile, read_card};
use parlor_macros::operation;
use parlor_services::world_editor::WorldAttachment;
use serde::Deserialize;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct WorldCardQuery {
    /// The card's file, as a character's `card` names it.
    #[param(example = "teahouse.files/ada-5d41402a.png")]
    path: String,
}

/// The texts of a world's card
///
/// For operators.
#[operation(get, path = "/api/world-files/{world}/card", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse"), WorldCardQuery),
    responses(
        (status = 200, body = CardTextShape),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn read_world_card(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<WorldCardQuery>,
) -> Result<Json<CardTextShape>, Problem> {
    let file = editor_of(&app)?.card_file(&name, query.path).await?;
    let text = tokio::task::spawn_blocking(move || read_card(&file).map(|card| card.text()))
        .await
        .map_err(|_| Problem::internal())?
        .map_err(|error| unusable(error.to_string()))?;
    Ok(Json(text.into()))
}

/// Add an edited copy of a world's card
///
/// The copy is used once the world file names it. The original stays, for the world's earlier versions. For operators.
#[operation(post, path = "/api/world-files/{world}/card", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse"), WorldCardQuery),
    request_body = CardTextShape,
    responses(
        (status = 201, body = WorldAttachedFile, description = "It is stored."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn edit_world_card(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<WorldCardQuery>,
    request: Request,
) -> Result<(StatusCode, Json<WorldAttachedFile>), Problem> {
    let (permit, text): (_, CardTextShape) =
        receive_json(request, Uploader::Operator, EDITED_CARD_LIMIT).await?;
    let editor = editor_of(&app)?;
    let original = editor.card_file(&name, query.path).await?;

    let copy = permit
        .parse(move || CardFile::of(&read_card(&original)?.with_text(&text.into())?))
        .await?
        .map_err(|error| unusable(error.to_string()))?;
    let attached = editor
        .attach(&name, WorldAttachment::Card, copy.bytes)
        .await?;
    Ok((StatusCode::CREATED, Json(attached.into())))
}
