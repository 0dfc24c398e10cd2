//! Deterministic dice: the same world seed and event always produce the same rolls.

use rand_pcg::Pcg64Mcg;
use rand_pcg::rand_core::Rng;
use siphasher::sip128::{Hasher128, SipHasher13};
use std::hash::Hasher;
use std::ops::SubAssign;
use uuid::Uuid;

/// The dice of one event. Each kind of roll has a label and its own stream, so switching one mechanic on or off does
/// not change what another rolls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Dice {
    seed: u64,
    event: Uuid,
}

impl Dice {
    /// Dice for `event` in a world whose seed is `seed`.
    pub fn new(seed: u64, event: Uuid) -> Self {
        Self { seed, event }
    }

    /// Dice of the same world for something that outlasts the event (a conversation): every event gets the same dice
    /// for `id`.
    #[must_use]
    pub fn for_id(&self, id: Uuid) -> Self {
        Self::new(self.seed, id)
    }

    pub fn event(&self) -> Uuid {
        self.event
    }

    /// The stream of rolls called `label`: PCG XSL RR 128/64 (MCG), seeded with the SipHash-1-3 (128 bits, keyed
    /// with the seed) of event and label.
    #[inline]
    pub fn roll(&self, label: &str) -> Roll {
        let mut hasher = SipHasher13::new_with_keys(self.seed, 0);
        hasher.write(self.event.as_bytes());
        hasher.write(label.as_bytes());
        Roll {
            rng: Pcg64Mcg::new(hasher.finish128().as_u128()),
        }
    }

    /// True with `probability` (0..=1). A certain outcome skips the roll.
    pub fn chance(&self, label: &str, probability: f64) -> bool {
        if probability <= 0.0 || probability >= 1.0 {
            return probability >= 1.0;
        }
        self.roll(label).chance(probability)
    }
}

/// A stream of rolls.
#[derive(Debug, Clone)]
pub struct Roll {
    rng: Pcg64Mcg,
}

impl Roll {
    #[inline]
    pub fn bits(&mut self) -> u64 {
        self.rng.next_u64()
    }

    /// Uniform in 0 (included) to 1 (excluded), on a grid of 2^-53.
    #[inline]
    pub fn unit(&mut self) -> f64 {
        // 53 bits fit a double exactly.
        let whole = (self.bits() >> 11) as f64;
        // The divisor is 2^53.
        whole * (1.0 / 9_007_199_254_740_992.0)
    }

    /// True with `probability`; never for 0 or less, always for 1 or more.
    pub fn chance(&mut self, probability: f64) -> bool {
        self.unit() < probability
    }

    /// Selects each of `0..n` with `probability`, in order. The cost is proportional to the number selected, because
    /// only the geometrically distributed gaps between them are rolled.
    pub fn select_indices(&mut self, n: usize, probability: f64) -> Vec<usize> {
        if probability >= 1.0 {
            return (0..n).collect();
        }
        let mut selected = Vec::new();
        if probability.is_nan() || probability <= 0.0 {
            return selected;
        }

        let mut next = 0;
        loop {
            // The gap is never negative, and the cast saturates.
            let gap = (libm::log(1.0 - self.unit()) / libm::log1p(-probability)) as usize;
            next = gap.saturating_add(next);
            if next >= n {
                return selected;
            }
            selected.push(next);
            next += 1;
        }
    }

    /// Uniform in `0..n`, by Lemire's multiply-shift (bias below n / 2^64). 0 when `n` is 0.
    #[inline]
    pub fn below(&mut self, n: usize) -> usize {
        let wide = u128::from(self.bits()) * (n as u128);
        usize::try_from(wide >> 64).unwrap_or(0)
    }

    /// One of `items`, chosen uniformly.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        if items.is_empty() {
            None
        } else {
            items.get(self.below(items.len()))
        }
    }
}

/// For a choice by weight: the index of the weight on which `point` falls when the weights are laid end to end.
/// `None` if it is past their sum.
pub fn weighted_index<T: PartialOrd + SubAssign>(
    mut point: T,
    weights: impl IntoIterator<Item = T>,
) -> Option<usize> {
    for (index, weight) in weights.into_iter().enumerate() {
        if point < weight {
            return Some(index);
        }
        point -= weight;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dice_with_the_same_seed_event_and_label_give_the_same_rolls() {
        let dice = Dice::new(7, Uuid::from_u128(1));
        assert_eq!(dice.roll("gossip").bits(), dice.roll("gossip").bits());
        assert_ne!(dice.roll("gossip").bits(), dice.roll("aside").bits());
        assert_ne!(
            dice.roll("gossip").bits(),
            Dice::new(8, Uuid::from_u128(1)).roll("gossip").bits()
        );
    }

    #[test]
    fn a_chance_of_a_tenth_succeeds_a_tenth_of_the_time() {
        let hits = (0..100_000u128)
            .filter(|n| Dice::new(7, Uuid::from_u128(*n)).chance("gossip", 0.1))
            .count();
        // The mean is 10,000 and the standard deviation 95. Allow five deviations either way.
        assert!((9_525..=10_475).contains(&hits), "{hits}");
    }

    #[test]
    fn skipping_a_certain_roll_does_not_change_the_result() {
        let dice = Dice::new(7, Uuid::nil());
        for probability in [-1.0, 0.0, 1.0, 2.0, f64::NAN] {
            let rolled = dice.roll("rain").chance(probability);
            assert_eq!(dice.chance("rain", probability), rolled, "{probability}");
        }
    }

    #[test]
    fn each_index_is_selected_with_the_given_probability() {
        let mut roll = Dice::new(7, Uuid::nil()).roll("which");
        let mut counts = [0u32; 10];
        for _ in 0..10_000 {
            let selected = roll.select_indices(10, 0.3);
            assert!(selected.is_sorted_by(|a, b| a < b), "{selected:?}");
            selected.iter().for_each(|n| counts[*n] += 1);
        }
        // The mean is 3,000 and the standard deviation 46. Allow five deviations either way.
        assert!(
            counts.iter().all(|n| (2_770..=3_230).contains(n)),
            "{counts:?}"
        );
        assert!(roll.select_indices(3, 0.0).is_empty());
        assert_eq!(roll.select_indices(3, 1.0), [0, 1, 2]);
        assert!(roll.select_indices(0, 0.5).is_empty());
        assert!(roll.select_indices(1_000, f64::MIN_POSITIVE).is_empty());
    }

    #[test]
    fn chances_of_zero_and_one_are_exact() {
        let mut roll = Dice::new(1, Uuid::nil()).roll("x");
        assert!((0..1000).all(|_| !roll.chance(0.0)));
        assert!((0..1000).all(|_| roll.chance(1.0)));
    }
}
