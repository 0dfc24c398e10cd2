//! **Rooms** (`[mechanics.rooms]`): signed-in people sit down with several characters and each other, or join a
//! conversation between characters. Everyone knows only what they witnessed, and turns are decided without a model
//! ([`crate::rooms`]). A world with chat or a mystery has rooms even without this table.

use super::MechanicSettings;
use crate::EngineError;
use parlor_model::conversations::pace::Pace;
use parlor_world::World;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Several people and several characters in one conversation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Rooms {
    /// False switches rooms off, also in a world in which people talk with characters.
    pub allowed: bool,
    /// The most lines that characters say at the table in response to one line of a person. Default: 4, but after an answer
    /// that took over 20 seconds, only those who were addressed answer.
    #[schemars(with = "u32", range(min = 1, max = 20))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lines_max: Option<u32>,
    /// The pause between two lines of characters; the first answer comes at once.
    #[schemars(with = "String")]
    pub pause: Pace,
    /// The maximum number of people with a seat in one room.
    #[schemars(range(min = 1, max = 100))]
    pub people_max: usize,
    /// The maximum number of characters with a seat in one room.
    #[schemars(range(min = 1, max = 100))]
    pub characters_max: usize,
    /// Chance that a character passes on what a person says after joining in, 0 to 1. Default: the probability in
    /// `[mechanics.gossip]`.
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gossip: Option<f64>,
}

impl Default for Rooms {
    fn default() -> Self {
        Self {
            allowed: true,
            lines_max: None,
            pause: Pace::new(Duration::from_secs(2)),
            people_max: 16,
            characters_max: 16,
            gossip: None,
        }
    }
}

impl Rooms {
    /// A world's room settings, or `None` if it has no rooms. Never fails for a checked world.
    pub fn of(world: &World) -> Result<Option<Self>, EngineError> {
        let settings = super::of::<Self>(world)?;
        let is_for_people = world.has_chat() || world.plot.mystery.is_some();
        let settings = settings.or_else(|| is_for_people.then(Self::default));
        Ok(settings.filter(|rooms| rooms.allowed))
    }
}

/// True if people can talk with a world's characters. A world that has rooms also allows chats.
pub fn has_talks(world: &World) -> bool {
    world.has_chat() || matches!(Rooms::of(world), Ok(Some(_)))
}

impl MechanicSettings for Rooms {
    const NAME: &'static str = "rooms";
}
