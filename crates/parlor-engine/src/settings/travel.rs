//! **Travel** (`[mechanics.travel]`): characters move from place to place. Every place has an inbox. An arrival
//! there makes something happen: one sentence, and a choice of who moves on, with whom, and to which place. That
//! group travels in one message. Friends travel together, people go where the things they like are, and anyone who
//! has been away for long goes home. A run starts with everyone at home and a set number of groups on the move at
//! once. It ends after `max_moves`, or never.
//!
//! The rules are in [`crate::travel`]; this module has their settings. A language model may decide instead (`mind`),
//! but if its decision doesn't match the people and places that are there, the rules decide.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

mod check;
mod script;

pub use script::{IncidentTable, PartTable, SceneRoles, StorylineTable};
pub(crate) use script::{can_play, fill_line, happens_at};

use super::{MechanicSettings, NamedDialect};
use parlor_world::World;
use parlor_world::vocabulary::{DialectRequirement, SettingsProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Characters who go from place to place.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Travel {
    /// The number of moves in a run, over all groups; then everybody stays where they are. Default: no limit.
    #[schemars(with = "u32", range(min = 1))]
    pub max_moves: Option<u32>,
    /// How many groups travel at once; fewer if there are not enough people at the places where they live.
    #[schemars(range(min = 1, max = 1000))]
    pub groups: u32,
    /// How many travel together at most.
    #[schemars(range(min = 1, max = 20))]
    pub group_max: u32,
    /// The chance that a traveller's friend who is at the same place comes along.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub company: f64,
    /// After how many moves away from home a character is tired and goes home.
    #[schemars(range(min = 1, max = 1000))]
    pub tired_after: u32,
    /// The dialect that narrates what happens if none of the incidents fits: a name under [dialects], not a language
    /// model. Default: one plain sentence.
    #[schemars(with = "String")]
    pub scenes: Option<String>,
    /// The language model that decides where characters go: a name under [dialects] of kind "llm". Default: the rules
    /// decide.
    #[schemars(with = "String")]
    pub mind: Option<String>,
    /// Directions to the language model about what happens here, in a sentence or two: "Now and then somebody
    /// casts a spell."
    #[schemars(with = "String", length(min = 1, max = 2000))]
    pub directions: Option<String>,
    /// What can happen in a single scene, and to whom.
    #[schemars(length(max = 2000))]
    pub incidents: Vec<IncidentTable>,
    /// Stories that go on over several moves. A model retells their scenes, but doesn't decide their moves.
    #[schemars(length(max = 200))]
    pub storylines: Vec<StorylineTable>,
}

impl Default for Travel {
    fn default() -> Self {
        Self {
            max_moves: None,
            groups: 3,
            group_max: 4,
            company: 0.7,
            tired_after: 5,
            scenes: None,
            mind: None,
            directions: None,
            incidents: Vec::new(),
            storylines: Vec::new(),
        }
    }
}

impl MechanicSettings for Travel {
    const NAME: &'static str = "travel";
    const NEEDS_PLACES: bool = true;

    fn dialects(&self) -> Vec<NamedDialect> {
        let scenes = self
            .scenes
            .clone()
            .map(|name| ("scenes", name, DialectRequirement::Script));
        let mind = self
            .mind
            .clone()
            .map(|name| ("mind", name, DialectRequirement::Model));
        scenes.into_iter().chain(mind).collect()
    }

    fn problems(&self, world: &World) -> Vec<SettingsProblem> {
        check::problems(world, &self.incidents, &self.storylines)
    }
}
