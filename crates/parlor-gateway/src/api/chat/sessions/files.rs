//! Imports a talk from a file.

use super::import_cost::ImportEstimate;
use crate::api::talk::door::TalkDoor;
use crate::api::talk::session_shapes::SessionShape;
use crate::api::talk::shapes::RoomShape;
use crate::auth::Person;
use crate::bodies::BodyLimit;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::problem::{Problem, excerpt};
use crate::uploads::{UploadTurn, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use chrono::{DateTime, Utc};
use parlor_import::transcript::{FILE_BYTES_MAX, ReadTranscript, read_transcript};
use parlor_macros::operation;
use parlor_model::TalkKind;
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine};
use parlor_model::text::likeness::look_alike;
use parlor_model::text::nameless::NAMELESS;
use parlor_services::chat::ImportCost;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::{ChatPartner, ImportSummaries};
use serde::{Deserialize, Serialize};

const CHAT_LIMIT: BodyLimit = BodyLimit {
    what: "the chat",
    bytes_max: FILE_BYTES_MAX,
    remedy: "split it into several files",
};

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ImportEstimateQuery {
    /// Id or slug of the character whose chat it becomes. A group chat's characters are looked for in its world.
    character: String,
    /// Slug of the world, if several have a character with this slug.
    world: Option<String>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ChatImportQuery {
    /// Id or slug of the character whose chat it becomes. A group chat's characters are looked for in its world.
    character: String,
    /// Slug of the world, if several have a character with this slug.
    world: Option<String>,
    /// With `false`, no model ever summarizes the imported lines. They can still be read and recalled.
    summaries: Option<bool>,
}

/// A chat's file that has been read, and is not stored yet.
struct ChatUpload {
    owner: Visitor,
    partner: ChatPartner,
    read: ReadTranscript,
    turn: UploadTurn,
}

impl ChatUpload {
    async fn receive(
        person: &Person,
        door: &TalkDoor,
        world: Option<&str>,
        character: &str,
        request: Request,
    ) -> Result<Self, Problem> {
        let talks = &door.talks;
        let owner = door.visitor(person).await?;
        talks.admit_import(&owner).await?;
        let partner = talks.partner(&owner, world, character).await?;

        let (mut turn, bytes) = receive_upload(request, person, CHAT_LIMIT).await?;
        let name = partner.character.name.clone();
        let read = turn
            .parse(move || read_transcript(&bytes, &name))
            .await?
            .map_err(|error| Problem::malformed("invalid_chat", error.to_string()))?;
        turn.stand_aside(read.chat.lines.iter().map(memory_of).sum());
        Ok(Self {
            owner,
            partner,
            read,
            turn,
        })
    }
}

/// A chat that was read from a file.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ImportedSession {
    /// The new chat, unless the file is a group chat.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    session: Option<SessionShape>,
    /// The new room, if the file is a group chat.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    room: Option<RoomShape>,
    /// What was left out or assumed, one sentence each.
    notes: Vec<String>,
    /// What its summaries will take. It has no calls if they were declined.
    estimate: ImportEstimate,
}

