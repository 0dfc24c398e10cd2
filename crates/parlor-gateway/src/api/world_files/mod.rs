//! The editor for worlds: an operator makes worlds, and reads, checks, tries and saves their files. Every route takes
//! [`Operator`] first, so nobody else's body is read.

pub(crate) mod cards;
pub(crate) mod drafting;
mod json;

use crate::bodies::BodyLimit;
use crate::described::IntoParams;
use crate::extract::{Path, Query, is_json, json_of_body, media_type, read_json};
use crate::json::List;
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{CARD_LIMIT, Uploader, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use json::{
    NewWorldRequest, SavedWorldFile, UploadChoice, WorldAttachedFile, WorldDraft,
    WorldDraftProblem, WorldDraftRequest, WorldFileList, WorldFileText, WorldFileUpdate,
    WorldTrialLine, WorldTrialRequest, unusable,
};
use parlor_macros::operation;
use parlor_model::Slug;
use parlor_model::text::shorten;
use parlor_services::world_editor::{
    DraftTrial, EditorError, NewWorld, PACKED_WORLD_BYTES_MAX, WORLD_TEXT_BYTES_MAX,
    WORLD_UPLOAD_BYTES_MAX, WorldAttachment, WorldEditor, WorldUpload,
};
use serde::Deserialize;
use serde_json::Value;
use std::sync::Arc;

/// The largest body with a world file's text. Escaping makes a text longer, and changes come with it.
const DRAFT_BYTES_MAX: usize = 2 * WORLD_TEXT_BYTES_MAX;
const WORLD_LIMIT: BodyLimit = BodyLimit {
    subject: "the world",
    bytes_max: WORLD_UPLOAD_BYTES_MAX,
    remedy: "leave out some cards, and add them in the editor",
};
const PACKED_WORLD_LIMIT: BodyLimit = BodyLimit {
    subject: "the world",
    bytes_max: PACKED_WORLD_BYTES_MAX,
    remedy: "leave out some cards, or move the whole server with 'parlor backup'",
};
/// The header of a download that says why an upload would refuse it.
const UPLOAD_OBSTACLE: &str = "parlor-upload-obstacle";
/// The longest talk with a character of a draft.
const TRIAL_LINES_MAX: usize = 40;

/// The worlds whose files can be edited
///
/// For operators. Bundled worlds have no file: make a copy of one instead.
#[operation(get, path = "/api/world-files", tag = "worlds",
    responses((status = 200, body = WorldFileList, description = "All of them."), OperatorErrors))]
pub(crate) async fn list_world_files(
    _: Operator,
    State(app): State<AppState>,
) -> Json<WorldFileList> {
    let Some(editor) = &app.world_editor else {
        return Json(WorldFileList::default());
    };
    let items = editor.list().await.into_iter().map(Into::into).collect();
    Json(WorldFileList {
        items,
        can_create: editor.can_create(),
    })
}

