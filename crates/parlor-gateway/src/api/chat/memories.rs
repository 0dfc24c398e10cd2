//! Reading, correcting and deleting what a character remembers about the caller.

use super::acquaintance::{find_editable, find_remembering};
use super::notebook::{EntryShape, NotebookChange, checked_text, entries, unknown_entry};
use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query};
use crate::problem::Problem;
use crate::responses::RecallingRead;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use chrono::{DateTime, Utc};
use parlor_macros::operation;
use parlor_model::LineKey;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::talks::session::character_id;
use parlor_ports::memories::{Acquaintance, PersonMemory};
use parlor_ports::notebook::NotebookQuery;
use parlor_ranking::recallable::is_recallable;
use parlor_services::worlds::Worlds;
use parlor_world::PeopleMemory;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Maximum number of lines in `told`.
const TOLD_MAX: usize = 16;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct MemoryQuery {
    /// Slug of the world, if several have a character with this slug.
    pub(super) world: Option<String>,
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
    /// Single things that it remembers: what the person has added, corrected or pinned, and then up to 100 lines in
    /// which they tell of themselves. An export has those that they wrote.
    pub(crate) entries: Vec<EntryShape>,
    /// The time of the latest entry; null if there is none.
    #[schema(required = true)]
    entries_through: Option<DateTime<Utc>>,
    /// Nothing said before this time is remembered; null if nothing was forgotten.
    #[schema(required = true)]
    forgotten_until: Option<DateTime<Utc>>,
}

impl MemoryShape {
    /// Leaves `told` and `entries` empty.
    pub(crate) fn of(worlds: &Worlds, acquaintance: &Acquaintance, memory: &PersonMemory) -> Self {
        let world = worlds.get(&acquaintance.world);
        Self {
            character_id: character_id(&acquaintance.world, &acquaintance.character),
            world: acquaintance.world.to_string(),
            lasting: world.is_some_and(|world| world.memory.people == PeopleMemory::Always),
            text: memory.with_notes(&memory.summary),
            told: Vec::new(),
            entries: Vec::new(),
            entries_through: None,
            // The epoch means that nothing was forgotten.
            forgotten_until: Some(memory.since).filter(|since| *since != DateTime::UNIX_EPOCH),
        }
    }
}

/// What a character remembers of you
#[operation(get, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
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
    _: RecallingRead,
) -> Result<Json<MemoryShape>, Problem> {
    let acquaintance = find_remembering(&app, &person, &id, query.world.as_deref()).await?;
    memory_response(&app, &acquaintance).await
}

/// The memory as it is shown to the person, without a summary that is too painful to be recalled.
async fn shown_memory(app: &AppState, acquaintance: &Acquaintance) -> Result<MemoryShape, Problem> {
    let mut memory = app.store.memory(acquaintance).await?;
    let world = app.worlds.get(&acquaintance.world);
    if world.is_some_and(|world| !is_recallable(&world.crisis_phrases, &memory.summary)) {
        memory.void_summary();
    }
    Ok(MemoryShape::of(&app.worlds, acquaintance, &memory))
}

async fn memory_response(
    app: &AppState,
    acquaintance: &Acquaintance,
) -> Result<Json<MemoryShape>, Problem> {
    let mut shape = shown_memory(app, acquaintance).await?;
    if !shape.lasting {
        return Ok(Json(shape));
    }

    let entries = entries(app, acquaintance, NotebookQuery::Overview).await?;
    shape.told = entries
        .iter()
        .filter(|entry| entry.is_by_person && entry.source != MemorySource::Notebook)
        .take(TOLD_MAX)
        .map(|entry| entry.text.clone())
        .collect();
    shape.entries_through = entries.iter().map(|entry| entry.at).max();
    shape.entries = entries.into_iter().map(EntryShape::from).collect();
    Ok(Json(shape))
}

