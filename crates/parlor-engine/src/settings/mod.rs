//! Tables under `[mechanics]` of a world file that never act in the step: they are settings, with the formulas that
//! go with them, for [companions](crate::companions), [travel](crate::travel), [feeds](crate::feeds) and
//! [rooms](crate::rooms). Their doc comments become the world file's schema.

pub mod absence;
pub mod calendar;
pub mod feed;
pub mod friendship;
pub mod group;
pub mod meditation;
pub mod moods;
pub mod newcomers;
pub mod nuance;
pub mod opinion;
pub mod pool;
pub mod rare_events;
pub mod rooms;
pub mod runaway;
pub mod seasons;
pub mod synergy;
pub mod tastes;
pub mod travel;

use crate::EngineError;
use parlor_world::World;
use parlor_world::vocabulary::{DialectRequirement, SettingsProblem};

/// A dialect named in settings: the settings key, the dialect's name, and the requirement it must meet.
pub(crate) type NamedDialect = (&'static str, String, DialectRequirement);

/// What a mechanic's settings struct must provide to be registered.
pub(crate) trait MechanicSettings:
    serde::de::DeserializeOwned + schemars::JsonSchema + 'static
{
    /// The table's name under `[mechanics]`.
    const NAME: &'static str;
    /// The mechanic needs places, and a home for every character.
    const NEEDS_PLACES: bool = false;
    /// The mechanic brings its own cast, so the world file need not have one.
    const BRINGS_CAST: bool = false;
    /// The mechanic's data belongs to individual people, so the world must be one where people sign in.
    const NEEDS_SESSIONS: bool = false;

    /// Characters (slugs) that the settings name, each with its key.
    fn characters(&self) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// Dialects that the settings name.
    fn dialects(&self) -> Vec<NamedDialect> {
        Vec::new()
    }

    /// The mistakes in the settings that only the whole world shows.
    fn problems(&self, _world: &World) -> Vec<SettingsProblem> {
        Vec::new()
    }
}

/// A mechanic's settings, if the world has it switched on. Never fails for a checked world.
pub(crate) fn of<S: MechanicSettings>(world: &World) -> Result<Option<S>, EngineError> {
    read(world, S::NAME, |value| S::deserialize(value))
}

/// Parses the table of the mechanic `name`, if the world has one.
pub(crate) fn read<T>(
    world: &World,
    name: &'static str,
    parse: fn(&serde_json::Value) -> serde_json::Result<T>,
) -> Result<Option<T>, EngineError> {
    world
        .mechanics
        .get(name)
        .map(parse)
        .transpose()
        .map_err(|error| EngineError::MechanicSettings {
            name,
            reason: error.to_string(),
        })
}
