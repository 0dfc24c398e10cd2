//! Tokens by their numbers, and runs of them as keys.

/// Maximum number of distinct tokens. Further ones are not learned.
pub(super) const WORDS_MAX: usize = 1 << 20;

/// The token that marks the start and end of a sentence.
pub(super) const EDGE: u32 = 0;

/// Bits of a token in a key. Five tokens fit.
const TOKEN_BITS: u32 = 24;

/// How many tokens the next one depends on: 1 to 4.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MarkovOrder(pub(super) u8);

impl MarkovOrder {
    /// `None` outside 1 to 4.
    pub fn new(order: u8) -> Option<Self> {
        (1..=4).contains(&order).then_some(Self(order))
    }

    pub fn get(self) -> u8 {
        self.0
    }

    /// The order of the backward chain: one less, since it only has to reach a possible sentence start.
    pub(super) fn backward(self) -> u8 {
        self.0.saturating_sub(1).max(1)
    }
}

/// Up to five tokens in 24-bit fields, the first in the highest. Positions after the end of a sentence hold
/// [`EDGE`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct NGram(u128);

impl NGram {
    pub(super) fn of(tokens: impl Iterator<Item = u32>) -> Self {
        let mut key = 0u128;
        for (position, token) in (0..5).zip(tokens) {
            key |= u128::from(token) << (TOKEN_BITS * (4 - position));
        }
        Self(key)
    }

    /// The token at a position from 0 to 4.
    pub(super) fn token(self, position: u32) -> u32 {
        let field = self.0 >> (TOKEN_BITS * (4 - position));
        u32::try_from(field & ((1 << TOKEN_BITS) - 1)).unwrap_or(EDGE)
    }

    pub(super) fn renumbered(self, new_ids: &[u32]) -> Self {
        Self::of((0..5).map(|position| {
            let token = self.token(position) as usize;
            new_ids.get(token).copied().unwrap_or(EDGE)
        }))
    }

    /// Returns a uniformly distributed hash for sampling keys, by Fibonacci hashing of both halves.
    pub(super) fn sampling_hash(self) -> u64 {
        let [low, high] = [self.0 as u64, (self.0 >> 64) as u64];
        (low ^ high.rotate_left(29)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 16
    }
}