/// Make a world
///
/// It is written to the data directory and opened. The body may have 64 MiB. For operators.
#[operation(post, path = "/api/world-files", tag = "worlds",
    request_body = NewWorldRequest,
    responses(
        (status = 201, body = SavedWorldFile, description = "It was made."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`invalid_world`, `unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn create_world(
    _: Operator,
    State(app): State<AppState>,
    request: Request,
) -> Result<(StatusCode, Json<SavedWorldFile>), Problem> {
    let is_json = is_json(&media_type(request.headers()));
    let (permit, bytes) = receive_upload(request, Uploader::Operator, WORLD_LIMIT).await?;
    let json = permit
        .parse(move || json_of_body(&bytes, is_json))
        .await??;
    let new_world = permit
        .parse(move || NewWorld::try_from(NewWorldRequest::read(json)?))
        .await??;

    let editor = editor_of(&app)?.clone();
    let saved = permit
        .run(async move { editor.create(new_world).await })
        .await??;
    Ok((StatusCode::CREATED, Json(saved.into())))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub(crate) struct WorldUploadQuery {
    /// The world's slug on this server. Default: that of the world with the same `uid`, or else its own.
    name: Option<String>,
    /// What happens if the server has or had a world of that name. `replace` makes the upload that world's next version,
    /// with all its talks and saves. `beside` gives it a number. `ask` changes nothing, and says what is stored there.
    /// Default: `replace` if the server has lost the file of this very world, and otherwise `beside`.
    #[param(inline, value_type = Option<crate::word_sets::IfTakenName>, example = "ask")]
    if_taken: Option<UploadChoice>,
}

/// Upload a world
///
/// The body is a packed world or a world file, of at most 1 GiB. It is refused if it names an address, or a file that it
/// doesn't bring. The answer `name_taken` has `name`, `present`, `same`, `waiting`, `consequences` and, if that world can't
/// be replaced, `obstacle`. For operators.
#[operation(post, path = "/api/world-uploads", tag = "worlds",
    params(WorldUploadQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream", description = "The file; its content type is ignored."),
    responses(
        (status = 201, body = SavedWorldFile, description = "It was made, or has replaced a world."),
        (status = 409, description = "`name_taken`, `no_editor`, `world_refused`"),
        (status = 422, description = "`invalid_world`, `unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn upload_world(
    _: Operator,
    State(app): State<AppState>,
    Query(query): Query<WorldUploadQuery>,
    request: Request,
) -> Result<(StatusCode, Json<SavedWorldFile>), Problem> {
    let editor = editor_of(&app)?.clone();
    // A gateway that can't make worlds may not have the memory for a large one, and refuses them all anyway.
    let limit = if editor.can_create() {
        PACKED_WORLD_LIMIT
    } else {
        WORLD_LIMIT
    };
    let (permit, bytes) = receive_upload(request, Uploader::Operator, limit).await?;
    let upload = WorldUpload {
        bytes,
        name: query.name,
        if_taken: query.if_taken.map(Into::into),
    };

    let saved = permit
        .run(async move { editor.upload(upload).await })
        .await??;
    Ok((StatusCode::CREATED, Json(saved.into())))
}

/// The JSON Schema of a world file
///
/// It is what `parlor schema world` prints. For operators.
#[operation(get, path = "/api/world-schema", tag = "worlds",
    responses(
        (status = 200, body = std::collections::HashMap<String, Value>, description = "The schema."),
        (status = 409, description = "`no_editor`"),
        OperatorErrors,
    ))]
pub(crate) async fn world_schema(
    _: Operator,
    State(app): State<AppState>,
) -> Result<Json<Value>, Problem> {
    Ok(Json(editor_of(&app)?.schema()))
}

