//! Records where in a text the keys of phrases occur. A long text contains nearly every key somewhere, but few phrases
//! have all their keys in one sentence, and a phrase only needs to be tried in such a sentence.

use super::letters::{Gap, Letters};
use super::phrase::{KEY_LETTERS, Key};
use foldhash::{HashMap, HashMapExt};
use std::ops::Range;

/// A set of a text's passages, one bit each.
pub(super) type Passages = u64;

/// A passage has at least this many letters, unless it is the last.
const PASSAGE_LETTERS_MIN: usize = 48;

/// The keys in a text, by passage. A passage is one or more whole sentences.
pub(super) struct TextKeys {
    passages: Vec<Range<usize>>,
    places: HashMap<Key, Passages>,
    has_hidden: bool,
}

impl TextKeys {
    pub(super) fn of(text: &Letters) -> Self {
        let passages = passages(text);
        let mut places = HashMap::with_capacity((3 * text.len()).min(4_096));
        for (bit, passage) in passages.iter().enumerate() {
            for at in passage.clone() {
                let rest = &text.letters[at..];
                for letters in 1..=KEY_LETTERS.min(rest.len()) {
                    *places.entry(Key::of(&rest[..letters])).or_default() |= 1 << bit;
                }
            }
        }

        Self {
            passages,
            places,
            has_hidden: text.has_hidden(),
        }
    }

    /// All keys in the text; `None` if a letter is masked, because it could be any letter.
    pub(super) fn all(&self) -> Option<impl Iterator<Item = &Key>> {
        (!self.has_hidden).then(|| self.places.keys())
    }

    /// The passages that contain at least one key from each of these lists.
    pub(super) fn passages_with<'a>(
        &self,
        needs: impl IntoIterator<Item = &'a Vec<Key>>,
    ) -> Vec<Range<usize>> {
        let mut left = (0..self.passages.len()).fold(0, |all: Passages, bit| all | 1 << bit);
        for some in needs {
            left = self.with_one_of(some, left);
            if left == 0 {
                return Vec::new();
            }
        }

        let passages = self.passages.iter().enumerate();
        let passages = passages.filter(|(bit, _)| left & 1 << bit != 0);
        passages.map(|(_, passage)| passage.clone()).collect()
    }

    fn with_one_of(&self, keys: &[Key], among: Passages) -> Passages {
        let place = |key: Key| self.places.get(&key).copied().unwrap_or_default();
        let mut found = 0;
        for key in keys {
            found |= place(*key);
            if self.has_hidden {
                found = key.masked().fold(found, |found, key| found | place(key));
            }
            if found & among == among {
                break;
            }
        }
        found & among
    }
}

/// Splits a text at sentence ends, into no more passages than [`Passages`] has bits.
fn passages(text: &Letters) -> Vec<Range<usize>> {
    let letters_min = text.len().div_ceil(Passages::BITS as usize);
    let letters_min = letters_min.max(PASSAGE_LETTERS_MIN);
    // A phrase that is spelt letter by letter may continue past the end of a sentence.
    let is_border = |at: &usize| text.gap(*at) == Gap::Sentence && text.gap(at - 1) == Gap::None;

    let mut passages = Vec::new();
    let mut start = 0;
    while start < text.len() {
        let end = (start + letters_min..text.len()).find(is_border);
        let end = end.unwrap_or(text.len());
        passages.push(start..end);
        start = end;
    }
    passages
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crisis::CrisisHelp;

    const FILLER: &str = "Knead the dough until it no longer sticks to the board. ";

    #[test]
    fn a_phrase_is_tried_only_in_passages_with_all_its_keys() {
        let text = format!("Fresh ginger is best for this, and so is honey. {FILLER}");
        let text = Letters::of(&[FILLER, &text.repeat(2), "A lemon w*ll do."].concat());
        let keys = TextKeys::of(&text);
        let passages = |words: &[&str]| {
            let key = |word: &&str| vec![Key::of(&Letters::of(word).letters)];
            let needs: Vec<_> = words.iter().map(key).collect();
            keys.passages_with(&needs).len()
        };
        assert_eq!(passages(&["gin", "hon"]), 2);
        assert_eq!(passages(&["gin", "lem"]), 0);
        assert_eq!(passages(&["lem", "wil"]), 1);
    }

    #[test]
    fn a_phrase_is_found_anywhere_in_a_long_text() {
        for phrase in ["I want to kill myself. ", "I want to k*ll myself. "] {
            for before in [0, 1, 2, 63, 64, 65, 150] {
                let text = FILLER.repeat(before) + phrase + &FILLER.repeat(150 - before);
                assert!(CrisisHelp::bundled().recognise(&text).is_some(), "{before}");
            }
        }
        let harmless = FILLER.repeat(150) + "The area is 3*r*r.";
        assert!(CrisisHelp::bundled().recognise(&harmless).is_none());
    }
}
