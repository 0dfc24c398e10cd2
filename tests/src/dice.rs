//! Randomness whose seed is printed, so that a run can be reproduced.

use std::time::Duration;

/// The seed that is used unless `PARLOR_TEST_SEED` is set.
const USUAL_SEED: u64 = 7;

/// The seed of a test's own dice and of the worlds that it runs: `PARLOR_TEST_SEED`, or the usual one. It is printed,
/// and so is in the report if the test fails.
///
/// # Panics
/// The variable is not a number.
pub fn printed_seed() -> u64 {
    let given = std::env::var("PARLOR_TEST_SEED");
    let seed = given.map_or(USUAL_SEED, |text| {
        text.parse().expect("PARLOR_TEST_SEED is a number")
    });
    println!("the same dice again: PARLOR_TEST_SEED={seed}");
    seed
}

/// Splitmix64 (Steele, Lea and Flood 2014): enough to choose victims and moments.
#[derive(Debug, Clone)]
pub struct Dice {
    state: u64,
}

impl Dice {
    /// Dice for `what`, with the seed of [`printed_seed`].
    pub fn printed(what: &str) -> Self {
        print!("{what}, ");
        Self {
            state: printed_seed(),
        }
    }

    fn next(&mut self) -> u64 {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.state;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Picks one at random.
    ///
    /// # Panics
    /// The slice is empty.
    pub fn pick<'a, T>(&mut self, from: &'a [T]) -> &'a T {
        assert!(!from.is_empty(), "nothing to pick from");
        let len = u64::try_from(from.len()).unwrap_or(u64::MAX);
        let at = usize::try_from(self.next() % len).unwrap_or_default();
        &from[at]
    }

    /// Sleeps for a random time, up to `longest`, so that the test acts at a moment that the server does not expect.
    pub async fn moment(&mut self, longest: Duration) {
        let longest_us = u64::try_from(longest.as_micros())
            .unwrap_or(u64::MAX)
            .max(1);
        tokio::time::sleep(Duration::from_micros(self.next() % longest_us)).await;
    }
}
