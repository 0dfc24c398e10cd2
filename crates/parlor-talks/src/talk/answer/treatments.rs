//! Caches how lines treat their listener, so that each line is analysed only once.

use parlor_engine::treatment::Treatment;
use parlor_model::text::text_cache::TextCache;

/// Enough for the latest lines of a few thousand talks.
const CACHED_BYTES_MAX: usize = 8 << 20;

pub(super) struct Treatments(TextCache<Option<Treatment>>);

impl Treatments {
    pub(super) fn new() -> Self {
        // A treatment has no bytes on the heap.
        Self(TextCache::new(CACHED_BYTES_MAX, |_| 0))
    }

    pub(super) fn of(&self, text: &str, listener: &str) -> Option<Treatment> {
        self.0
            .get_or_compute((text, listener), || Treatment::of(text, listener))
    }
}