/// What the character should remember.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"text": "I keep bees, and live by the harbour."}))]
pub(crate) struct MemoryChange {
    /// At most 20,000 characters.
    #[schema(max_length = 20000)]
    text: String,
    /// The entries as they are to be.
    entries: Option<Vec<WantedEntry>>,
    /// As it was read. Only entries up to this time are deleted for being left out; without it, none is.
    entries_through: Option<DateTime<Utc>>,
    /// As it was read; ignored.
    #[serde(rename = "character_id")]
    _character_id: Option<Uuid>,
    /// As it was read; ignored.
    #[serde(rename = "world")]
    _world: Option<String>,
    /// As it was read; ignored.
    #[serde(rename = "lasting")]
    _lasting: Option<bool>,
    /// As it was read; ignored.
    #[serde(rename = "told")]
    _told: Option<Vec<String>>,
    /// As it was read; ignored.
    #[serde(rename = "forgotten_until")]
    _forgotten_until: Option<DateTime<Utc>>,
}

/// An entry as it is to be.
#[derive(Debug, Deserialize, ToSchema)]
pub(crate) struct WantedEntry {
    /// Left out for a new one.
    id: Option<Uuid>,
    text: String,
    pinned: Option<bool>,
}

/// Correct what a character remembers of you
///
/// Send back what `GET` gave, with your changes: entries that differ are corrected, those without an id are added, and
/// those that you leave out are deleted. Nothing else changes.
///
/// Without `entries`, the text replaces the whole memory: the character no longer recalls anything that was said
/// before. A talk that you continue still has its own lines.
#[operation(put, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    request_body(content = MemoryChange),
    responses(
        (status = 200, body = MemoryShape),
        (status = 404, description = "`unknown_character`, `unknown_entry`"),
        (status = 409, description = "`ambiguous_character`, `notebook_full`"),
        (status = 422, description = "`invalid_text`"),
    ))]
pub(crate) async fn correct_memory(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
    JsonBody(change): JsonBody<MemoryChange>,
) -> Result<Json<MemoryShape>, Problem> {
    let acquaintance = find_editable(&app, &person, &id, query.world.as_deref()).await?;
    let Some(wanted) = &change.entries else {
        app.talks
            .forget(&acquaintance, checked_text(&change.text)?)
            .await?;
        return memory_response(&app, &acquaintance).await;
    };

    // The text is checked before anything is stored, but only if the person has changed it.
    let is_unchanged = shown_memory(&app, &acquaintance).await?.text == change.text;
    let notes = if is_unchanged {
        None
    } else {
        Some(checked_text(&change.text)?)
    };

    let notebook_change =
        entry_changes(&app, &acquaintance, wanted, change.entries_through).await?;
    notebook_change.store(&app, &acquaintance).await?;
    if let Some(notes) = notes {
        app.talks.replace_summary(&acquaintance, notes).await?;
    }
    memory_response(&app, &acquaintance).await
}

/// Computes the changes that turn the notebook's entries into `wanted`. An entry that is missing from `wanted` is
/// deleted only if it is no newer than `through`.
async fn entry_changes(
    app: &AppState,
    acquaintance: &Acquaintance,
    wanted: &[WantedEntry],
    through: Option<DateTime<Utc>>,
) -> Result<NotebookChange, Problem> {
    let keys: Vec<_> = wanted
        .iter()
        .filter_map(|entry| entry.id)
        .map(LineKey)
        .collect();
    let mut change = NotebookChange::default();
    for listed in entries(app, acquaintance, NotebookQuery::Overview).await? {
        if !keys.contains(&listed.key) && through.is_some_and(|through| listed.at <= through) {
            change.delete(&listed);
        }
    }

    // Add the entries without an id, and correct the others.
    let stored_entries = entries(app, acquaintance, NotebookQuery::Keys(keys)).await?;
    for entry in wanted {
        let Some(id) = entry.id else {
            change.add(
                acquaintance,
                &entry.text,
                entry.pinned.unwrap_or(false),
                app.clock.now(),
            )?;
            continue;
        };
        let stored = stored_entries
            .iter()
            .find(|stored| stored.key.0 == id && stored.is_editable)
            .ok_or_else(|| unknown_entry(id))?;
        change.change(stored, Some(&entry.text), entry.pinned)?;
    }
    Ok(change)
}

/// Have a character forget you
///
/// Your talks stay, for you to read; the character recalls nothing of them in other talks.
#[operation(delete, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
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
    let acquaintance = find_editable(&app, &person, &id, query.world.as_deref()).await?;
    app.talks.forget(&acquaintance, "").await?;
    Ok(StatusCode::NO_CONTENT)
}
