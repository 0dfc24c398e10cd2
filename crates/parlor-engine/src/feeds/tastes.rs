//! How much a reader likes a post, when nothing else is known about their tastes.

use foldhash::HashMap;
use parlor_model::text::words;
use parlor_model::{Dice, EventId};
use std::cell::RefCell;
use uuid::Uuid;

/// Maximum number of texts whose words a thread caches; a full cache is cleared. The cache pays off because many
/// readers rate the same recent posts.
const TEXTS_MAX: usize = 16_384;
/// Longer texts are not cached.
const TEXT_BYTES_MAX: usize = 500;

thread_local! {
    static WORDS: RefCell<HashMap<Box<str>, Vec<String>>> = RefCell::default();
}

/// The world's dice give each reader a fixed like or dislike for every word. Fillers ("the", "you") are ignored.
#[derive(Debug, Clone, Copy)]
pub struct ReaderTastes(Dice);

impl ReaderTastes {
    /// The tastes of `reader` (a slug) in a world with this seed.
    pub fn of(seed: u64, reader: &str) -> Self {
        Self(Dice::new(seed, EventId::derive(Uuid::nil(), reader).0))
    }

    /// How much they like a text, -1 to 1.
    ///
    /// The result is the sum over the text's words, each between -1 and 1, divided by the square root of their count.
    /// That keeps long posts from leaving everyone cold, since the sum of n independent tastes spreads as √n.
    pub fn interest(self, text: &str) -> f64 {
        WORDS.with_borrow_mut(|cache| {
            if let Some(words) = cache.get(text) {
                return self.interest_in(words);
            }
            if cache.len() >= TEXTS_MAX {
                cache.clear();
            }
            let mut words = words::query_terms(text);
            words.retain(|word| !words::is_filler(word));
            let interest = self.interest_in(&words);
            if text.len() <= TEXT_BYTES_MAX {
                cache.insert(text.into(), words);
            }
            interest
        })
    }

    fn interest_in(self, words: &[String]) -> f64 {
        if words.is_empty() {
            return 0.0;
        }
        let tastes = words
            .iter()
            .map(|word| self.0.roll(word).unit() * 2.0 - 1.0);
        (tastes.sum::<f64>() / (words.len() as f64).sqrt()).clamp(-1.0, 1.0)
    }
}
