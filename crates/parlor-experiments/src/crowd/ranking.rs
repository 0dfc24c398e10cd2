//! Ranks a timeline in the same order as `Feed::timeline`, but is optimized for a million readers who each see the
//! best few of a hundred posts: terms that don't depend on the post are computed once, and nothing is sorted.

use crate::timeline::{LATEST_MAX, UNREAD_MAX};
use parlor_engine::settings::feed::RankingWeights;

/// Maximum number of posts offered to a reader.
pub(super) const OFFERED_MAX: usize = UNREAD_MAX + LATEST_MAX;

/// `Feed::score` for fixed weights.
#[derive(Debug)]
pub(super) struct PostScorer {
    weights: RankingWeights,
    /// Half-lives per millisecond, negated.
    ageing: f64,
}

impl PostScorer {
    pub(super) fn new(weights: RankingWeights) -> Self {
        Self {
            weights,
            ageing: -1.0 / (weights.half_life_minutes.max(1.0) * 60_000.0),
        }
    }

    /// `interest` is from -1 to 1; for `popularity` see [`popularity`].
    #[inline]
    pub(super) fn score(&self, age_ms: f64, interest: f64, popularity: f64, followed: bool) -> f64 {
        let weights = &self.weights;
        weights.recency * exp2(age_ms * self.ageing)
            + weights.interest * interest
            + weights.popularity * popularity
            + if followed { weights.closeness } else { 0.0 }
    }
}

/// 2^x for x ≤ 0. A large crowd's latest posts are so new that five series terms give full precision.
#[inline]
fn exp2(x: f64) -> f64 {
    if x < -0.002 {
        return libm::exp2(x);
    }
    let y = x * std::f64::consts::LN_2;
    // This is the Taylor series of e^y, up to y^4 / 24.
    1.0 + y + y * y * (0.5 + y * (1.0 / 6.0) + y * y * (1.0 / 24.0))
}

/// The popularity score for this many likes, replies and reposts.
pub(super) fn popularity(reactions: u32) -> f64 {
    libm::log10(1.0 + f64::from(reactions))
}

/// Yields the indexes of ranks, highest first. Ties go to the earlier index.
#[derive(Debug)]
pub(super) struct RankTournament {
    /// A binary tree rooted at index 1, in which each node is the larger of its two children. The leaves are
    /// integers that sort like the ranks, with the index in their low bits; 0 means empty.
    keys: [u64; 2 * LEAVES_MAX],
    /// The current number of leaves, which is also the index of the first one.
    leaves: usize,
}

const LEAVES_MAX: usize = OFFERED_MAX.next_power_of_two();

impl RankTournament {
    const INDEX_MASK: u64 = LEAVES_MAX as u64 - 1;

    pub(super) fn new() -> Self {
        Self {
            keys: [0; 2 * LEAVES_MAX],
            leaves: 1,
        }
    }

    /// Starts over with these ranks.
    #[inline]
    pub(super) fn enter(&mut self, ranks: impl ExactSizeIterator<Item = f64>) {
        self.leaves = ranks.len().next_power_of_two();
        let (used, unused) = self.keys[self.leaves..2 * self.leaves].split_at_mut(ranks.len());
        unused.fill(0);
        for ((key, index), rank) in used.iter_mut().zip(0..).zip(ranks) {
            let bits = rank.to_bits();
            // Flipping all bits of a negative float, and only the sign bit of any other, gives integers in the same
            // order.
            let ordered = bits ^ ((bits.cast_signed() >> 63).cast_unsigned() | 1 << 63);
            // The low bits hold the inverted index, so that the earlier index wins a tie.
            *key = (ordered | Self::INDEX_MASK) - index;
        }
        for node in (1..self.leaves).rev() {
            self.keys[node] = self.keys[2 * node].max(self.keys[2 * node + 1]);
        }
    }
}

impl Iterator for RankTournament {
    type Item = usize;

    #[inline]
    fn next(&mut self) -> Option<usize> {
        let key = self.keys[1];
        if key == 0 {
            return None;
        }
        let index = usize::try_from(!key & Self::INDEX_MASK).ok()?;

        // Empty the winner's leaf, and replay its matches up to the root. `node ^ 1` is a node's sibling.
        let mut node = self.leaves + index;
        let mut winner = 0;
        while node > 1 {
            self.keys[node] = winner;
            winner = winner.max(self.keys[node ^ 1]);
            node /= 2;
        }
        self.keys[1] = winner;
        Some(index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_engine::settings::feed::{By, CandidatePost, Feed};
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn the_order_matches_that_of_a_live_feed(
            posts in prop::collection::vec((0..5_000_u32, -1.0..1.0, 0..3_000_u32, any::<bool>()), 0..=OFFERED_MAX),
            weights in prop::array::uniform4(-3.0..3.0_f64),
        ) {
            let [recency, interest, popularity, closeness] = weights;
            let weights = RankingWeights { recency, interest, popularity, closeness, half_life_minutes: 20.0 };
            let feed = Feed { weights, ..Feed::default() };
            let scorer = PostScorer::new(weights);
            let mut by_interest = RankTournament::new();
            let mut by_time = RankTournament::new();
            let candidates: Vec<_> = posts.into_iter().map(|(age, interest, likes, followed)| {
                CandidatePost { age_seconds: age.into(), interest, likes, is_author_followed: followed, ..CandidatePost::default() }
            }).collect();
            by_time.enter(candidates.iter().map(|post| -post.age_seconds));
            by_interest.enter(candidates.iter().map(|post| {
                scorer.score(post.age_seconds * 1_000.0, post.interest, super::popularity(post.likes), post.is_author_followed)
            }));
            prop_assert_eq!(by_interest.collect::<Vec<_>>(), feed.timeline(&candidates, By::Interest));
            prop_assert_eq!(by_time.collect::<Vec<_>>(), feed.timeline(&candidates, By::Time));
        }
    }
}
