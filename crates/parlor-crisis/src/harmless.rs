//! Remembers texts in which nothing was found. A person's line is checked when it is said, when it is shown, and
//! again with each of the next answers.

use std::hash::{BuildHasher, RandomState};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// How many texts are remembered, which is enough for the latest lines of several thousand people.
const SLOTS: usize = 65_536;

/// The hashes of texts, one in each slot. The hash has a secret key, so nobody can make two texts collide.
#[derive(Default)]
pub(super) struct HarmlessTexts {
    hasher: RandomState,
    slots: OnceLock<Box<[AtomicU64]>>,
}

impl HarmlessTexts {
    /// Returns what `find` finds in a text. If it found nothing in this text before, it is not called again.
    pub(super) fn find_unless_harmless<T>(
        &self,
        text: &str,
        find: impl FnOnce() -> Option<T>,
    ) -> Option<T> {
        // Zero marks an empty slot.
        let hash = self.hasher.hash_one(text).max(1);
        let slots = self
            .slots
            .get_or_init(|| (0..SLOTS).map(|_| AtomicU64::new(0)).collect());
        let slot = &slots[usize::try_from(hash % SLOTS as u64).unwrap_or(0)];
        if slot.load(Ordering::Relaxed) == hash {
            return None;
        }
        let found = find();
        if found.is_none() {
            slot.store(hash, Ordering::Relaxed);
        }
        found
    }
}
