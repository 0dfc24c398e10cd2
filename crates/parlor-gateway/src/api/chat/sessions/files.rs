//! Imports a talk from a file.

use super::import_cost::ImportEstimate;
use crate::api::talk::session_shapes::SessionShape;
use crate::api::talk::shapes::RoomShape;
use crate::api::talk::state::TalkHandlerState;
use crate::auth::Person;
use crate::bodies::BodyLimit;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::problem::{Problem, excerpt};
use crate::uploads::{UploadPermit, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use chrono::{DateTime, Utc};
use parlor_import::transcript::{FILE_BYTES_MAX, ReadTranscript, read_transcript};
use parlor_macros::operation;
use parlor_model::TalkKind;
use parlor_model::talks::talk::Talk;
use parlor_model::talks::talk_options::TITLE_CHARS_MAX;
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine};
use parlor_model::text::likeness::look_alike;
use parlor_model::text::nameless::NAMELESS;
use parlor_model::text::shorten;
use parlor_services::chat::ImportCost;
use parlor_services::talk::visitor::Visitor;
use parlor_services::worlds::Worlds;
use parlor_talks::{ChatImportOptions, ChatPartner, ImportSummaries, transcript_digest};
use parlor_world::Character;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

const CHAT_LIMIT: BodyLimit = BodyLimit {
    subject: "the chat",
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
    /// As for an import.
    separate: Option<bool>,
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
    /// With `true`, it is a story of its own: it recalls no other talk, and is recalled in none. No model is called for it
    /// until it is continued. If omitted, the file decides.
    separate: Option<bool>,
    /// Its title, which is shortened to 80 characters.
    title: Option<String>,
    /// Id of the persona with which it goes on. If omitted, that is the one with your latest name in the file.
    persona: Option<Uuid>,
    /// With `true`, it is listed under the dates of its first and last line, instead of that of the import.
    keep_dates: Option<bool>,
    /// With `true`, nothing is added if you have imported the same lines and title with this option before, and still have
    /// that talk. The response then has that talk, and the status 200.
    once: Option<bool>,
    /// Ids of a group's characters, separated by commas. It becomes a room with exactly these, and the lines of other
    /// characters become narration.
    members: Option<String>,
}

impl ChatImportQuery {
    /// Lets the request's choices replace those of the file.
    fn apply_to(&self, transcript: &mut ReadTranscript) {
        transcript.chat.is_separate = self.separate.unwrap_or(transcript.chat.is_separate);
        let Some(title) = &self.title else {
            return;
        };
        if title.chars().count() <= TITLE_CHARS_MAX {
            transcript.chat.title = Some(title.clone());
        } else {
            // The ellipsis takes one character.
            transcript.chat.title = Some(shorten(title, TITLE_CHARS_MAX - 1));
            transcript.notes.push(format!(
                "The title is shortened to {TITLE_CHARS_MAX} characters."
            ));
        }
    }
}

/// A chat's file that has been read, and is not stored yet.
struct ChatUpload {
    owner: Visitor,
    partner: ChatPartner,
    transcript: ReadTranscript,
    permit: UploadPermit,
}

