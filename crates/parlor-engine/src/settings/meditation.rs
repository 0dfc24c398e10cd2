//! **Meditation** (`[mechanics.meditation]`): a person can send a companion to meditate. For some hours it takes no
//! part in conversations. Each run in that time raises its mood by some rungs and forgives a strike. A meditating
//! companion does not run away.

use super::MechanicSettings;
use parlor_model::Mood;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An activity that improves moods.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Meditation {
    /// How long it takes, in hours.
    #[schemars(range(min = 1, max = 720))]
    pub hours: u32,
    /// How many steps a mood improves with each run (unhappy, neutral, happy).
    #[schemars(range(min = 0, max = 2))]
    pub rise: u32,
    /// How many strikes a meditating companion loses with each run.
    #[schemars(range(min = 0, max = 1000))]
    pub forgive: u32,
}

impl Default for Meditation {
    fn default() -> Self {
        Self {
            hours: 12,
            rise: 1,
            forgive: 1,
        }
    }
}

impl MechanicSettings for Meditation {
    const NAME: &'static str = "meditation";
}

impl Meditation {
    /// Mood and strikes after one more run.
    pub fn mended(&self, mood: Mood, unhappy_count: u32) -> (Mood, u32) {
        let strikes = unhappy_count.saturating_sub(self.forgive);
        (mood.raised_by(self.rise), strikes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn meditation_improves_a_mood_one_step_at_a_time() {
        let meditation = Meditation::default();
        assert_eq!(meditation.mended(Mood::Unhappy, 3), (Mood::Neutral, 2));
        assert_eq!(meditation.mended(Mood::Neutral, 0), (Mood::Happy, 0));
    }
}
