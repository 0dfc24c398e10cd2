//! A server's one cache for what is loaded, compiled or decoded from people's data.
//!
//! All kinds of value share one budget, so the memory that they take doesn't depend on how many accounts there are. When it
//! is used up, the least recently used value is dropped, and its owner makes it again when it is next needed.

use lru::LruCache;
use std::any::Any;
use std::collections::HashMap;
use std::fmt;
use std::hash::Hash;
use std::num::NonZeroU32;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

/// The budget unless it is set, in MiB.
pub const DEFAULT_CACHE_MIB: NonZeroU32 = NonZeroU32::new(64).expect("it is not zero");
/// About what an entry takes besides its value.
const ENTRY_BYTES: usize = 256;

/// Holds the values of [`Cached`] slots within one budget. Clones share it.
#[derive(Clone)]
pub struct DataCache(Arc<Mutex<CacheEntries>>);

impl DataCache {
    pub fn new(mib: NonZeroU32) -> Self {
        let bytes_max = (mib.get() as usize).saturating_mul(1 << 20);
        Self(Arc::new(Mutex::new(CacheEntries::new(bytes_max))))
    }

    /// An empty slot for one value.
    pub fn new_slot<T>(&self) -> Cached<T> {
        Cached(Mutex::new(CachedSlot::new(self)))
    }

    /// An empty map of slots.
    pub fn new_map<K, T>(&self) -> CachedMap<K, T> {
        CachedMap {
            cache: self.clone(),
            slots: Mutex::default(),
        }
    }
}

impl Default for DataCache {
    fn default() -> Self {
        Self::new(DEFAULT_CACHE_MIB)
    }
}

type AnyValue = Arc<dyn Any + Send + Sync>;

struct CacheEntries {
    /// Each value with its size, by the id of its [`Cached`].
    values: LruCache<u64, (AnyValue, usize)>,
    bytes: usize,
    bytes_max: usize,
    last_id: u64,
}

impl CacheEntries {
    fn new(bytes_max: usize) -> Self {
        Self {
            values: LruCache::unbounded(),
            bytes: 0,
            bytes_max,
            last_id: 0,
        }
    }

    /// Makes a value the most recently used. Returns the evicted values, which must be dropped outside the lock.
    fn put(&mut self, id: u64, value: AnyValue, bytes: usize) -> Vec<AnyValue> {
        // The size is capped at three quarters of the budget. Otherwise the next small value would evict a larger one
        // each time it is made.
        let bytes = (ENTRY_BYTES + bytes).min(self.bytes_max / 4 * 3);
        self.bytes += bytes;
        let mut dropped = Vec::new();
        if let Some((replaced, replaced_bytes)) = self.values.put(id, (value, bytes)) {
            self.bytes -= replaced_bytes;
            dropped.push(replaced);
        }

        while self.bytes > self.bytes_max
            && let Some((_, (oldest, oldest_bytes))) = self.values.pop_lru()
        {
            self.bytes -= oldest_bytes;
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

/// A slot in a cache for one value. Dropping it frees the value, and a clone is empty.
pub struct Cached<T>(Mutex<CachedSlot<T>>);

struct CachedSlot<T> {
    cache: DataCache,
    id: u64,
    /// A value that the cache has dropped is still found while somebody uses it.
    value: Weak<T>,
    bytes: usize,
}

impl<T> CachedSlot<T> {
    fn new(cache: &DataCache) -> Self {
        let mut entries = locked(&cache.0);
        entries.last_id += 1;
        Self {
            cache: cache.clone(),
            id: entries.last_id,
            value: Weak::new(),
            bytes: 0,
        }
    }

    fn clear(&mut self) {
        let was_alive = std::mem::take(&mut self.value).strong_count() > 0;
        if was_alive {
            // A value may own other slots, so it is dropped outside the lock.
            let dropped = locked(&self.cache.0).remove(self.id);
            drop(dropped);
        }
    }
}

impl<T: Send + Sync + 'static> CachedSlot<T> {
    fn get(&self) -> Option<Arc<T>> {
        let value = self.value.upgrade()?;
        self.mark_used(&value);
        Some(value)
    }

    fn set(&mut self, value: &Arc<T>, bytes: usize) {
        self.value = Arc::downgrade(value);
        self.bytes = bytes;
        self.mark_used(value);
    }

    fn mark_used(&self, value: &Arc<T>) {
        // As in `clear`, the evicted values are dropped outside the lock.
        let dropped = locked(&self.cache.0).put(self.id, value.clone(), self.bytes);
        drop(dropped);
    }
}

impl<T: Send + Sync + 'static> Cached<T> {
    pub fn get(&self) -> Option<Arc<T>> {
        locked(&self.0).get()
    }

    /// Returns the value, or makes it. `make` also returns the bytes that the value takes. Other threads that need it
    /// meanwhile wait.
    pub fn get_or_insert_with(&self, make: impl FnOnce() -> (T, usize)) -> Arc<T> {
        let mut slot = locked(&self.0);
        slot.get().unwrap_or_else(|| {
            let (value, bytes) = make();
            let value = Arc::new(value);
            slot.set(&value, bytes);
            value
        })
    }

    /// Replaces the value, or records its new size.
    pub fn set(&self, value: &Arc<T>, bytes: usize) {
        locked(&self.0).set(value, bytes);
    }
}

impl<T> Cached<T> {
    /// True if there is no value. Asking doesn't count as a use.
    pub fn is_empty(&self) -> bool {
        locked(&self.0).value.strong_count() == 0
    }

