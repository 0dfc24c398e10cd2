//! The words of past lines, as recall compares them. The same lines come back with every answer, and are read once.

use crate::words::{self, is_filler};
use foldhash::HashMap;
use foldhash::quality::FixedState;
use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, PoisonError};

/// Words that share this many leading letters count as forms of one word: "allergy" and "allergic".
const STEM_CHARS: usize = 4;
/// Between this many and twice this many bytes are kept: some thousand long answers.
const KNOWN_BYTES_MAX: usize = 16 << 20;
/// What a kept line takes besides its words.
const LINE_BYTES: usize = 96;

/// First-person words, normalised as [`words`] does.
const FIRST_PERSON: &str = "i im ive id my mine me we our ich mein meine meinen meiner mir wir unser unsere ik mijn \
    je jai mon ma mes moi nous yo mi mis soy tengo estoy eu meu minha sou tenho io mio mia sono ho ja moj moja mam \
    jestem ben benim я меня мне мои моя мою мы انا मैं मेरा मेरी मेरे मुझे 我 私 僕 俺 나 내 저 제";

/// Stands for a word or a stem.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct WordHash(u64);

impl WordHash {
    pub(super) fn of(word: &str) -> Self {
        Self(FixedState::default().hash_one(word))
    }

    pub(super) fn of_stem(word: &str) -> Self {
        let singular = word.strip_suffix('s').filter(|rest| rest.len() > 2);
        let word = singular.unwrap_or(word);
        let end = word.char_indices().nth(STEM_CHARS);
        Self::of(end.map_or(word, |(end, _)| &word[..end]))
    }
}

/// The informative words of a line and their stems, each sorted.
pub(super) struct HashedWords {
    words: Box<[WordHash]>,
    pub(super) stems: Box<[WordHash]>,
    /// True if it has a first-person word.
    pub(super) is_personal: bool,
}

impl HashedWords {
    fn of(text: &str) -> Self {
        let all = words::words(text);
        let mut all: Vec<_> = all.iter().map(|word| word.text.as_str()).collect();
        all.sort_unstable();
        all.dedup();
        let is_personal = FIRST_PERSON
            .split(' ')
            .any(|me| all.binary_search(&me).is_ok());
        all.retain(|word| is_informative(word));
        let sorted = |hash: fn(&str) -> WordHash| {
            let mut hashes: Vec<_> = all.iter().map(|word| hash(word)).collect();
            hashes.sort_unstable();
            hashes.dedup();
            hashes.into_boxed_slice()
        };
        Self {
            words: sorted(WordHash::of),
            stems: sorted(WordHash::of_stem),
            is_personal,
        }
    }

    pub(super) fn has_word(&self, word: WordHash) -> bool {
        self.words.binary_search(&word).is_ok()
    }

    pub(super) fn has_stem(&self, stem: WordHash) -> bool {
        self.stems.binary_search(&stem).is_ok()
    }
}

pub(super) fn is_informative(word: &str) -> bool {
    !is_filler(word) && !word.bytes().all(|byte| byte.is_ascii_digit())
}

/// The words of the lines that were read lately. It holds no text.
#[derive(Default)]
pub struct KnownWords {
    /// Has a secret key, so nobody can make two texts collide.
    hasher: RandomState,
    lines: Mutex<KnownLines>,
}

#[derive(Default)]
struct KnownLines {
    new: HashMap<u64, Arc<HashedWords>>,
    new_bytes: usize,
    old: HashMap<u64, Arc<HashedWords>>,
}

impl KnownWords {
    /// The hash of a text, and its words.
    pub(super) fn of(&self, text: &str) -> (u64, Arc<HashedWords>) {
        let lines = || self.lines.lock().unwrap_or_else(PoisonError::into_inner);
        let hash = self.hasher.hash_one(text);
        if let Some(words) = lines().new.get(&hash) {
            return (hash, words.clone());
        }
        let known = lines().old.remove(&hash);
        let words = known.unwrap_or_else(|| Arc::new(HashedWords::of(text)));
        lines().keep(hash, words.clone());
        (hash, words)
    }
}

impl KnownLines {
    fn keep(&mut self, hash: u64, words: Arc<HashedWords>) {
        if self.new_bytes >= KNOWN_BYTES_MAX {
            self.old = std::mem::take(&mut self.new);
            self.new_bytes = 0;
        }
        self.new_bytes += LINE_BYTES + size_of_val(&*words.words) + size_of_val(&*words.stems);
        self.new.insert(hash, words);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_read_once_and_forgotten_when_others_have_come() {
        let known = KnownWords::default();
        let (_, words) = known.of("I repair church organs.");
        let is_known = || Arc::ptr_eq(&words, &known.of("I repair church organs.").1);
        let others_come = |other: &str| {
            known.lines.lock().unwrap().new_bytes = KNOWN_BYTES_MAX;
            known.of(other);
        };
        assert!(is_known());
        others_come("one");
        assert!(is_known());
        others_come("two");
        others_come("three");
        assert!(!is_known());
    }
}
