//! Caches how lines treat their listener, so that each line is analysed only once.

use parlor_engine::treatment::Treatment;
use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};

/// The cache of treatments keeps between this many and twice this many lines.
const KNOWN_MAX: usize = 10_000;

/// A cache of how recent lines treat their listener. In a chat, each line comes back with every later request.
#[derive(Default)]
pub(super) struct Treatments {
    hasher: RandomState,
    new: HashMap<u64, Option<Treatment>>,
    old: HashMap<u64, Option<Treatment>>,
}

impl Treatments {
    pub(super) fn of(&mut self, text: &str, listener: &str) -> Option<Treatment> {
        let key = self.hasher.hash_one((text, listener));
        if let Some(known) = self.new.get(&key) {
            return *known;
        }
        let known = self.old.get(&key).copied();
        let treatment = known.unwrap_or_else(|| Treatment::of(text, listener));
        if self.new.len() >= KNOWN_MAX {
            self.old = std::mem::take(&mut self.new);
        }
        self.new.insert(key, treatment);
        treatment
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cache_returns_treatments_and_stays_bounded() {
        let mut known = Treatments::default();
        let mut of = |text: &str| known.of(text, "Ross");
        let text = "You are wonderful!";
        assert_eq!(of(text), Some(Treatment::Kind));
        for n in 0..KNOWN_MAX {
            of(&n.to_string());
        }
        assert_eq!(of(text), Some(Treatment::Kind));
        for n in 0..5 * KNOWN_MAX {
            of(&n.to_string());
        }
        assert!(known.new.len() + known.old.len() <= 2 * KNOWN_MAX);
    }
}
