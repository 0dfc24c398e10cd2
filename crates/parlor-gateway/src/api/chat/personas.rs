//! A person's personas: who they are in their talks.

use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query, parse_id};
use crate::middleware::etag;
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{picture_limit, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use parlor_cards::{Media, Picture};
use parlor_macros::operation;
use parlor_model::talks::persona::Persona;
use parlor_services::talk::error::TalkError;
use parlor_talks::PersonaWords;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

const PICTURE_BYTES_MAX: usize = 2 << 20;

/// Who you are in a talk.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PersonaShape {
    /// Pass it as a talk's `persona`.
    id: Uuid,
    /// What you are called there.
    name: String,
    /// What the characters there are told about you.
    description: String,
    /// The URL of its picture, which only you see; null if there is none.
    #[schema(required = true)]
    picture: Option<String>,
    /// True if the talks that you begin start with it.
    is_default: bool,
}

impl From<Persona> for PersonaShape {
    fn from(persona: Persona) -> Self {
        let id = persona.id;
        Self {
            id,
            name: persona.name,
            description: persona.description,
            is_default: persona.is_default,
            picture: persona
                .has_picture
                .then(|| format!("/me/personas/{id}/picture")),
        }
    }
}

/// Somebody's personas.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PersonaList {
    /// By name.
    items: Vec<PersonaShape>,
}

/// A persona's name and description. In a change, omitted fields keep their values.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"name": "Captain Vex", "description": "A smuggler with a wooden leg."}))]
pub(crate) struct PersonaDraft {
    /// What you are called in talks with this persona.
    #[schema(max_length = 100)]
    name: Option<String>,
    /// What a language model is told about you there. It may contain `{{user}}` and `{{char}}`.
    #[schema(max_length = 4000)]
    description: Option<String>,
    /// True makes the talks that you begin start with it, in place of any other persona.
    is_default: Option<bool>,
}

impl From<PersonaDraft> for PersonaWords {
    fn from(draft: PersonaDraft) -> Self {
        let PersonaDraft {
            name, description, ..
        } = draft;
        Self { name, description }
    }
}

/// Your personas
#[operation(get, path = "/me/personas", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = PersonaList)))]
pub(crate) async fn my_personas(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<PersonaList>, Problem> {
    let personas = app.store.personas(person.account.0).await?;
    let items = personas.into_iter().map(Into::into).collect();
    Ok(Json(PersonaList { items }))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct NewPersonaQuery {
    /// With `true`, nothing is added or changed if you have a persona with this name and description, or one that had
    /// them when it was made with this option. The response then has that persona, and the status 200.
    once: Option<bool>,
}

/// Make a persona
#[operation(post, path = "/me/personas", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(NewPersonaQuery),
    request_body(content = PersonaDraft),
    responses(
        (status = 201, body = PersonaShape),
        (status = 200, body = PersonaShape, description = "With `once`: you have it already."),
        (status = 403, description = "`account_required`"),
        (status = 409, description = "`too_many_personas`"),
        (status = 422, description = "`invalid_name`, `invalid_description`"),
    ))]
pub(crate) async fn add_persona(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<NewPersonaQuery>,
    JsonBody(draft): JsonBody<PersonaDraft>,
) -> Result<(StatusCode, Json<PersonaShape>), Problem> {
    let owner = person.visitor(&app.talks).await?;
    let is_default = draft.is_default;
    let persona = if query.once == Some(true) {
        let imported = app.talks.add_persona_once(&owner, draft.into()).await?;
        if !imported.is_new {
            return Ok((StatusCode::OK, Json(imported.persona.into())));
        }
        imported.persona
    } else {
        app.talks.add_persona(&owner, draft.into()).await?
    };
    Ok((
        StatusCode::CREATED,
        with_default(&app, persona, is_default).await?,
    ))
}

