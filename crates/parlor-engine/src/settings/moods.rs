//! **Moods** (`[mechanics.moods]`): how a conversation affects its participants.
//!
//! The ladder of moods is happy, neutral, unhappy. A conversation is a *conflict* if the smaller side (for or
//! against the topic) makes up at least `conflict` of all participants; otherwise it went well.
//!
//! - It went well: everyone moves up `rise` rungs, so nobody stays unhappy. Those who are then happy have their
//!   strikes forgiven (`forgive`).
//! - Conflict: anyone who was already unhappy gets a strike. Each of the others on the smaller side (on both sides
//!   in a tie) moves down `fall` rungs with a probability from `hurt_min` for the calm to `hurt_max` for the anxious (by
//!   neuroticism). If the dice spare them all and nobody got a strike, the most anxious of them moves down.
//!   Those on the larger side, or on neither, keep their mood.

use super::MechanicSettings;
use crate::settings::opinion::Side;
use parlor_model::{Mood, Roll};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Moods that follow from conversations.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Moods {
    /// A conversation is a conflict if at least this share of its participants is on the minority side, for or against
    /// the topic.
    #[schemars(range(min = 0.01, max = 0.5))]
    pub conflict: f64,
    /// By how many steps a conversation without a conflict improves each participant's mood (unhappy, neutral, happy).
    #[schemars(range(min = 1, max = 2))]
    pub rise: u32,
    /// By how many steps a conflict worsens the mood of a companion that it hurts (happy, neutral, unhappy).
    #[schemars(range(min = 1, max = 2))]
    pub fall: u32,
    /// Whether a companion that is happy after a conversation without a conflict loses all its strikes.
    pub forgive: bool,
    /// The chance that a companion on the minority side of a conflict is hurt, if its neuroticism is 0.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub hurt_min: f64,
    /// The same chance if its neuroticism is 1.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub hurt_max: f64,
}

impl Default for Moods {
    fn default() -> Self {
        Self {
            conflict: 0.3,
            rise: 1,
            fall: 1,
            forgive: true,
            hurt_min: 0.4,
            hurt_max: 0.9,
        }
    }
}

impl MechanicSettings for Moods {
    const NAME: &'static str = "moods";
}

/// The properties of a participant that matter for moods.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ParticipantMood {
    pub side: Side,
    /// 0 to 1.
    pub neuroticism: f64,
    pub mood: Mood,
    /// Their strikes.
    pub unhappy_count: u32,
}

impl Moods {
    /// True when these sides make a conflict.
    pub fn is_conflict(&self, sides: impl Iterator<Item = Side>) -> bool {
        let counts = SideCounts::of(sides);
        let share = counts.in_favor.min(counts.against) as f64 / counts.total.max(1) as f64;
        share >= self.conflict
    }

    /// Updates moods and strikes. Returns whether it was a conflict.
    pub fn settle(&self, feelings: &mut [ParticipantMood], roll: &mut Roll) -> bool {
        if self.is_conflict(feelings.iter().map(|feeling| feeling.side)) {
            self.apply_conflict(feelings, roll);
            return true;
        }
        for feeling in feelings {
            feeling.mood = feeling.mood.raised_by(self.rise);
            if self.forgive && feeling.mood == Mood::Happy {
                feeling.unhappy_count = 0;
            }
        }
        false
    }

    /// Applies a conflict to the participants' moods and strikes, as the module's documentation describes.
    fn apply_conflict(&self, feelings: &mut [ParticipantMood], roll: &mut Roll) {
        let counts = SideCounts::of(feelings.iter().map(|feeling| feeling.side));
        let loses = |side: Side| match side {
            Side::For => counts.in_favor <= counts.against,
            Side::Against => counts.against <= counts.in_favor,
            Side::Neutral => false,
        };

        let mut is_anyone_hurt = false;
        for feeling in feelings.iter_mut() {
            if feeling.mood == Mood::Unhappy {
                feeling.unhappy_count = feeling.unhappy_count.saturating_add(1);
                is_anyone_hurt = true;
            } else if loses(feeling.side) && roll.chance(self.hurt_chance(feeling.neuroticism)) {
                feeling.mood = feeling.mood.lowered_by(self.fall);
                is_anyone_hurt = true;
            }
        }
        if is_anyone_hurt {
            return;
        }

        // A conflict always hurts somebody.
        let most_anxious = feelings
            .iter_mut()
            .filter(|feeling| loses(feeling.side))
            .max_by(|a, b| a.neuroticism.total_cmp(&b.neuroticism));
        if let Some(feeling) = most_anxious {
            feeling.mood = feeling.mood.lowered_by(self.fall);
        }
    }

