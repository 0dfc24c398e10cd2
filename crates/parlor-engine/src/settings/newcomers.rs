//! **Newcomers** (`[mechanics.newcomers]`): the companions that a new person starts with. One is chosen, and the
//! others come along. Some have been through a lot: they arrive unhappy, with strikes, and need care.

use super::MechanicSettings;
use parlor_model::{Mood, Roll};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The companions that a new person starts with, and their moods.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Newcomers {
    /// How many companions a person starts with, including the one that they chose.
    #[schemars(range(min = 2, max = 50))]
    pub companions: u32,
    /// The chance that a companion other than the chosen one starts out unhappy.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub unhappy: f64,
    /// How many strikes those unhappy companions start with.
    #[schemars(range(min = 0, max = 1000))]
    pub strikes: u32,
    /// How many coins a person starts with.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub coins: u32,
}

impl Default for Newcomers {
    fn default() -> Self {
        Self {
            companions: 8,
            unhappy: 0.4,
            strikes: 3,
            coins: 20,
        }
    }
}

impl MechanicSettings for Newcomers {
    const NAME: &'static str = "newcomers";
}

impl Newcomers {
    /// For a world without this mechanic: the default number of companions, all in a neutral mood.
    pub(crate) const PLAIN: Self = Self {
        companions: 8,
        unhappy: 0.0,
        strikes: 0,
        coins: 0,
    };

    /// Draws the mood and strikes of a companion that comes along.
    pub fn state(&self, roll: &mut Roll) -> (Mood, u32) {
        if roll.chance(self.unhappy) {
            (Mood::Unhappy, self.strikes)
        } else {
            (Mood::Neutral, 0)
        }
    }
}
