//! Reading, correcting and deleting what a character remembers about the caller.

use super::acquaintance::{MemoryQuery, find_editable, find_notebook};
use super::notebook::{EntryShape, NotebookChange, checked_text, entries, unknown_entry};
use crate::auth::Person;
use crate::described::ToSchema;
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
use parlor_ports::notebook::{Notebook, NotebookQuery};
use parlor_ranking::recallable::is_recallable;
use parlor_services::worlds::Worlds;
use parlor_world::PeopleMemory;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Maximum number of lines in `told`.
const TOLD_MAX: usize = 16;

/// What a character remembers of a person.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct MemoryShape {
    /// Id of the character.
    character_id: Uuid,
    /// Slug of the world.
    world: String,
    /// False if this world's characters remember nothing beyond one talk.
    lasting: bool,
    /// The id of the talk whose own memory this is; left out for the memory that the other talks have in common.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    talk_id: Option<Uuid>,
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
    pub(crate) forgotten_until: Option<DateTime<Utc>>,
}

impl MemoryShape {
    /// Leaves `told`, `entries` and `forgotten_until` empty.
    pub(crate) fn of(worlds: &Worlds, acquaintance: &Acquaintance, memory: &PersonMemory) -> Self {
        let world = worlds.get(&acquaintance.world);
        Self {
            character_id: character_id(&acquaintance.world, &acquaintance.character),
            world: acquaintance.world.to_string(),
            lasting: world.is_some_and(|world| world.memory.people == PeopleMemory::Always),
            talk_id: None,
            text: memory.with_notes(&memory.summary),
            told: Vec::new(),
            entries: Vec::new(),
            entries_through: None,
            forgotten_until: None,
        }
    }
}

/// What a character remembers of you
#[operation(get, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    responses(
        (status = 200, body = MemoryShape),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`"),
        (status = 409, description = "`ambiguous_character`"),
    ))]
pub(crate) async fn read_memory(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
    _: RecallingRead,
) -> Result<Json<MemoryShape>, Problem> {
    let notebook = find_notebook(&app, &person, &id, &query).await?;
    memory_response(&app, &notebook).await
}

/// The memory as it is shown to the person, without a summary that is too painful to be recalled.
async fn shown_memory(app: &AppState, notebook: &Notebook) -> Result<MemoryShape, Problem> {
    let acquaintance = &notebook.acquaintance;
    // A talk with its own notebook has the summary of its story instead.
    let mut memory = match notebook.story {
        Some(_) => PersonMemory::default(),
        None => app.store.memory(acquaintance).await?,
    };
    let world = app.worlds.get(&acquaintance.world);
    if world.is_some_and(|world| !is_recallable(&world.crisis_phrases, &memory.summary)) {
        memory.void_summary();
    }
    Ok(MemoryShape {
        talk_id: notebook.story_id().map(|talk| talk.0),
        forgotten_until: app.talks.forgotten_until(notebook).await?,
        ..MemoryShape::of(&app.worlds, acquaintance, &memory)
    })
}

async fn memory_response(
    app: &AppState,
    notebook: &Notebook,
) -> Result<Json<MemoryShape>, Problem> {
    let mut shape = shown_memory(app, notebook).await?;
    if !shape.lasting && notebook.story.is_none() {
        return Ok(Json(shape));
    }

    let entries = entries(app, notebook, NotebookQuery::Overview).await?;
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
    #[serde(rename = "talk_id")]
    _talk_id: Option<Uuid>,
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
/// Without `entries`, the text replaces the whole memory: the character forgets everything, as with `DELETE`.
/// A talk's own memory has no `text`, and takes one as an entry.
#[operation(put, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    request_body(content = MemoryChange),
    responses(
        (status = 200, body = MemoryShape),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`, `unknown_entry`"),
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
    let notebook = find_editable(&app, &person, &id, &query).await?;
    let Some(wanted) = &change.entries else {
        let notes = checked_text(&change.text)?;
        app.talks.forget(&notebook).await?;
        store_notes(&app, &notebook, notes).await?;
        return memory_response(&app, &notebook).await;
    };

    // The text is checked before anything is stored, but only if the person has changed it.
    let is_unchanged = shown_memory(&app, &notebook).await?.text == change.text;
    let notes = if is_unchanged {
        None
    } else {
        Some(checked_text(&change.text)?)
    };

    let notebook_change = entry_changes(&app, &notebook, wanted, change.entries_through).await?;
    notebook_change.store(&app, &notebook).await?;
    if let Some(notes) = notes {
        store_notes(&app, &notebook, notes).await?;
    }
    memory_response(&app, &notebook).await
}

/// Stores the person's own text in place of the summary, or as an entry where there is no summary.
async fn store_notes(app: &AppState, notebook: &Notebook, notes: &str) -> Result<(), Problem> {
    if notebook.story.is_none() {
        return Ok(app
            .talks
            .replace_summary(&notebook.acquaintance, notes)
            .await?);
    }
    let mut change = NotebookChange::default();
    if !notes.is_empty() {
        let is_pinned = false;
        change.add(notebook, notes, is_pinned, app.clock.now())?;
    }
    change.store(app, notebook).await
}

/// Computes the changes that turn the notebook's entries into `wanted`. An entry that is missing from `wanted` is
/// deleted only if it is no newer than `through`.
async fn entry_changes(
    app: &AppState,
    notebook: &Notebook,
    wanted: &[WantedEntry],
    through: Option<DateTime<Utc>>,
) -> Result<NotebookChange, Problem> {
    let keys: Vec<_> = wanted
        .iter()
        .filter_map(|entry| entry.id)
        .map(LineKey)
        .collect();
    let mut change = NotebookChange::default();
    for listed in entries(app, notebook, NotebookQuery::Overview).await? {
        if !keys.contains(&listed.key) && through.is_some_and(|through| listed.at <= through) {
            change.delete(&listed);
        }
    }

    // Add the entries without an id, and correct the others.
    let stored_entries = entries(app, notebook, NotebookQuery::Keys(keys)).await?;
    for entry in wanted {
        let Some(id) = entry.id else {
            change.add(
                notebook,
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
/// Your talks stay, for you to read; none of their lines so far reaches the character again, also if you continue one.
/// A talk that is kept apart is only forgotten if you name it.
#[operation(delete, path = "/me/memories/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character, or id of a companion."), MemoryQuery),
    responses(
        (status = 204, description = "It is forgotten."),
        (status = 404, description = "`unknown_character`, `unknown_talk`, `unknown_member`"),
        (status = 409, description = "`ambiguous_character`"),
    ))]
pub(crate) async fn delete_memory(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<MemoryQuery>,
) -> Result<StatusCode, Problem> {
    let notebook = find_editable(&app, &person, &id, &query).await?;
    app.talks.forget(&notebook).await?;
    Ok(StatusCode::NO_CONTENT)
}
