//! Finds the words that an edit has only spelt differently.

use super::terms::folded_words;
use foldhash::{HashMap, HashSet};
use parlor_model::text::words::{Commonness, is_common, is_dense};

/// A word of this many letters may have two slips, and a shorter word one.
const LONG_WORD_CHARS: usize = 7;
/// An edit that adds more words than this is a new text. Comparing each of them with each old word would take long.
const ADDED_WORDS_MAX: usize = 200;

/// The folded words of `before` that `after` has in another spelling, joined with a neighbour, or split in two. A changed
/// number is never a matter of spelling.
pub(super) fn respelt_words(before: &str, after: &str) -> HashSet<String> {
    let before = folded_words(before);
    let after = folded_words(after);
    let added = surplus(&after, &before);
    if added.len() > ADDED_WORDS_MAX {
        return HashSet::default();
    }

    let adjacent_pairs: HashSet<_> = after.windows(2).map(<[String]>::concat).collect();
    let joined = before
        .windows(2)
        .filter(|pair| added.contains(&pair.concat()))
        .flatten();
    surplus(&before, &after)
        .into_iter()
        .filter(|old| adjacent_pairs.contains(*old) || added.iter().any(|new| is_slip(old, new)))
        .chain(joined)
        .cloned()
        .collect()
}

/// True if two texts have the same words in the same order, apart from slips. A common word is taken to have been meant,
/// since one letter also turns "now" into "not".
pub(super) fn is_respelling(before: &str, after: &str) -> bool {
    let before = folded_words(before);
    let after = folded_words(after);
    before.concat() == after.concat()
        || (before.len() == after.len()
            && before
                .iter()
                .zip(&after)
                .all(|(old, new)| is_same_word(old, new)))
}

fn is_same_word(old: &str, new: &str) -> bool {
    old == new || (!is_common(old, Commonness::Everyday) && is_slip(old, new))
}

/// The words that occur more often in `words` than in `others`.
fn surplus<'a>(words: &'a [String], others: &[String]) -> HashSet<&'a String> {
    let mut unmatched_counts: HashMap<&String, isize> = HashMap::default();
    for word in others {
        *unmatched_counts.entry(word).or_default() += 1;
    }

    let mut surplus = HashSet::default();
    for word in words {
        match unmatched_counts.get_mut(word) {
            Some(count) if *count > 0 => *count -= 1,
            _ => {
                surplus.insert(word);
            }
        }
    }
    surplus
}

/// True if two words differ by no more than a typing error. Numbers, and scripts without spelling, have none.
fn is_slip(old: &str, new: &str) -> bool {
    let is_spelt = !old.contains(|c: char| c.is_numeric() || is_dense(c));
    let slips_max = if old.chars().count() < LONG_WORD_CHARS {
        1
    } else {
        2
    };
    is_spelt && strsim::osa_distance(old, new) <= slips_max
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_slips_spaces_and_punctuation_are_a_matter_of_spelling() {
        let before = "I give teh lantren to Tom now, for 12 coins";
        for (after, expected) in [
            ("I give the lantern to Tom now, for 12 coins.", true),
            ("I give teh lan tren to Tom now for 12 coins", true),
            ("I give the lantern to Tom not, for 12 coins", false),
            ("I give the lantern to Tom now, for 13 coins", false),
            ("I give the dagger to Tom now, for 12 coins", false),
            ("Tom give teh lantren to I now, for 12 coins", false),
        ] {
            assert_eq!(is_respelling(before, after), expected, "{after}");
        }
    }
}