/// A world's file
///
/// For operators.
#[operation(get, path = "/api/world-files/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse")),
    responses(
        (status = 200, body = SavedWorldFile),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn read_world_file(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Json<SavedWorldFile>, Problem> {
    Ok(Json(editor_of(&app)?.read(&name).await?.into()))
}

/// Save a world's file
///
/// A running world has the new text when this returns, and the old text is kept. The text may have 2 MiB. New and changed
/// characters and facts get a `slug` or `uid` in the saved text. Check it first to learn who would lose what. For operators.
#[operation(put, path = "/api/world-files/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse")),
    request_body = WorldFileUpdate,
    responses(
        (status = 200, body = SavedWorldFile),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`changed_meanwhile`, `no_editor`, `world_refused`"),
        (status = 422, description = "`invalid_world`, `unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn save_world_file(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    request: Request,
) -> Result<Json<SavedWorldFile>, Problem> {
    let body: WorldFileUpdate = read_json(request, DRAFT_BYTES_MAX).await?;
    Ok(Json(
        editor_of(&app)?
            .save(&name, body.text, body.version)
            .await?
            .into(),
    ))
}

/// Remove a world that was made on the page
///
/// It is closed, and its files are moved aside in the data directory. What was said in it stays in the store. For
/// operators.
#[operation(delete, path = "/api/world-files/{world}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse")),
    responses(
        (status = 204, description = "It is removed."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn remove_world(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    editor_of(&app)?.remove(&name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// An earlier version of a world's file
///
/// To bring it back, save its text. For operators.
#[operation(get, path = "/api/world-files/{world}/versions/{number}", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse"),
        ("number" = u32, Path, description = "The version's number.", example = "1")),
    responses(
        (status = 200, body = WorldFileText),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`"),
        OperatorErrors,
    ))]
pub(crate) async fn earlier_world_file(
    _: Operator,
    State(app): State<AppState>,
    Path((name, number)): Path<(String, u32)>,
) -> Result<Json<WorldFileText>, Problem> {
    let text = editor_of(&app)?.earlier(&name, number).await?;
    Ok(Json(WorldFileText { text }))
}

/// Change and check a draft of a world's file
///
/// Nothing is stored. The draft may name the world's own files, and whatever an earlier version named. For operators.
#[operation(post, path = "/api/world-files/{world}/check", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse")),
    request_body = WorldDraftRequest,
    responses(
        (status = 200, body = WorldDraft, description = "The draft, whether or not it has problems."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn check_world_draft(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    request: Request,
) -> Result<Json<WorldDraft>, Problem> {
    let body: WorldDraftRequest = read_json(request, DRAFT_BYTES_MAX).await?;
    let changes = body.changes.into_iter().map(Into::into).collect();
    Ok(Json(
        editor_of(&app)?
            .check(&name, body.text, changes)
            .await?
            .into(),
    ))
}

/// Try a draft of a world's file
///
/// Plays a conversation of at most 12 lines, or one answer to a person. Nothing is stored, and the running world is not
/// touched. For operators.
#[operation(post, path = "/api/world-files/{world}/try", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse")),
    request_body = WorldTrialRequest,
    responses(
        (status = 200, body = List<WorldTrialLine>, description = "What the characters say."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`invalid_world`, `unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn try_world_draft(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    request: Request,
) -> Result<Json<List<WorldTrialLine>>, Problem> {
    let body: WorldTrialRequest = read_json(request, DRAFT_BYTES_MAX).await?;
    let bytes_max = app.limits.text_bytes_max;
    if body.lines.len() > TRIAL_LINES_MAX
        || body.lines.iter().any(|line| line.text.len() > bytes_max)
    {
        return Err(unusable(format!(
            "a trial has at most {TRIAL_LINES_MAX} lines of {bytes_max} bytes each: begin a new one"
        )));
    }

    let trial = DraftTrial {
        text: body.text,
        character: body.character,
        lines: body.lines.into_iter().map(Into::into).collect(),
        seed: body.seed,
        uses_model: body.uses_model,
    };
    let lines = editor_of(&app)?.try_out(&name, trial).await?;
    Ok(Json(lines.into_iter().map(Into::into).collect()))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct WorldAttachmentQuery {
    /// `card`, `lorebook` or `picture`.
    #[param(inline, value_type = crate::word_sets::AttachmentName, example = "card")]
    kind: String,
    /// For a picture: the slug of its character.
    character: Option<String>,
}

/// Add a file to a world
///
/// A card or a lorebook (32 MiB at most) is used once the world file names it. A picture (1 MiB) replaces the character's
/// at once. A world's added files may take 64 MiB together. For operators.
#[operation(post, path = "/api/world-files/{world}/files", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse"), WorldAttachmentQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream", description = "The file; its content type is ignored."),
    responses(
        (status = 201, body = WorldAttachedFile, description = "It is stored."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        (status = 422, description = "`unusable_input`"),
        OperatorErrors,
    ))]
pub(crate) async fn attach_to_world(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<WorldAttachmentQuery>,
    request: Request,
) -> Result<(StatusCode, Json<WorldAttachedFile>), Problem> {
    let kind = match (query.kind.as_str(), query.character) {
        ("card", None) => WorldAttachment::Card,
        ("lorebook", None) => WorldAttachment::Lorebook,
        ("picture", Some(slug)) => {
            WorldAttachment::Picture(Slug::new(slug).map_err(|error| unusable(error.to_string()))?)
        }
        _ => {
            return Err(unusable(
                "write kind=card, kind=lorebook, or kind=picture&character=SLUG",
            ));
        }
    };

    let (permit, bytes) = receive_upload(request, Uploader::Operator, CARD_LIMIT).await?;
    let editor = editor_of(&app)?.clone();
    let attached = permit
        .run(async move { editor.attach(&name, kind, bytes).await })
        .await??;
    Ok((StatusCode::CREATED, Json(attached.into())))
}

/// Download a world as one file
///
/// It is what `parlor world export` writes: the saved file with its dialects, cards and pictures, and the catalogue
/// without people's own characters. Bundled worlds can be downloaded too. If an upload would refuse the file, the header
/// `Parlor-Upload-Obstacle` says why. For operators.
#[operation(get, path = "/api/world-files/{world}/archive", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "teahouse")),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/zip", description = "The packed world."),
        (status = 404, description = "`unknown_world_file`"),
        (status = 409, description = "`no_editor`, `world_refused`"),
        OperatorErrors,
    ))]
pub(crate) async fn download_world(
    _: Operator,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let packed = editor_of(&app)?.pack(&name).await?;
    // Only a world's slug gets this far.
    let disposition = format!("attachment; filename=\"{name}.world.zip\"");
    let headers = [
        (header::CONTENT_TYPE, "application/zip"),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
        (header::CACHE_CONTROL, "no-store"),
    ];
    // A header's value must be printable ASCII, which the ellipsis that `shorten` adds is not.
    let obstacle = packed.upload_obstacle.map(|why| {
        let printable = why.replace(|c: char| !c.is_ascii_graphic(), " ");
        [(
            UPLOAD_OBSTACLE,
            shorten(&printable, 500).replace('…', "..."),
        )]
    });
    Ok((headers, obstacle, packed.zip).into_response())
}

fn editor_of(app: &AppState) -> Result<&Arc<dyn WorldEditor>, Problem> {
    app.world_editor.as_ref().ok_or_else(|| {
        let detail = "worlds can't be edited here, because the run is recorded or Parlor runs inside another program: \
                      use parlor up, without --record";
        Problem::conflict("no_editor", detail)
    })
}

impl From<EditorError> for Problem {
    fn from(error: EditorError) -> Self {
        let detail = error.to_string();
        match error {
            EditorError::Unknown(_) => Self::not_found("unknown_world_file", detail),
            EditorError::ChangedMeanwhile => Self::conflict("changed_meanwhile", detail),
            EditorError::EditedSinceDraft => Self::conflict("edited_since_draft", detail),
            EditorError::Taken(taken) => {
                let consequences: Vec<_> = taken
                    .replacing
                    .iter()
                    .flatten()
                    .map(|consequence| consequence.message.as_str())
                    .collect();
                Self::conflict("name_taken", detail)
                    .with("name", taken.name.as_str())
                    .with("present", taken.is_present)
                    .with("same", taken.is_same)
                    .with("waiting", taken.stored_data)
                    .with("consequences", consequences)
                    .with("obstacle", taken.replacing.err())
            }
            EditorError::NoModel => Self::conflict("no_model", detail),
            EditorError::Invalid(findings) => {
                let problems: Vec<_> = findings.into_iter().map(WorldDraftProblem::from).collect();
                Self::refused("invalid_world", detail).with("problems", serde_json::json!(problems))
            }
            EditorError::Unusable(_) => unusable(detail),
            EditorError::Refused(_) => Self::conflict("world_refused", detail),
        }
    }
}
