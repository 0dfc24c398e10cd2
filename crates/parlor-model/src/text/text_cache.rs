//! Caches what was computed from a text. Every line of a talk comes back with each later answer, and should be analysed
//! only once.

use foldhash::HashMap;
use std::hash::{BuildHasher, Hash, RandomState};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// About what an entry takes besides what its value owns.
const ENTRY_BYTES: usize = 64;

/// A cache of the most recently used values. It holds hashes instead of keys. The hash has a secret key, so nobody can
/// make two texts collide.
pub struct TextCache<V> {
    hasher: RandomState,
    bytes_max: usize,
    bytes_of: fn(&V) -> usize,
    entries: Mutex<Generations<V>>,
}

/// When `new` has half of the allowed size, it replaces `old`.
struct Generations<V> {
    new: HashMap<u64, V>,
    new_bytes: usize,
    old: HashMap<u64, V>,
}

impl<V: Clone> TextCache<V> {
    /// A cache of about `bytes_max` bytes. `bytes_of` estimates the memory that a value owns.
    pub fn new(bytes_max: usize, bytes_of: fn(&V) -> usize) -> Self {
        Self {
            hasher: RandomState::new(),
            bytes_max,
            bytes_of,
            entries: Mutex::new(Generations {
                new: HashMap::default(),
                new_bytes: 0,
                old: HashMap::default(),
            }),
        }
    }

    /// Returns the cached value, or computes it. The key must include everything that the value depends on.
    pub fn get_or_compute(&self, key: impl Hash, compute: impl FnOnce() -> V) -> V {
        let key = self.hasher.hash_one(key);
        let old = {
            let mut entries = self.entries();
            if let Some(value) = entries.new.get(&key) {
                return value.clone();
            }
            entries.old.remove(&key)
        };
        let value = old.unwrap_or_else(compute);

        let mut entries = self.entries();
        if entries.new_bytes >= self.bytes_max / 2 {
            entries.old = std::mem::take(&mut entries.new);
            entries.new_bytes = 0;
        }
        entries.new_bytes += ENTRY_BYTES + (self.bytes_of)(&value);
        entries.new.insert(key, value.clone());
        value
    }

    fn entries(&self) -> MutexGuard<'_, Generations<V>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_cache_keeps_recently_used_values_and_evicts_the_rest() {
        let cache = TextCache::new(100 * (ENTRY_BYTES + 1_000), |_| 1_000);
        for number in 0..1_000 {
            assert_eq!(cache.get_or_compute("in use", || number), 0);
            assert_eq!(cache.get_or_compute(number, || number), number);
        }

        assert_eq!(cache.get_or_compute(5, || -1), -1);
        let entries = cache.entries();
        assert!(entries.new.len() + entries.old.len() <= 100);
    }
}
