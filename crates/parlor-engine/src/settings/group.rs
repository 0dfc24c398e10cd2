//! **Group** (`[mechanics.group]`): one person's companions talk among themselves, a whole conversation at a time.
//! The number of participants is drawn by weight, and each says a few lines.
//!
//! The first participant opens. After that nobody speaks twice in a row, and a participant with more lines left is
//! likelier to be next. Two participants therefore take turns.

use super::MechanicSettings;
use parlor_model::Roll;
use parlor_model::people::companion::TALKERS_MIN;
use parlor_model::process::dice::weighted_index;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Conversations among a person's companions.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Group {
    /// The relative frequencies of conversations among two, three, four and five companions. If fewer companions are
    /// free than were drawn, all the free ones take part.
    #[schemars(length(min = 1, max = 7))]
    pub weights: Vec<u32>,
    /// The minimum number of lines that each participant says.
    #[schemars(range(min = 1, max = 20))]
    pub lines_min: u32,
    /// The maximum number of lines that each participant says.
    #[schemars(range(min = 1, max = 20))]
    pub lines_max: u32,
    /// The percentage of people whose companions talk in scheduled runs. Every run includes the same people, and
    /// raising the percentage only adds others.
    #[schemars(range(min = 0.0, max = 100.0))]
    pub percent: f64,
}

impl Default for Group {
    fn default() -> Self {
        Self {
            weights: vec![40, 30, 20, 10],
            lines_min: 2,
            lines_max: 4,
            percent: 100.0,
        }
    }
}

impl MechanicSettings for Group {
    const NAME: &'static str = "group";
    const NEEDS_SESSIONS: bool = true;
}

impl Group {
    /// Draws how many of the `free` companions take part. `None` if there are too few.
    #[must_use]
    pub fn size(&self, free: usize, roll: &mut Roll) -> Option<usize> {
        if free < TALKERS_MIN {
            return None;
        }
        let weights = self.weights.iter().map(|weight| *weight as usize);
        let drawn = weighted_index(roll.below(weights.clone().sum()), weights);
        Some((TALKERS_MIN + drawn.unwrap_or(self.weights.len())).min(free))
    }

    /// Draws `size` values from `0..free` uniformly, in draw order (a partial Fisher-Yates shuffle).
    #[must_use]
    pub fn draw(free: usize, size: usize, roll: &mut Roll) -> Vec<usize> {
        let mut indexes: Vec<usize> = (0..free).collect();
        for index in 0..size.min(free) {
            let other = index + roll.below(free - index);
            indexes.swap(index, other);
        }
        indexes.truncate(size);
        indexes
    }

    /// The speaker of each line, as an index among `size` participants. The first is 0.
    #[must_use]
    pub fn order(&self, size: usize, roll: &mut Roll) -> Vec<usize> {
        let mut lines_left = self.draw_line_counts(size, roll);
        let mut total_left: usize = lines_left.iter().sum();
        let mut order = Vec::with_capacity(total_left);
        let mut speaker = 0;
        while total_left > 0 {
            lines_left[speaker] -= 1;
            total_left -= 1;
            order.push(speaker);
            if total_left > 0 {
                speaker = next_speaker(speaker, &lines_left, total_left, roll);
            }
        }
        order
    }

    /// How many lines each participant says.
    fn draw_line_counts(&self, size: usize, roll: &mut Roll) -> Vec<usize> {
        let min = self.lines_min as usize;
        let max = self.lines_max as usize;
        let span = max.saturating_sub(min) + 1;
        let mut line_counts: Vec<usize> = (0..size).map(|_| min + roll.below(span)).collect();
        if let [first, second] = line_counts.as_mut_slice() {
            // Two participants take turns, so the opener says as many lines as the other, or one more.
            let more = (*first).max(*second);
            let less = (*first).min(*second);
            (*first, *second) = (more, less.max(more - 1));
        }
        line_counts
    }
}

/// Picks the speaker after `last` from the others, weighted by their remaining lines. Someone with more lines left
/// than all others together must be next, or they would later speak twice in a row.
fn next_speaker(last: usize, lines_left: &[usize], total_left: usize, roll: &mut Roll) -> usize {
    let forced_speaker =
        (0..lines_left.len()).find(|who| *who != last && lines_left[*who] * 2 > total_left);
    if let Some(who) = forced_speaker {
        return who;
    }
    let weights = (0..lines_left.len()).map(|who| if who == last { 0 } else { lines_left[who] });
    weighted_index(roll.below(total_left - lines_left[last]), weights).unwrap_or(last)
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    fn roll(seed: u64) -> Roll {
        Dice::new(seed, Uuid::nil()).roll("test")
    }

    /// Pearson's chi-squared statistic.
    fn chi_squared(seen: &[u32], expected: &[f64]) -> f64 {
        let terms = seen.iter().zip(expected);
        terms
            .map(|(seen, expected)| (f64::from(*seen) - expected).powi(2) / expected)
            .sum()
    }

    #[test]
    fn group_sizes_of_two_to_five_follow_their_weights() {
        let group = Group::default();
        let mut roll = roll(1);
        let mut seen = [0_u32; 4];
        for _ in 0..1_000_000 {
            seen[group.size(8, &mut roll).unwrap() - 2] += 1;
        }
        let expected = [400_000.0, 300_000.0, 200_000.0, 100_000.0];
        // With three degrees of freedom, 16.27 is exceeded by chance once in a thousand times.
        assert!(chi_squared(&seen, &expected) < 16.27, "{seen:?}");
    }

    #[test]
    fn a_group_needs_two_free_companions_and_never_exceeds_those_available() {
        let group = Group::default();
        let mut roll = roll(2);
        assert_eq!(group.size(0, &mut roll), None);
        assert_eq!(group.size(1, &mut roll), None);
        assert!((0..1_000).all(|_| group.size(2, &mut roll) == Some(2)));
        assert!((0..1_000).all(|_| group.size(3, &mut roll) <= Some(3)));
    }

    #[test]
    fn every_companion_is_drawn_equally_often() {
        let mut roll = roll(3);
        let mut seen = [0_u32; 8];
        for _ in 0..100_000 {
            let drawn = Group::draw(8, 3, &mut roll);
            assert_eq!(drawn.len(), 3);
            drawn.iter().for_each(|who| seen[*who] += 1);
        }
        // Seven degrees of freedom. Drawing without replacement only makes the statistic smaller.
        assert!(chi_squared(&seen, &[37_500.0; 8]) < 24.32, "{seen:?}");
    }

    #[test]
    fn each_companion_says_two_to_four_lines_and_never_two_in_a_row() {
        let group = Group::default();
        let mut roll = roll(4);
        for size in 2..=5 {
            for _ in 0..20_000 {
                let order = group.order(size, &mut roll);
                assert_eq!(order[0], 0);
                assert!(order.windows(2).all(|two| two[0] != two[1]), "{order:?}");
                for who in 0..size {
                    let lines = order.iter().filter(|speaker| **speaker == who).count();
                    assert!((2..=4).contains(&lines), "{order:?}");
                }
            }
        }
    }

    #[test]
    fn a_conversation_has_about_nine_lines() {
        let group = Group::default();
        let mut roll = roll(5);
        let lines: usize = (0..20_000)
            .map(|_| {
                let size = group.size(8, &mut roll).unwrap();
                group.order(size, &mut roll).len()
            })
            .sum();
        assert!((170_000..190_000).contains(&lines), "{lines}");
    }
}
