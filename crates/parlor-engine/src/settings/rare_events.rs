//! **Rare events** (`[mechanics.rare_events]`): now and then a conversation is a special one, and its owner finds
//! some coins. It uses one of the event's own topics, and the owner is notified.

use super::MechanicSettings;
use parlor_model::Roll;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Special conversations with coins.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct RareEvents {
    /// Chance that a conversation is a rare event.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub chance: f64,
    /// The minimum number of coins that the owner gets from a rare event.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub coins_min: u32,
    /// The maximum number of coins that the owner gets from a rare event.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub coins_max: u32,
    /// The topics of such conversations. If empty, an ordinary topic is used.
    #[schemars(length(max = 1000))]
    pub topics: Vec<String>,
}

impl Default for RareEvents {
    fn default() -> Self {
        Self {
            chance: 0.05,
            coins_min: 15,
            coins_max: 35,
            topics: Vec::new(),
        }
    }
}

impl MechanicSettings for RareEvents {
    const NAME: &'static str = "rare_events";
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RareEvent<'a> {
    /// Its topic, if it has one of its own.
    pub topic: Option<&'a str>,
    pub coins: u32,
}

impl RareEvents {
    /// Draws whether this conversation is a rare event.
    pub fn draw(&self, roll: &mut Roll) -> Option<RareEvent<'_>> {
        if !roll.chance(self.chance) {
            return None;
        }
        let span = self.coins_max.saturating_sub(self.coins_min) as usize + 1;
        let extra_coins = u32::try_from(roll.below(span)).unwrap_or(0);
        Some(RareEvent {
            topic: roll.pick(&self.topics).map(String::as_str),
            coins: self.coins_min + extra_coins,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    #[test]
    fn one_conversation_in_twenty_is_a_rare_event_with_coins() {
        let events = RareEvents::default();
        let mut roll = Dice::new(1, Uuid::nil()).roll("test");
        let mut hits = 0_u32;
        let mut seen = [0_u32; 36];
        for _ in 0..1_000_000 {
            if let Some(event) = events.draw(&mut roll) {
                hits += 1;
                seen[event.coins as usize] += 1;
            }
        }
        // 50,000 expected, standard deviation 218.
        assert!((49_100..=50_900).contains(&hits), "{hits}");
        assert!(seen[..15].iter().all(|n| *n == 0));
        // 2,381 of each amount expected, standard deviation 48.
        assert!(
            seen[15..].iter().all(|n| (2_140..2_620).contains(n)),
            "{seen:?}"
        );
    }
}
