//! **Absence** (`[mechanics.absence]`): companions talk about an owner who has been away for some days. The topic of
//! a conversation is then sometimes that they miss the owner.

use super::MechanicSettings;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::Roll;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Topics while the owner is away.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Absence {
    /// After how many days without a visit companions begin to miss their owner.
    #[schemars(range(min = 1, max = 3650))]
    pub days: u32,
    /// Chance that a conversation is then about missing them.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub chance: f64,
    /// The topics of such conversations.
    #[schemars(length(max = 1000))]
    pub topics: Vec<String>,
}

impl Default for Absence {
    fn default() -> Self {
        Self {
            days: 3,
            chance: 0.5,
            topics: vec!["where our person has gone".to_owned()],
        }
    }
}

impl MechanicSettings for Absence {
    const NAME: &'static str = "absence";
}

impl Absence {
    /// Draws whether this conversation is about an owner who was last seen at `seen_at`, and returns the topic. An
    /// owner who never visited is not missed.
    pub fn draw(
        &self,
        seen_at: Option<DateTime<Utc>>,
        now: DateTime<Utc>,
        roll: &mut Roll,
    ) -> Option<&str> {
        let is_away = now - seen_at? >= TimeDelta::days(i64::from(self.days));
        if !is_away || !roll.chance(self.chance) {
            return None;
        }
        roll.pick(&self.topics).map(String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    #[test]
    fn companions_talk_about_an_owner_who_has_been_away_for_three_days() {
        let absence = Absence {
            chance: 1.0,
            ..Absence::default()
        };
        let mut roll = Dice::new(1, Uuid::nil()).roll("test");
        let now = DateTime::from_timestamp(1_800_000_000, 0).unwrap();
        let mut ask = |seen_at| absence.draw(seen_at, now, &mut roll).is_some();
        assert!(ask(Some(now - TimeDelta::days(3))));
        assert!(!ask(Some(now - TimeDelta::days(3) + TimeDelta::seconds(1))));
        assert!(!ask(None));
    }
}
