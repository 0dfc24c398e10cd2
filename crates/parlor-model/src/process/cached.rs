//! The process's one cache for what is loaded, compiled or decoded from people's data.
//!
//! All kinds of value share one budget, so the memory that they take doesn't depend on how many accounts there are. When it
//! is used up, the least recently used value is dropped, and its owner makes it again when it is next needed.

use lru::LruCache;
use std::any::Any;
use std::collections::HashMap;
use std::fmt;
use std::hash::Hash;
use std::num::NonZeroU32;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError, Weak};

/// The budget unless it is set, in MiB.
pub const DEFAULT_CACHE_MIB: NonZeroU32 = NonZeroU32::new(64).expect("it is not zero");
/// About what an entry takes besides its value.
const ENTRY_BYTES: usize = 256;

static CACHE: LazyLock<Mutex<CacheEntries>> =
    LazyLock::new(|| Mutex::new(CacheEntries::new(bytes_of(DEFAULT_CACHE_MIB))));
static NEXT_ID: AtomicU64 = AtomicU64::new(0);

/// Sets the budget of this process.
pub fn set_cache_budget(mib: NonZeroU32) {
    locked(&CACHE).bytes_max = bytes_of(mib);
}

fn bytes_of(mib: NonZeroU32) -> usize {
    (mib.get() as usize).saturating_mul(1 << 20)
}

type AnyValue = Arc<dyn Any + Send + Sync>;

struct CacheEntries {
    /// Each value with its size, by the id of its [`Cached`].
    values: LruCache<u64, (AnyValue, usize)>,
    bytes: usize,
    bytes_max: usize,
}

impl CacheEntries {
    fn new(bytes_max: usize) -> Self {
        Self {
            values: LruCache::unbounded(),
            bytes: 0,
            bytes_max,
        }
    }

    /// Makes a value the most recently used. Returns the values that gave way, which must be dropped outside the lock.
    fn put(&mut self, id: u64, value: AnyValue, bytes: usize) -> Vec<AnyValue> {
        // Otherwise a value that is larger than the budget would be dropped by the next small one, each time it is made.
        let bytes = (ENTRY_BYTES + bytes).min(self.bytes_max / 4 * 3);
        self.bytes += bytes;
        let mut dropped = Vec::new();
        if let Some((before, its_bytes)) = self.values.put(id, (value, bytes)) {
            self.bytes -= its_bytes;
            dropped.push(before);
        }

        while self.bytes > self.bytes_max
            && let Some((_, (oldest, its_bytes))) = self.values.pop_lru()
        {
            self.bytes -= its_bytes;
            dropped.push(oldest);
        }
        dropped
    }

    fn remove(&mut self, id: u64) -> Option<AnyValue> {
        let (value, bytes) = self.values.pop(&id)?;
        self.bytes -= bytes;
        Some(value)
    }
}

/// A place in the cache for one value. Dropping it frees the value, and a clone is empty.
pub struct Cached<T> {
    id: u64,
    /// The value with its size. One that the cache has dropped is still found while somebody uses it.
    value: Mutex<(Weak<T>, usize)>,
}

impl<T: Send + Sync + 'static> Cached<T> {
    pub fn get(&self) -> Option<Arc<T>> {
        let (value, bytes) = locked(&self.value).clone();
        Some(self.mark_used(value.upgrade()?, bytes))
    }

    /// Returns the value, or makes it. `make` also returns the bytes that the value takes. Other threads that need it
    /// meanwhile wait.
    pub fn get_or(&self, make: impl FnOnce() -> (T, usize)) -> Arc<T> {
        let mut slot = locked(&self.value);
        let value = slot.0.upgrade().unwrap_or_else(|| {
            let (value, bytes) = make();
            let value = Arc::new(value);
            *slot = (Arc::downgrade(&value), bytes);
            value
        });
        self.mark_used(value, slot.1)
    }

    /// Replaces the value, or records its new size.
    pub fn set(&self, value: &Arc<T>, bytes: usize) {
        let mut slot = locked(&self.value);
        *slot = (Arc::downgrade(value), bytes);
        self.mark_used(value.clone(), bytes);
    }

    /// True if there is no value. Asking doesn't count as a use.
    pub fn is_empty(&self) -> bool {
        locked(&self.value).0.strong_count() == 0
    }

    fn mark_used(&self, value: Arc<T>, bytes: usize) -> Arc<T> {
        let dropped = locked(&CACHE).put(self.id, value.clone(), bytes);
        drop(dropped);
        value
    }
}