/// Estimate an import
///
/// The body is a chat's file, as for an import. Nothing is stored, and no model is called.
#[operation(post, path = "/me/sessions/import/estimate", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(ImportEstimateQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The chat's file; its content type is ignored."),
    responses(
        (status = 200, body = ImportEstimate),
        (status = 400, description = "`invalid_chat`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_character`, `no_talks_here`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn estimate_import(
    person: Person,
    State(door): State<TalkDoor>,
    Query(query): Query<ImportEstimateQuery>,
    request: Request,
) -> Result<Json<ImportEstimate>, Problem> {
    let upload = ChatUpload::receive(
        &person,
        &door,
        query.world.as_deref(),
        &query.character,
        request,
    )
    .await?;
    let cost = door
        .talks
        .import_cost(&upload.partner, &upload.read.chat)
        .await?;
    Ok(Json(cost.into()))
}

/// Import a chat
///
/// The body is a chat's file from Parlor or SillyTavern, of 32 MiB at most. It becomes a new chat, whole or not at all,
/// and the character remembers its lines. They are not answered, and no webhook gets them. A group chat becomes a room.
/// Your lines keep their names, and other people's become narration.
#[operation(post, path = "/me/sessions/import", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(ChatImportQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The chat's file; its content type is ignored."),
    responses(
        (status = 201, body = ImportedSession),
        (status = 400, description = "`invalid_chat`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_character`, `no_talks_here`, `no_rooms_here`"),
        (status = 409, description = "`room_full`, `too_many_rooms`"),
        (status = 422, description = "`invalid_title`, `invalid_note`, `missing_characters`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn import_session(
    person: Person,
    State(door): State<TalkDoor>,
    Query(query): Query<ChatImportQuery>,
    request: Request,
) -> Result<(StatusCode, Json<ImportedSession>), Problem> {
    let talks = &door.talks;
    let ChatUpload {
        owner,
        partner,
        read: ReadTranscript { chat, mut notes },
        turn,
    } = ChatUpload::receive(
        &person,
        &door,
        query.world.as_deref(),
        &query.character,
        request,
    )
    .await?;

    let (summaries, cost) = match query.summaries {
        Some(false) => (ImportSummaries::Skip, ImportCost::default()),
        _ => (
            ImportSummaries::Write,
            talks.import_cost(&partner, &chat).await?,
        ),
    };

    let now = door.auth.clock.now();
    notes.extend(notes_on(&chat, &partner.character.name, now));

    let in_file = chat.person.clone();
    let admission = turn.clone().resume();
    let service = talks.clone();
    let importer = owner.clone();
    let imported = turn
        .run(async move {
            service
                .import_chat(&importer, partner, chat, summaries, now, admission)
                .await
        })
        .await??;

    let here = imported.person(owner.account).map(|me| me.name.as_str());
    if !["", here.unwrap_or(NAMELESS)].contains(&in_file.as_str()) {
        let before = excerpt(&in_file);
        notes.push(format!(
            "In the file you are called {before}. To go on under that name, make a persona and choose it for this chat."
        ));
    }

    let worlds = &talks.worlds;
    let (session, room) = match imported.kind {
        TalkKind::Chat => (Some(SessionShape::of(&imported, worlds)?), None),
        TalkKind::Room => (None, Some(RoomShape::of(&imported, owner.account, worlds))),
    };
    Ok((
        StatusCode::CREATED,
        Json(ImportedSession {
            session,
            room,
            notes,
            estimate: cost.into(),
        }),
    ))
}

/// Says who gets the characters' lines, unless that is obvious, and how many times are changed.
fn notes_on(chat: &ChatTranscript, partner: &str, now: DateTime<Utc>) -> Vec<String> {
    let mut notes = Vec::new();
    if chat.is_group() {
        let names = chat.characters.join(", ");
        notes.push(format!(
            "This is a group chat, so it has become a room with these characters: {names}."
        ));
    } else if !chat.character(0).is_empty() && !look_alike(chat.character(0), partner) {
        let before = excerpt(chat.character(0));
        notes.push(format!(
            "In the file the character is called {before}. Those lines now belong to {partner}."
        ));
    }

    let future = chat.lines.iter().filter(|line| line.at > Some(now)).count();
    if future > 0 {
        notes.push(format!(
            "Messages that are dated in the future, and get the time of the import: {future}."
        ));
    }
    notes
}

/// The memory that a line takes, in bytes.
fn memory_of(line: &TranscriptLine) -> usize {
    size_of::<TranscriptLine>()
        + size_of_val(line.versions.as_slice())
        + line.name.len()
        + line.audience.characters.as_deref().map_or(0, size_of_val)
        + line.bytes()
}
