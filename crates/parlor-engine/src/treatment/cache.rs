//! Caches recent lines' treatments. In a conversation each line is looked at again with every later one, and
//! analyzing it takes longer than everything else that the rules do with it.

use super::Conduct;
use foldhash::quality::RandomState;
use std::cell::RefCell;
use std::hash::BuildHasher;

/// Maximum number of lines cached per thread.
const SLOTS: usize = 16_384;

/// A line's hash and what it does to its listener. A new line evicts the old one.
type CachedLine = (u64, Conduct);

thread_local! {
    static HASHER: RandomState = RandomState::default();
    static KNOWN: RefCell<Vec<Option<CachedLine>>> = RefCell::new(vec![None; SLOTS]);
}

/// Returns the cached result of `read` for a text said to `listener`. `read` must be deterministic.
pub(super) fn or_read(text: &str, listener: &str, read: impl FnOnce() -> Conduct) -> Conduct {
    let key = HASHER.with(|hasher| hasher.hash_one((text, listener)));
    KNOWN.with_borrow_mut(|known| match &mut known[key as usize % SLOTS] {
        Some((cached, conduct)) if *cached == key => *conduct,
        slot => slot.insert((key, read())).1,
    })
}