impl ChatUpload {
    /// Checks that the person may import a chat with this character, and then receives and parses the file.
    async fn receive(
        person: &Person,
        state: &TalkHandlerState,
        world: Option<&str>,
        character: &str,
        request: Request,
    ) -> Result<Self, Problem> {
        let talks = &state.talks;
        let owner = state.visitor(person).await?;
        talks.admit_import(&owner).await?;
        let partner = talks.partner(&owner, world, character).await?;

        let (mut permit, bytes) = receive_upload(request, person, CHAT_LIMIT).await?;
        let name = partner.character.name.clone();
        let transcript = permit
            .parse(move || read_transcript(&bytes, &name))
            .await?
            .map_err(|error| Problem::malformed("invalid_chat", error.to_string()))?;
        let held_bytes = transcript.chat.lines.iter().map(memory_of).sum();
        permit.release_slots_if_small(held_bytes);
        Ok(Self {
            owner,
            partner,
            transcript,
            permit,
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

impl ImportedSession {
    fn of(
        talk: &Talk,
        worlds: &Worlds,
        notes: Vec<String>,
        cost: ImportCost,
    ) -> Result<Self, Problem> {
        let (session, room) = match talk.kind {
            TalkKind::Chat => (Some(SessionShape::of(talk, worlds)?), None),
            TalkKind::Room => (None, Some(RoomShape::of(talk, talk.owner, worlds))),
        };
        Ok(Self {
            session,
            room,
            notes,
            estimate: cost.into(),
        })
    }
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
    State(state): State<TalkHandlerState>,
    Query(query): Query<ImportEstimateQuery>,
    request: Request,
) -> Result<Json<ImportEstimate>, Problem> {
    let mut upload = ChatUpload::receive(
        &person,
        &state,
        query.world.as_deref(),
        &query.character,
        request,
    )
    .await?;
    let chat = &mut upload.transcript.chat;
    chat.is_separate = query.separate.unwrap_or(chat.is_separate);
    let cost = state
        .talks
        .import_cost(&upload.partner, &upload.transcript.chat)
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
        (status = 200, body = ImportedSession, description = "With `once`: it has been imported before."),
        (status = 400, description = "`invalid_chat`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_character`, `unknown_persona`, `no_talks_here`, `no_rooms_here`"),
        (status = 409, description = "`room_full`, `too_many_rooms`"),
        (status = 422, description = "`invalid_title`, `invalid_note`, `missing_characters`"),
        (status = 429, description = "`too_fast`"),
    ))]
pub(crate) async fn import_session(
    person: Person,
    State(state): State<TalkHandlerState>,
    Query(query): Query<ChatImportQuery>,
    request: Request,
) -> Result<(StatusCode, Json<ImportedSession>), Problem> {
    let talks = &state.talks;
    let ChatUpload {
        owner,
        partner,
        mut transcript,
        permit,
    } = ChatUpload::receive(
        &person,
        &state,
        query.world.as_deref(),
        &query.character,
        request,
    )
    .await?;

    query.apply_to(&mut transcript);

    // With `once`, a file that was imported before gets the talk that it became then.
    let digest = (query.once == Some(true)).then(|| transcript_digest(&transcript.chat));
    if let Some(digest) = digest
        && let Some(earlier_talk) = talks.imported_before(&owner, digest).await?
    {
        let no_notes = Vec::new();
        let body = ImportedSession::of(
            &earlier_talk,
            &talks.worlds,
            no_notes,
            ImportCost::default(),
        )?;
        return Ok((StatusCode::OK, Json(body)));
    }

    let now = state.auth.clock.now();
    // If the caller names the members of a group, the file's speakers are matched to them. The notes tell the person
    // about anything unexpected in the file.
    let mut members = Vec::new();
    if let Some(id_list) = &query.members {
        let member_ids: Vec<_> = id_list.split(',').map(str::to_owned).collect();
        members = talks.group_members(&owner, &partner, &member_ids).await?;
        let member_names = members
            .iter()
            .map(|member| member.name.to_string())
            .collect();
        transcript = transcript
            .with_members(member_names)
            .map_err(|error| Problem::malformed("invalid_chat", error.to_string()))?;
    } else {
        transcript
            .notes
            .extend(note_on_characters(&transcript.chat, &partner.character));
    }
    let ReadTranscript { chat, mut notes } = transcript;
    notes.extend(note_on_times(&chat, now));

    let (summaries, cost) = match query.summaries {
        Some(false) => (ImportSummaries::Skip, ImportCost::default()),
        _ => (
            ImportSummaries::Write,
            talks.import_cost(&partner, &chat).await?,
        ),
    };
    let options = ChatImportOptions {
        summaries,
        members,
        persona: query.persona,
        keeps_dates: query.keep_dates == Some(true),
        digest,
    };

    let name_in_file = chat.person.clone();
    // The upload may have released its parse slots. The import awaits this future when it needs them again.
    let admission = permit.clone().acquire_slots();
    let service = talks.clone();
    let importer = owner.clone();
    let talk = permit
        .run(async move {
            service
                .import_chat(&importer, partner, chat, options, now, admission)
                .await
        })
        .await??;

    if query.persona.is_none() {
        notes.extend(note_on_name(&name_in_file, &talk, owner.account));
    }

    let body = ImportedSession::of(&talk, &talks.worlds, notes, cost)?;
    Ok((StatusCode::CREATED, Json(body)))
}

/// A note for the person if the file calls them by another name than the imported talk does.
fn note_on_name(name_in_file: &str, talk: &Talk, account: Uuid) -> Option<String> {
    let name_in_talk = talk.person(account).map(|member| member.name.as_str());
    if name_in_file.is_empty() || name_in_file == name_in_talk.unwrap_or(NAMELESS) {
        return None;
    }
    let before = excerpt(name_in_file);
    Some(format!(
        "In the file you are called {before}. To go on under that name, make a persona and choose it for this chat."
    ))
}

/// Says who gets the characters' lines, unless that is obvious.
fn note_on_characters(chat: &ChatTranscript, partner: &Character) -> Option<String> {
    if chat.is_group() {
        let names = chat.characters.join(", ");
        return Some(format!(
            "This is a group chat, so it has become a room with these characters: {names}."
        ));
    }

    let name_in_file = chat.character(0);
    let is_partner = look_alike(name_in_file, &partner.name)
        || look_alike(name_in_file, &partner.name_in_talks());
    (!name_in_file.is_empty() && !is_partner).then(|| {
        format!(
            "In the file the character is called {}. Those lines now belong to {}.",
            excerpt(name_in_file),
            partner.name
        )
    })
}

fn note_on_times(chat: &ChatTranscript, now: DateTime<Utc>) -> Option<String> {
    let future = chat.lines.iter().filter(|line| line.at > Some(now)).count();
    (future > 0).then(|| {
        format!("Messages that are dated in the future, and get the time of the import: {future}.")
    })
}

/// The memory that a line takes, in bytes.
fn memory_of(line: &TranscriptLine) -> usize {
    size_of::<TranscriptLine>()
        + size_of_val(line.versions.as_slice())
        + line.name.len()
        + line.audience.characters.as_deref().map_or(0, size_of_val)
        + line.bytes()
}