    fn hurt_chance(&self, neuroticism: f64) -> f64 {
        self.hurt_min + (self.hurt_max - self.hurt_min) * neuroticism
    }
}

/// How many participants are on each side. The total includes the neutral ones.
#[derive(Default)]
struct SideCounts {
    in_favor: usize,
    against: usize,
    total: usize,
}

impl SideCounts {
    fn of(sides: impl Iterator<Item = Side>) -> Self {
        let mut counts = Self::default();
        for side in sides {
            counts.total += 1;
            match side {
                Side::For => counts.in_favor += 1,
                Side::Against => counts.against += 1,
                Side::Neutral => {}
            }
        }
        counts
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    fn feeling(side: Side, mood: Mood, unhappy_count: u32) -> ParticipantMood {
        ParticipantMood {
            side,
            neuroticism: 0.5,
            mood,
            unhappy_count,
        }
    }

    fn roll(seed: u64) -> Roll {
        Dice::new(seed, Uuid::nil()).roll("test")
    }

    #[test]
    fn agreement_leaves_nobody_unhappy() {
        let mut all = Mood::ALL.map(|mood| feeling(Side::For, mood, 2)).to_vec();
        assert!(!Moods::default().settle(&mut all, &mut roll(1)));
        let after: Vec<_> = all.iter().map(|f| (f.mood, f.unhappy_count)).collect();
        assert_eq!(
            after,
            [(Mood::Happy, 0), (Mood::Happy, 0), (Mood::Neutral, 2)]
        );
    }

    #[test]
    fn a_single_dissenter_among_many_is_not_a_conflict() {
        let moods = Moods::default();
        let sides = |fors: usize, againsts: usize| {
            let sides = [vec![Side::For; fors], vec![Side::Against; againsts]].concat();
            moods.is_conflict(sides.into_iter())
        };
        assert!(sides(1, 1) && sides(2, 1) && sides(2, 2) && sides(2, 3));
        assert!(!sides(3, 1) && !sides(4, 1) && !sides(5, 0) && !sides(0, 5));
    }

    #[test]
    fn a_conflict_moves_the_smaller_side_down_by_its_fall() {
        let gentle = Moods {
            hurt_min: 0.0,
            hurt_max: 0.0,
            ..Moods::default()
        };
        let steep = Moods { fall: 2, ..gentle };
        for (moods, before, after) in [
            (Moods::default(), Mood::Happy, Mood::Neutral),
            (gentle, Mood::Happy, Mood::Neutral),
            (gentle, Mood::Neutral, Mood::Unhappy),
            (steep, Mood::Happy, Mood::Unhappy),
        ] {
            let mut roll = roll(2);
            for _ in 0..1_000 {
                let mut all = vec![
                    feeling(Side::For, Mood::Happy, 0),
                    feeling(Side::For, Mood::Happy, 0),
                    feeling(Side::Against, before, 0),
                ];
                assert!(moods.settle(&mut all, &mut roll));
                assert_eq!(all[2].mood, after);
                assert_eq!((all[0].mood, all[1].mood), (Mood::Happy, Mood::Happy));
                assert!(all.iter().all(|f| f.unhappy_count == 0));
            }
        }
    }

    #[test]
    fn a_conflict_gives_a_strike_to_those_who_are_already_unhappy() {
        let mut all = vec![
            feeling(Side::For, Mood::Unhappy, 1),
            feeling(Side::Against, Mood::Unhappy, 2),
            feeling(Side::Neutral, Mood::Unhappy, 0),
        ];
        assert!(Moods::default().settle(&mut all, &mut roll(3)));
        let strikes: Vec<_> = all.iter().map(|f| f.unhappy_count).collect();
        assert_eq!(strikes, [2, 3, 1]);
        assert!(all.iter().all(|f| f.mood == Mood::Unhappy));
    }

    #[test]
    fn the_chance_of_being_hurt_follows_neuroticism() {
        let moods = Moods::default();
        let mut roll = roll(4);
        let mut hurt = 0_u32;
        for _ in 0..100_000 {
            // One participant is already unhappy, so the rule that a conflict must hurt somebody does not apply.
            let mut all = vec![
                feeling(Side::For, Mood::Unhappy, 0),
                feeling(Side::For, Mood::Happy, 0),
                feeling(Side::Against, Mood::Happy, 0),
            ];
            moods.settle(&mut all, &mut roll);
            hurt += u32::from(all[2].mood == Mood::Neutral);
        }
        // 0.4 + 0.5 * 0.5 = 0.65; standard deviation 151.
        assert!((64_300..=65_700).contains(&hurt), "{hurt}");
    }
}
