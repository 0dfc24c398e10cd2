//! Caches how recent lines were rated. Rating a line takes longer than everything else that the rules do with it, and
//! the same lines come again: scripts repeat theirs, and in a conversation each line is looked at with every later one.
//! All threads share a cache, because the next step of a conversation may run on any of them.

use foldhash::quality::RandomState;
use std::hash::{BuildHasher, Hash};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// Two lines that share a slot evict each other at every step, so there are many more slots than lines in use.
const SLOTS: usize = 1 << 18;

/// Selects the part of a slot that holds a line's hash. The lowest 16 bits hold the rating instead, which loses
/// nothing, because the slot's index is taken from the hash's lowest bits.
const HASH_BITS: u64 = !(u16::MAX as u64);

static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::default);

pub(crate) struct RatingCache([AtomicU64; SLOTS]);

impl RatingCache {
    /// Only for a `static`, because the slots take 2 MiB.
    pub(crate) const fn new() -> Self {
        Self([const { AtomicU64::new(0) }; SLOTS])
    }

    /// Returns the cached result of `rate` for a line. `rate` must be deterministic.
    pub(crate) fn get_or_compute(&self, line: impl Hash, rate: impl FnOnce() -> u16) -> u16 {
        let hash = HASHER.hash_one(line);
        let slot = &self.0[hash as usize % SLOTS];
        let cached = slot.load(Ordering::Relaxed);
        if cached & HASH_BITS == hash & HASH_BITS {
            return cached as u16;
        }

        let rating = rate();
        slot.store((hash & HASH_BITS) | u64::from(rating), Ordering::Relaxed);
        rating
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_line_gets_its_cached_rating() {
        static CACHE: RatingCache = RatingCache::new();

        for rating in [0, 1, u16::MAX] {
            assert_eq!(CACHE.get_or_compute(("Hello", rating), || rating), rating);
            assert_eq!(CACHE.get_or_compute(("Hello", rating), || 7), rating);
        }
    }
}
