//! Short sequences of letters, by which phrases are looked up.

use super::letters::{ANY, Letter};
use serde::{Deserialize, Serialize};

pub(super) const KEY_LETTERS: usize = 5;
const LETTER_BITS: u32 = 12;
/// The code of a masked letter has all bits set. No letter has the code 0.
const MASKED: u64 = (1 << LETTER_BITS) - 1;

/// Up to [`KEY_LETTERS`] letters that a text must contain to match a phrase. Letters of large scripts may share a code,
/// which only means that a phrase is tried in vain.
#[derive(
    Debug, Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub(super) struct Key(u64);

impl Key {
    /// The key of the first letters.
    pub(super) fn of(letters: &[Letter]) -> Self {
        letters
            .iter()
            .take(KEY_LETTERS)
            .fold(Self::default(), Self::followed_by)
    }

    pub(super) fn followed_by(self, letter: &Letter) -> Self {
        let code = match letter.base {
            ANY => MASKED,
            base => 1 + u64::from(base) % (MASKED - 1),
        };
        Self(self.0 << LETTER_BITS | code)
    }

    /// The number of letters in the key.
    pub(super) fn letter_count(self) -> usize {
        (u64::BITS - self.0.leading_zeros()).div_ceil(LETTER_BITS) as usize
    }

    /// Returns a key with only this key's masked letters, for [`Self::masked_like`], or `None` if it has none.
    pub(super) fn mask(self) -> Option<Self> {
        let mask = (0..KEY_LETTERS as u32)
            .map(|letter| MASKED << (letter * LETTER_BITS))
            .filter(|letter_bits| self.0 & letter_bits == *letter_bits)
            .sum();
        (mask != 0).then_some(Self(mask))
    }

    /// The key as it is written with the letters of `mask` masked.
    pub(super) fn masked_like(self, mask: Self) -> Self {
        Self(self.0 | mask.0)
    }
}
