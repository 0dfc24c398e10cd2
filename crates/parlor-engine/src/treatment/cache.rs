//! Caches recent lines' treatments. In a conversation each line is looked at again with every later one, and
//! analyzing it takes longer than everything else that the rules do with it.

use super::Treatment;
use foldhash::quality::RandomState;
use std::cell::RefCell;
use std::hash::BuildHasher;

/// Maximum number of lines cached per thread.
const SLOTS: usize = 16_384;

thread_local! {
    static KNOWN: RefCell<TreatmentCache> = RefCell::default();
}

/// One line per slot: a new line evicts the old one.
#[derive(Default)]
struct TreatmentCache {
    hasher: RandomState,
    slots: Vec<Option<(u64, Option<Treatment>)>>,
}

/// Returns the cached result of `read` for a text said to `listener`. `read` must be deterministic.
pub(super) fn or_read(
    text: &str,
    listener: &str,
    read: impl FnOnce() -> Option<Treatment>,
) -> Option<Treatment> {
    KNOWN.with_borrow_mut(|known| {
        let key = known.hasher.hash_one((text, listener));
        let at = usize::try_from(key % SLOTS as u64).unwrap_or(0);
        if known.slots.is_empty() {
            known.slots.resize(SLOTS, None);
        }
        match known.slots[at] {
            Some((known, treatment)) if known == key => treatment,
            _ => {
                let treatment = read();
                known.slots[at] = Some((key, treatment));
                treatment
            }
        }
    })
}
