//! One character: who they are, their mood, their bonds, and what they witnessed.

use crate::access::Viewer;
use crate::described::ToSchema;
use crate::extract::Path;
use crate::json::{Character, List, Message};
use crate::openapi::errors::WorldErrors;
use crate::problem::{Problem, unknown_character};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, Utc};
use parlor_engine::mood;
use parlor_macros::operation;
use parlor_model::{self as model, Name};
use serde::Serialize;
use std::collections::BTreeSet;

/// How many lines mood and bonds are computed from.
const WITNESSED_MAX: u32 = 200;
/// How many of those lines are shown.
const RECENT_MAX: usize = 20;

/// A character, with what follows from the latest lines that they said, heard or overheard.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct CharacterDetail {
    #[serde(flatten)]
    character: Character,
    /// How they feel: -1 (furious) to 1 (delighted); null when nothing is known.
    #[schema(required = true, minimum = -1.0, maximum = 1.0)]
    mood: Option<f64>,
    /// Their bonds with others, most recent first.
    bonds: Vec<Bond>,
    /// What they said, heard or overheard recently, newest first, at most 20.
    #[schema(value_type = Vec<Message>)]
    recent: Vec<model::Message>,
}

/// The bond between two characters.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Bond {
    /// With whom (display name).
    with: String,
    /// -1 (a grudge) to 1 (a friend).
    #[schema(minimum = -1.0, maximum = 1.0)]
    affinity: f64,
    /// The number of lines between them that this is based on.
    lines: u32,
    /// When the latest of them was said.
    last_at: DateTime<Utc>,
}

/// A character
///
/// Mood and bonds follow what was said to the character, and by it, in the latest 200 lines that it said, heard or
/// overheard (of the latest 2,000 of the world): insults hurt, kindness warms, an apology repairs. Half of a mood is
/// left after ten minutes, half of a bond after 14 days.
#[operation(get, path = "/api/worlds/{world}/characters/{slug}", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("slug" = String, Path, description = "Slug of the character.", example = "ross"),
    ),
    responses(
        (status = 200, body = CharacterDetail),
        (status = 404, description = "`unknown_character`"),
        WorldErrors,
    ))]
pub(crate) async fn character(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, slug)): Path<(String, String)>,
) -> Result<Json<CharacterDetail>, Problem> {
    let world = app.enter(&viewer, &world)?;
    let character = viewer
        .find(&world, &slug)
        .ok_or_else(|| unknown_character(&world, &slug))?;

    let mut lines = app
        .store
        .witnessed(&world.name, &character.name, WITNESSED_MAX)
        .await?;
    lines.retain(|line| world.may_remember(character, line));
    let bonds = mood::bonds(&character.name, &lines);

    let present = app
        .live_role_reports()
        .await?
        .into_iter()
        .any(|role| role.acts_for(&world.name, &character.slug));
    Ok(Json(CharacterDetail {
        character: Character::seen_by(&viewer, &world, character, present),
        mood: mood::mood(&character.name, &lines),
        bonds: bonds.into_iter().map(Bond::from).collect(),
        recent: lines.into_iter().take(RECENT_MAX).collect(),
    }))
}

/// How somebody feels.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct CharacterMood {
    /// Slug of the character.
    character: String,
    /// Its name.
    name: String,
    /// -1 (furious) to 1 (delighted).
    #[schema(minimum = -1.0, maximum = 1.0)]
    mood: f64,
}

/// How characters feel
///
/// Covers the characters in the world's latest 200 lines. Each mood is computed from what was said to them and by them
/// in those lines.
#[operation(get, path = "/api/worlds/{world}/moods", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses((status = 200, body = List<CharacterMood>), WorldErrors))]
pub(crate) async fn character_moods(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
) -> Result<Json<List<CharacterMood>>, Problem> {
    let world = app.enter(&viewer, &world)?;
    let lines = app
        .store
        .world_messages(&world.name, None, WITNESSED_MAX)
        .await?
        .items;
    let names: BTreeSet<&Name> = lines
        .iter()
        .flat_map(|line| line.to.iter().chain([&line.from]))
        .collect();
    let moods = names.into_iter().filter_map(|name| {
        let character = world
            .character_named(name)
            .filter(|character| viewer.may_list(character))?;
        Some(CharacterMood {
            character: character.slug.to_string(),
            name: character.name.to_string(),
            mood: mood::mood(name, &lines)?,
        })
    });
    Ok(Json(moods.collect()))
}

impl From<mood::Bond> for Bond {
    fn from(bond: mood::Bond) -> Self {
        Self {
            with: bond.with,
            affinity: bond.affinity,
            lines: bond.lines,
            last_at: bond.last_at,
        }
    }
}
