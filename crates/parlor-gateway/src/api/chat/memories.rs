//! Reading, correcting and deleting what a character remembers about the caller.

use super::acquaintance::remembering;
use crate::auth::Person;
use crate::extract::{JsonBody, Path, Query};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use chrono::{DateTime, Utc};
use parlor_model::recallable::is_recallable;
use parlor_model::session::character_id;
use parlor_model::world::PeopleMemory;
use parlor_ports::memories::{Acquaintance, PersonMemory};
use parlor_ports::worlds::Worlds;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use uuid::Uuid;

/// Maximum length of the text that a person can replace a memory with.
const TEXT_CHARS_MAX: usize = 2_000;
/// Maximum number of attempts at a change that conflicts with a new summary.
const CHANGE_TRIES_MAX: usize = 5;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct MemoryQuery {
    /// Slug of the world, if several have a character with this slug.
    world: Option<String>,
}

/// What a character remembers of a person.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct MemoryShape {
    /// Id of the character.
    character_id: Uuid,
    /// Slug of the world.
    world: String,
    /// False if this world's characters remember nothing beyond one talk.
    lasting: bool,
    /// What the person wrote, and a model's summary of what was said since.
    text: String,
    /// The person's lines that the character remembers word for word. It may also recall any other line since
    /// `forgotten_until` when that is relevant.
    told: Vec<String>,
    /// Nothing said before this time is remembered; null if nothing was forgotten.
    #[schema(required = true)]
    forgotten_until: Option<DateTime<Utc>>,
}

impl MemoryShape {
    /// Leaves `told` empty.
    pub(crate) fn of(worlds: &Worlds, of: &Acquaintance, memory: &PersonMemory) -> Self {
        let world = worlds.get(&of.world);
        Self {
            character_id: character_id(&of.world, &of.character),
            world: of.world.to_string(),
            lasting: world.is_some_and(|world| world.memory.people == PeopleMemory::Always),
            text: memory.with_notes(&memory.summary),
            told: Vec::new(),
            forgotten_until: Some(memory.since).filter(|since| *since != DateTime::UNIX_EPOCH),
        }
    }
}

/// What a character remembers of you
#[utoipa::path(get, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    responses(
        (status = 200, body = MemoryShape),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`ambiguous_character`"),
    ))]
pub(crate) async fn read_memory(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
) -> Result<Json<MemoryShape>, Problem> {
    let of = remembering(&app, &person, &id, query.world.as_deref()).await?;
    memory_response(&app, &of).await
}

async fn memory_response(app: &AppState, of: &Acquaintance) -> Result<Json<MemoryShape>, Problem> {
    let mut memory = app.store.memory(of).await?;
    let world = app.worlds.get(&of.world);
    let Some(world) = world.filter(|world| world.memory.people == PeopleMemory::Always) else {
        return Ok(Json(MemoryShape::of(&app.worlds, of, &memory)));
    };
    if !is_recallable(&world.crisis_phrases, &memory.summary) {
        memory.void_summary();
    }
    let mut shape = MemoryShape::of(&app.worlds, of, &memory);
    if let Some(rooms) = &app.rooms {
        shape.told = rooms.told(of).await?;
    }
    Ok(Json(shape))
}

/// What the character should remember.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"text": "I keep bees, and live by the harbour."}))]
pub(crate) struct MemoryChange {
    /// At most 2,000 characters.
    #[schema(max_length = 2000)]
    text: String,
}

/// Correct what a character remembers of you
///
/// The text replaces the whole memory: the character no longer recalls anything that was said before. A talk that you
/// continue still has its own lines.
#[utoipa::path(put, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    request_body(content = MemoryChange),
    responses(
        (status = 200, body = MemoryShape),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`ambiguous_character`"),
        (status = 422, description = "`invalid_text`"),
    ))]
pub(crate) async fn correct_memory(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
    JsonBody(change): JsonBody<MemoryChange>,
) -> Result<Json<MemoryShape>, Problem> {
    if change.text.chars().count() > TEXT_CHARS_MAX || change.text.contains('\0') {
        let detail =
            format!("'text' must have at most {TEXT_CHARS_MAX} characters and no NUL: shorten it");
        return Err(Problem::refused("invalid_text", detail).with("field", "text"));
    }
    let of = remembering(&app, &person, &id, query.world.as_deref()).await?;
    replace(&app, &of, change.text.trim()).await?;
    memory_response(&app, &of).await
}

/// Have a character forget you
///
/// Your talks stay, for you to read; the character recalls nothing of them in other talks.
#[utoipa::path(delete, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    responses(
        (status = 204, description = "It is forgotten."),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`ambiguous_character`"),
    ))]
pub(crate) async fn delete_memory(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
) -> Result<StatusCode, Problem> {
    let of = remembering(&app, &person, &id, query.world.as_deref()).await?;
    replace(&app, &of, "").await?;
    Ok(StatusCode::NO_CONTENT)
}

async fn replace(app: &AppState, of: &Acquaintance, notes: &str) -> Result<(), Problem> {
    let (store, now) = (&app.store, app.clock.now());
    for _ in 0..CHANGE_TRIES_MAX {
        let memory = PersonMemory {
            notes: notes.to_owned(),
            since: now,
            through: now,
            revision: store.memory(of).await?.revision,
            ..PersonMemory::default()
        };
        if store.keep_memory(of, &memory, true).await? {
            return Ok(());
        }
    }
    Err(Problem::unavailable(
        "the memory is being changed right now: try again in a moment",
    ))
}
