//! **Runaway** (`[mechanics.runaway]`): an unhappy companion with `strikes` strikes may run away after each run,
//! with probability `chance`. A runaway can be won back for coins. That is easy at first and gets harder with every
//! failure: normal, then hard. No companion leaves within `grace_hours` of moving in, so that its owner can help first.

use super::MechanicSettings;
use chrono::TimeDelta;
use parlor_model::{Difficulty, Mood, Roll};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Running away, and being won back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Runaway {
    /// An unhappy companion with at least this many strikes may run away. A companion gets a strike for each conflict
    /// that it takes part in while it is already unhappy.
    #[schemars(range(min = 1, max = 1000))]
    pub strikes: u32,
    /// The chance that such a companion runs away, in each run.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub chance: f64,
    /// For how many hours after it moved in, or was won back, a companion stays whatever its mood.
    #[schemars(range(min = 0, max = 720))]
    pub grace_hours: u32,
    /// How hard it is at first to win a runaway back: "easy", "normal" or "hard".
    pub difficulty: Difficulty,
    /// The chance that an attempt to win a runaway back succeeds.
    pub odds: Odds,
    /// What an attempt costs, in coins, whether it succeeds or not.
    pub price: Price,
}

/// The chance that an attempt to win a runaway back succeeds.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Odds {
    /// For a runaway whose difficulty is "easy".
    #[schemars(range(min = 0.0, max = 1.0))]
    pub easy: f64,
    /// For a runaway whose difficulty is "normal".
    #[schemars(range(min = 0.0, max = 1.0))]
    pub normal: f64,
    /// For a runaway whose difficulty is "hard".
    #[schemars(range(min = 0.0, max = 1.0))]
    pub hard: f64,
}

impl Default for Odds {
    fn default() -> Self {
        Self {
            easy: 0.80,
            normal: 0.50,
            hard: 0.20,
        }
    }
}

/// What an attempt costs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Price {
    /// For a runaway whose difficulty is "easy".
    #[schemars(range(min = 0, max = 1_000_000))]
    pub easy: u32,
    /// For a runaway whose difficulty is "normal".
    #[schemars(range(min = 0, max = 1_000_000))]
    pub normal: u32,
    /// For a runaway whose difficulty is "hard".
    #[schemars(range(min = 0, max = 1_000_000))]
    pub hard: u32,
}

impl Default for Price {
    fn default() -> Self {
        Self {
            easy: 10,
            normal: 25,
            hard: 50,
        }
    }
}

impl Default for Runaway {
    fn default() -> Self {
        Self {
            strikes: 3,
            chance: 0.10,
            grace_hours: 24,
            difficulty: Difficulty::Easy,
            odds: Odds::default(),
            price: Price::default(),
        }
    }
}

impl MechanicSettings for Runaway {
    const NAME: &'static str = "runaway";
}

impl Runaway {
    /// How long a companion stays after it moved in, whatever its mood.
    pub fn grace(&self) -> TimeDelta {
        TimeDelta::hours(i64::from(self.grace_hours))
    }

    /// Draws whether a companion in this state runs away now.
    pub fn runs(&self, mood: Mood, unhappy_count: u32, roll: &mut Roll) -> bool {
        mood == Mood::Unhappy && unhappy_count >= self.strikes && roll.chance(self.chance)
    }

    /// Chance that an attempt succeeds.
    pub fn odds(&self, difficulty: Difficulty) -> f64 {
        match difficulty {
            Difficulty::Easy => self.odds.easy,
            Difficulty::Normal => self.odds.normal,
            Difficulty::Hard => self.odds.hard,
        }
    }

    /// What an attempt costs, in coins.
    pub fn price(&self, difficulty: Difficulty) -> u32 {
        match difficulty {
            Difficulty::Easy => self.price.easy,
            Difficulty::Normal => self.price.normal,
            Difficulty::Hard => self.price.hard,
        }
    }

    /// Draws whether the attempt succeeds.
    pub fn comes_back(&self, difficulty: Difficulty, roll: &mut Roll) -> bool {
        roll.chance(self.odds(difficulty))
    }

    /// The outcome of an attempt to win `name` back.
    pub fn call(&self, name: &str, difficulty: Difficulty, roll: &mut Roll) -> RecoveryAttempt {
        let succeeds = self.comes_back(difficulty, roll);
        let (difficulty_after, deed) = if succeeds {
            let deed = "peeked round the corner, sniffed, and came home with you";
            (difficulty, deed)
        } else {
            let deed = "listened to all of it, and then went a little further away";
            (difficulty.harder(), deed)
        };
        RecoveryAttempt {
            succeeds,
            price: self.price(difficulty),
            difficulty: difficulty_after,
            text: format!("{name} {deed}."),
        }
    }
}

/// An attempt to win somebody back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecoveryAttempt {
    pub succeeds: bool,
    /// What it costs, in coins.
    pub price: u32,
    /// The difficulty of the next attempt.
    pub difficulty: Difficulty,
    /// What happened, in a sentence.
    pub text: String,
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    fn roll(seed: u64) -> Roll {
        Dice::new(seed, Uuid::nil()).roll("test")
    }

    /// The chi-squared statistic for `hits` in `draws` with this probability. It exceeds 10.83 by chance once in a
    /// thousand times.
    fn chi_squared(hits: u32, draws: u32, chance: f64) -> f64 {
        let hits = f64::from(hits);
        let draws = f64::from(draws);
        let expected = draws * chance;
        (hits - expected).powi(2) / expected + (hits - expected).powi(2) / (draws - expected)
    }

    #[test]
    fn an_unhappy_companion_with_three_strikes_runs_away_one_time_in_ten() {
        let runaway = Runaway::default();
        let mut roll = roll(1);
        let draws = 1_000_000;
        let hits = (0..draws).filter(|_| runaway.runs(Mood::Unhappy, 3, &mut roll));
        let hits = u32::try_from(hits.count()).unwrap();
        assert!(chi_squared(hits, draws, 0.10) < 10.83, "{hits}");
    }

    #[test]
    fn only_an_unhappy_companion_with_enough_strikes_runs_away() {
        let runaway = Runaway::default();
        let mut roll = roll(2);
        for _ in 0..10_000 {
            assert!(!runaway.runs(Mood::Unhappy, 2, &mut roll));
            assert!(!runaway.runs(Mood::Neutral, 9, &mut roll));
            assert!(!runaway.runs(Mood::Happy, 9, &mut roll));
        }
    }

    #[test]
    fn recovery_succeeds_80_50_or_20_percent_of_the_time_by_difficulty() {
        let runaway = Runaway::default();
        let mut roll = roll(3);
        for (difficulty, odds) in Difficulty::ALL.into_iter().zip([0.8, 0.5, 0.2]) {
            let draws = 1_000_000;
            let hits = (0..draws).filter(|_| runaway.comes_back(difficulty, &mut roll));
            let hits = u32::try_from(hits.count()).unwrap();
            assert!(
                chi_squared(hits, draws, odds) < 10.83,
                "{difficulty}: {hits}"
            );
        }
    }
}
