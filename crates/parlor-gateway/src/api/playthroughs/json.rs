//! Playthroughs and saves as JSON.

use crate::described::ToSchema;
use crate::ws::values::ValuesShape;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::talks::plot::{Playthrough, ValueMap};
use parlor_model::talks::talk::Talk;
use parlor_ports::playthroughs::{ListedSave, LoadedSave};
use parlor_world::World;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use uuid::Uuid;

/// One player's state in one world.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PlaythroughShape {
    /// The story's date: a day, words, `none` or `real`.
    #[schema(example = "1931-11-14")]
    date: String,
    /// Omitted if the world shows its players none.
    #[serde(skip_serializing_if = "ValuesShape::is_empty")]
    #[schema(required = false)]
    values: ValuesShape,
    /// Most recently active first.
    talks: Vec<PlaythroughTalk>,
    /// Newest first.
    saves: Vec<SaveShape>,
}

/// A talk of a playthrough.
#[derive(Debug, Serialize, ToSchema)]
struct PlaythroughTalk {
    /// Its id.
    id: Uuid,
    /// `chat` or `room`. Both are under `/me/rooms`.
    #[schema(value_type = crate::json::TalkKind)]
    kind: &'static str,
    /// Slugs of its characters.
    characters: Vec<String>,
    /// After loading: the id that it had when it was saved.
    #[serde(skip_serializing_if = "Option::is_none")]
    saved_as: Option<Uuid>,
}

/// What is saved besides the playthrough.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"data": {"place": "cellar"}}))]
pub(crate) struct SaveRequest {
    /// Any JSON of up to 32 kB, such as your game's own state. Loading returns it, and no character sees it.
    #[serde(default)]
    pub(super) data: Value,
}

/// A saved playthrough.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SaveShape {
    /// Its name.
    name: String,
    /// When it was saved.
    saved_at: DateTime<Utc>,
    /// How many lines its talks have.
    lines: u32,
    /// Its size, which counts against the limits.
    bytes: u32,
}

/// A player's saves in one world.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SaveList {
    /// Newest first.
    pub(super) items: Vec<SaveShape>,
}

/// A playthrough that has just been loaded.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LoadedShape {
    /// As it was saved; null if there was none.
    data: Value,
    /// Omitted if the world has none that you may see.
    #[serde(skip_serializing_if = "ValuesShape::is_empty")]
    #[schema(required = false)]
    values: ValuesShape,
    /// The talks under their new ids: first the chats and then the rooms, each oldest first.
    talks: Vec<PlaythroughTalk>,
}

impl PlaythroughShape {
    /// A playthrough with its talks and saves, and only those values that the player may see.
    pub(super) fn of(
        world: &World,
        playthrough: &Playthrough,
        talks: &[Talk],
        saves: Vec<ListedSave>,
    ) -> Self {
        let talks = talks.iter().map(|talk| {
            let characters = talk
                .seated()
                .filter_map(|member| Some(&member.character.as_ref()?.slug));
            PlaythroughTalk {
                id: talk.id.0,
                kind: talk.kind.name(),
                characters: public_slugs(world, characters),
                saved_as: None,
            }
        });

        let changed_date = playthrough.dates.last().map(|change| &change.date);
        let rules = &world.plot.values;
        Self {
            values: rules
                .visible_values(playthrough.values.current(rules))
                .into(),
            date: changed_date.unwrap_or(&world.plot.date).to_string(),
            talks: talks.collect(),
            saves: saves.into_iter().map(SaveShape::from).collect(),
        }
    }
}

impl From<ListedSave> for SaveShape {
    fn from(save: ListedSave) -> Self {
        Self {
            name: save.name,
            saved_at: save.saved_at,
            lines: save.lines,
            bytes: save.bytes,
        }
    }
}

impl LoadedShape {
    pub(super) fn of(world: &World, loaded: LoadedSave, values: ValueMap) -> Self {
        let talks = loaded.talks.iter().map(|talk| PlaythroughTalk {
            id: talk.id.0,
            kind: talk.kind.name(),
            characters: public_slugs(world, talk.characters.iter()),
            saved_as: Some(talk.saved_as.0),
        });
        Self {
            talks: talks.collect(),
            data: loaded.data,
            values: values.into(),
        }
    }
}

/// The slugs by which people find these characters.
fn public_slugs<'a>(world: &'a World, characters: impl Iterator<Item = &'a Slug>) -> Vec<String> {
    characters
        .map(|slug| {
            world
                .character(slug)
                .map_or(slug, |character| character.address())
        })
        .map(Slug::to_string)
        .collect()
}
