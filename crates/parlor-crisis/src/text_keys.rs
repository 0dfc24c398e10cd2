//! Records where in a text the keys of phrases occur. A long text contains nearly every key somewhere, but few phrases
//! have all their keys in one sentence, and a phrase only needs to be tried in such a sentence.
//!
//! A key is a run of up to [`KEY_LETTERS`] letters. A masked letter is one that the writer has hidden, as in `k*ll`.

use super::key::{KEY_LETTERS, Key};
use super::letters::{Gap, Letters};
use foldhash::{HashMap, HashMapExt};
use std::collections::BTreeSet;
use std::ops::Range;

/// A set of a text's passages, one bit each.
pub(super) type Passages = u64;

/// A passage has at least this many letters, unless it is the last.
const PASSAGE_LETTERS_MIN: usize = 48;

/// The keys in a text, by passage. A passage is one or more whole sentences.
pub(super) struct TextKeys {
    passages: Vec<Range<usize>>,
    /// The passages in which each key occurs.
    passages_by_key: HashMap<Key, Passages>,
    /// For each length of a key, the ways in which the text masks letters.
    masks: [BTreeSet<Key>; KEY_LETTERS],
}

impl TextKeys {
    /// Splits the text into passages, and records for every run of up to [`KEY_LETTERS`] letters in which it starts.
    pub(super) fn of(text: &Letters) -> Self {
        let passages = passages(text);
        let mut passages_by_key = HashMap::with_capacity((KEY_LETTERS * text.len()).min(8_192));
        for (bit, passage) in passages.iter().enumerate() {
            for at in passage.clone() {
                let mut key = Key::default();
                for letter in text.letters[at..].iter().take(KEY_LETTERS) {
                    key = key.followed_by(letter);
                    *passages_by_key.entry(key).or_default() |= 1 << bit;
                }
            }
        }

        let mut masks: [BTreeSet<Key>; KEY_LETTERS] = Default::default();
        if text.has_masked_letters() {
            for key in passages_by_key.keys() {
                masks[key.letter_count() - 1].extend(key.mask());
            }
        }
        Self {
            passages,
            passages_by_key,
            masks,
        }
    }

    /// Every key in the text, with the passages that contain it. Masked letters are not expanded.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Key, Passages)> {
        self.passages_by_key
            .iter()
            .map(|(key, passages)| (*key, *passages))
    }

    pub(super) fn has_masked_letters(&self) -> bool {
        !self.masks[0].is_empty()
    }

    /// The passages that contain this key with some of its letters masked.
    pub(super) fn with_masked(&self, key: Key) -> Passages {
        self.masks[key.letter_count() - 1]
            .iter()
            .filter_map(|mask| self.passages_by_key.get(&key.masked_like(*mask)))
            .fold(0, |all, passages| all | passages)
    }

    /// The letters of these passages.
    pub(super) fn ranges(&self, chosen: Passages) -> Vec<Range<usize>> {
        self.passages
            .iter()
            .enumerate()
            .filter(|(bit, _)| chosen & 1 << bit != 0)
            .map(|(_, passage)| passage.clone())
            .collect()
    }
}

/// Splits a text at sentence ends, into no more passages than [`Passages`] has bits.
fn passages(text: &Letters) -> Vec<Range<usize>> {
    let letters_min = text
        .len()
        .div_ceil(Passages::BITS as usize)
        .max(PASSAGE_LETTERS_MIN);

    let mut passages = Vec::new();
    let mut start = 0;
    while start < text.len() {
        // A phrase that is spelt letter by letter may continue past the end of a sentence.
        let end = (start + letters_min..text.len())
            .find(|at| text.gap(*at) == Gap::Sentence && text.gap(at - 1) == Gap::None)
            .unwrap_or(text.len());
        passages.push(start..end);
        start = end;
    }
    passages
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CrisisHelp;
    use crate::index::PhraseIndex;
    use crate::phrase_list::{NamedWords, PhraseList};

    const FILLER: &str = "Knead the dough until it no longer sticks to the board. ";

    #[test]
    fn a_phrase_is_tried_only_in_passages_with_all_its_keys() {
        let text = format!("Fresh ginger is best for this, and so is honey. {FILLER}");
        let text = Letters::of(&[FILLER, &text.repeat(2), "A lemon w*ll do."].concat());
        let passages = |phrase: &str| {
            let phrases = PhraseList::new(&NamedWords::new(&Default::default()), [phrase]);
            let candidates = PhraseIndex::new([&phrases]).candidates(&text);
            let found = candidates.values().flatten();
            found
                .map(|candidate| candidate.passages.len())
                .sum::<usize>()
        };
        assert_eq!(passages("ginger .. honey"), 2);
        assert_eq!(passages("ginger .. lemon"), 0);
        assert_eq!(passages("lemon will"), 1);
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