    /// Takes the value out of the cache.
    pub fn clear(&self) {
        locked(&self.0).clear();
    }

    /// Empties the slot, and keeps its later values in another cache.
    pub fn move_to(&self, cache: &DataCache) {
        let mut slot = locked(&self.0);
        slot.clear();
        *slot = CachedSlot::new(cache);
    }
}

impl<T> Clone for Cached<T> {
    fn clone(&self) -> Self {
        locked(&self.0).cache.new_slot()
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

/// Slots in a cache, by key.
pub struct CachedMap<K, T> {
    cache: DataCache,
    slots: Mutex<HashMap<K, Arc<Cached<T>>>>,
}

impl<K: Eq + Hash, T: Send + Sync + 'static> CachedMap<K, T> {
    /// The slot for this key, which may be empty.
    pub fn slot(&self, key: K) -> Arc<Cached<T>> {
        let mut slots = locked(&self.slots);
        if slots.len() == slots.capacity() {
            // The map would grow, so it first forgets the keys whose values are gone.
            slots.retain(|_, slot| Arc::strong_count(slot) > 1 || !slot.is_empty());
            // Space for as many keys again keeps these sweeps rare.
            let live_count = slots.len();
            slots.reserve(live_count);
        }
        slots
            .entry(key)
            .or_insert_with(|| Arc::new(self.cache.new_slot()))
            .clone()
    }

    pub fn get(&self, key: &K) -> Option<Arc<T>> {
        let slot = locked(&self.slots).get(key).cloned();
        slot?.get()
    }

    pub fn remove(&self, key: &K) {
        // The slot is dropped after the map's lock is released.
        let slot = locked(&self.slots).remove(key);
        drop(slot);
    }

    /// Frees the values for which `keep` returns false. Asking doesn't count as a use.
    pub fn retain(&self, keep: impl Fn(&T) -> bool) {
        locked(&self.slots).retain(|_, slot| {
            let value = locked(&slot.0).value.upgrade();
            // A slot that somebody else holds is always kept.
            Arc::strong_count(slot) > 1 || value.is_some_and(|value| keep(&value))
        });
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
        let place = DataCache::default().new_slot();
        let value = Arc::downgrade(&place.get_or_insert_with(|| (1, 0)));
        assert_eq!(*place.get_or_insert_with(|| (2, 0)), 1);

        drop(place);
        assert!(value.upgrade().is_none());
    }

    #[test]
    fn a_value_counts_only_against_the_cache_that_its_place_is_in() {
        let [first, second] = [(); 2].map(|()| DataCache::new(NonZeroU32::MIN));
        let [kept, moved, other] = [&first, &first, &second].map(DataCache::new_slot);
        moved.move_to(&second);
        for place in [&kept, &moved, &other] {
            place.get_or_insert_with(|| ((), 600_000));
        }

        assert!(!kept.is_empty());
        assert!(moved.is_empty());
    }

    #[test]
    fn a_map_forgets_the_keys_that_have_no_value() {
        let map = DataCache::default().new_map();
        map.slot(0).get_or_insert_with(|| ("kept", 0));
        for key in 1..1_000 {
            map.slot(key);
        }

        assert_eq!(map.get(&0).as_deref(), Some(&"kept"));
        assert!(locked(&map.slots).len() < 10);
    }
}
