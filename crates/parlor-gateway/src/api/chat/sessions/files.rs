//! One chat as a file: exporting and importing it.

use crate::api::talk::door::{TalkDoor, TalkPath};
use crate::api::talk::shapes::SessionShape;
use crate::auth::Person;
use crate::bodies::BodyLimit;
use crate::extract::Query;
use crate::openapi::errors::IdErrors;
use crate::problem::{Problem, excerpt};
use crate::uploads::receive_upload;
use axum::Json;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use parlor_import::transcript::{FILE_BYTES_MAX, ReadTranscript, TranscriptFile, read_transcript};
use parlor_model::Slug;
use parlor_model::likeness::look_alike;
use parlor_model::nameless::NAMELESS;
use parlor_model::transcript::TranscriptLine;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

const CHAT_LIMIT: BodyLimit = BodyLimit {
    what: "the chat",
    bytes_max: FILE_BYTES_MAX,
    remedy: "split it into several files",
};

/// The format of a chat's file.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ChatFileFormat {
    Parlor,
    SillyTavern,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ChatExportQuery {
    /// `parlor` (JSON, the default) or `sillytavern` (JSON Lines).
    #[param(inline)]
    format: Option<ChatFileFormat>,
}

/// Download a chat of yours
///
/// The file has the greeting, the lines with their versions and times, and the author's note.
#[utoipa::path(get, path = "/me/sessions/{id}/export", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ChatExportQuery),
    responses(
        (status = 200, content((Vec<u8> = "application/octet-stream")), description = "The chat's file."),
        (status = 404, description = "`unknown_session`"),
        IdErrors,
    ))]
pub(crate) async fn export_session(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
    Query(query): Query<ChatExportQuery>,
) -> Result<Response, Problem> {
    let owner = door.visitor(&person).await?;
    let chat = door.talks.transcript(&owner, talk.id).await?;
    let format = match query.format {
        None | Some(ChatFileFormat::Parlor) => TranscriptFile::Parlor,
        Some(ChatFileFormat::SillyTavern) => TranscriptFile::SillyTavern,
    };

    let character = Slug::candidates(&chat.character).next();
    let character = character.as_ref().map_or("chat", Slug::as_str);
    let day = door.auth.clock.now().date_naive();
    let name = format!(
        "attachment; filename=\"{character}-{day}.{}\"",
        format.ending()
    );
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream"),
        (header::CONTENT_DISPOSITION, name.as_str()),
    ];
    Ok((headers, format.write(&chat)).into_response())
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ChatImportQuery {
    /// Id or slug of the character whose chat it becomes.
    character: String,
    /// Slug of the world, if several have a character with this slug.
    world: Option<String>,
}

/// A chat that was read from a file.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ImportedSession {
    /// The new chat.
    session: SessionShape,
    /// What was left out or assumed, one sentence each.
    notes: Vec<String>,
}

/// Import a chat
///
/// The body is a chat's file from Parlor or SillyTavern, of 32 MiB at most. It becomes a new chat, whole or not at all,
/// and the character remembers its lines. They are not answered, and no webhook gets them.
#[utoipa::path(post, path = "/me/sessions/import", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(ChatImportQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The chat's file; its content type is ignored."),
    responses(
        (status = 201, body = ImportedSession),
        (status = 400, description = "`invalid_chat`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_character`, `no_talks_here`"),
        (status = 422, description = "`invalid_title`, `invalid_note`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn import_session(
    person: Person,
    State(door): State<TalkDoor>,
    Query(query): Query<ChatImportQuery>,
    request: Request,
) -> Result<(StatusCode, Json<ImportedSession>), Problem> {
    let talks = &door.talks;
    let owner = door.visitor(&person).await?;
    talks.admit_import(&owner).await?;
    let partner = talks
        .partner(&owner, query.world.as_deref(), &query.character)
        .await?;

    let (mut turn, bytes) = receive_upload(request, &person, CHAT_LIMIT).await?;
    let ReadTranscript { chat, mut notes } = turn
        .parse(move || read_transcript(&bytes))
        .await?
        .map_err(|error| Problem::malformed("invalid_chat", error.to_string()))?;

    let name = &partner.character.name;
    if !chat.character.is_empty() && !look_alike(&chat.character, name) {
        let before = excerpt(&chat.character);
        notes.push(format!(
            "In the file the character is called {before}. Those lines now belong to {name}."
        ));
    }
    let now = door.auth.clock.now();
    let future = chat.lines.iter().filter(|line| line.at > Some(now)).count();
    if future > 0 {
        notes.push(format!(
            "Messages that are dated in the future, and get the time of the import: {future}."
        ));
    }

    let in_file = chat.person.clone();
    turn.stand_aside(chat.lines.iter().map(memory_of).sum());
    let admission = turn.clone().resume();
    let service = talks.clone();
    let importer = owner.clone();
    let session = turn
        .run(async move {
            service
                .import_chat(&importer, partner, chat, now, admission)
                .await
        })
        .await??;

    let here = session.person_name(owner.name.as_deref());
    if !["", here.unwrap_or(NAMELESS)].contains(&in_file.as_str()) {
        let before = excerpt(&in_file);
        notes.push(format!(
            "In the file you are called {before}. To keep that name, make a persona and choose it for this chat."
        ));
    }

    let session = SessionShape::of(session, &talks.worlds, owner.name.as_deref());
    Ok((
        StatusCode::CREATED,
        Json(ImportedSession { session, notes }),
    ))
}

/// The memory that a line takes, in bytes.
fn memory_of(line: &TranscriptLine) -> usize {
    size_of::<TranscriptLine>() + size_of_val(line.versions.as_slice()) + line.bytes()
}