/// Change a persona of yours
///
/// The change applies to every talk that has it.
#[operation(patch, path = "/me/personas/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the persona.")),
    request_body(content = PersonaDraft),
    responses(
        (status = 200, body = PersonaShape),
        (status = 404, description = "`unknown_persona`"),
        (status = 422, description = "`invalid_name`, `invalid_description`"),
        IdErrors,
    ))]
pub(crate) async fn change_persona(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    JsonBody(draft): JsonBody<PersonaDraft>,
) -> Result<Json<PersonaShape>, Problem> {
    let is_default = draft.is_default;
    let changed = app
        .talks
        .change_persona(person.account.0, parse_id(&id)?, draft.into())
        .await?;
    with_default(&app, changed, is_default).await
}

/// Stores whether a persona is the default, if the request says so.
async fn with_default(
    app: &AppState,
    mut persona: Persona,
    is_default: Option<bool>,
) -> Result<Json<PersonaShape>, Problem> {
    if let Some(is_default) = is_default {
        app.store
            .set_default_persona(persona.owner, persona.id, is_default)
            .await?;
        persona.is_default = is_default;
    }
    Ok(Json(persona.into()))
}

/// Delete a persona of yours
///
/// In the talks that had it, you are yourself again.
#[operation(delete, path = "/me/personas/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the persona.")),
    responses((status = 204, description = "It is gone."), (status = 404, description = "`unknown_persona`"), IdErrors))]
pub(crate) async fn delete_persona(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    app.talks
        .delete_persona(person.account.0, parse_id(&id)?)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Picture of a persona of yours
#[operation(get, path = "/me/personas/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the persona.")),
    responses(
        (status = 200, content((Vec<u8> = "image/png"), (Vec<u8> = "image/jpeg"), (Vec<u8> = "image/webp")),
            description = "Its picture."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 404, description = "`unknown_persona`, `no_picture`"),
        IdErrors,
    ))]
pub(crate) async fn persona_picture(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let persona = app.talks.persona(person.account.0, parse_id(&id)?).await?;
    let bytes = app.store.persona_picture(persona.owner, persona.id).await?;
    let (media, bytes) = bytes
        .and_then(|bytes| Some((Media::of(&bytes)?, bytes)))
        .ok_or_else(|| Problem::not_found("no_picture", "this persona has no picture"))?;
    Ok(etag::respond(&headers, media.as_str(), bytes))
}

/// Give a persona of yours a picture
///
/// The body is a PNG, JPEG or WebP file of 2 MiB at most, whatever its content type says.
#[operation(put, path = "/me/personas/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the persona.")),
    request_body(content = Vec<u8>, content_type = "application/octet-stream", description = "The picture's file."),
    responses(
        (status = 204, description = "It is stored."),
        (status = 404, description = "`unknown_persona`"),
        (status = 422, description = "`invalid_picture`"),
        IdErrors,
    ))]
pub(crate) async fn change_persona_picture(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    request: Request,
) -> Result<StatusCode, Problem> {
    let persona = app.talks.persona(person.account.0, parse_id(&id)?).await?;
    let (_permit, bytes) =
        receive_upload(request, &person, picture_limit(PICTURE_BYTES_MAX)).await?;
    let picture = Picture::new(&bytes)
        .map_err(|why| Problem::refused("invalid_picture", format!("the picture {why}")))?;
    set_picture(
        &app,
        persona.owner,
        persona.id,
        Some(picture.bytes().to_vec()),
    )
    .await
}

/// Remove the picture of a persona of yours
#[operation(delete, path = "/me/personas/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the persona.")),
    responses((status = 204, description = "It has none now."), (status = 404, description = "`unknown_persona`"), IdErrors))]
pub(crate) async fn delete_persona_picture(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    set_picture(&app, person.account.0, parse_id(&id)?, None).await
}

async fn set_picture(
    app: &AppState,
    owner: Uuid,
    id: Uuid,
    picture: Option<Vec<u8>>,
) -> Result<StatusCode, Problem> {
    if !app.store.set_persona_picture(owner, id, picture).await? {
        return Err(TalkError::UnknownPersona.into());
    }
    Ok(StatusCode::NO_CONTENT)
}
