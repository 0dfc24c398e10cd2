//! JSON types for travel.

use crate::described::ToSchema;
use crate::json::Move;
use parlor_model as model;
use serde::Serialize;
use uuid::Uuid;

/// The journey of a character, or a part of it.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Journey {
    /// Display name.
    pub(crate) character: String,
    /// Where they are at home; null in a world without places.
    #[schema(required = true)]
    pub(crate) home: Option<String>,
    /// Where they are, or where they go; null before the first run.
    #[schema(required = true)]
    pub(crate) place: Option<String>,
    /// True while they are on the way there.
    pub(crate) travelling: bool,
    /// Months of which moves of the world are missing, if any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) removed: Vec<crate::removed::MonthGap>,
    /// Their moves, oldest first.
    pub(crate) items: Vec<Move>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_cursor: Option<String>,
}

/// A place, with who is there.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PlaceState {
    /// Display name.
    pub(crate) place: String,
    /// Its slug.
    pub(crate) slug: String,
    /// One sentence about it.
    pub(crate) about: String,
    /// How many characters it holds; null: any number.
    #[schema(required = true)]
    pub(crate) capacity: Option<u32>,
    /// The slug of the place that is passed on the way here and back; left out if the way is direct.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) via: Option<String>,
    /// Its queue or topic.
    pub(crate) queue: String,
    /// True while a running process handles arrivals.
    pub(crate) up: bool,
    /// Messages that wait there; null while the bus can't be asked.
    #[schema(required = true)]
    pub(crate) waiting: Option<u64>,
    /// How many characters are here, or on their way here.
    pub(crate) count: u64,
    /// Who is here, or on their way here (display names), at most 1,000.
    pub(crate) characters: Vec<String>,
    /// Those of them who are still on their way.
    pub(crate) travelling: Vec<String>,
}

/// Who is where in a world.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct States {
    /// The world's slug.
    pub(crate) world: String,
    /// Its places, in the order of the world file.
    pub(crate) places: Vec<PlaceState>,
}

/// A run has begun.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct RunBegun {
    /// Always `started`.
    pub(crate) status: &'static str,
    /// The world's slug.
    pub(crate) world: String,
    /// Its id.
    pub(crate) run: Uuid,
    /// How many characters are at home now.
    pub(crate) characters: usize,
    /// How many places there are.
    pub(crate) places: usize,
}

impl RunBegun {
    pub(crate) fn of(world: &parlor_world::World, run: model::RunId) -> Self {
        Self {
            status: "started",
            world: world.name.to_string(),
            run: run.0,
            characters: world.public_cast().count(),
            places: world.places.len(),
        }
    }
}