impl<T> Default for Cached<T> {
    fn default() -> Self {
        Self {
            id: NEXT_ID.fetch_add(1, Ordering::Relaxed),
            value: Mutex::default(),
        }
    }
}

impl<T> Clone for Cached<T> {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl<T> Cached<T> {
    /// Takes the value out of the cache.
    pub fn clear(&self) {
        let (value, _) = std::mem::take(&mut *locked(&self.value));
        if value.strong_count() > 0 {
            let dropped = locked(&CACHE).remove(self.id);
            drop(dropped);
        }
    }
}

impl<T> Drop for Cached<T> {
    fn drop(&mut self) {
        self.clear();
    }
}

impl<T> fmt::Debug for Cached<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Cached")
    }
}

/// Places in the cache, by key.
pub struct CachedMap<K, T>(Mutex<HashMap<K, Arc<Cached<T>>>>);

impl<K: Eq + Hash, T: Send + Sync + 'static> CachedMap<K, T> {
    /// The place for this key, which may be empty.
    pub fn place(&self, key: K) -> Arc<Cached<T>> {
        let mut places = locked(&self.0);
        if places.len() == places.capacity() {
            // The map would grow, so it first forgets the keys whose values are gone.
            places.retain(|_, place| Arc::strong_count(place) > 1 || !place.is_empty());
            let kept = places.len();
            places.reserve(kept);
        }
        places.entry(key).or_default().clone()
    }

    pub fn get(&self, key: &K) -> Option<Arc<T>> {
        let place = locked(&self.0).get(key).cloned();
        place?.get()
    }

    pub fn remove(&self, key: &K) {
        let place = locked(&self.0).remove(key);
        drop(place);
    }

    /// Frees the values for which `keep` returns false. Asking doesn't count as a use.
    pub fn retain(&self, keep: impl Fn(&T) -> bool) {
        locked(&self.0).retain(|_, place| {
            let value = locked(&place.value).0.upgrade();
            Arc::strong_count(place) > 1 || value.is_some_and(|value| keep(&value))
        });
    }
}

impl<K, T> Default for CachedMap<K, T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids_after(puts: &[(u64, usize)]) -> Vec<u64> {
        let mut entries = CacheEntries::new(100_000);
        for &(id, bytes) in puts {
            entries.put(id, Arc::new(()), bytes);
            assert!(entries.bytes <= entries.bytes_max);
        }
        entries.values.iter().rev().map(|(id, _)| *id).collect()
    }

    #[test]
    fn the_least_recently_used_values_give_way() {
        let puts = [1, 2, 3, 1, 4].map(|id| (id, 30_000));
        assert_eq!(ids_after(&puts), [3, 1, 4]);
    }

    #[test]
    fn a_value_larger_than_the_budget_is_not_evicted_by_a_small_one() {
        let puts = [(1, 30_000), (2, 500_000), (3, 1_000)];
        assert_eq!(ids_after(&puts), [2, 3]);
    }

    #[test]
    fn a_cached_value_is_computed_once_and_freed_when_its_handle_is_dropped() {
        let place = Cached::default();
        let value = Arc::downgrade(&place.get_or(|| (1, 0)));
        assert_eq!(*place.get_or(|| (2, 0)), 1);

        drop(place);
        assert!(value.upgrade().is_none());
    }

    #[test]
    fn a_map_forgets_the_keys_that_have_no_value() {
        let map = CachedMap::default();
        map.place(0).get_or(|| ("kept", 0));
        for key in 1..1_000 {
            map.place(key);
        }

        assert_eq!(map.get(&0).as_deref(), Some(&"kept"));
        assert!(locked(&map.0).len() < 10);
    }
}
